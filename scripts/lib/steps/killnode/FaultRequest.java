package scripts.lib.steps.killnode;

import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * A fault that a caller asks for. The targets are IDs, names or roles. A fault that isn't forced is refused if it is
 * harmful.
 *
 * @param effectTimeout how long to wait for evidence after the user's kill command has returned
 * @param isTemporary whether the same command will restore the nodes
 */
public record FaultRequest(
        List<String> targets, Mode mode, boolean isForced, Duration effectTimeout, boolean isTemporary) {
    /** A user's command may return before the node has stopped, and it takes a few seconds to notice a pause. */
    static final Duration EFFECT_TIMEOUT = Duration.ofSeconds(5);

    public FaultRequest(List<String> targets, Mode mode, boolean isForced) {
        this(targets, mode, isForced, EFFECT_TIMEOUT, false);
    }

    public enum Mode {
        KILL(Target.State.DOWN),
        STOP(Target.State.DOWN),
        PAUSE(Target.State.PAUSED),
        DISCONNECT(Target.State.DISCONNECTED),
        ISOLATE(Target.State.ISOLATED);

        final Target.State lastingState;

        Mode(Target.State lastingState) {
            this.lastingState = lastingState;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
