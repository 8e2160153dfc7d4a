import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Set;
import java.util.TreeSet;

/** Remembers which text the formatter has turned into which, because formatting all sources takes a minute. */
final class FormatCache {
    private static final Path FILE = Path.of(System.getProperty("user.home"), ".kraft-lab", "cache", "formatted");

    /** The result depends on the JDK's parser and on these sources. The formatter's version is in the first. */
    private final String rules = read("Format.java")
            + read("FormatterPass.java")
            + read("JavadocLines.java")
            + read("Seal.java")
            + Runtime.version();

    private final Set<String> earlier = new HashSet<>();
    private final Set<String> used = new TreeSet<>();

    FormatCache() throws IOException {
        if (Files.isReadable(FILE)) {
            earlier.addAll(Files.readAllLines(FILE, ISO_8859_1));
        }
    }

    private static String read(String generator) throws IOException {
        return Files.readString(Path.of("generators", generator));
    }

    boolean contains(String input, String result) throws NoSuchAlgorithmException {
        String checksum = checksum(input, result);
        if (earlier.contains(checksum)) {
            used.add(checksum);
        }
        return used.contains(checksum);
    }

    void add(String input, String result) throws NoSuchAlgorithmException {
        used.add(checksum(input, result));
    }

    private String checksum(String input, String result) throws NoSuchAlgorithmException {
        byte[] bytes = String.join("\0", rules, input, result).getBytes(UTF_8);
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    }

    /** Call this if some sources weren't seen. Otherwise, {@link #save} drops their entries. */
    void keepEarlierEntries() {
        used.addAll(earlier);
    }

    void save() {
        try {
            Files.createDirectories(FILE.getParent());
            Files.write(FILE, used);
        } catch (IOException notSaved) {
            // The next run only takes longer.
        }
    }
}
