package scripts.crashtest.calls;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Labels the commands of Redis with their names. Keys are left out, because they may be secret. */
final class RedisProtocol extends Protocol {
    private static final int MAX_KEPT_ARGUMENTS = 16;
    private static final int MAX_KEPT_BYTES = 4_096;
    private static final int NO_LENGTH = -1;

    private static final Pattern ARRAY = Pattern.compile("\\*\\d{1,9}");
    private static final Pattern STRING = Pattern.compile("\\$\\d{1,10}");
    private static final Pattern NAME = Pattern.compile("[A-Z_.]{1,30}");
    private static final Pattern SCRIPT_CALL = Pattern.compile("(EVAL|FCALL).*");
    private static final Pattern HOUSEKEEPING = Pattern.compile("(?is)(AUTH|HELLO|SELECT|PING|ECHO|INFO|QUIT|COMMAND"
            + "|CLIENT (SETNAME|SETINFO|GETNAME|ID|INFO|LIST|TRACKING|CACHING|CAPA|NO-EVICT|NO-TOUCH"
            + "|MAINT_NOTIFICATIONS))( .*)?");

    private final List<String> arguments = new ArrayList<>();
    private int missingArguments;
    private long argumentLength = NO_LENGTH;

    @Override
    boolean readRequest(List<Request> found) {
        if (argumentLength != NO_LENGTH) {
            return readArgument(found);
        }

        Optional<String> line = fromClient.takeLine();
        line.ifPresent(text -> readLine(text, found));
        if (line.isEmpty() && fromClient.size() > StreamBuffer.MAX_WAITING_BYTES) {
            switchTo(new OpaqueProtocol());
        }
        return line.isPresent();
    }

    @Override
    boolean isBetweenRequests() {
        return missingArguments == 0;
    }

    @Override
    Optional<Refusal> planRefusal(String bytes) {
        return RedisRefusal.of(bytes, HOUSEKEEPING.asMatchPredicate());
    }

    private void readLine(String line, List<Request> found) {
        if (missingArguments > 0 && STRING.matcher(line).matches()) {
            argumentLength = Long.parseLong(line.substring(1));
        } else if (missingArguments == 0 && ARRAY.matcher(line).matches()) {
            missingArguments = Integer.parseInt(line.substring(1));
        } else if (missingArguments > 0 || line.startsWith("*")) {
            found.add(Request.UNKNOWN);
            switchTo(new OpaqueProtocol());
        } else if (!line.isEmpty()) {
            // This is an inline command. A single word could be a misplaced password, so it gets no label.
            List<String> words = List.of(line.strip().split("\\s+"));
            describe(words)
                    .map(command -> words.size() > 1 ? command : Request.UNKNOWN)
                    .ifPresent(found::add);
        }
    }

    private boolean readArgument(List<Request> found) {
        Optional<String> start = fromClient.takeStart(argumentLength + "\r\n".length(), MAX_KEPT_BYTES);
        if (start.isEmpty()) {
            return false;
        }

        if (arguments.size() < MAX_KEPT_ARGUMENTS) {
            arguments.add(start.get().substring(0, (int) Math.min(argumentLength, MAX_KEPT_BYTES)));
        }
        argumentLength = NO_LENGTH;
        if (--missingArguments == 0) {
            describe(arguments).ifPresent(found::add);
            arguments.clear();
        }
        return true;
    }

    private static Optional<Request> describe(List<String> command) {
        String text = String.join(" ", command);
        String name = command.get(0).toUpperCase(Locale.ROOT);
        if (!NAME.matcher(name).matches()) {
            return Optional.of(Request.UNKNOWN);
        }
        if (HOUSEKEEPING.matcher(text).matches()) {
            return Optional.empty();
        }

        // Any argument can select what a script does. Other commands have only values after their key.
        boolean isScript = SCRIPT_CALL.matcher(name).matches();
        String operation = isScript ? text : String.join(" ", command.subList(0, Math.min(2, command.size())));
        return Optional.of(new Request(Request.Role.PIPELINED, name, Words.in(operation), text, 0));
    }
}
