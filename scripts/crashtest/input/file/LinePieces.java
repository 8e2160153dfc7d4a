package scripts.crashtest.input.file;

import java.io.Closeable;
import java.io.IOException;
import java.io.Reader;

/** Splits a text into lines as {@link java.io.BufferedReader} does, but returns a long line in several pieces. */
final class LinePieces implements Closeable {
    /** A piece ends after none of these, so that it splits neither {id} nor {now.ms}. */
    private static final String PLACEHOLDER_CHARACTERS = "{idnow.ms";

    /** A longer run of those characters is inside a string, where a placeholder needs no care. */
    private static final int MAX_EXTRA_CHARACTERS = 64;

    private static final int BUFFER_CHARACTERS = 1 << 13;

    private final Reader reader;
    private final char[] buffer = new char[BUFFER_CHARACTERS];
    private int position;
    private int limit;
    private boolean hasEndedLine = true;
    private boolean followsCarriageReturn;

    LinePieces(Reader reader) {
        this.reader = reader;
    }

    /** Returns the rest of the current line, or a little more than this many characters, or null at the end. */
    String next(int maxCharacters) throws IOException {
        if (followsCarriageReturn && fill() && buffer[position] == '\n') {
            position++;
        }
        followsCarriageReturn = false;

        StringBuilder piece = new StringBuilder();
        while (fill()) {
            char character = buffer[position++];
            if (character == '\n' || character == '\r') {
                followsCarriageReturn = character == '\r';
                hasEndedLine = true;
                return piece.toString();
            }

            piece.append(character);
            if (piece.length() > maxCharacters && mayEndAfter(character, piece.length() - maxCharacters)) {
                hasEndedLine = false;
                return piece.toString();
            }
        }

        hasEndedLine = true;
        return piece.isEmpty() ? null : piece.toString();
    }

    private static boolean mayEndAfter(char character, int extraCharacters) {
        return PLACEHOLDER_CHARACTERS.indexOf(character) < 0 || extraCharacters > MAX_EXTRA_CHARACTERS;
    }

    /** Returns false if the latest piece's line goes on. */
    boolean hasEndedLine() {
        return hasEndedLine;
    }

    private boolean fill() throws IOException {
        if (position >= limit) {
            position = 0;
            limit = reader.read(buffer);
        }
        return limit > 0;
    }

    @Override
    public void close() throws IOException {
        reader.close();
    }
}
