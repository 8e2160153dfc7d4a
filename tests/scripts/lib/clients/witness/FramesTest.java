package scripts.lib.clients.witness;

import static org.junit.jupiter.api.Assertions.*;

import java.io.*;
import java.nio.ByteBuffer;
import java.util.*;
import org.junit.jupiter.api.Test;

/** Tests that messages are found again in bytes that arrive in pieces of any size. */
class FramesTest {
    private final Random random = new Random(1);

    /** Returns at most so many bytes at a time. */
    private static InputStream inPieces(byte[] bytes, int largest) {
        return new ByteArrayInputStream(bytes) {
            @Override
            public synchronized int read(byte[] target, int from, int length) {
                return super.read(target, from, Math.min(length, largest));
            }
        };
    }

    private byte[] message(int size) {
        byte[] message = new byte[size + 4];
        random.nextBytes(message);
        ByteBuffer.wrap(message).putInt(size);
        return message;
    }

    @Test
    void messagesOfAllSizesComeOutAsTheyWentIn() throws IOException {
        List<byte[]> messages = new ArrayList<>();
        for (int size : new int[] {0, 1, 65_531, 65_532, 65_533, 10, 9 << 20, 3, 200_000, 70_000, 5, 65_000, 65_000}) {
            messages.add(message(size));
        }
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (byte[] message : messages) {
            all.write(message);
        }
        for (int piece : new int[] {999, 65_536, Integer.MAX_VALUE}) {
            Frames frames = new Frames(inPieces(all.toByteArray(), piece));
            for (byte[] message : messages) {
                assertEquals(ByteBuffer.wrap(message), frames.next());
            }
            assertNull(frames.next());
        }
    }

    @Test
    void aMessageThatIsCutOffIsNone() throws IOException {
        assertNull(new Frames(new ByteArrayInputStream(message(100), 0, 50)).next());
        assertNull(new Frames(new ByteArrayInputStream(new byte[2])).next());
    }

    @Test
    void whatIsNoSizeIsRefused() {
        for (int size : new int[] {-1, (100 << 20) + 1, 0x47455420}) { // the last is "GET "
            byte[] bytes = ByteBuffer.allocate(4).putInt(size).array();
            assertThrows(IOException.class, () -> new Frames(new ByteArrayInputStream(bytes)).next());
        }
    }
}
