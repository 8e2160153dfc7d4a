package scripts.lib.clients.witness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests that a stream is split into the right frames, regardless of how many bytes each read returns. */
class FramesTest {
    private final Random random = new Random(1);

    /** Returns a stream that yields at most {@code maxChunkBytes} per read. */
    private static InputStream inChunks(byte[] bytes, int maxChunkBytes) {
        return new ByteArrayInputStream(bytes) {
            @Override
            public synchronized int read(byte[] target, int from, int length) {
                return super.read(target, from, Math.min(length, maxChunkBytes));
            }
        };
    }

    private byte[] randomFrame(int size) {
        byte[] message = new byte[Frames.SIZE_PREFIX_BYTES + size];
        random.nextBytes(message);
        ByteBuffer.wrap(message).putInt(size);
        return message;
    }

    @Test
    void returnsFramesOfAnySizeUnchanged() throws IOException {
        List<byte[]> messages = new ArrayList<>();
        for (int size : new int[] {0, 1, 65_531, 65_532, 65_533, 10, 9 << 20, 3, 200_000, 70_000, 5, 65_000, 65_000}) {
            messages.add(randomFrame(size));
        }

        ByteArrayOutputStream stream = new ByteArrayOutputStream();
        for (byte[] message : messages) {
            stream.write(message);
        }

        for (int chunkBytes : new int[] {999, 65_536, Integer.MAX_VALUE}) {
            Frames frames = new Frames(inChunks(stream.toByteArray(), chunkBytes));
            for (byte[] message : messages) {
                assertEquals(ByteBuffer.wrap(message), frames.next());
            }
            assertNull(frames.next());
        }
    }

    @Test
    void returnsNullForTruncatedFrame() throws IOException {
        assertNull(new Frames(new ByteArrayInputStream(randomFrame(100), 0, 50)).next());
        assertNull(new Frames(new ByteArrayInputStream(new byte[2])).next());
    }

    @Test
    void rejectsInvalidSizePrefix() {
        for (int size : new int[] {-1, (100 << 20) + 1, 0x47455420}) { // The last value is "GET " in ASCII.
            byte[] bytes =
                    ByteBuffer.allocate(Frames.SIZE_PREFIX_BYTES).putInt(size).array();
            assertThrows(IOException.class, () -> new Frames(new ByteArrayInputStream(bytes)).next());
        }
    }
}
