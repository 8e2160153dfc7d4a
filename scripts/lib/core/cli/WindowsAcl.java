package scripts.lib.core.cli;

import static scripts.lib.core.util.ExitCodes.*;

import java.io.*;
import java.nio.file.*;
import java.nio.file.attribute.*;
import java.util.*;

/**
 * Uses access control lists (ACLs) to check who can change a file on Windows.
 *
 * <p>The names of system accounts depend on the language of Windows. This class therefore trusts the accounts that
 * can write to the user's home directory, because they can already run programs as that user.
 */
public final class WindowsAcl {
    private static final Set<AclEntryPermission> WRITE_PERMISSIONS = EnumSet.of(
            AclEntryPermission.WRITE_DATA,
            AclEntryPermission.APPEND_DATA,
            AclEntryPermission.DELETE_CHILD,
            AclEntryPermission.WRITE_ACL,
            AclEntryPermission.WRITE_OWNER);

    private WindowsAcl() {}

    /** Returns true if the file system has ACLs instead of POSIX permissions. */
    public static boolean governs(Path path) {
        Set<String> views = path.getFileSystem().supportedFileAttributeViews();
        return views.contains("acl") && !views.contains("posix");
    }

    /** Throws an Exit if the path is a symbolic link, or if an untrusted account can change it. */
    public static void requirePrivate(Path path) throws IOException {
        Optional<String> problem = Files.isSymbolicLink(path)
                ? Optional.of("is a symbolic link")
                : findUntrustedWriter(path).map(account -> "can be changed by " + Output.printable(account.getName()));
        if (problem.isPresent()) {
            throw new Exit(
                    REFUSED,
                    path + " " + problem.get() + ". This is unsafe, because its contents determine which processes"
                            + " kraft-lab starts and stops. Use --data-dir to choose a new directory.");
        }
    }

    public static Optional<UserPrincipal> findUntrustedWriter(Path path) throws IOException {
        Set<UserPrincipal> writers = writersOf(path);
        writers.removeAll(trustedAccounts());
        return writers.stream().findFirst();
    }

    /** Restricts a new directory to the trusted accounts. Directly below a drive, it is open to every user. */
    public static void makePrivate(Path directory) throws IOException {
        if (findUntrustedWriter(directory).isEmpty()) {
            return;
        }

        AclEntry.Builder fullControl = AclEntry.newBuilder()
                .setType(AclEntryType.ALLOW)
                .setPermissions(AclEntryPermission.values())
                .setFlags(AclEntryFlag.FILE_INHERIT, AclEntryFlag.DIRECTORY_INHERIT);
        List<AclEntry> entries = trustedAccounts().stream()
                .map(account -> fullControl.setPrincipal(account).build())
                .toList();
        Files.getFileAttributeView(directory, AclFileAttributeView.class).setAcl(entries);
    }

    private static Set<UserPrincipal> trustedAccounts() throws IOException {
        return writersOf(Path.of(System.getProperty("user.home")));
    }

    /** The owner counts as a writer, because an owner can always change the ACL. */
    private static Set<UserPrincipal> writersOf(Path path) throws IOException {
        AclFileAttributeView view = Files.getFileAttributeView(path, AclFileAttributeView.class);
        Set<UserPrincipal> writers = new LinkedHashSet<>(List.of(view.getOwner()));
        for (AclEntry entry : view.getAcl()) {
            boolean allows =
                    entry.type() == AclEntryType.ALLOW && !entry.flags().contains(AclEntryFlag.INHERIT_ONLY);
            if (allows && !Collections.disjoint(entry.permissions(), WRITE_PERMISSIONS)) {
                writers.add(entry.principal());
            }
        }
        return writers;
    }
}
