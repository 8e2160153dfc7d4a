package bench;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import scripts.lib.core.cli.LogMasker;
import scripts.lib.core.cli.ProgramSecrets;

/** Masks a log of 40 MB with a password that is a word of every line, and with one that occurs only once. */
final class MaskingCost {
    private static final int LOG_BYTES = 40_000_000;
    private static final int BLOCK_BYTES = 1 << 18;
    private static final String COMMON = "postgres";
    private static final String UNUSUAL = "Other-7-word";
    private static final String LINE = "2026-01-01 10:00:00.123 INFO 1 --- [listener-0] com.shop.OrderListener :"
            + " received key=123456 and wrote it to postgres in 3 ms\n";

    private MaskingCost() {}

    static void compare(Path log, int rounds) throws IOException {
        List<Double> times = new ArrayList<>();
        List<Double> ratios = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            boolean isCommonFirst = round % 2 == 0;
            double first = seconds(log, isCommonFirst ? COMMON : UNUSUAL);
            double second = seconds(log, isCommonFirst ? UNUSUAL : COMMON);
            times.add(isCommonFirst ? first : second);
            ratios.add(isCommonFirst ? first / second : second / first);
        }

        System.out.println("Seconds with the password postgres: " + Commands.spread(times));
        System.out.println("Ratio to an unusual password: " + Commands.spread(ratios));
    }

    private static double seconds(Path log, String password) throws IOException {
        String lines = LINE.repeat(LOG_BYTES / LINE.length());
        Files.writeString(log, lines + "password=" + password);
        Path copy = log.resolveSibling("masked.log");
        var secrets = ProgramSecrets.in(List.of(), Map.of("PGPASSWORD", password));

        long startNanos = System.nanoTime();
        LogMasker masker = new LogMasker(secrets, List.of());
        try (InputStream in = Files.newInputStream(log);
                OutputStream out = Files.newOutputStream(copy)) {
            for (byte[] block = in.readNBytes(BLOCK_BYTES); block.length > 0; block = in.readNBytes(BLOCK_BYTES)) {
                masker.copy(block, out);
            }
            masker.finish(out);
        }
        double seconds = (System.nanoTime() - startNanos) / 1e9;

        if (!Files.readString(copy).equals(lines + "password=***")) {
            throw new IllegalStateException("The log wasn't masked correctly.");
        }
        return seconds;
    }
}
