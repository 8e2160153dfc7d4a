package scripts.lib.core.cli;

/** The help of the library's commands, which also refer to the manual. */
final class LibraryHelp extends HelpLayout {
    @Override
    String expand(String text) {
        return Invocation.adaptFiles(super.expand(text));
    }
}
