package scripts.lib.experiments.lab;

import scripts.lib.core.cli.Messages;

/** Decides whether the lab names a check command that shows the details of a failure. */
public enum CheckAdvice {
    SHOWN,

    /** The checks can't be repeated, because the cluster is about to stop, or its topics to be deleted. */
    OMITTED;

    /** Appends the message with this key as a new line, unless the advice is omitted. */
    String appendTo(String sentence, Messages messages, String key, Object... args) {
        return this == SHOWN ? sentence + "\n" + messages.text(key, args) : sentence;
    }
}
