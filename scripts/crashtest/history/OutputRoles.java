package scripts.crashtest.history;

import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Says what each declared output is for. That follows from the records which it got without a fault, and from whether
 * the application reads it. A name alone decides nothing about a topic that got records. This class isn't thread-safe.
 */
public final class OutputRoles {
    public enum Role {
        DESTINATION,
        /** A record that arrives here needn't be in any other output. */
        DEAD_LETTERS,
        /** The application reads this topic, so a record that is only here hasn't arrived yet. */
        STEP
    }

    private static final String FINAL_WORDS = "(?<![a-z])dl[qt]|dl[qt]s?|dead.?letters?|parking.?lot";
    private static final Pattern FINAL_NAME = Pattern.compile("(?i:" + FINAL_WORDS + ")(?![a-z])");
    private static final Pattern DEAD_LETTER_NAME = Pattern.compile("(?i:" + FINAL_WORDS
            + "|errors?|reject(s|ed|ions)?|invalid|fail(s|ed|ures?)?|poison(ed)?|parking$|quarantined?|(?<![a-z])bad"
            + "|unprocess(ed|able)|skip(ped)?|discard(s|ed)?|retry|retries)(?![a-z])");

    private final Entry.Header header;
    private final Set<String> readTopics = new HashSet<>();
    private final Set<String> usedWithoutFault = new HashSet<>();
    private final Map<String, BitSet> inputsByOutput = new HashMap<>();
    private final Map<String, Role> knownRoles = new HashMap<>();

    /** The number of input records before the first fault. */
    private int faultlessInputs = Integer.MAX_VALUE;

    /** The input records of the periods in which Kafka had no reason to deliver a record twice. */
    private final BitSet deliveredOnce = new BitSet();

    private int endedInputs;
    private boolean mayRedeliver;

    public OutputRoles(Entry.Header header) {
        this.header = header;
    }

    /** Learns from a run's entries, which must come in their order. */
    public void add(Entry entry) {
        if (entry instanceof Entry.Output record && !record.reread()) {
            addRecord(record.topic(), record.input());
        } else if (entry instanceof Entry.SinkChange line && line.change() > 0) {
            addRecord(Entry.Header.SINK, line.input());
        } else if (entry instanceof Entry.Reads reads) {
            readTopics.add(reads.topic());
            knownRoles.clear();
        } else if (entry instanceof Entry.PeriodEnd end) {
            endFaultlessPeriod(end.inputs());
            deliveredOnce.set(endedInputs, Math.max(endedInputs, end.inputs()), !mayRedeliver);
            endedInputs = Math.max(endedInputs, end.inputs());
        } else if (entry instanceof Entry.PeriodStart) {
            mayRedeliver = false;
        } else if (entry instanceof Entry.Fault fault) {
            mayRedeliver |= fault.target() != Entry.FaultTarget.DEPENDENCY;
        } else if (entry instanceof Entry.Instance || entry instanceof Entry.Eviction) {
            mayRedeliver = true;
        }
    }

    /** Only the first call has an effect. */
    public void endFaultlessPeriod(int inputs) {
        faultlessInputs = Math.min(faultlessInputs, inputs);
    }

    private void addRecord(String output, int input) {
        if (input != Entry.NO_INPUT) {
            inputsOf(output).set(input);
        }

        // An early record that a fault delivers again can become a dead letter, although it was stored before.
        boolean isFaultless = faultlessInputs == Integer.MAX_VALUE;
        if (isFaultless || (input != Entry.NO_INPUT && input < faultlessInputs && !isRepetition(output, input))) {
            usedWithoutFault.add(output);
            knownRoles.clear();
        }
    }

    private boolean isRepetition(String output, int input) {
        return FINAL_NAME.matcher(output).find()
                && inputsOfOthers(output, other -> true).get(input);
    }

    public static boolean suggestsDeadLetters(String topic) {
        return DEAD_LETTER_NAME.matcher(topic).find();
    }

    public boolean isRead(String topic) {
        return readTopics.contains(topic);
    }

    public boolean wasUsedWithoutFault(String output) {
        return usedWithoutFault.contains(output);
    }

