package compatibility;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Marks the test of an intended difference from docs/upgrading.md. It runs once for each {@link Version}, and states
 * the behavior of both. Use it if {@link Comparison} can't see the difference, or if the case needs its own setup.
 */
@Retention(RetentionPolicy.RUNTIME)
@ParameterizedTest
@EnumSource(Version.class)
@interface Change {}
