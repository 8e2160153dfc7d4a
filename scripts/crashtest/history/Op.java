package scripts.crashtest.history;

import java.lang.annotation.Retention;

/** Gives a kind of entry the name under which it is stored. */
@Retention(java.lang.annotation.RetentionPolicy.RUNTIME)
public @interface Op {
    String value();
}