    /** Returns true if the output has ever had the input record. */
    public boolean contains(String output, int input) {
        return inputsOf(output).get(input);
    }

    /** Returns true if an output with this role has ever had the input record. The sink doesn't count. */
    public boolean isInTopic(int input, Role role) {
        for (String topic : header.outputs()) {
            if (inputsOf(topic).get(input) && of(topic) == role) {
                return true;
            }
        }
        return false;
    }

    /** Returns the declared outputs with any of these roles, in their order. */
    public List<String> outputs(Role... roles) {
        return header.destinations().stream()
                .filter(output -> List.of(roles).contains(of(output)))
                .toList();
    }

    /** Returns the outputs at which a record's way may end, joined with "or". */
    public String describeEnds() {
        List<String> ends = outputs(Role.DESTINATION, Role.DEAD_LETTERS);
        return String.join(" or ", ends.isEmpty() ? header.destinations() : ends);
    }

    /** Returns false for a step, and for a topic that the user hasn't declared. */
    public boolean isEnd(String output) {
        return header.destinations().contains(output) && of(output) != Role.STEP;
    }

    public Role of(String output) {
        return knownRoles.computeIfAbsent(output, this::derive);
    }

    private Role derive(String output) {
        if (isRead(output) && !isOnlyWatched(output) && !(wasUsedWithoutFault(output) && isResult(output))) {
            return Role.STEP;
        }

        BitSet elsewhere = faultless(inputsOfOthers(output, other -> true));
        boolean isAlternative =
                !elsewhere.isEmpty() && !faultless(inputsOf(output)).intersects(elsewhere);
        return suggestsDeadLetters(output) && (!wasUsedWithoutFault(output) || isAlternative)
                ? Role.DEAD_LETTERS
                : Role.DESTINATION;
    }

    /**
     * A service may listen to its own results. Such a topic can't hide a loss if a reference run shows what it must
     * contain, if nothing comes after it, or if it must have every record of the sink.
     */
    private boolean isResult(String topic) {
        if (header.compare() != Compare.IDS) {
            return true;
        }

        BitSet onlyInSink = faultless(inputsOf(Entry.Header.SINK));
        onlyInSink.andNot(inputsOf(topic));
        boolean hasLaterTopic = header.outputs().stream()
                .anyMatch(other -> wasUsedWithoutFault(other) && !isRead(other) && !suggestsDeadLetters(other));
        return onlyInSink.isEmpty() && !hasLaterTopic;
    }

    /**
     * Spring reads its dead-letter topic only to log the records. One of them can then reach another output only if its
     * input is delivered again.
     */
    private boolean isOnlyWatched(String topic) {
        return FINAL_NAME.matcher(topic).find() && !movedOn(topic).intersects(deliveredOnce);
    }

    /** Returns true if the application may have retried some records of a dead-letter topic, and dropped others. */
    public boolean mayBeStep(String topic) {
        BitSet moved = movedOn(topic);
        return isRead(topic) && of(topic) == Role.DEAD_LETTERS && !moved.isEmpty() && !moved.equals(inputsOf(topic));
    }

    /** Returns true if a dead-letter topic has records that the application may still be working on. */
    public boolean hasReadDeadLetters() {
        return readTopics.stream().anyMatch(topic -> !inputsOf(topic).isEmpty() && of(topic) == Role.DEAD_LETTERS);
    }

    private BitSet movedOn(String topic) {
        BitSet inputs = inputsOfOthers(topic, other -> !isRead(other));
        inputs.and(inputsOf(topic));
        return inputs;
    }

    private BitSet inputsOf(String output) {
        return inputsByOutput.computeIfAbsent(output, unused -> new BitSet());
    }

    private BitSet inputsOfOthers(String output, Predicate<String> isIncluded) {
        BitSet inputs = new BitSet();
        header.destinations().stream()
                .filter(other -> !other.equals(output) && isIncluded.test(other))
                .forEach(other -> inputs.or(inputsOf(other)));
        return inputs;
    }

    private BitSet faultless(BitSet inputs) {
        return inputs.get(0, Math.min(faultlessInputs, inputs.length()));
    }
}
