package scripts.crashtest.report;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xml.sax.InputSource;
import picocli.CommandLine;
import scripts.crashtest.history.Compare;
import scripts.lib.checks.verdict.JUnitReport;
import scripts.lib.checks.verdict.Result;
import scripts.lib.core.cli.ProgramSecrets;
import scripts.lib.core.cli.RepeatCommand;
import scripts.lib.core.cli.Secrets;
import scripts.lib.core.util.Guarantee;
import scripts.lib.options.checks.JUnitOption;

/** Pastes the Repeat command from each report into a real shell. */
class RepeatCommandTest {
    private static final int SEEDS = 40;
    private static final int GROUPS_PER_COMMAND = 6;
    private static final int MAX_PIECES = 7;
    private static final Path REPORT = Path.of("report.html");
    private static final Map<String, String> ENVIRONMENT =
            Map.of("PGPASSWORD", "postgres", "DB_PASSWORD", "test", "API_TOKEN", "Kp4canary2W");

    private static final List<String> PIECES =
            List.of(("a,7, ,\n,\r,\t,',\",\\,\\n,$HOME,`,!,#,*,~,=,%s,;,&amp;,<b>,]]>,{id},\033,\u00e9,\u202e,\u2028,"
                            + "\ud83d\ude00,postgres,test")
                    .split(","));

    /** A bar separates the arguments, and angle brackets surround each real secret. */
    private static final List<String> GROUPS = List.of(
            "--url=jdbc:postgresql://{db}/test",
            "-U|postgres",
            "target/crash-test/failure.txt",
            "postgres://postgres:<postgres>@{db}/postgres",
            "PGPASSWORD=<postgres>",
            "redis-cli|-a|<test>",
            "--password|<it's mine>",
            "--login=<Kp4canary2W>",
            "sasl.jaas.config=a.PlainLoginModule required user_admin=\"<made-up-7>\";",
            "--password={env.DB_PASSWORD}",
            "--password|{env.DB_PASSWORD}",
            "--password={env.DB_PASSWORD}|--token=<{env.A}hunter2>",
            "postgres://shop:{env.PGPASSWORD}@{db}",
            "--input-header|Authorization: Bearer {env.API_TOKEN}",
            "--setup|curl -H 'Authorization: Splunk {env.API_TOKEN}' -H 'Cookie: id={env.API_TOKEN}' {api}");

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"/bin/bash", "/bin/zsh"})
    void aShellRestoresTheArgumentsExceptForSecrets(String shell) throws Exception {
        // Only Bash is required, because a skipped test fails the nightly run.
        assumeTrue(Files.exists(Path.of("/bin/bash")), "Bash isn't installed");
        if (!Files.exists(Path.of(shell))) {
            return;
        }

        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            List<String> typed = new ArrayList<>(List.of("--", "app"));
            List<String> expected = new ArrayList<>(typed);
            for (int i = 0; i < GROUPS_PER_COMMAND; i++) {
                for (String argument : GROUPS.get(random.nextInt(GROUPS.size())).split("\\|")) {
                    typed.add(argument.replaceAll("[<>]", ""));
                    expected.add(argument.replaceAll("<.*>", Secrets.MASK));
                }
                String odd = random.ints(random.nextInt(MAX_PIECES), 0, PIECES.size())
                        .mapToObj(PIECES::get)
                        .collect(Collectors.joining());
                typed.add(odd);
                expected.add(odd);
            }

            CrashResult result = resultWith(RepeatCommand.of(
                    "crash-test", ProgramSecrets.hideInArguments(ProgramSecrets.in(typed, ENVIRONMENT), typed)));
            for (String printed : List.of(ResultTexts.links(result, REPORT), fromHtml(result), fromJUnit(result))) {
                assertEquals(expected, paste(shell, printed), "Seed " + seed + ": " + printed);
            }
        }
    }

    private static CrashResult resultWith(String command) {
        return new CrashResult(
                Result.FAIL,
                "FAIL",
                new CrashResult.Rules(Compare.IDS, Guarantee.AT_LEAST_ONCE, false),
                0,
                Map.of(),
                List.of(),
                Map.of(),
                List.of(),
                new CrashResult.Remarks(List.of(), List.of(), List.of(), List.of(), Optional.empty()),
                Map.of(),
                Optional.of(command));
    }

    private static String fromHtml(CrashResult result) throws Exception {
        String page = new CrashTestPage("run", result, new Timeline()).html("");
        return textOf(page.substring(page.indexOf("<pre>"), page.indexOf("</pre>")) + "</pre>");
    }

    private String fromJUnit(CrashResult result) throws Exception {
        Path file = directory.resolve("junit.xml");
        JUnitReport junit = CommandLine.populateCommand(new JUnitOption(), "--junit", file.toString());
        junit.addError("crash-test", "run", new CrashTestCases(null, result, REPORT).describeDoubt("FAIL"));
        junit.write("crash-test");
        return textOf(Files.readString(file));
    }

    private static String textOf(String xml) throws Exception {
        return DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(new InputSource(new StringReader(xml)))
                .getDocumentElement()
                .getTextContent();
    }

    private List<String> paste(String shell, String printed) throws Exception {
        String line = "printf '%s\\0'" + printed.substring(printed.indexOf(" -- app "));
        Path script = Files.writeString(directory.resolve("paste.sh"), line);
        Process process = new ProcessBuilder(shell, script.toString())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        List<String> words = List.of(new String(process.getInputStream().readAllBytes(), UTF_8).split("\0", -1));
        return words.subList(0, words.size() - 1);
    }
}
