package scripts.lib.core.cli;

import java.io.File;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;

/** Builds the command that repeats a run, in a form that can be pasted from a report. */
public final class RepeatCommand {
    private RepeatCommand() {}

    public static String of(String name, List<String> arguments) {
        StringJoiner command = new StringJoiner(" ").add(Invocation.command(name, List.of()));
        arguments.forEach(argument -> command.add(quotePrintably(argument)));
        return command.toString();
    }

    /** Reports escape control characters in a way that no shell decodes, so this uses the shell's own escapes. */
    private static String quotePrintably(String argument) {
        if (File.separatorChar == '\\' || Output.printable(argument).equals(argument)) {
            return Invocation.quote(argument);
        }

        StringJoiner quoted = new StringJoiner("", "$'", "'");
        argument.codePoints().forEach(character -> quoted.add(escapeForShell(Character.toString(character))));
        return quoted.toString();
    }

    private static String escapeForShell(String character) {
        if (character.equals("\n")) {
            return "\\n";
        }
        if (!"'\\!".contains(character) && Output.printable(character).equals(character)) {
            return character;
        }

        StringBuilder octal = new StringBuilder();
        for (byte unit : character.getBytes(StandardCharsets.UTF_8)) {
            octal.append(String.format(Locale.ROOT, "\\%03o", Byte.toUnsignedInt(unit)));
        }
        return octal.toString();
    }
}
