package scripts.lib.steps.perftest;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import java.util.SplittableRandom;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares perf's values with letters that are drawn one by one, as in Apache's tool. */
class SizesTest {
    private final SplittableRandom random = new SplittableRandom(0);

    @Test
    void noValueRepeats() {
        Generator generator = new SizesParser().convert("13");
        Set<String> values = new HashSet<>();
        byte[] value = null;
        for (int i = 0; i < 100_000; i++) {
            value = generator.generate(i, random, value);
            values.add(new String(value, US_ASCII));
        }

        assertEquals(100_000, values.size());
        assertTrue(values.stream().allMatch(text -> text.matches("[A-Z]{13}")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"gzip", "snappy", "lz4", "zstd"})
    void theValuesOfOnePartitionCompressLikeRandomLetters(String codec) throws IOException {
        Generator generator = new SizesParser().convert("1KiB");
        ByteArrayOutputStream ours = new ByteArrayOutputStream();
        for (int i = 0; i < 500; i++) {
            ours.write(generator.generate(1024L * i, random, null));
        }
        byte[] theirs = new byte[ours.size()];
        for (int i = 0; i < theirs.length; i++) {
            theirs[i] = (byte) ('A' + random.nextInt(26));
        }

        assertEquals(1, compressedBytes(codec, ours.toByteArray()) / compressedBytes(codec, theirs), 0.01);
    }

    private static double compressedBytes(String codec, byte[] values) throws IOException {
        ByteBufferOutputStream stored = new ByteBufferOutputStream(ByteBuffer.allocate(values.length));
        try (OutputStream out = Compression.of(codec).build().wrapForOutput(stored, RecordBatch.CURRENT_MAGIC_VALUE)) {
            out.write(values);
        }
        return stored.position();
    }
}
