package scripts.lib.checks.reported;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.charset.Charset;
import java.util.Arrays;
import scripts.lib.core.cli.TextFile;

/** Splits the bytes of one file or stream into lines as they arrive. A line ends with LF, CRLF or CR. */
final class LineSplitter {
    interface Listener {
        /** @param isTerminated false if the input ended in the middle of the line */
        void line(String text, boolean isTerminated);
    }

    static final int MAX_LINE_BYTES = 1024 * 1024;

    private static final int INITIAL_LINE_BYTES = 256;
    private static final int UTF_16_UNIT_BYTES = 2;

    private final Listener listener;
    private final Runnable onOverlongLine;
    private byte[] line = new byte[INITIAL_LINE_BYTES];
    private int lineBytes;
    private boolean isOverlong;
    private boolean followsCarriageReturn;

    private boolean isEncodingKnown;

    /** Is null unless the input is UTF-16. */
    private Charset utf16;

    /** The first byte of an incomplete pair, or -1. */
    private int heldByte = -1;

    /** @param onOverlongLine is called instead of the listener for a line that exceeds {@link #MAX_LINE_BYTES} */
    LineSplitter(Listener listener, Runnable onOverlongLine) {
        this.listener = listener;
        this.onOverlongLine = onOverlongLine;
    }

    /** Takes the encoding from the first bytes of a file. Call this if the input starts in the middle of the file. */
    void takeEncodingFrom(byte[] head) {
        if (head.length >= UTF_16_UNIT_BYTES) {
            Charset charset = TextFile.charsetOf(head);
            utf16 = charset.equals(UTF_8) ? null : charset;
            isEncodingKnown = true;
        }
    }

    private static int unit(int high, int low) {
        return (high << Byte.SIZE) | low;
    }

    void accept(byte[] bytes, int length) {
        for (int i = 0; i < length; i++) {
            int value = Byte.toUnsignedInt(bytes[i]);
            if (isEncodingKnown && utf16 == null) {
                acceptByte(value);
            } else if (heldByte < 0) {
                heldByte = value;
            } else {
                acceptPair(heldByte, value);
                heldByte = -1;
            }
        }
    }

    private void acceptPair(int first, int second) {
        if (!isEncodingKnown) {
            takeEncodingFrom(new byte[] {(byte) first, (byte) second});
        }

        if (utf16 == null) {
            acceptByte(first);
            acceptByte(second);
        } else if (isContent(utf16.equals(UTF_16BE) ? unit(first, second) : unit(second, first))) {
            append(first);
            append(second);
        }
    }

    private void acceptByte(int value) {
        if (isContent(value)) {
            append(value);
        }
    }

    /** Ends the line at a line break. Returns true if the character belongs to the line. */
    private boolean isContent(int character) {
        boolean completesCrLf = followsCarriageReturn && character == '\n';
        followsCarriageReturn = character == '\r';
        if (character == '\r' || character == '\n') {
            if (!completesCrLf) {
                endLine(true);
            }
            return false;
        }

        // If a program keeps its file position after the log was truncated, the file starts with a run of zeros.
        return character != 0 || lineBytes > 0;
    }

    private void append(int value) {
        if (lineBytes == MAX_LINE_BYTES) {
            isOverlong = true;
            return;
        }

        if (lineBytes == line.length) {
            line = Arrays.copyOf(line, 2 * lineBytes);
        }
        line[lineBytes++] = (byte) value;
    }

    boolean hasIncompleteLine() {
        return lineBytes > 0;
    }

    /** Passes on the last line if it has no line break. */
    void finish() {
        if (heldByte >= 0 && utf16 == null) {
            acceptByte(heldByte);
        }
        if (hasIncompleteLine()) {
            endLine(false);
        }
    }

    private void endLine(boolean isTerminated) {
        if (isOverlong) {
            onOverlongLine.run();
        } else {
            String text =
                    utf16 == null ? LenientText.decode(line, 0, lineBytes) : new String(line, 0, lineBytes, utf16);
            listener.line(TextFile.withoutMarks(text), isTerminated);
        }

        lineBytes = 0;
        isOverlong = false;
    }
}
