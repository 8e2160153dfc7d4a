package scripts.crashtest.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import scripts.crashtest.app.InputThrottle;
import scripts.crashtest.calls.CallName;
import scripts.crashtest.calls.Treatment;
import scripts.crashtest.checks.Finding;
import scripts.crashtest.checks.Judgement;
import scripts.crashtest.checks.Warning;
import scripts.crashtest.faults.RecoveryProbe;
import scripts.crashtest.report.ResultBuilder;
import scripts.crashtest.report.ResultJson;
import scripts.crashtest.run.Blueprint.Operation;
import scripts.crashtest.story.Mechanism;
import scripts.crashtest.story.Story;
import scripts.lib.core.events.Event;
import support.TestOrder;

/** Crash-tests generated services, and compares all that the result says with the services' own notes. */
@Order(TestOrder.LONG)
class GeneratedServicesTest {
    private static final int MAX_SHOWN_FAILURES = 5;
    private static final Pattern NAMED_CALL = Pattern.compile("call (\\d)( got no response)?");

    @Test
    void tenServicesAgreeWithTheirOwnRecords() {
        checkSeeds(0, 10);
    }

    @Tag("nightly")
    @Tag("simulation")
    @Test
    void furtherServicesAgreeWithTheirOwnRecords() {
        checkSeeds(10, 200);
    }

    @Tag("simulation")
    @Tag("slow")
    @ParameterizedTest
    @ValueSource(
            longs = {
                // These services retry a held call after a timeout, and a timer commits meanwhile.
                2_065,
                2_420,
                2_422,
                // These have the records of two cells in one batch.
                1_793,
                6_577,
                // This one commits between two retries.
                833,
                // A rebalance drops a record that this one has committed, and not begun.
                2_000,
                // This one gets around a failing call just before SIGTERM.
                5_905,
                // This one abandons a transaction, and repeats it on another connection.
                9_170
            })
    void rareDesignsAgreeWithTheirOwnRecords(long seed) {
        checkSeeds(seed, seed + 1);
    }

    @Tag("soak")
    @Tag("simulation")
    @Test
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void tenThousandServicesAgreeWithTheirOwnRecords() {
        checkSeeds(0, 10_000);
    }

    private static void checkSeeds(long first, long end) {
        List<String> failures = LongStream.range(first, end)
                .mapToObj(seed -> new Comparison(Blueprint.generate(seed)).findDisagreement())
                .flatMap(Optional::stream)
                .limit(MAX_SHOWN_FAILURES)
                .toList();
        assertTrue(failures.isEmpty(), String.join("\n\n", failures));
    }

    static final class Comparison {
        private final Blueprint blueprint;
        private final Design design = new Design();
        private final Map<Integer, RecordFacts> facts = new HashMap<>();
        private Event verdict;

        Comparison(Blueprint blueprint) {
            this.blueprint = blueprint;
            design.service = (number, world) -> new GeneratedService(number, blueprint, world, facts);
            design.isSink = blueprint.hasSink();
            design.hasDatabase = !blueprint.calls().equals(List.of(Operation.PUBLISH));
            design.deadLettersAfterErrors = blueprint.onError() == Blueprint.OnError.DEAD_LETTER;
            design.instances = blueprint.instances();
            design.guarantee = blueprint.guarantee();
            design.rate = new InputThrottle.Rate(5, false);
        }

        Optional<String> findDisagreement() {
            try {
                String steps = "inject every fault at each call;stop app"
                        + (blueprint.instances() > 1 ? ";remove app;add app" : "");
                Judgement judgement =
                        Families.judge(Simulation.of(design, steps).app.history());
                verdict = new Event(
                        ResultJson.write(ResultBuilder.from(judgement)).asMap());

                checkVerdict();
                checkAccounts();
                verdict.objects("calls").forEach(row -> row.objects("cells").forEach(cell -> checkCell(row, cell)));
                judgement.all(Finding.Cause.class).forEach(this::checkAdvice);
                checkWarnings(judgement.all(Warning.class));
                return Optional.empty();
            } catch (Exception | AssertionError e) {
                return Optional.of(blueprint + "\n" + e);
            }
        }

        private static boolean isLost(RecordFacts record) {
            return record.copies + record.deadLetters == 0;
        }

        private static int duplicatesOf(RecordFacts record) {
            return Math.max(0, record.copies - 1) + Math.max(0, record.deadLetters - 1);
        }

        private static boolean isStoredAndDead(RecordFacts record) {
            return record.copies > 0 && record.deadLetters > 0;
        }

