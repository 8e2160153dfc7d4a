package scripts.lib.experiments.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.Messages;
import scripts.lib.core.events.EventFields;

/**
 * Which run it is, whose, and where it was made: it stands on the page and the notebook, and in the run's files.
 *
 * @param run also the first part of the key of each record that the lab's own producer writes
 * @param student empty if nobody is named
 * @param machine empty if it does not say its name
 */
public record LabIdentity(String run, String student, String machine) {
    private static final Path HOST_NAME = Path.of("/proc/sys/kernel/hostname");

    /** Returns that of a run which begins now. */
    public static LabIdentity of(String student) {
        String run = Cli.timestamp().replaceAll("[^0-9T]", "");
        return new LabIdentity(run, Cli.printable(student.strip()), hostName());
    }

    /** Returns the machine's own name: to ask for its address may take seconds where no network is. */
    private static String hostName() {
        try {
            if (Files.exists(HOST_NAME)) {
                return Files.readString(HOST_NAME).strip();
            }
        } catch (IOException unreadable) {
            // a shell may know it
        }
        return Stream.of("HOSTNAME", "HOST", "COMPUTERNAME")
                .map(name -> System.getenv().getOrDefault(name, ""))
                .filter(name -> !name.isEmpty())
                .findFirst()
                .orElse("");
    }

    /** Adds what events and files have of it. */
    EventFields addTo(EventFields fields) {
        fields.with("run", run);
        if (!student.isEmpty()) {
            fields.with("student", student);
        }
        return machine.isEmpty() ? fields : fields.with("machine", machine);
    }

    /** Returns the line of the notebook. */
    String sentence(Messages words) {
        String key = student.isEmpty() ? "notebook.identity" : "notebook.identity-student";
        return words.text(key, run, machine.isEmpty() ? "?" : machine, student);
    }
}
