import java.io.IOException;

/** A mistake in the sources that prevents generating a file. The message states the problem and the fix. */
final class BadSourceException extends IOException {
    BadSourceException(String message) {
        super(message);
    }
}
