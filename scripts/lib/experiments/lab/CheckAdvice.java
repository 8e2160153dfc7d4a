package scripts.lib.experiments.lab;

import scripts.lib.core.cli.Messages;

/** Decides whether the lab's last line names a check command that shows the details of a failure. */
public enum CheckAdvice {
    SHOWN,

    /** The checks can't be repeated, because the run's topics are about to be deleted. */
    OMITTED;

    /** Appends the message with this key to the sentence, unless the advice is omitted. */
    String appendTo(String sentence, Messages messages, String key, Object... args) {
        return this == SHOWN ? sentence + " " + messages.text(key, args) : sentence;
    }
}
