package scripts.lib.core.cli;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Member;
import java.util.HashMap;
import java.util.Map;
import picocli.CommandLine;

/** The help of the library's commands, which also refer to the manual and use {@link HelpLayout.Group}. */
final class LibraryHelp extends HelpLayout {
    private final Map<Class<?>, String> currentTitles = new HashMap<>();

    @Override
    public String render(CommandLine.Help help) {
        currentTitles.clear();
        return super.render(help);
    }

    @Override
    String titleOf(CommandLine.Model.OptionSpec option) {
        if (option.userObject() instanceof Member member && member instanceof AnnotatedElement element) {
            if (element.isAnnotationPresent(Group.class)) {
                currentTitles.put(
                        member.getDeclaringClass(),
                        element.getAnnotation(Group.class).value());
            }
            return currentTitles.getOrDefault(member.getDeclaringClass(), super.titleOf(option));
        }
        return super.titleOf(option);
    }

    @Override
    String expand(String text) {
        return Invocation.adaptFiles(super.expand(text));
    }
}
