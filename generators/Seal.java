import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HexFormat;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/** Puts a checksum into an assembled script, which later tells an edited script from one that is only out of date. */
final class Seal {
    private static final String PREFIX = "// The formatter notices an edit by this checksum: ";
    private static final Pattern LINE = Pattern.compile(Pattern.quote(PREFIX) + "\\w*\n");

    static final String PLACEHOLDER = PREFIX + "\n";

    private Seal() {}

    static String apply(String script) {
        String unsealed = LINE.matcher(script).replaceFirst(PLACEHOLDER);
        CRC32 checksum = new CRC32();
        checksum.update(unsealed.getBytes(UTF_8));
        return LINE.matcher(unsealed)
                .replaceFirst(PREFIX + HexFormat.of().toHexDigits((int) checksum.getValue()) + "\n");
    }

    /** Removing the checksum is an edit too. */
    static boolean isIntact(String script) {
        return LINE.matcher(script).find() && apply(script).equals(script);
    }
}
