package compatibility;

import com.fasterxml.jackson.jr.ob.JSON;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine;
import scripts.lib.core.events.Event;

/** Calls a release's classes for the parts of crash-test that no command offers without a cluster. */
record CrashInternals(Release release) {
    /** Checks the history in a run's directory again, and returns the result's JSON. */
    Event checkHistory(Path directory) throws Exception {
        Object codec = load("run.Families").getField("CODEC").get(null);
        Object history = call(load("history.HistoryFile"), "read", directory, codec);
        Object judgement = call(load("run.Families"), "judge", history);
        Object result = call(load("report.ResultBuilder"), "from", judgement);
        Object fields = call(load("report.ResultJson"), "write", result);
        return new Event(JSON.std.mapFrom(JSON.std.asString(call(fields, "asMap"))));
    }

    /** Returns the steps that a built-in scenario has with the given arguments of crash-test. */
    String describeSteps(String scenario, String arguments) throws Exception {
        CommandLine command = new CommandLine(
                release.load("scripts.CrashTest").getConstructor().newInstance());
        command.parseArgs(arguments.split(" "));
        Object options = command.getMixins().get("options");
        call(options, "validate");

        Object timeouts = call(release.load("scripts.lib.cluster.embedded.Timeouts"), "valueOf", "FAST");
        Object common = command.getMixins().get("common");
        Object plan = call(call(options, "toSetup", timeouts, false, common), "run");
        Optional<?> builtIn = (Optional<?>) call(load("run.BuiltInScenario"), "of", scenario);
        return call(builtIn.orElseThrow(), "possibleSteps", plan).toString();
    }

    private Class<?> load(String name) throws ClassNotFoundException {
        return release.load("scripts.lib.crashtest." + name);
    }

    /** @param target an object, or the class of a static method */
    private static Object call(Object target, String name, Object... arguments) throws Exception {
        Class<?> type = target instanceof Class<?> named ? named : target.getClass();
        Method method = Stream.of(type.getDeclaredMethods())
                .filter(declared -> declared.getName().equals(name) && declared.getParameterCount() == arguments.length)
                .filter(declared -> !Modifier.isPrivate(declared.getModifiers()))
                .findFirst()
                .orElseThrow();

        method.setAccessible(true);
        return method.invoke(target, arguments);
    }
}
