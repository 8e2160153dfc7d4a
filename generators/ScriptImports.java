import com.sun.source.tree.ImportTree;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Merges the imports of a script's sources. It prefers wildcards, so that the reader soon reaches the code. */
final class ScriptImports {
    /** Only these libraries are on the generator's class path, where it looks for names that two packages share. */
    private static final String INSPECTABLE_PACKAGES = "(javax?|org\\.apache\\.kafka)\\..*";

    /** These are the only nested imports that work in a script, because the script gets the members as its own. */
    private static final String INLINED_PREFIX = "scripts.lib.core.util." + SharedCode.INLINED + ".";

    private static final int MIN_NAMES_FOR_WILDCARD = 3;

    private static final Set<Import> BASE_PACKAGES = Object.class.getModule().getPackages().stream()
            .filter(Object.class.getModule()::isExported)
            .map(name -> new Import(false, name, "*"))
            .collect(Collectors.toSet());

    private record Import(boolean isStatic, String owner, String name) {
        static Import of(ImportTree tree) {
            String qualified = tree.getQualifiedIdentifier().toString();
            int dot = qualified.lastIndexOf('.');
            return new Import(tree.isStatic(), qualified.substring(0, dot), qualified.substring(dot + 1));
        }

        boolean isFromBase() {
            return BASE_PACKAGES.contains(asWildcard());
        }

        Import asWildcard() {
            return new Import(isStatic, owner, "*");
        }

        String line() {
            return "import " + (isStatic ? "static " : "") + owner + "." + name + ";\n";
        }
    }

    private ScriptImports() {}

    /**
     * Returns the import lines, except for those that {@link #withBaseModule} covers. The formatter later sorts them.
     *
     * @param usedNames the simple names in the script, which has only some members of the shared classes
     */
    static String merge(JavaSource command, List<JavaSource> sources, Set<String> usedNames) throws BadSourceException {
        List<Import> imports = collect(sources, usedNames);
        for (Import each : imports) {
            if (each.isStatic && command.memberNames().contains(each.name)) {
                throw new BadSourceException("Rename " + each.name + " in " + command.file()
                        + ", because it would hide the static import from " + each.owner + " in the script.");
            }
        }

        Map<Import, Long> namesByWildcard =
                imports.stream().collect(Collectors.groupingBy(Import::asWildcard, Collectors.counting()));
        Set<Import> wildcards = namesByWildcard.keySet().stream()
                .filter(wildcard -> imports.contains(wildcard)
                        || (wildcard.owner.matches(INSPECTABLE_PACKAGES)
                                && namesByWildcard.get(wildcard) >= MIN_NAMES_FOR_WILDCARD))
                .collect(Collectors.toSet());

        Set<String> lines = new TreeSet<>();
        Set<Import> outsideBase =
                wildcards.stream().filter(Predicate.not(Import::isFromBase)).collect(Collectors.toSet());
        for (Import each : imports) {
            if (each.isFromBase()) {
                for (String name : each.name.equals("*") ? usedNames : Set.of(each.name)) {
                    Import type = new Import(false, each.owner, name);
                    if (needsOwnLine(type, imports, outsideBase)) {
                        lines.add(type.line());
                    }
                }
            } else {
                boolean isCovered = wildcards.contains(each.asWildcard()) && !isAmbiguous(each, wildcards);
                lines.add((isCovered ? each.asWildcard() : each).line());
            }
        }
        return String.join("", lines);
    }

    /** The module's import isn't enough if a wildcard or another of its packages has a class with the same name. */
    private static boolean needsOwnLine(Import type, List<Import> imports, Set<Import> outsideBase) {
        boolean meansOtherType =
                imports.stream().anyMatch(other -> other.name.equals(type.name) && !other.equals(type));
        return !meansOtherType
                && isPublicClass(type.owner + "." + type.name)
                && (isAmbiguous(type, outsideBase) || isAmbiguous(type, BASE_PACKAGES));
    }

    /** Call this on a formatted script, because the formatter can't sort the import of a module. */
    static String withBaseModule(String script) {
        return script.replaceFirst("(?m)^package scripts;\n\n", "$0import module java.base;\n\n");
    }

    private static List<Import> collect(List<JavaSource> sources, Set<String> usedNames) throws BadSourceException {
        Map<String, Import> byName = new HashMap<>();
        for (JavaSource source : sources) {
            for (ImportTree tree : source.unit().getImports()) {
                Import each = Import.of(tree);
                boolean isWildcard = each.name.equals("*");
                if (each.owner.startsWith("scripts.")) {
                    requireReachable(each, source, usedNames);
                } else if (isWildcard || usedNames.contains(each.name)) {
                    Import other = byName.put(isWildcard ? each.line() : each.name, each);
                    if (other != null && !other.equals(each)) {
                        throw new BadSourceException(source.file() + " imports " + each.name + ", which the script"
                                + " already imports from " + other.owner + ". Write the name with its package.");
                    }
                }
            }
        }
        return List.copyOf(byName.values());
    }

    /** In the script, the library's types are nested in one class, so they need no import. Their members would. */
    private static void requireReachable(Import each, JavaSource source, Set<String> usedNames)
            throws BadSourceException {
        String qualified = each.owner + "." + each.name;
        boolean isCoreType = each.owner.matches("scripts\\.lib\\.core\\.[a-z]+");
        boolean isUsed = each.name.equals("*") || usedNames.contains(each.name);
        if (isUsed && !isCoreType && !qualified.startsWith(INLINED_PREFIX)) {
            throw new BadSourceException(source.file() + " imports " + qualified + ". A standalone script can import"
                    + " only top-level types from scripts/lib/core. Refer to a member as TYPE.MEMBER.");
        }
    }

    private static boolean isAmbiguous(Import each, Set<Import> wildcards) {
        return wildcards.stream()
                .filter(other -> !other.isStatic && !other.owner.equals(each.owner))
                .anyMatch(other -> isPublicClass(other.owner + "." + each.name));
    }

    private static boolean isPublicClass(String name) {
        try {
            return Modifier.isPublic(Class.forName(name, false, ClassLoader.getSystemClassLoader())
                    .getModifiers());
        } catch (ClassNotFoundException | NoClassDefFoundError absent) {
            return false;
        }
    }
}
