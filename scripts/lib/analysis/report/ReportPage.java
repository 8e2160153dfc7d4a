//DEPS org.webjars.npm:uplot:1.6.30
//RESOURCES report/=web/*.{html,css,js}

package scripts.lib.analysis.report;

import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.os.ChecksumFile;

/**
 * Puts the page together: one file that holds its style, uPlot, its script and the data, in which nothing can end the
 * element that it is in.
 */
public final class ReportPage {
    private static final String UPLOT = "META-INF/resources/webjars/uplot/1.6.30/";
    /**
     * In this order they are one script: a file only uses what those before it define, but for what it does on events.
     */
    private static final List<String> SCRIPTS = List.of(
            "state",
            "translation",
            "text",
            "model",
            "markers",
            "pointer",
            "panels",
            "pen",
            "panels-ruler",
            "panels-cluster",
            "panels-links",
            "panels-clients",
            "panels-story",
            "panels-partitions",
            "panels-consumers",
            "timeline",
            "now-writes",
            "now",
            "figures",
            "tables",
            "cluster-figures",
            "topics",
            "percentiles",
            "page",
            "live");

    /** A part of the page, or a text of it that is written in its language. */
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$[A-Z]+|\\[\\[(.+?)]]");
    /** Among them half a character, which a file cannot have. */
    private static final Pattern UNSAFE = Pattern.compile("[<>&\u2028\u2029\\p{Cs}" + Html.BIDI_CONTROLS + "]");

    private ReportPage() {}

    /** Writes the page into a run's folder, and through no link there: nobody has named what it leads to. */
    public static void write(Path file, List<ReportRun> runs) throws IOException {
        if (Files.isSymbolicLink(file)) {
            throw new Cli.Exit(
                    Cli.REFUSED,
                    "The report wasn't written, because " + file
                            + " is a symbolic link. Specify the output file with --out.");
        }
        writeTo(file, runs, LinkOption.NOFOLLOW_LINKS);
    }

