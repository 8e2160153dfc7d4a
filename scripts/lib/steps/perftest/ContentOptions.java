package scripts.lib.steps.perftest;

import static scripts.lib.core.util.ExitCodes.USAGE;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.utils.Utils;
import picocli.CommandLine.Option;
import scripts.lib.core.cli.HelpLayout;
import scripts.lib.core.connection.Failures;
import scripts.lib.core.util.ExitCodes.Exit;

/** Declares the keys and values of the records. */
class ContentOptions {
    @HelpLayout.Group("Record contents")
    @Option(
            names = "--record-size",
            paramLabel = "BYTES",
            converter = SizesParser.class,
            description = "The size of each record, such as 1000 or 16KiB. You can also specify a range (100-2000)"
                    + " or a list of SIZE:WEIGHT pairs (200:9,10KiB:1).")
    Sizes recordSize;

    @Option(
            names = "--payload-file",
            paramLabel = "FILE",
            description = "Use randomly chosen lines from this file as record values, instead of generated data.")
    Path payloadFile;

    @Option(
            names = "--payload-delimiter",
            paramLabel = "REGEX",
            description =
                    "The regular expression that separates the values in --payload-file (default: a line " + "break).")
    String delimiter = PayloadFile.LINE_BREAK;

    @Option(names = "--payload-monotonic", description = "Use the numbers 0, 1, 2 and so on as record values.")
    boolean monotonic;

    @Option(
            names = "--keys",
            paramLabel = "N",
            description = "Give each record a key, chosen at random from N different keys (default: no keys).")
    int keys;

    @Option(
            names = "--key-distribution",
            paramLabel = "none|range|random",
            description = "How to generate numeric record keys (default: none). 'range' uses the numbers in order,"
                    + " and 'random' picks them at random. Both require --record-key-range.")
    KeyDistribution keyDistribution = KeyDistribution.NONE;

    @Option(
            names = "--record-key-range",
            paramLabel = "N",
            description = "The number of distinct keys for --key-distribution. The keys range from 0 to N-1.")
    Integer keyRange;

    @Option(
            names = "--random-seed",
            paramLabel = "N",
            description = "The seed for random keys and values (default: 0).")
    long seed;

    enum KeyDistribution {
        NONE,
        RANGE,
        RANDOM
    }

    Generator toKeys() {
        boolean isNumeric = keyDistribution != KeyDistribution.NONE;
        Usage.requirePositive("--record-key-range", keyRange);
        Usage.refuse(isNumeric != (keyRange != null), "Use --key-distribution and --record-key-range together.");
        Usage.refuse(keys < 0, "--keys must not be negative.");
        Usage.refuse(isNumeric && keys > 0, "Use --keys or --key-distribution, not both.");

        return switch (keyDistribution) {
            case RANGE -> (index, random, previous) -> Utils.utf8(Long.toString(index % keyRange));
            case RANDOM -> (index, random, previous) -> Utils.utf8(Integer.toString(random.nextInt(keyRange)));
            case NONE ->
                keys == 0 ? Generator.NONE : (index, random, previous) -> Utils.utf8("key-" + random.nextInt(keys));
        };
    }

    Generator toValues(Consumer<String> resultLines) {
        int sources = Collections.frequency(List.of(recordSize != null, payloadFile != null, monotonic), true);
        Usage.refuse(sources != 1, "Specify exactly one of --record-size, --payload-file and --payload-monotonic.");
        if (monotonic) {
            return (index, random, previous) -> Utils.utf8(Long.toString(index));
        } else if (recordSize != null) {
            return recordSize;
        }

        try {
            byte[][] payloads = PayloadFile.readPayloads(payloadFile, delimiter);
            Usage.refuse(payloads.length == 0, "--payload-file " + payloadFile + " is empty.");
            resultLines.accept("Reading payloads from: " + payloadFile.toAbsolutePath());
            resultLines.accept("Number of records read: " + payloads.length);
            return (index, random, previous) -> payloads[random.nextInt(payloads.length)];
        } catch (IOException e) {
            throw new Exit(USAGE, "Cannot read --payload-file " + payloadFile + ": " + Failures.reason(e) + ".");
        }
    }
}
