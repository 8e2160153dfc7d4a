package support;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The test classes that a lane has yet to run. Each class is an empty file in a directory, and belongs to the JVM that
 * creates a marker next to that file. Several JVMs can therefore share a lane, and none of them has to search for its
 * tests.
 */
public record ClassQueue(Path directory) {
    private static final String TAKEN = " taken";

    /** Creates a queue that lasts until this JVM exits. */
    static ClassQueue of(List<String> classNames) throws IOException {
        Path directory = Files.createTempDirectory("kraft-lab-lane");
        directory.toFile().deleteOnExit();
        for (int position = 0; position < classNames.size(); position++) {
            Path file = directory.resolve(String.format(Locale.ROOT, "%05d %s", position, classNames.get(position)));
            Files.createFile(file).toFile().deleteOnExit();
            markerOf(file).deleteOnExit();
        }
        return new ClassQueue(directory);
    }

    /** Takes the first class that no other JVM has taken. */
    Optional<String> take() throws IOException {
        for (Path file : remaining()) {
            if (markerOf(file).createNewFile()) {
                return Optional.of(file.getFileName().toString().split(" ")[1]);
            }
        }
        return Optional.empty();
    }

    List<String> takeAll() throws IOException {
        List<String> taken = new ArrayList<>();
        for (Optional<String> next = take(); next.isPresent(); next = take()) {
            taken.add(next.get());
        }
        return taken;
    }

    boolean isEmpty() throws IOException {
        return remaining().isEmpty();
    }

    private static File markerOf(Path file) {
        return new File(file + TAKEN);
    }

    private List<Path> remaining() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file ->
                            !file.toString().endsWith(TAKEN) && !markerOf(file).exists())
                    .sorted()
                    .toList();
        }
    }
}
