//RESOURCES grade/=template-checksums.txt

package scripts.lib.teaching.grade;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * Recognizes the text of the Markdown page that students copy and fill in. A submission can be based on the page of any
 * release, so a resource lists the checksums of the paragraphs and lines of every version.
 */
final class TemplateText {
    static final String RESOURCE_NAME = "template-checksums.txt";

    private static final int MAX_PARAGRAPH_LINES = 40;

    static final Set<String> KNOWN_CHECKSUMS = readChecksums();

    private TemplateText() {}

    /** Removes the template's paragraphs, even if an editor has wrapped them differently. Blank lines remain. */
    static List<String> removeFrom(List<String> lines) {
        List<String> normalized = lines.stream().map(StoredText::normalize).toList();
        List<String> remaining = new ArrayList<>();
        int knownUntil = 0;
        for (int start = 0; start < lines.size(); start++) {
            StringBuilder text = new StringBuilder();
            int limit = Math.min(lines.size(), start + MAX_PARAGRAPH_LINES);
            for (int end = start; end < limit && !lines.get(end).isBlank(); end++) {
                text.append(normalized.get(end));
                if (KNOWN_CHECKSUMS.contains(checksum(text.toString()))) {
                    knownUntil = Math.max(knownUntil, end + 1);
                }
            }

            if (start >= knownUntil) {
                remaining.add(lines.get(start));
            }
        }
        return remaining;
    }

    static String checksum(String normalizedText) {
        byte[] bytes = normalizedText.getBytes(StandardCharsets.UTF_8);
        CRC32 crc = new CRC32();
        crc.update(bytes);
        return bytes.length + ":" + Long.toHexString(crc.getValue());
    }

    private static Set<String> readChecksums() {
        try (InputStream in = TemplateText.class.getClassLoader().getResourceAsStream("grade/" + RESOURCE_NAME)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .flatMap(line -> Stream.of(line.strip().split(" +", -1)))
                    .collect(Collectors.toUnmodifiableSet());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
