package scripts.lib.checks.processing;

import java.io.*;
import java.util.*;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.TextFile;
import scripts.lib.core.events.EventReader;

/** A file of a group's ledger, read line by line. Lines of several files are in order by their time. */
final class LedgerFile implements Closeable {
    final File file;
    /** Whether what follows is of a topic that had the name before. */
    boolean isOfEarlierTopic;

    private final BufferedReader in;
    /** Members without a last line, of this start of the group. */
    private final Set<String> running = new HashSet<>();

    private Map<String, Object> next;
    private long at;
    private int killed;
    private int damaged;

    /** Opens a file. Throws an Exit if there is none, or its first line is no head of a group's ledger. */
    LedgerFile(File file) throws IOException {
        this.file = file;
        try {
            in = TextFile.newReader(file);
            advance();
        } catch (IOException e) {
            throw new Cli.Exit(2, "Cannot read the ledger " + file + ": " + TextFile.describeError(e) + ".");
        }
        TextFile.requireUtf8(file, "" + next);
        if (next == null || !isHead()) {
            close();
            throw new Cli.Exit(
                    2,
                    file + " is not the ledger of a consumer group, because it doesn't start with the"
                            + " expected header. Pass a file that resilient-consumer wrote with --ledger.");
        }
    }

    private void advance() throws IOException {
        String text = in.readLine();
        while (text != null && text.isBlank()) text = in.readLine();
        next = text == null ? null : EventReader.fieldsOf(text);
        if (next != null && next.get("at") instanceof Number time) at = time.longValue();
    }

    boolean hasNext() {
        return next != null;
    }

    /** Returns when what the next line says was; a line without a time belongs to the one before it. */
    long at() {
        return at;
    }

    /** Returns whether the next line begins a start of the group. */
    boolean isHead() {
        return Integer.valueOf(1).equals(next.get("processing"));
    }

    /** Returns the next line, without passing it. */
    Map<String, Object> peek() {
        return next;
    }

    /** Returns the next line; empty if it is damaged. */
    Map<String, Object> next() throws IOException {
        Map<String, Object> line = next;
        if (isHead()) {
            killed += running.size();
            running.clear();
        } else if (line.containsKey("end")) {
            running.remove("" + line.get("by"));
        } else if (line.get("by") instanceof String member) {
            running.add(member);
        }
        advance();
        return line;
    }

    void isDamaged() {
        damaged++;
    }

    /** Returns how many lines are damaged by more than a kill: each killed member may leave one cut off. */
    int damaged() {
        return damaged <= killed + running.size() ? 0 : damaged;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
