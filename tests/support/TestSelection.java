package support;

import static org.junit.platform.engine.discovery.ClassNameFilter.includeClassNamePatterns;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClasspathRoots;

import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.platform.engine.Filter;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.discovery.ClassNameFilter;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Finds the tests that the options select. */
public final class TestSelection {
    private static final String TEST_CLASSES = ".*Test";

    /** A discovery takes seconds, so its result is kept. The key is a pattern for class names. */
    private static final Map<String, List<TestDescriptor>> DISCOVERED = new ConcurrentHashMap<>();

    private TestSelection() {}

    /** Returns the unique IDs of the selected test methods. A parameterized method counts once. */
    public static Set<String> findMethods(TestOptions options) {
        return select(options).map(test -> test.getUniqueId().toString()).collect(Collectors.toSet());
    }

    /** Returns the names of the top-level classes that contain the selected methods, sorted by their position. */
    static List<String> findClasses(TestOptions options) {
        return select(options)
                .map(TestSelection::topLevelClassOf)
                .distinct()
                .map(name -> DiscoverySelectors.selectClass(name).getJavaClass())
                .sorted(Comparator.<Class<?>>comparingInt(TestOrder::positionOf).thenComparing(Class::getName))
                .map(Class::getName)
                .toList();
    }

    /** Returns every compiled test method, whatever its tags and the name of its class. */
    public static List<TestIdentifier> findAllMethods() {
        return methodsIn(".*").stream().map(TestIdentifier::from).toList();
    }

    /** Returns a request for the selected tests in these classes. */
    static LauncherDiscoveryRequest request(TestOptions options, List<String> classNames) {
        return LauncherDiscoveryRequestBuilder.request()
                .selectors(
                        classNames.stream().map(DiscoverySelectors::selectClass).toList())
                .filters(testFilters(options).toArray(PostDiscoveryFilter[]::new))
                .build();
    }

    private static Stream<TestDescriptor> select(TestOptions options) {
        Predicate<String> isSelectedClass = classFilter(options).toPredicate();
        return methodsIn(TEST_CLASSES).stream()
                .filter(test -> isSelectedClass.test(topLevelClassOf(test)))
                .filter(Filter.composeFilters(testFilters(options)).toPredicate());
    }

    private static List<TestDescriptor> methodsIn(String classNamePattern) {
        return DISCOVERED.computeIfAbsent(classNamePattern, TestSelection::discover);
    }

    /** Only a filter gets to see JUnit's descriptors. */
    private static List<TestDescriptor> discover(String classNamePattern) {
        List<TestDescriptor> methods = new ArrayList<>();
        PostDiscoveryFilter collector = test -> {
            if (test.getSource().orElse(null) instanceof MethodSource) {
                methods.add(test);
            }
            return FilterResult.included("");
        };
        LauncherFactory.create()
                .discover(LauncherDiscoveryRequestBuilder.request()
                        .selectors(selectClasspathRoots(Set.of(testJar())))
                        .filters(includeClassNamePatterns(classNamePattern), collector)
                        .build());
        return methods;
    }

    private static String topLevelClassOf(TestDescriptor method) {
        return ((MethodSource) method.getSource().orElseThrow()).getClassName().split("\\$")[0];
    }

    private static ClassNameFilter classFilter(TestOptions options) {
        return includeClassNamePatterns(
                options.names().isEmpty()
                        ? new String[] {TEST_CLASSES}
                        : options.names().stream()
                                .map(TestSelection::classNamePattern)
                                .toArray(String[]::new));
    }

    private static List<PostDiscoveryFilter> testFilters(TestOptions options) {
        List<PostDiscoveryFilter> filters = new ArrayList<>();
        filters.add(TagFilter.includeTags(options.tier().tagExpression()));
        if (!options.onlyTags().isEmpty()) {
            filters.add(TagFilter.includeTags(options.onlyTags()));
        }
        options.excludedTags().forEach(tag -> filters.add(TagFilter.excludeTags(tag)));

        if (options.lane() != null) {
            filters.add(TagFilter.includeTags(options.lane()));
        }
        return filters;
    }

    private static Path testJar() {
        try {
            return Path.of(TestSelection.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    /** A name with a dot may match a package. A name that starts with ^ must match the start of the class name. */
    private static String classNamePattern(String name) {
        if (name.contains(".")) {
            return "(?i)(?=.*" + name + ").*Test";
        }
        String start = name.startsWith("^") ? name.substring(1) : "[^.]*" + name;
        return "(?i)(.*\\.)?(?=" + start + ")[^.]*Test";
    }
}
