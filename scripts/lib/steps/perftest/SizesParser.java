package scripts.lib.steps.perftest;

import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;
import scripts.lib.core.cli.ByteSize;

/** Parses the value of --record-size. */
class SizesParser implements ITypeConverter<Sizes> {
    private static final int MAX_BYTES = 1 << 30;
    private static final String SIZE = "([\\w ]+)";
    private static final Pattern RANGE = Pattern.compile(SIZE + "(?:-" + SIZE + ")?(?::(\\d+(?:\\.\\d+)?))?");

    @Override
    public Sizes convert(String text) {
        String invalid = "'" + text + "' is not a positive size such as 1000, 16KiB, 100-2000 or 200:9,10KiB:1";
        NavigableMap<Double, Sizes.Range> ranges = new TreeMap<>();
        double totalWeight = 0;
        String list = text.replaceAll(",(?=000\\b)", "");
        if (list.matches("(.*,)?[^:,]*\\d *, *\\d.*")) {
            throw new TypeConversionException("'" + text + "' could be one size or several. Write a size without a"
                    + " comma, or give each size a weight, as in 100:1,500:1");
        }

        for (String part : list.split(",", -1)) {
            Matcher range = RANGE.matcher(part.trim());
            if (!range.matches()) {
                throw new TypeConversionException(invalid);
            }

            long from = ByteSize.parseBytes(range.group(1));
            long to = range.group(2) == null ? from : ByteSize.parseBytes(range.group(2));
            double weight = range.group(3) == null ? 1 : Double.parseDouble(range.group(3));
            if (from < 1 || to < from || to > MAX_BYTES || weight == 0) {
                throw new TypeConversionException(invalid);
            }
            totalWeight += weight;
            ranges.put(totalWeight, new Sizes.Range((int) from, (int) to));
        }
        return new Sizes(ranges);
    }
}
