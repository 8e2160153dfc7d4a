//JAVA 25+
// Completion describes every command, so it includes all entry scripts that use the library.
//SOURCES ../Completion.java
//MAIN scripts.Completion

package scripts.all;

/** The launcher's build of the commands that use the library. The launcher replaces the main class. */
final class LibraryCommands {
    private LibraryCommands() {}
}
