package scripts.lib.teaching.grade;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import scripts.lib.core.cli.Cli;

/** A submitted file or directory that isn't inside an archive. */
record DiskFile(String name, Path path, SubmittedFile.Type type) implements SubmittedFile {
    /** A command-line argument may be a symbolic link, because the teacher chose it. */
    static DiskFile ofArgument(Path argument) {
        Cli.require(
                Files.exists(argument),
                Cli.printable(argument) + " doesn't exist. Specify a directory or an archive of submissions.");

        // "." would be useless as the name of a run, so use the directory's real name.
        boolean isWorkingDirectory = argument.normalize().toString().isEmpty();
        Path named = isWorkingDirectory ? argument.toAbsolutePath().normalize() : argument;
        return new DiskFile(named.toString(), argument, typeOf(argument));
    }

    private static SubmittedFile ofChild(Path file) {
        Type type = Files.isSymbolicLink(file) ? Type.SPECIAL : typeOf(file);
        return new DiskFile(file.getFileName().toString(), file, type);
    }

    private static Type typeOf(Path file) {
        if (Files.isDirectory(file)) {
            return Type.DIRECTORY;
        }
        return Files.isRegularFile(file) ? Type.REGULAR : Type.SPECIAL;
    }

    @Override
    public List<SubmittedFile> children() throws IOException {
        try (Stream<Path> files = Files.list(path)) {
            return files.filter(file -> !GradeFiles.isOutput(file))
                    .map(DiskFile::ofChild)
                    .toList();
        }
    }

    @Override
    public InputStream open() throws IOException {
        return Files.newInputStream(path);
    }

    @Override
    public String signature() throws IOException {
        return FileSignature.of(path);
    }

    @Override
    public Optional<Path> location() {
        return Optional.of(path);
    }
}
