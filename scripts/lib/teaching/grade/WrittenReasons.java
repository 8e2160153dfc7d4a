//DEPS com.fasterxml.jackson.jr:jackson-jr-objects:2.23.1

package scripts.lib.teaching.grade;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import scripts.lib.core.os.ChecksumFile;

/** Extracts the explanations that students wrote into Markdown files and Jupyter notebooks. */
final class WrittenReasons {
    private static final int MAX_FILE_BYTES = 20 << 20;
    private static final int MAX_TEXT_LENGTH = 20_000;
    private static final int MAX_REASONS_PER_FILE = 100;
    private static final int MAX_LINES_PER_REASON = 2_000;

    /** A shorter line, such as "the ISR", can occur in the lab's own text by chance. */
    private static final int MIN_QUOTED_LENGTH = 30;

    /** Matches the English and the Russian prompt of the Markdown template and of the Jupyter notebooks. */
    private static final Pattern PROMPT = Pattern.compile("(?:\\*\\*)?(?:Your reason|\u0412\u0430\u0448\u0435 "
            + "\u043e\u0431\u044a\u044f\u0441\u043d\u0435\u043d\u0438\u0435)(?:\\*\\*)?(?: \\([^)]*\\))?:(?:\\*\\*)?");

    private static final Pattern HEADING = Pattern.compile("(?m)^#{1,6} +(.+)$");
    private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^(`{3,}).*?^\\1\\s*?$");

    /** The lab's notebooks number their cells. Jupyter gives a random ID to a cell that a student inserts. */
    private static final Pattern LAB_CELL_ID = Pattern.compile("cell-\\d+");

    /** Only the generated Jupyter notebook has charts as attachments, and a sentence that refers to the Jupyter lab. */
    private static final Pattern JUPYTER_ONLY =
            Pattern.compile("attachment:chart\\.png|(docs|examples)/lab(-ru)?\\.ipynb");

    private WrittenReasons() {}

    static boolean canContainReasons(String fileName) {
        return fileName.endsWith(".md") || fileName.endsWith(".ipynb");
    }

    /** Returns a reason for each prompt in the file, including the prompts that weren't answered. */
    static List<WrittenReason> read(String fileName, InputStream in) throws IOException {
        byte[] bytes = new LimitedInput(in, new LimitedInput.Limit(MAX_FILE_BYTES)).readAllBytes();
        String content = new String(bytes, StandardCharsets.UTF_8).replace("\r\n", "\n");
        return fileName.endsWith(".ipynb") ? readJupyter(content) : readMarkdown(content);
    }

    /** The lab's own explanation follows each prompt, so a reason consists of the lines that the student added. */
    private static List<WrittenReason> readMarkdown(String markdown) {
        List<WrittenReason> reasons = new ArrayList<>();
        Matcher prompt = PROMPT.matcher(markdown);
        while (reasons.size() < MAX_REASONS_PER_FILE && prompt.find()) {
            String question = markdown.substring(markdown.lastIndexOf('\n', prompt.start()) + 1, prompt.start());

            Matcher heading = HEADING.matcher(markdown);
            int end = heading.find(prompt.end()) ? heading.start() : markdown.length();
            List<String> lines = beforeNextQuestion(markdown.substring(prompt.end(), end))
                    .lines()
                    .limit(MAX_LINES_PER_REASON)
                    .toList();
            String text = TemplateText.removeFrom(lines).stream()
                    .map(WrittenReasons::unquote)
                    .collect(Collectors.joining("\n"));
            reasons.add(prompted(unquote(question), text));
        }
        return reasons;
    }

    /** A question stands on the same line as its prompt. */
    private static String beforeNextQuestion(String section) {
        Matcher next = PROMPT.matcher(section);
        if (!next.find()) {
            return section;
        }

        int lineBreak = section.lastIndexOf('\n', next.start());
        return section.substring(0, lineBreak < 0 ? next.start() : lineBreak);
    }

    private static List<WrittenReason> readJupyter(String json) throws IOException {
        if (!(JSON.std.anyFrom(json) instanceof Map<?, ?> notebook && notebook.get("cells") instanceof List<?> cells)) {
            throw new IOException("The file isn't a Jupyter notebook.");
        }

        List<WrittenReason> reasons = new ArrayList<>();
        String section = "";
        for (int i = 0; i < cells.size() && reasons.size() < MAX_REASONS_PER_FILE; i++) {
            String source = markdownOf(cells.get(i));
            Matcher prompt = PROMPT.matcher(source);
            if (prompt.find()) {
                reasons.add(prompted(section, source.substring(prompt.end()) + insertedAfter(cells, i)));
            }

            Matcher heading = HEADING.matcher(source);
            while (heading.find()) {
                section = heading.group(1);
            }
        }
        return reasons;
    }

    /** Some editors replace all IDs. The inserted cells then can't be told from the lab's own explanation. */
    private static String insertedAfter(List<?> cells, int promptIndex) {
        if (!isLabCell(cells.get(promptIndex))) {
            return "";
        }
        return cells.subList(promptIndex + 1, cells.size()).stream()
                .takeWhile(cell -> !isLabCell(cell))
                .map(cell -> "\n\n" + markdownOf(cell))
                .collect(Collectors.joining());
    }

    private static boolean isLabCell(Object cell) {
        return cell instanceof Map<?, ?> fields
                && LAB_CELL_ID.matcher(String.valueOf(fields.get("id"))).matches();
    }

    /** Jupyter stores text either as one string or as a list of lines. */
    private static String markdownOf(Object cell) {
        if (!(cell instanceof Map<?, ?> fields && "markdown".equals(fields.get("cell_type")))) {
            return "";
        }
        if (fields.get("source") instanceof List<?> lines) {
            return lines.stream().map(String::valueOf).collect(Collectors.joining());
        }
        return String.valueOf(fields.get("source"));
    }

    /** The lab writes the same text to both notebooks, so the lines that only an edited one has are the student's. */
    static List<WrittenReason> addedToNotebooks(Path run) {
        try {
            Optional<StoredText> markdown = StoredText.read(run.resolve(RunFiles.NOTEBOOK));
            Optional<StoredText> jupyter = StoredText.read(run.resolve(RunFiles.JUPYTER_NOTEBOOK));
            if (markdown.isEmpty() || jupyter.isEmpty()) {
                return List.of();
            }

            List<WrittenReason> added = new ArrayList<>();
            List<String> edited = ChecksumFile.findChanged(run, ChecksumFile.read(run), RunFiles.EDITABLE);
            if (edited.contains(RunFiles.NOTEBOOK)) {
                added.add(added(RunFiles.NOTEBOOK, markdown.get(), jupyter.get()));
            }
            if (edited.contains(RunFiles.JUPYTER_NOTEBOOK)) {
                added.add(added(RunFiles.JUPYTER_NOTEBOOK, jupyter.get(), markdown.get()));
            }
            return added.stream().filter(WrittenReason::isWritten).toList();
        } catch (IOException e) {
            return List.of(WrittenReason.unreadable(RunFiles.JUPYTER_NOTEBOOK));
        }
    }

    /** Charts and commands are written differently in the two formats, so they are left out. */
    private static WrittenReason added(String fileName, StoredText edited, StoredText original) {
        String prose = CODE_BLOCK.matcher(edited.text()).replaceAll("");
        String text = prose.lines()
                .filter(line -> !original.containsLine("$ " + line)
                        && !JUPYTER_ONLY.matcher(line).find())
                .filter(line -> line.isBlank() || !isFrom(original, line))
                .map(WrittenReasons::unquote)
                .collect(Collectors.joining("\n"));
        return new WrittenReason(WrittenReason.Kind.ADDED, fileName, tidy(text));
    }

    /** An editor may have wrapped the original's lines differently. */
    private static boolean isFrom(StoredText original, String line) {
        return original.containsLine(line) || (line.length() >= MIN_QUOTED_LENGTH && original.containsSentence(line));
    }

    private static String unquote(String line) {
        return line.replaceFirst("^> ?", "");
    }

    private static WrittenReason prompted(String question, String text) {
        return new WrittenReason(WrittenReason.Kind.PROMPTED, tidy(question), tidy(text));
    }

    private static String tidy(String text) {
        String compact = text.strip().replaceAll("\n{3,}", "\n\n");
        return compact.length() > MAX_TEXT_LENGTH ? compact.substring(0, MAX_TEXT_LENGTH) + " [...]" : compact;
    }
}