        private void checkVerdict() {
            long lost = facts.values().stream().filter(Comparison::isLost).count();
            long duplicated =
                    facts.values().stream().mapToInt(Comparison::duplicatesOf).sum();
            boolean isStrict = blueprint.guarantee().forbidsDuplicates();

            String expected =
                    isStrict && facts.values().stream().anyMatch(Comparison::isStoredAndDead) ? "incomplete" : "pass";
            if (lost > 0 || (isStrict && duplicated > 0)) {
                expected = "fail";
                assertFalse(blueprint.isSafe(), "A safe design has failed: " + verdict.list("causes"));
                assertTrue(verdict.has("stories"), "A failure has no story.");
            }
            assertEquals(expected, verdict.text("verdict"), verdict.text("text"));
            assertEquals(List.of(lost, duplicated), List.of(verdict.whole("lost"), verdict.whole("duplicated")));
            assertTrue(lost > 0 || !blueprint.losesInTable(), "The table has missed a loss that the design allows.");
        }

        private void checkWarnings(List<Warning> warnings) {
            Set<Warning.Kind> kinds = warnings.stream().map(Warning::kind).collect(Collectors.toSet());
            String context = verdict.list("warnings").toString();
            warnings.forEach(warning -> assertTrue(isTrue(warning), "A wrong warning: " + context));

            boolean usesLastOffset = blueprint.commitStyle().usesLastOffset();
            assertEquals(usesLastOffset, kinds.contains(Warning.Kind.COMMITS_LAST_OFFSET), "last offset: " + context);

            // A restart can cure a process before it has repeated enough records to show its damage.
            long damaged = facts.values().stream()
                    .filter(record -> record.isRepeatedByDamage)
                    .count();
            boolean reportsDamage = kinds.contains(Warning.Kind.REPEATS_AFTER_RECOVERY);
            assertTrue(reportsDamage || damaged < RecoveryProbe.RECORDS, damaged + " damaged records: " + context);

            // If a record got around a failing call, no history proves that it was finished, so a warning is optional.
            boolean reportsCommit = kinds.contains(Warning.Kind.NO_COMMIT_AT_STOP)
                    || kinds.contains(Warning.Kind.NO_COMMIT_AT_REBALANCE);
            boolean lacksCommit = facts.values().stream()
                    .anyMatch(record -> record.isRepeatedForLackOfCommit && (reportsCommit || !record.evadedFault));
            assertEquals(lacksCommit && !usesLastOffset && !reportsDamage, reportsCommit, "missing commit: " + context);
        }

        private boolean isTrue(Warning warning) {
            RecordFacts record =
                    facts.get(warning.explanation().story().orElseThrow().input());
            Blueprint.CommitStyle style = blueprint.commitStyle();
            return switch (warning.kind()) {
                case REPEATS_AFTER_RECOVERY -> record.isRepeatedByDamage;
                case COMMITS_LAST_OFFSET -> style.usesLastOffset();
                case NO_COMMIT_AT_STOP ->
                    record.isRepeatedForLackOfCommit && record.wasLeftAtStop && !style.commitsAtStop();
                case NO_COMMIT_AT_REBALANCE ->
                    record.isRepeatedForLackOfCommit && record.wasLeftAtRevoke && !style.commitsAtRevoke();
                case REPEATS_WITHOUT_FAULT, IGNORES_COMMITS, NEVER_COMMITS_INPUT -> false;
            };
        }

        private void checkAccounts() {
            Event records = verdict.object("records").orElseThrow();
            assertEquals(facts.size(), records.whole("arrived") + records.whole("lost"), "The records don't add up.");
            assertEquals(blueprint.calls().size() + 1, verdict.objects("calls").size(), "Each call needs one row.");
            if (verdict.has("untested")) {
                assertEquals(
                        blueprint.calls().contains(Operation.AUDIT),
                        verdict.list("untested").toString().contains(GeneratedService.BATCHED_STATEMENT),
                        "A statement inside a batch must be listed as untested.");
            }
        }

        private void checkCell(Event row, Event cell) {
            if (!cell.has("id")) {
                return;
            }
            RecordFacts record = facts.get(design.input.indexOf(cell.text("id")));
            String context = "The cell " + cell.fields() + " at " + row.text("call") + " was " + record;

            // If a timer commits between two retries, no history shows whether the service has given up.
            if (record.wasCommittedWhileFailing && cell.text("gap", "").equals("no-longer-failing")) {
                return;
            }

            boolean hasHappened = hasHappenedAsNamed(cell.text("fault"), row.text("call"), record);
            assertEquals(hasHappened ? resultOf(record) : "skipped", cell.text("result"), context);
            if (hasHappened) {
                List<?> marks = cell.list("marks");
                // The record of a commit's cell gets no fault of its own, but its batch may get the next one.
                if (!record.sharedLaterFault || !row.text("call").equals(CallName.COMMIT)) {
                    assertEquals(record.causedRestart, marks.contains("restarted"), "restarted: " + context);
                }
                assertEquals(isStoredAndDead(record), marks.contains("dead-lettered"), "dead-lettered: " + context);

                // A commit that is one short also lets later faults repeat the record, which the mark leaves out.
                List<Operation> effects =
                        blueprint.commitStyle().usesLastOffset() ? record.effectsBeforeLaterFault : record.effects;
                assertEquals(
                        hasUncheckedRepetition(effects), marks.contains("written-twice"), "written-twice: " + context);
            }
        }

