package scripts.lib.teaching.grade;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import scripts.lib.core.os.ChecksumFile;
import scripts.lib.core.os.OwnFiles;

/**
 * Recognizes and writes the output files of grade. A CSV file can't carry a marker, so the HTML report records its
 * checksum. The checksum no longer matches once the teacher has entered a mark or changed anything else.
 */
public final class GradeFiles {
    /** Identifies a file as a grade report, which may be overwritten. */
    private static final String PAGE_HEADER = "<!DOCTYPE html>\n<!-- kraft-lab grade -->";

    /** The file for Canvas starts with a byte order mark and these columns. The teacher may rename the last column. */
    static final String CANVAS_HEADER = "\ufeffStudent,ID,SIS User ID,SIS Login ID,Section,";

    static final String CANVAS_SUFFIX = "-canvas.csv";

    static final String PAGE_EXTENSION = "(?i)\\.html?$";
    private static final int MAX_CSV_BYTES = 50 << 20;

    private GradeFiles() {}

    /** Exits with a usage error if the file exists and isn't a grade report. */
    public static void requireOverwritablePage(Path page) throws IOException {
        OwnFiles.requireOurs(resolveLink(page), "an HTML report from the grade command", PAGE_HEADER);
    }

    /** Returns the CSV file next to the report. There is none if the report goes to a name such as /dev/stdout. */
    public static Optional<Path> defaultCsv(Path page) {
        String pageName = String.valueOf(page.getFileName());
        String csvName = pageName.replaceFirst(PAGE_EXTENSION, ".csv");
        return csvName.equals(pageName) ? Optional.empty() : Optional.of(page.resolveSibling(csvName));
    }

    /** Returns true if writing the CSV file can't destroy anything. Call this before the report is replaced. */
    public static boolean canWriteCsv(Path csvFile, String newCsv, Path page) {
        if (!Files.exists(csvFile, LinkOption.NOFOLLOW_LINKS) || OwnFiles.isPipeOrDevice(csvFile)) {
            return true;
        }
        if (!RunFiles.isRegularFile(csvFile)) {
            return false;
        }

        try (InputStream in = Files.newInputStream(csvFile)) {
            String oldCsv = new String(in.readNBytes(MAX_CSV_BYTES), StandardCharsets.UTF_8);
            return oldCsv.isEmpty() || oldCsv.equals(newCsv) || OwnFiles.begins(resolveLink(page), header(oldCsv));
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns true if the file contains an earlier report that differs from the new one. */
    public static boolean containsOtherReport(Path page, String html) throws IOException {
        byte[] newReport = html.getBytes(StandardCharsets.UTF_8);
        return OwnFiles.begins(resolveLink(page), PAGE_HEADER) && !Arrays.equals(Files.readAllBytes(page), newReport);
    }

    public static void write(Path file, String text) throws IOException {
        // Replacing a pipe, a device or a symbolic link such as /dev/stdout would destroy it, so write through it.
        if (OwnFiles.isPipeOrDevice(file) || Files.isSymbolicLink(file)) {
            Files.writeString(file, text);
        } else {
            OwnFiles.replace(file, text);
        }
    }

    /** Returns true for the output of an earlier call, which must not be taken for a submission. */
    static boolean isOutput(Path file) {
        String name = String.valueOf(file.getFileName());
        if (name.contains(CANVAS_SUFFIX) && OwnFiles.begins(file, CANVAS_HEADER)) {
            return true;
        }
        if (name.endsWith(".csv")) {
            // A URI preserves a name that the system's locale can't represent.
            Path page = Path.of(URI.create(file.toUri().toString().replaceFirst("\\.csv$", ".html")));
            return OwnFiles.begins(page, PAGE_HEADER);
        }
        return name.endsWith(".html") && OwnFiles.begins(file, PAGE_HEADER);
    }

    static Path resolveLink(Path file) throws IOException {
        return Files.isSymbolicLink(file) && Files.isRegularFile(file) ? file.toRealPath() : file;
    }

    /** Returns the first lines of a report, which identify it and the CSV file that belongs to it. */
    public static String header(String csv) {
        byte[] checksum = ChecksumFile.newSha256().digest(csv.getBytes(StandardCharsets.UTF_8));
        return PAGE_HEADER + "\n<!-- SHA-256 of the CSV file: " + HexFormat.of().formatHex(checksum) + " -->";
    }
}
