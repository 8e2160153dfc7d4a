package scripts.lib.teaching.grade;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import scripts.lib.core.cli.Cli;

/** The scenario and the mystery's seed and level that the teacher requires of every run. */
public record Assignment(Optional<String> scenario, Optional<Long> seed, Optional<Integer> level) {
    /** The keys of all remarks about the assignment start with this prefix. */
    static final String KEY_PREFIX = "assigned.";

    /** Returns a remark for each requirement that the run doesn't meet. An unreadable run is already reported. */
    List<Remark> check(GradedRun run) {
        List<Remark> remarks = new ArrayList<>();
        if (run.isReadable()) {
            scenario.flatMap(required -> checkScenario(run, required)).ifPresent(remarks::add);
            seed.flatMap(required -> checkSeed(run, required)).ifPresent(remarks::add);
            checkLevel(run).ifPresent(remarks::add);
        }
        return remarks;
    }

    /** A run records the path of a scenario file as it was typed, so the directory differs between students. */
    static String withoutDirectory(String scenario) {
        return scenario.substring(Math.max(scenario.lastIndexOf('/'), scenario.lastIndexOf('\\')) + 1);
    }

    private static Optional<Remark> checkScenario(GradedRun run, String required) {
        String actual = run.setup().text("scenario", "");
        if (actual.isEmpty()) {
            return unmet("no-scenario", required);
        }

        // A student's own file, such as ./classic, must not pass for the built-in scenario with that name.
        boolean isFile = required.matches(".*[./\\\\].*");
        boolean matches =
                isFile ? withoutDirectory(actual).equals(withoutDirectory(required)) : actual.equals(required);
        return matches ? Optional.empty() : unmet("scenario", Cli.printable(actual), required);
    }

    private static Optional<Remark> checkSeed(GradedRun run, long required) {
        Long actual = run.mystery().optionalLong("seed");
        if (actual == null) {
            return unmet("no-seed", required);
        }
        return actual == required ? Optional.empty() : unmet("seed", actual, required);
    }

    /** The same seed selects another fault with another --level, so a required seed implies the level. */
    private Optional<Remark> checkLevel(GradedRun run) {
        Optional<Integer> actual =
                Optional.ofNullable(run.mystery().optionalLong("level")).map(Long::intValue);
        if ((seed.isEmpty() && level.isEmpty()) || actual.equals(level)) {
            return Optional.empty();
        }
        return actual.map(chosen -> unmet("level", chosen)).orElseGet(() -> unmet("no-level", level.orElseThrow()));
    }

    private static Optional<Remark> unmet(String key, Object... args) {
        return Optional.of(Remark.missing(KEY_PREFIX + key, args));
    }
}
