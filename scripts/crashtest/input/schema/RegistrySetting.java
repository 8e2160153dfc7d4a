package scripts.crashtest.input.schema;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import scripts.crashtest.input.schema.RegistryStore.Refusal;

/** A setting with a global value and one for each subject. Clients can read it back, but it has no effect. */
final class RegistrySetting {
    private static final String GLOBAL = "";

    private final String requestField;
    private final String responseField;
    private final int codeIfUnset;
    private final Map<String, String> valuesBySubject = new ConcurrentHashMap<>();

    RegistrySetting(String requestField, String responseField, String initialValue, int codeIfUnset) {
        this.requestField = requestField;
        this.responseField = responseField;
        this.codeIfUnset = codeIfUnset;
        valuesBySubject.put(GLOBAL, initialValue);
    }

    /** A subject without its own value is an error, from which some clients learn that they may choose one. */
    Map<String, String> get(List<String> path, boolean usesGlobal) {
        String subject = subjectIn(path);
        if (!usesGlobal && !valuesBySubject.containsKey(subject)) {
            throw new Refusal(codeIfUnset, "Subject '" + subject + "' doesn't have its own " + requestField + ".");
        }
        return Map.of(responseField, valuesBySubject.getOrDefault(subject, valuesBySubject.get(GLOBAL)));
    }

    Map<String, Object> put(List<String> path, Map<String, Object> body) {
        if (body.get(requestField) instanceof String value) {
            valuesBySubject.put(subjectIn(path), value);
        }
        return body;
    }

    private static String subjectIn(List<String> path) {
        return path.size() > 1 ? path.get(1) : GLOBAL;
    }
}
