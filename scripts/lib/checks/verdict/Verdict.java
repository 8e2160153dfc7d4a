package scripts.lib.checks.verdict;

import java.util.*;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import scripts.lib.core.cli.Cli;
import scripts.lib.core.cli.TerminalWidth;
import scripts.lib.core.cli.TextTable;
import scripts.lib.core.events.EventFields;

/**
 * What a check returns: its {@link CheckResult}, the evidence for that result, and the sentences that describe both.
 */
public interface Verdict<K extends Enum<K> & Findings.Kind> {
    /**
     * What all checks come to.
     *
     * @param failed the kinds of findings that fail the check
     * @param incomplete why not everything is known; empty if it is
     * @param interrupted whether Ctrl-C ended the check
     */
    record Outcome<K extends Enum<K> & Findings.Kind>(
            Result result, Findings<K> findings, Set<K> failed, List<String> incomplete, boolean interrupted) {
        public CheckResult toResult(Check check, CheckResult.Subject subject, Map<Count, Long> counts) {
            return new CheckResult(
                    check,
                    result,
                    subject,
                    counts,
                    Map.copyOf(findings.counts()),
                    Set.copyOf(failed),
                    incomplete,
                    Optional.empty());
        }
    }

    Outcome<K> outcome();

    CheckResult checkResult();

    /** Returns the fields of the event that stores this verdict. {@link StoredFields} builds them. */
    EventFields storedFields();

    /** Names what was checked in the JUnit report. */
    default String subject() {
        return checkResult().subject().topic();
    }

    /** Returns the text that follows the subject in the JUnit report. */
    default String groupSuffix() {
        String group = checkResult().subject().group();
        return group.isEmpty() ? "" : "." + group;
    }

    /** Returns the tables that are printed before the sentence; those without rows are empty. */
    List<String> tables();

    /** Returns what was checked, and what was found. */
    String sentence();

    /** Returns what the check can never know. */
    default String limits() {
        return "";
    }

    /** Returns why something was found, as far as the evidence decides it, and what helps; empty if that is unknown. */
    default String explanation(K kind) {
        return "";
    }

    /** Returns the sentence that follows the result on a terminal. The findings are listed below it. */
    default String headline() {
        return sentence();
    }

    /** Returns sentences for a terminal about counts that matter although they aren't findings. */
    default List<String> remarks() {
        return List.of();
    }

    /** Returns clauses about the findings that a command's last line must mention, even if the check passed. */
    default List<String> notices() {
        return outcome().findings.inWords(kind -> true);
    }

    /** Returns the words that follow "for example" on a terminal, given the JSON fields of an example. */
    default String describeExample(Map<String, Object> example) {
        return "at offset " + example.get("offset") + " of partition " + example.get("partition");
    }

    /** Returns the tables, and the limits of the check. The result comes last, where scripts look for it. */
    default List<String> longForm(int width) {
        List<String> lines = new ArrayList<>(tables());
        lines.removeIf(String::isEmpty);
        limits().lines().forEach(line -> lines.add(TerminalWidth.wrap(line, width)));
        LastLine.of(outcome().result.name(), sentence(), mainClauses(), Optional.empty())
                .forEach(line -> lines.add(TerminalWidth.wrap(Cli.printable(line), width)));
        return lines;
    }

    /** Joins the opening of a sentence with the findings and the reasons why the check is incomplete. */
    default String withFindings(String opening) {
        List<String> clauses = new ArrayList<>(List.of(opening));
        clauses.addAll(outcome().findings.inWords(kind -> true));
        clauses.addAll(incomplete());
        return String.join("; ", clauses);
    }

    default boolean hasFindings() {
        return !outcome().findings.found(kind -> true).isEmpty();
    }

    /** Returns the headline, the findings, and the first reason for an inconclusive result. */
    default List<String> mainClauses() {
        List<String> clauses = new ArrayList<>(List.of(headline()));
        clauses.addAll(notices());
        if (outcome().result == Result.INCOMPLETE) {
            incomplete().stream().findFirst().ifPresent(clauses::add);
        }
        return clauses;
    }

    default Result result() {
        return outcome().result;
    }

    default boolean hasFailed() {
        return result() == Result.FAIL;
    }

    /** Returns the result as a word, which also selects a message. */
    default String verdict() {
        return outcome().result.word();
    }

    default int exitCode() {
        return outcome().result.exitCode;
    }

    default List<String> incomplete() {
        return outcome().incomplete;
    }

    default void requireNotInterrupted() throws InterruptedException {
        if (outcome().interrupted) throw new InterruptedException();
    }

    default long count(K kind) {
        return outcome().findings.of(kind);
    }

    /** Returns a table of these numbers of records, and of what was found. */
    default String counts(String topic, EventFields numbers) {
        List<List<String>> rows = new ArrayList<>(List.of(List.of("RECORDS OF " + Cli.printable(topic), "COUNT")));
        numbers.withCounts(outcome().findings.counts(), K::words)
                .asMap()
                .forEach((what, n) -> rows.add(List.of(what, "" + n)));
        return TextTable.of(rows);
    }

    /** Returns a table of objects. @param columns the titles, each with the name of a field */
    static String table(List<Map<String, Object>> objects, EventFields columns) {
        if (objects.isEmpty()) return "";
        List<List<String>> rows =
                new ArrayList<>(List.of(List.copyOf(columns.asMap().keySet())));
        for (Map<String, Object> object : objects) {
            rows.add(columns.asMap().values().stream()
                    .map(field -> Cli.printable(object.getOrDefault(field, "-")))
                    .toList());
        }
        return TextTable.of(rows);
    }
}
