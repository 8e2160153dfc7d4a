package scripts.crashtest.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.Closeable;
import java.io.FileWriter;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Secrets;
import scripts.lib.core.cli.TextFile;
import scripts.lib.core.os.OwnFiles;

/** Appends entries to a history. This class is thread-safe. */
public final class HistoryFile implements Consumer<Entry>, Closeable {
    public static final String NAME = "history.jsonl";

    /** A run may hold three histories, whose entries need about twice the space of their text. */
    private static final int MIN_HEAP_PER_BYTE = 20;

    private final Path file;
    private final Writer out;
    private final EntryCodec codec;
    private final Secrets secrets;

    /** A run judges its history after each fault, so the entries also stay in memory while there is plenty of room. */
    private Optional<List<Entry>> kept = Optional.of(new ArrayList<>());

    private long writtenCharacters;
    private IOException failure;
    private boolean isClosed;

    /** An interrupt would close a channel, so this uses a plain stream. */
    public HistoryFile(Path directory, EntryCodec codec, Secrets secrets) throws IOException {
        this.codec = codec;
        this.secrets = secrets;
        file = directory.resolve(NAME);
        out = new BufferedWriter(new FileWriter(file.toFile(), UTF_8));
    }

    /** The callers are callbacks that can't handle an error, so {@link #flush} reports it. */
    @Override
    public synchronized void accept(Entry original) {
        try {
            if (!isClosed && failure == null) {
                Entry entry = isProse(original) ? codec.decode(secrets.hideInJson(codec.encode(original))) : original;
                String line = codec.encode(entry) + "\n";
                out.write(line);
                writtenCharacters += line.length();
                kept = kept.filter(entries -> fitsIntoMemory(writtenCharacters));
                kept.ifPresent(entries -> entries.add(entry));
            }
        } catch (IOException e) {
            failure = e;
        }
    }

    /** These entries may quote an option or an error. The others are evidence, which masking must not change. */
    private static boolean isProse(Entry entry) {
        return entry instanceof Entry.Note
                || entry instanceof Entry.Hint
                || entry instanceof Entry.Missed
                || entry instanceof Entry.End;
    }

    /** Throws {@link Cli.Exit} if an entry couldn't be written. */
    public synchronized void flush() {
        try {
            if (failure != null) {
                throw failure;
            }
            if (!isClosed) {
                out.flush();
            }
        } catch (IOException e) {
            failure = e;
            throw new Cli.Exit(Cli.INCOMPLETE, "Cannot write " + file + ": " + OwnFiles.reason(e) + ".");
        }
    }

    /** Returns what has been written so far, together with the histories of the finished reference runs. */
    public History read() {
        long length;
        Optional<List<Entry>> entries;
        synchronized (this) {
            flush();
            length = file.toFile().length();
            entries = kept.map(List::copyOf);
        }

        List<History> references = readReferences(file.getParent(), codec);
        return entries.map(all -> new History(all::forEach, references))
                .orElseGet(() -> load(file, length, codec, references));
    }

    @Override
    public synchronized void close() throws IOException {
        isClosed = true;
        out.close();
    }

    public static boolean existsIn(Path directory) {
        return Files.isRegularFile(directory.resolve(NAME), LinkOption.NOFOLLOW_LINKS);
    }

    public static Path referenceDirectory(Path run, int number) {
        return run.resolve("reference-" + number);
    }

    /** Reads the history of a stored run. Throws {@link Cli.Exit} if it is unreadable or damaged. */
    public static History read(Path directory, EntryCodec codec) {
        return load(directory.resolve(NAME), Long.MAX_VALUE, codec, readReferences(directory, codec));
    }

    private static List<History> readReferences(Path directory, EntryCodec codec) {
        List<History> references = new ArrayList<>();
        for (int number = 1; existsIn(referenceDirectory(directory, number)); number++) {
            references.add(load(referenceDirectory(directory, number).resolve(NAME), Long.MAX_VALUE, codec, List.of()));
        }
        return references;
    }

    private static boolean fitsIntoMemory(long bytes) {
        return bytes < Runtime.getRuntime().maxMemory() / MIN_HEAP_PER_BYTE;
    }

    private static History load(Path file, long length, EntryCodec codec, List<History> references) {
        // The checks read a history dozens of times, so it stays in memory if there is plenty of room.
        History.Source source = visitor -> replay(file, length, codec, visitor);
        if (fitsIntoMemory(file.toFile().length())) {
            List<Entry> entries = new ArrayList<>();
            source.replay(entries::add);
            source = entries::forEach;
        }

        try {
            return new History(source, references);
        } catch (IllegalArgumentException e) {
            throw new Cli.Exit(Cli.INCOMPLETE, "Cannot read " + file + ": " + e.getMessage() + ".");
        }
    }

    /** Ignores a last line that is cut off, because a killed run leaves one. */
    private static void replay(Path file, long length, EntryCodec codec, Consumer<Entry> visitor) {
        long lineNumber = 0;
        try (BufferedReader lines = TextFile.newReader(file.toFile())) {
            long position = 0;
            String line = lines.readLine();
            while (line != null && position < length) {
                lineNumber++;
                position += line.getBytes(UTF_8).length + 1;
                String next = lines.readLine();
                decode(line, next == null, codec).ifPresent(visitor);
                line = next;
            }
        } catch (IOException e) {
            String place = lineNumber == 0 ? "" : ", line " + lineNumber;
            throw new Cli.Exit(Cli.INCOMPLETE, "Cannot read " + file + place + ": " + e.getMessage() + ".");
        }
    }

    private static Optional<Entry> decode(String line, boolean isLast, EntryCodec codec) throws IOException {
        try {
            return Optional.of(codec.decode(line));
        } catch (IOException e) {
            if (isLast) {
                return Optional.empty();
            }
            throw e;
        }
    }
}
