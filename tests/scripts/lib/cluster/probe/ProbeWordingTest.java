package scripts.lib.cluster.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProbeWordingTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        en | brokers 1,2; of these 2 in fact silent | the metadata lists brokers 1,2; no response from 2
        en | with TopicAuthorizationException: denied | TopicAuthorizationException: denied
        ru | no answer | \u043d\u0435\u0442 \u043e\u0442\u0432\u0435\u0442\u0430
        ru | an unknown clause | an unknown clause
        """)
    void rewordsEachKnownClause(String language, String cell, String expected) {
        assertEquals(expected, new ProbeWording(language).apply(cell));
    }
}
