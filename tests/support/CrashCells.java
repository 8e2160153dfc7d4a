package support;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import scripts.lib.core.events.Event;

/** Reads the column of crashes from the table of calls in a verdict. */
public final class CrashCells {
    private CrashCells() {}

    /** Returns each crash for which a record was fed, together with the target and the call of its row. */
    public static List<Event> of(Event verdict) {
        List<Event> crashes = new ArrayList<>();
        for (Event row : verdict.objects("calls")) {
            for (Event cell : row.objects("cells")) {
                if (cell.text("fault").equals("crash") && cell.has("id")) {
                    Map<String, Object> fields = new HashMap<>(cell.fields());
                    fields.put("target", row.text("target"));
                    fields.put("call", row.text("call"));
                    crashes.add(new Event(fields));
                }
            }
        }
        return crashes;
    }
}
