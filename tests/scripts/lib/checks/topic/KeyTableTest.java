package scripts.lib.checks.topic;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A collision would report a false duplicate, and a forgotten key would hide a real one. */
class KeyTableTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 13, 25, 97, 20_000})
    void remembersAsManyDistinctKeysAsWereAnnounced(int count) {
        KeyTable table = new KeyTable(count, 1 << 20);
        List<byte[]> keys = IntStream.range(0, count)
                .mapToObj(i -> ("order-" + i).getBytes(UTF_8))
                .toList();

        assertEquals(0, keys.stream().filter(table::add).count());
        assertEquals(count, keys.stream().filter(table::add).count());
        assertFalse(table.isFull());
    }

    @Test
    void anEmptyKeyDiffersFromAZeroByte() {
        KeyTable table = new KeyTable(2, 1024);

        assertFalse(table.add(new byte[0]));
        assertFalse(table.add(new byte[1]));
        assertTrue(table.add(new byte[0]));
    }
}
