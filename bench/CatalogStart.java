package bench;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import scripts.lib.core.cli.Invocation;

/** Starts commands as {@code jbang NAME@kraft-lab}, without changing the user's own catalogs. */
final class CatalogStart {
    /** Like JBang's own start script, this runs JBang and then the command that it prints. */
    private static final String START_SCRIPT = """
        command=$(JBANG_RUNTIME_SHELL=bash %s -classpath %s dev.jbang.Main "$@")
        code=$?
        [ $code = 255 ] || exit $code
        eval "exec $command"
        """;

    private final Commands commands;
    private final String jbang;

    CatalogStart(Commands commands) throws Exception {
        this.commands = commands;
        jbang = "JBANG_NO_VERSION_CHECK=true JBANG_DIR=" + quote(commands.home.resolve("jbang")) + " " + startScript();

        Path catalog = commands.repository.resolve("jbang-catalog.json");
        commands.time(jbang + " --offline catalog add --global --name kraft-lab " + quote(catalog));
    }

    /**
     * Returns the shell command for a command's name and arguments. It is offline, because JBang otherwise tries to
     * download its default catalog, which would add the network's delay.
     */
    String lineFor(String command) {
        return jbang + " --offline " + command.replaceFirst("^\\S+", "$0@kraft-lab");
    }

    /** The launcher has downloaded JBang's jar unless JBang is installed. */
    private String startScript() throws IOException {
        String cache = System.getenv().getOrDefault("XDG_CACHE_HOME", System.getProperty("user.home") + "/.cache");
        File[] jars = new File(cache, "kraft-lab").listFiles((directory, name) -> name.matches("jbang-cli-.*\\.jar"));
        if (jars == null || jars.length == 0) {
            return "jbang";
        }

        String script = START_SCRIPT.formatted(
                Invocation.quote(Commands.java()),
                quote(Collections.max(List.of(jars)).toPath()));
        return "bash " + quote(Files.writeString(commands.home.resolve("start-jbang"), script));
    }

    private static String quote(Path path) {
        return Invocation.quote(path.toString());
    }
}
