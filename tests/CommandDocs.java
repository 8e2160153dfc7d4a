import com.fasterxml.jackson.jr.ob.JSON;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Generates the tables of commands in docs/reference/commands.md from jbang-catalog.json. The table of a group is the
 * first table below the heading that has the group's name. The rest of the page is written by hand.
 */
final class CommandDocs {
    static final Path PAGE = Path.of("docs", "scripts.md");

    private static final Path CATALOG = Path.of("jbang-catalog.json");
    private static final String TABLE_HEADER = "| script | what it does | example |\n|---|---|---|\n";

    private CommandDocs() {}

    /** Returns the page with current tables. A group without a heading gets a new section at the end. */
    static String generate() throws IOException {
        String page = Files.readString(PAGE);

        for (Map.Entry<String, List<String>> group : rowsByGroup().entrySet()) {
            String heading = "\n## " + group.getKey() + "\n";
            String table = TABLE_HEADER + String.join("", group.getValue());
            Matcher section = Pattern.compile(Pattern.quote(heading) + "(?:(?![|#]).*\n)*((?:\\|.*\n)*)")
                    .matcher(page);
            if (section.find()) {
                page = page.substring(0, section.start(1)) + table + page.substring(section.end(1));
            } else {
                page += heading + "\n" + table;
            }
        }
        return page;
    }

    /** An alias without an example gets no row. It is named in the row of an alias that runs the same script. */
    private static Map<String, List<String>> rowsByGroup() throws IOException {
        Map<?, ?> aliases =
                (Map<?, ?>) JSON.std.mapFrom(Files.readString(CATALOG)).get("aliases");
        Map<String, List<String>> rows = new LinkedHashMap<>();

        aliases.forEach((name, value) -> {
            Map<?, ?> alias = (Map<?, ?>) value;
            if (alias.containsKey("example")) {
                String names = "`" + name + "`" + synonyms(aliases, alias);
                String row = "| %s | %s | `%s` |\n".formatted(names, alias.get("description"), alias.get("example"));
                rows.computeIfAbsent(String.valueOf(alias.get("group")), group -> new ArrayList<>())
                        .add(row);
            }
        });
        return rows;
    }

    private static String synonyms(Map<?, ?> aliases, Map<?, ?> alias) {
        StringBuilder synonyms = new StringBuilder();
        aliases.forEach((name, value) -> {
            Map<?, ?> other = (Map<?, ?>) value;
            if (!other.containsKey("example") && other.get("script-ref").equals(alias.get("script-ref"))) {
                synonyms.append(" (`").append(name).append("`)");
            }
        });
        return synonyms.toString();
    }
}
