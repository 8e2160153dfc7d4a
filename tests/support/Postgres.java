package support;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import scripts.lib.core.os.OwnFiles;

/** A PostgreSQL server from Debian's package, which listens only on a socket in a temporary directory. */
public final class Postgres implements AutoCloseable {
    private static final Path VERSIONS = Path.of("/usr/lib/postgresql");
    private static final String USER = "postgres";

    private final Path programs;
    private final Path directory;

    public Postgres() throws IOException, InterruptedException {
        assumeTrue(Files.isDirectory(VERSIONS), "Debian's package postgresql isn't installed");
        try (Stream<Path> versions = Files.list(VERSIONS)) {
            programs = versions.max(Comparator.naturalOrder()).orElseThrow().resolve("bin");
        }

        directory = Files.createTempDirectory(Path.of("/tmp"), "kraft-lab-postgres");
        if (isRoot()) {
            Examples.run("chown", USER, directory.toString());
        }
        run("initdb", "--username", USER, "--auth", "trust", "--no-sync");
        run(
                "pg_ctl",
                "start",
                "--wait",
                "--log",
                directory + "/server.log",
                "-o",
                "-c listen_addresses= -k " + directory);
    }

    /** PostgreSQL refuses to run as root. */
    private static boolean isRoot() {
        return System.getProperty("user.name").equals("root");
    }

    private void run(String program, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(isRoot() ? List.of("runuser", "-u", USER, "--") : List.of());
        command.addAll(List.of(
                "env", "-C", directory.toString(), programs.resolve(program).toString(), "-D", directory + "/data"));
        command.addAll(List.of(arguments));
        Examples.run(command.toArray(String[]::new));
    }

    /** Returns the variables that point psql and other clients to this server. */
    public Map<String, String> environment() {
        return Map.of("PGHOST", directory.toString(), "PGUSER", USER, "PGDATABASE", USER);
    }

    public String query(String sql) throws IOException, InterruptedException {
        return Examples.run("psql", "-At", "-h", directory.toString(), "-U", USER, "-c", sql)
                .strip();
    }

    @Override
    public void close() throws IOException, InterruptedException {
        run("pg_ctl", "stop", "--wait", "--mode", "immediate");
        OwnFiles.delete(directory);
    }
}
