package support;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Runs a shell command in a terminal of 80 columns, and saves its screens as an animated SVG for the README. It needs
 * tmux.
 *
 * <pre>java tests/support/Recording.java docs/lab.svg ./jbang lab</pre>
 */
public final class Recording {
    /** The rows of the terminal, and the seconds from the command's start until they were seen. */
    public record Screen(double seconds, List<String> rows) {}

    private static final int COLUMNS = 80;
    private static final int ROWS = 30;
    private static final int SPEED = 2;
    private static final long INTERVAL_MS = 1_000;

    /** The last screen stays for this long before the animation repeats. */
    private static final double FINAL_PAUSE_SECONDS = 6;

    private static final int ROW_PIXELS = 18;
    private static final int SCREEN_PIXELS = ROWS * ROW_PIXELS;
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
        <svg x="%6$d" y="30" height="%8$d"><g id="output" xml:space="preserve">
        %9$s</g></svg>
        </svg>
        """;

    private Recording() {}

    public static void main(String[] args) throws Exception {
        if (args.length < 2) {
            System.err.println("Usage: java tests/support/Recording.java FILE.svg COMMAND...");
            System.exit(2);
        }
        Files.writeString(
                Path.of(args[0]), toSvg(watch(String.join(" ", List.of(args).subList(1, args.length)))));
    }

    private static List<Screen> watch(String command) throws Exception {
        // The terminal must outlive the command, or its last screen would be lost.
        String script = command + "; tmux set-option -g @finished yes; cat";
        tmux("new-session", "-d", "-x", "" + COLUMNS, "-y", "" + ROWS, "sh", "-c", script);
        try {
            List<Screen> screens = new ArrayList<>();
            long startNanos = System.nanoTime();
            boolean isFinished = false;
            while (!isFinished) {
                Thread.sleep(INTERVAL_MS);
                isFinished = tmux("show-options", "-gqv", "@finished").contains("yes");
                screens.add(new Screen((System.nanoTime() - startNanos) / 1e9, tmux("capture-pane", "-p")));
            }
            return screens;
        } finally {
            tmux("kill-server");
        }
    }

    private static List<String> tmux(String... arguments) throws Exception {
        String server = "recording-" + ProcessHandle.current().pid();
        List<String> command = new ArrayList<>(List.of("tmux", "-u", "-f", "/dev/null", "-L", server));
        command.addAll(List.of(arguments));

        Process tmux = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(tmux.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (tmux.waitFor() != 0) {
            throw new IOException("tmux failed: " + output);
        }
        return output.lines().toList();
    }

    /** The picture has all screens below each other, and the animation jumps from one to the next. */
    public static String toSvg(List<Screen> screens) {
        double totalSeconds = screens.get(screens.size() - 1).seconds() / SPEED + FINAL_PAUSE_SECONDS;
        StringBuilder keyframes = new StringBuilder();
        StringBuilder texts = new StringBuilder();

        for (int index = 0; index < screens.size(); index++) {
            Screen screen = screens.get(index);
            double percent = index == 0 ? 0 : 100 * screen.seconds() / SPEED / totalSeconds;
            keyframes.append(format("%.3f%% { transform: translateY(%dpx) }\n", percent, -index * SCREEN_PIXELS));

            int baselinePixels = index * SCREEN_PIXELS - 4;
            for (String row : screen.rows()) {
                baselinePixels += ROW_PIXELS;
                if (!row.isBlank()) {
                    texts.append(format("<text y=\"%d\"%s>%s</text>\n", baselinePixels, styleOf(row), escape(row)));
                }
            }
        }

        int width = (int) (COLUMNS * COLUMN_PIXELS) + 2 * MARGIN_PIXELS;
        int height = (ROWS + 2) * ROW_PIXELS + MARGIN_PIXELS;
        int lastOffsetPixels = (1 - screens.size()) * SCREEN_PIXELS;
        return format(
                TEMPLATE,
                width,
                height,
                lastOffsetPixels,
                totalSeconds,
                keyframes,
                MARGIN_PIXELS,
                SPEED,
                SCREEN_PIXELS,
                texts);
    }

    private static String styleOf(String text) {
        if (text.startsWith("PASS")) {
            return " class=\"pass\"";
        }
        return text.matches("\\d+ of \\d+\\. .*") ? " class=\"step\"" : "";
    }

    private static String escape(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;");
    }

    private static String format(String template, Object... values) {
        return String.format(Locale.ROOT, template, values);
    }
}