        private boolean hasHappenedAsNamed(String fault, String call, RecordFacts record) {
            if (call.equals(CallName.COMMIT)) {
                return true;
            }
            return record.disturbedCall.label.equals(call)
                    && switch (fault) {
                        case "error" -> record.disturbance instanceof Treatment.Fail;
                        case "lost-response" -> record.disturbance instanceof Treatment.LoseResponse;
                        case "stop", "rebalance" ->
                            record.disturbance instanceof Treatment.Fail
                                    && !record.evadedFault
                                    && !hasLeftCallHarmlessly(record);
                        case "overtaken" ->
                            record.hasTimedOut ? isLost(record) && !record.wasKilledAfterTimeout : record.wasOvertaken;
                        case "pause" -> record.wasTakenOver;
                        default ->
                            (record.disturbance instanceof Treatment.Hold && !record.evadedFault)
                                    || record.disturbance == Treatment.Plain.DISCARD;
                    };
        }

        /** Such a service is no longer at the call when the stop or the rebalance comes, which an "ok" would claim. */
        private boolean hasLeftCallHarmlessly(RecordFacts record) {
            boolean didWithoutCall = !record.hasRetriedDisturbedCall;
            return (blueprint.onError() == Blueprint.OnError.EXIT || didWithoutCall)
                    && resultOf(record).equals("once");
        }

        private static String resultOf(RecordFacts record) {
            if (isLost(record)) {
                return "lost";
            } else if (duplicatesOf(record) > 0) {
                return "duplicated";
            }
            return record.deadLetters > 0 ? "dead-letter" : "once";
        }

        /** A sink is known to check a write only if that is the service's only one. */
        private boolean hasUncheckedRepetition(List<Operation> effects) {
            List<Operation> writes = blueprint.calls().stream()
                    .filter(Operation::writesToDatabase)
                    .toList();
            return !writes.equals(List.of(Operation.STORE))
                    && writes.stream().anyMatch(write -> Collections.frequency(effects, write) > 1);
        }

        private void checkAdvice(Finding.Cause cause) {
            Story story = cause.story().orElseThrow();
            RecordFacts record = facts.get(story.input());
            String context = story.headline() + " " + cause.text() + " It was " + record
                    + story.lines().stream()
                            .map(line -> "\n  " + line.number() + " " + line.text() + " " + line.result())
                            .collect(Collectors.joining());

            if (story.signature().mechanisms().isEmpty()) {
                assertEquals("", cause.text(), context);
            } else {
                assertTrue(
                        story.signature().mechanisms().stream().anyMatch(mechanism -> isCause(mechanism, record)),
                        "Wrong cause: " + context);
            }

            // If a rebalance drops work that was only delayed, no event in the trace shows that.
            boolean isDetermined = record.disturbance instanceof Treatment.Fail || blueprint.instances() == 1;

            // A commit that is one short can expose a lost record to the faults of several cells.
            boolean hasOneFault = !blueprint.commitStyle().usesLastOffset()
                    || (!record.isRevisited && blueprint.onError() != Blueprint.OnError.STOP_WORKING);
            assertFalse(
                    cause.text().isEmpty() && isLost(record) && isDetermined && hasOneFault, "No cause: " + context);

            NAMED_CALL.matcher(cause.text()).results().forEach(named -> {
                Event row = verdict.objects("calls").get(Integer.parseInt(named.group(1)) - 1);
                boolean tookEffect = record.effects.stream().anyMatch(effect -> effect.label.equals(row.text("call")));
                assertEquals(named.group(2) != null, tookEffect, "Wrong call: " + context);

                // If the disturbed call reached its server, the advice may name the later call that is missing.
                assertTrue(
                        record.disturbedCall == null
                                || record.disturbance instanceof Treatment.LoseResponse
                                || record.effects.contains(record.disturbedCall)
                                || record.disturbedCall.label.equals(row.text("call")),
                        "Another call was disturbed: " + context);
            });
        }

        private static boolean isCause(Mechanism mechanism, RecordFacts record) {
            return switch (mechanism) {
                case EARLY_COMMIT -> isLost(record) && record.wasCommittedEarly;
                case IGNORED_FAILURE, IGNORED_REJECTION -> isLost(record) && record.wasIgnored;
                case IGNORED_TIMEOUT -> isLost(record) && record.hasTimedOut;
                case REPEATED_WORK -> duplicatesOf(record) > 0;
                default -> false;
            };
        }
    }
}
