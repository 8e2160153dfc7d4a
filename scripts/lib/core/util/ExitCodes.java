package scripts.lib.core.util;

/** The exit codes. A standalone script gets the members of this class as its own. */
public class ExitCodes {
    public static final int OK = 0;
    public static final int FAILED = 1;
    public static final int USAGE = 2;
    public static final int UNREACHABLE = 10;
    public static final int NO_CONTROLLER = 11;
    public static final int REFUSED = 12;
    public static final int ANOMALY = 13;
    public static final int INCOMPLETE = 14;
    public static final int MISSED = 15;
    public static final int ALL_FAILED = 16;
    public static final int INTERRUPTED = 130;

    /** An expected failure. Its message states the problem and the fix. */
    public static class Exit extends RuntimeException {
        public final int code;

        public Exit(int code, String message) {
            super(message);
            this.code = code;
        }
    }
}
