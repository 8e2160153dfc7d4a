package support;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Turns a command's output into an animated SVG of a terminal, for the README. Each line appears at the time when it
 * arrived, at three times the real speed.
 *
 * <pre>./jbang lab | java tests/support/Recording.java docs/lab.svg</pre>
 */
public final class Recording {
    /** One line of the output, and the seconds from the first line to its arrival. */
    public record Line(double seconds, String text) {}

    private static final int COLUMNS = 122;
    private static final int ROWS = 18;
    private static final int SPEED = 3;

    /** The last screen stays for this long before the animation repeats. */
    private static final double FINAL_PAUSE_SECONDS = 6;

    private static final int ROW_PIXELS = 18;
    private static final double COLUMN_PIXELS = 7.9;
    private static final int MARGIN_PIXELS = 12;

    /** Without animation, for example if the reader has turned it off, the picture shows the last screen. */
    private static final String TEMPLATE = """
        <svg xmlns="http://www.w3.org/2000/svg" width="%1$d" height="%2$d" viewBox="0 0 %1$d %2$d">
        <style>
        text { font: 13px ui-monospace, Menlo, Consolas, "DejaVu Sans Mono", monospace; white-space: pre; fill: #ccc }
        .step { fill: #fff; font-weight: bold }
        .pass { fill: #6d6; font-weight: bold }
        .speed { fill: #999 }
        #output { transform: translateY(%3$dpx); animation: scroll %4$.1fs step-end infinite }
        @media (prefers-reduced-motion: reduce) { #output { animation: none } }
        @keyframes scroll {
        %5$s}
        </style>
        <rect width="100%%" height="100%%" rx="6" fill="#1b1e23"/>
        <text class="speed" x="%6$d" y="20">A real run at %7$d times its speed</text>
        <svg x="%6$d" y="30" height="%8$d"><g id="output">
        %9$s</g></svg>
        </svg>
        """;

    private Recording() {}

    public static void main(String[] args) throws IOException {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        List<Line> lines = new ArrayList<>();
        long startNanos = 0;
        for (String text = input.readLine(); text != null; text = input.readLine()) {
            if (lines.isEmpty()) {
                startNanos = System.nanoTime();
            }
            lines.add(new Line((System.nanoTime() - startNanos) / 1e9, text));
        }

        if (args.length != 1 || lines.isEmpty()) {
            System.err.println("Usage: COMMAND | java tests/support/Recording.java FILE.svg");
            System.exit(2);
        }
        Files.writeString(Path.of(args[0]), toSvg(lines));
    }

    public static String toSvg(List<Line> lines) {
        double totalSeconds = lines.get(lines.size() - 1).seconds() / SPEED + FINAL_PAUSE_SECONDS;
        StringBuilder keyframes = new StringBuilder();
        StringBuilder texts = new StringBuilder();

        int rowCount = 0;
        for (Line line : lines) {
            for (String row : wrap(line.text())) {
                rowCount++;
                texts.append(format(
                        "<text y=\"%d\" class=\"%s\" xml:space=\"preserve\">%s</text>\n",
                        rowCount * ROW_PIXELS - 4, styleOf(line.text()), escape(row)));
            }

            double percent = 100 * line.seconds() / SPEED / totalSeconds;
            keyframes.append(format("%.3f%% { transform: translateY(%dpx) }\n", percent, offsetPixels(rowCount)));
        }

        int width = (int) (COLUMNS * COLUMN_PIXELS) + 2 * MARGIN_PIXELS;
        int height = (ROWS + 2) * ROW_PIXELS + MARGIN_PIXELS;
        return format(
                TEMPLATE,
                width,
                height,
                offsetPixels(rowCount),
                totalSeconds,
                keyframes,
                MARGIN_PIXELS,
                SPEED,
                ROWS * ROW_PIXELS,
                texts);
    }

    /** Returns the shift that puts the given row at the bottom of the screen. */
    private static int offsetPixels(int lastRow) {
        return (ROWS - lastRow) * ROW_PIXELS;
    }

    /** Breaks a line at spaces, and keeps its indentation. */
    private static List<String> wrap(String text) {
        String indent = " ".repeat(text.length() - text.stripLeading().length());
        List<String> rows = new ArrayList<>();

        String rest = text;
        while (rest.length() > COLUMNS && rest.lastIndexOf(' ', COLUMNS) > indent.length()) {
            int end = rest.lastIndexOf(' ', COLUMNS);
            rows.add(rest.substring(0, end));
            rest = indent + rest.substring(end + 1);
        }
        rows.add(rest);
        return rows;
    }

    private static String styleOf(String text) {
        if (text.startsWith("PASS")) {
            return "pass";
        }
        return text.matches("\\d+\\. .*") ? "step" : "";
    }

    private static String escape(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;");
    }

    private static String format(String template, Object... values) {
        return String.format(Locale.ROOT, template, values);
    }
}