    /** Replaces an earlier report, but no other file. By default, the file may be a link. */
    public static void writeTo(Path file, List<ReportRun> runs, LinkOption... links) throws IOException {
        if (Files.exists(file) && !Files.isDirectory(file) && !isPage(file)) {
            throw new Cli.Exit(
                    Cli.REFUSED,
                    file + " already exists and isn't a kraft-lab report, so it wasn't overwritten. Choose another"
                            + " file with --out.");
        }
        List<OpenOption> options = new ArrayList<>(List.of(links));
        options.addAll(
                List.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING));
        Files.writeString(file, html(runs), options.toArray(OpenOption[]::new));
    }

    /** Recognizes a page of report by its head; an empty file is nobody's. */
    public static boolean isPage(Path file) throws IOException {
        if (!Files.isRegularFile(file)) return false;
        try (InputStream in = Files.newInputStream(file)) {
            String head = new String(in.readNBytes(2000), StandardCharsets.UTF_8);
            return head.isEmpty()
                    || head.startsWith("<!DOCTYPE html>")
                            && !head.contains("<!-- kraft-lab grade -->") // its title begins as ours do
                            && head.contains("<title>kraft-lab: ")
                            && head.contains("Content-Security-Policy");
        }
    }

    /** Returns the page to open from disk, which fetches nothing. */
    public static String html(List<ReportRun> runs) throws IOException {
        Optional<OwnPage> own = ownPage(runs);
        if (own.isPresent()) {
            return own.get().html(runs.get(0).name);
        }
        return html(runs, ReportRun::forPage, Map.of("$CONNECT", "'none'", "$LIVE", "false"));
    }

    private static Optional<OwnPage> ownPage(List<ReportRun> runs) {
        if (runs.size() > 1 && runs.stream().anyMatch(run -> run.ownPage().isPresent())) {
            throw new Cli.Exit(
                    Cli.USAGE, "A crash test can't be compared with other runs. Specify only its directory.");
        }
        return runs.get(0).ownPage();
    }

    /** Returns the page to be served, which asks its server for changes. */
    static String liveHtml(List<ReportRun> runs) throws IOException {
        return html(runs, ReportRun::forLivePage, Map.of("$CONNECT", "'self'", "$LIVE", "true"));
    }

    /** Returns the words of the language that all runs have; English ones if they differ. */
    private static ReportTranslator wordsOf(List<ReportRun> runs) {
        boolean areRussian = runs.stream().allMatch(run -> run.language().equals("ru"));
        return ReportTranslator.of(areRussian ? "ru" : "en");
    }

    /** Returns what the page says first: how a run went, or how several differ, and which of them broke off. */
    public static String mainThing(List<ReportRun> runs) throws IOException {
        Optional<OwnPage> own = ownPage(runs);
        if (own.isPresent()) {
            return own.get().sentence();
        }

        ReportTranslator words = wordsOf(runs);
        List<RunSummary> summaries =
                runs.stream().map(run -> run.forPage(words).summary()).toList();
        if (runs.size() == 1) return summaries.get(0).headline().sentence();
        Comparison comparison = new Comparison(summaries, words);
        return String.join(" ", comparison.headline(), String.join(" ", comparison.describeAbortedRuns()))
                .strip();
    }

    private static String html(
            List<ReportRun> runs,
            BiFunction<ReportRun, ReportTranslator, PageData.OnPage> view,
            Map<String, String> kind)
            throws IOException {
        ReportTranslator words = wordsOf(runs);
        List<PageData.OnPage> pages = pages(runs, run -> view.apply(run, words));
        String uplot = "/*!\n" + uplot("LICENSE").replace("*/", "") + "*/\n" + uplot("dist/uPlot.iife.min.js");
        String script = resources(SCRIPTS.stream().map(module -> module + ".js").toArray(String[]::new));
        String style = resources("colours.css", "page.css", "top.css", "cluster.css");
        String title = "kraft-lab: " + runs.stream().map(run -> run.name).collect(Collectors.joining(", "));
        Map<String, String> parts = new HashMap<>(kind);
        parts.put("$LANGUAGE", words.language);
        parts.put("$WORDS", json(words.messages.templates("web.")));
        parts.put("$HASHES", hash(uplot) + " " + hash(script));
        parts.put("$TITLE", title.replace("&", "&amp;").replace("<", "&lt;"));
        parts.put("$STYLE", uplot("dist/uPlot.min.css") + style);
        parts.put("$UPLOT", uplot);
        parts.put("$SCRIPT", script);
        parts.put("$TOP", top(pages, words));
        parts.put("$DATA", json(Map.of("runs", dataOf(pages))));
        return PLACEHOLDER
                .matcher(resource("report/page.html"))
                .replaceAll(match -> Matcher.quoteReplacement(
                        match.group(1) == null
                                ? parts.getOrDefault(match.group(), match.group())
                                : words.translate(match.group(1))));
    }

    public static String resources(String... names) throws IOException {
        StringBuilder all = new StringBuilder();
        for (String name : names) all.append(resource("report/" + name));
        return all.toString();
    }

    /** Several runs are laid over each other at their first faults, if each has one. */
    private static List<PageData.OnPage> pages(List<ReportRun> runs, Function<ReportRun, PageData.OnPage> view) {
        boolean areAligned = runs.size() > 1
                && runs.stream().allMatch(run -> run.firstFaultUs().isPresent());
        runs.forEach(run -> run.alignAt(areAligned ? run.firstFaultUs() : OptionalLong.empty()));
        return runs.stream().map(view).toList();
    }

    private static String top(List<PageData.OnPage> pages, ReportTranslator words) {
        return new ReportHeader(pages.stream().map(PageData.OnPage::summary).toList(), words).html();
    }

    private static List<Map<String, Object>> dataOf(List<PageData.OnPage> pages) {
        return pages.stream().map(PageData.OnPage::data).toList();
    }

    /** Returns what changes of a page that is served. */
    static String liveJson(List<ReportRun> runs) throws IOException {
        ReportTranslator words = wordsOf(runs);
        List<PageData.OnPage> pages = pages(runs, run -> run.forLivePage(words));
        return json(Map.of("runs", dataOf(pages), "top", top(pages, words), "language", words.language));
    }

    /** Returns JSON in which no character can end a script element. */
    private static String json(Map<String, ?> page) throws IOException {
        String json = JSON.std.with(JSON.Feature.WRITE_NULL_PROPERTIES).asString(page);
        return UNSAFE.matcher(json).replaceAll(match -> escaped(match.group().charAt(0)));
    }

    private static String escaped(char unsafe) {
        int shown = Html.BIDI_CONTROLS.indexOf(unsafe) < 0 ? unsafe : '\ufffd';
        return String.format(Locale.ROOT, "\\\\u%04x", shown);
    }

    private static String uplot(String name) throws IOException {
        return resource(UPLOT + name);
    }

    private static String resource(String name) throws IOException {
        try (InputStream in = ReportPage.class.getClassLoader().getResourceAsStream(name)) {
            if (in == null) {
                throw new Cli.Exit(
                        1, name + " isn't on the class path. Run the command with JBang, which provides it.");
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Returns a script's hash as the Content Security Policy has it, so that no other script runs. */
    private static String hash(String script) {
        byte[] digest = ChecksumFile.newSha256().digest(script.getBytes(StandardCharsets.UTF_8));
        return "'sha256-" + Base64.getEncoder().encodeToString(digest) + "'";
    }
}
