package scripts.lib.teaching.grade;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.os.OwnFiles;

/** Protects an existing HTML report that the grade command is about to replace. */
public final class EarlierReport {
    private EarlierReport() {}

    /**
     * Exits if the teacher has declined to replace the report. Without an answer, it keeps a copy.
     *
     * @param answer empty if there is no terminal, or if its input has ended
     * @return the path of the copy, if one was made
     */
    public static Optional<Path> protect(Path page, Optional<String> answer, Messages messages) {
        if (answer.isEmpty()) {
            try {
                return Optional.of(copy(GradeFiles.resolveLink(page)));
            } catch (IOException e) {
                throw new Cli.Exit(Cli.FAILED, messages.text("grade.cannot-keep", page, OwnFiles.reason(e)));
            }
        }

        if (!answer.get().strip().matches("(?iu)y|yes|\u0434|\u0434\u0430")) {
            throw new Cli.Exit(Cli.REFUSED, messages.text("grade.not-replaced", page));
        }
        return Optional.empty();
    }

    /** The name of the copy always ends in .html, so that {@link GradeFiles#isOutput} recognizes it. */
    private static Path copy(Path page) throws IOException {
        String baseName = page.getFileName().toString().replaceFirst(GradeFiles.PAGE_EXTENSION, "");
        for (int number = 1; ; number++) {
            try {
                return Files.copy(page, page.resolveSibling(baseName + ".old-" + number + ".html"));
            } catch (FileAlreadyExistsException taken) {
                // Try the next number.
            }
        }
    }
}
