package scripts.lib.teaching.grade;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A file or directory inside an archive. The entries' paths only build this tree in memory. */
final class ArchivedFile implements SubmittedFile {
    static final int MAX_ENTRIES = 100_000;

    private static final int MAX_PATH_SEGMENTS = 100;

    interface Content {
        InputStream open() throws IOException;
    }

    private final String name;
    private final Type type;
    private final String signature;
    private final Content content;
    private final List<SubmittedFile> children = new ArrayList<>();
    private final Map<String, ArchivedFile> directoriesByName = new HashMap<>();

    private ArchivedFile(String name, Type type, String signature, Content content) {
        this.name = name;
        this.type = type;
        this.signature = signature;
        this.content = content;
    }

    static ArchivedFile directory(String name) {
        return new ArchivedFile(name, Type.DIRECTORY, FileSignature.NONE, InputStream::nullInputStream);
    }

    void addDirectory(String path) throws IOException {
        directoryAt(split(path));
    }

    void addFile(String path, String signature, Content content) throws IOException {
        add(path, Type.REGULAR, signature, content);
    }

    void addSpecialFile(String path) throws IOException {
        add(path, Type.SPECIAL, FileSignature.NONE, InputStream::nullInputStream);
    }

    private void add(String path, Type type, String signature, Content content) throws IOException {
        List<String> segments = split(path);
        if (!segments.isEmpty()) {
            int last = segments.size() - 1;
            ArchivedFile file = new ArchivedFile(segments.get(last), type, signature, content);
            directoryAt(segments.subList(0, last)).children.add(file);
        }
    }

    private ArchivedFile directoryAt(List<String> segments) {
        ArchivedFile parent = this;
        for (String segment : segments) {
            if (!parent.directoriesByName.containsKey(segment)) {
                ArchivedFile child = directory(segment);
                parent.directoriesByName.put(segment, child);
                parent.children.add(child);
            }
            parent = parent.directoriesByName.get(segment);
        }
        return parent;
    }

    /** Some Windows programs separate the segments with backslashes. */
    private static List<String> split(String path) throws IOException {
        List<String> segments = Stream.of(path.split("[/\\\\]", -1))
                .filter(segment -> !segment.isEmpty() && !segment.equals("."))
                .toList();
        if (segments.size() > MAX_PATH_SEGMENTS) {
            throw new IOException("its directories are nested more than " + MAX_PATH_SEGMENTS + " deep");
        }
        return segments;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Type type() {
        return type;
    }

    @Override
    public List<SubmittedFile> children() {
        return children;
    }

    @Override
    public InputStream open() throws IOException {
        return content.open();
    }

    @Override
    public String signature() {
        return signature;
    }
}
