package support;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ClassQueueTest {
    @Test
    void keepsTheOrderOfItsClasses() throws Exception {
        List<String> classes = List.of("toolkit.LongTest", "scripts.ShortTest");

        assertEquals(classes, ClassQueue.of(classes).takeAll());
    }

    @Test
    void competingReadersTakeEachClassExactlyOnce() throws Exception {
        List<String> classes =
                IntStream.range(100, 300).mapToObj(n -> "some.Test" + n).toList();
        ClassQueue queue = ClassQueue.of(classes);
        assertFalse(queue.isEmpty());

        List<String> taken = new ArrayList<>();
        Callable<List<String>> reader = () -> new ClassQueue(queue.directory()).takeAll();
        ExecutorService executor = Executors.newCachedThreadPool();
        try {
            for (Future<List<String>> result : executor.invokeAll(Collections.nCopies(4, reader))) {
                taken.addAll(result.get());
            }
        } finally {
            executor.shutdown();
        }

        assertEquals(classes, taken.stream().sorted().toList());
        assertTrue(queue.isEmpty());
    }
}
