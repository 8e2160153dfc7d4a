package scripts.lib.core.cli;

import static java.nio.charset.StandardCharsets.*;

import java.util.*;
import java.util.concurrent.*;
import java.util.regex.*;

/** Finds one secret in a text, even if a shell, JSON, XML or a URL has escaped some of its characters. */
public final class SecretValue {
    static final String MASK = "***";

    /** Says in which texts a value is masked. Each constant includes the ones before it. */
    public enum Reach {
        /**
         * A value such as "postgres" is common in any text, so it is masked only after a lead such as "password=".
         */
        IN_PLACE,
        /** A value such as "order-service" may well be the name of a topic that a message mentions. */
        IN_FOREIGN_TEXT,
        /** An unusual value is masked in messages too, but a table may have a topic with that name. */
        IN_OWN_TEXT,
        /** The value has a character that names don't have. */
        EVERYWHERE
    }

    /** Test servers have such passwords, but these are also users, settings, counts and addresses. */
    private static final Pattern COMMON =
            Pattern.compile("(?is).{0,3}|\\d{1,7}|(\\d+\\.){3}\\d+(:\\d+)?|true|false|none"
                    + "|null|postgres|mysql|mariadb|redis|kafka|test|root|admin|guest|user|pass|password"
                    + "|secret|example|broker|client|producer|consumer|localhost");

    /** Matches words and numbers as people combine them in names, such as kafka01, e2e-orders or OrderService. */
    private static final Pattern ORDINARY =
            Pattern.compile("(?:(?:\\p{Ll}{0,20}+(?:\\p{Lu}\\p{Ll}{1,15}+){0,6}+V?\\d{0,4}+"
                    + "|\\p{Lu}{1,15}+\\d{0,4}+|\\d{1,10}+[a-z]?|[a-z]\\d{1,2}[a-z])(?:[-_./:, ]++|$))++");

    /** People don't mix both cases with digits, except in a version, and their words have vowels. */
    private static final Pattern GENERATED =
            Pattern.compile("^(?=.*\\p{Lu})(?=.*\\p{Ll}).*(?<![Vv\\d])\\d|(?i:[b-df-hj-np-tv-xz]{7})");

    private static final int MIN_TOKEN_LENGTH = 6;

    /** These leads mark a secret, even if the user has given it under another name. */
    private static final Pattern GENERAL_LEAD = Pattern.compile("(pass(word|wd)?|pwd|secret|token)[=:]$");

    private static final int MAX_LEAD_CHARS = 60;

    /** A letter before a word doesn't belong to it if it ends a color, an escape or a short option. */
    private static final Pattern NAME_BEFORE = Pattern.compile(
            "(?<=\\p{Alnum}[._/-]?)(?<![\\[;]\\d{0,3}m|\\\\[nrt]|\\\\u\\w{4}|%\\p{XDigit}{2}|(?<!\\w)-[A-Za-z])");

    private static final Pattern NAME_AFTER = Pattern.compile("[._/-]?\\p{Alnum}|:\\d");

    /** Each level of quoting adds some of these characters, so their number isn't compared. */
    private static final String QUOTING = "(?:['\"\\\\]|&(?:quot|apos|#39|#x27|#34);|%2[27]|%5C|u002[27])";

    private static final Pattern OUTER_QUOTING = Pattern.compile("^['\"\\\\\\s]++|['\"\\\\\\s]++$");
    private static final Pattern PART =
            Pattern.compile("(\\p{Alnum}++)|(['\"\\\\]*+\\s['\"\\\\\\s]*+)|(['\"\\\\]++)|.", Pattern.DOTALL);

    /** The pattern for a longer value could overflow the stack, so such a value is only found as it is. */
    private static final int MAX_ESCAPED_LENGTH = 500;

    private final String text;
    private final Pattern pattern;

    /** No escaping changes this part of the value, so a text without it needs no search. */
    private final String anchor;

    /** Masking the value any further could damage other text. */
    private final Reach safeReach;

    private final Set<String> leads = new CopyOnWriteArraySet<>();
    private volatile Reach reach = Reach.IN_PLACE;

    SecretValue(String text) {
        this.text = text;
        pattern = Pattern.compile(toRegex(text));
        safeReach = safeReachOf(text);
        anchor = Arrays.stream(text.split("\\P{Alnum}+"))
                .max(Comparator.comparing(String::length))
                .orElse("");
    }

    private static Reach safeReachOf(String value) {
        if (COMMON.matcher(value).matches()) {
            return Reach.IN_PLACE;
        } else if (isOrdinary(value)) {
            return Reach.IN_FOREIGN_TEXT;
        }
        return value.matches("[\\w.-]++") ? Reach.IN_OWN_TEXT : Reach.EVERYWHERE;
    }

    /** Returns true if the value is too unusual to occur in other text by chance. */
    static boolean isToken(String value) {
        return value.length() >= MIN_TOKEN_LENGTH && !isOrdinary(value);
    }

    private static boolean isOrdinary(String value) {
        return ORDINARY.matcher(value).matches() && !GENERATED.matcher(value).find();
    }

    static String withoutQuotes(String value) {
        return OUTER_QUOTING.matcher(value).replaceAll("");
    }

    synchronized void addPlace(String before, Reach widest) {
        reach = Collections.max(List.of(reach, Collections.min(List.of(widest, safeReach))));
        String lead = leadOf(before, before.length());
        if (!lead.isBlank()) {
            leads.add(lead);
        }
    }

    void addPlacesIn(String command, Set<String> visibleNames) {
        pattern.matcher(command)
                .results()
                .filter(match -> isWithinReach(command, match, Reach.IN_FOREIGN_TEXT, visibleNames))
                .forEach(match -> addPlace(leadOf(command, match.start()), reach));
    }

    boolean mayBeIn(String other) {
        return other.contains(anchor);
    }

    String hideIn(String context, String other, Reach needed, Set<String> visibleNames) {
        String whole = context.isEmpty() ? other : context + other;
        StringBuilder hidden = new StringBuilder();
        int copiedUpTo = context.length();
        int start = text.startsWith(anchor) ? whole.indexOf(anchor, copiedUpTo) : copiedUpTo;
        Matcher match = pattern.matcher(whole).region(start, whole.length());
        while (match.find()) {
            if (isInPlace(whole, match) || isWithinReach(whole, match, needed, visibleNames)) {
                hidden.append(whole, copiedUpTo, match.start()).append(MASK);
                copiedUpTo = match.end();
            }
        }
        return hidden.isEmpty() ? other : hidden + whole.substring(copiedUpTo);
    }

    private boolean isInPlace(String whole, MatchResult match) {
        String lead = leadOf(whole, match.start());
        if (whole.startsWith("@", match.end()) && (lead.endsWith(":") || lead.endsWith("/") && !lead.endsWith("//"))) {
            return true;
        }

        boolean isAssigned = lead.endsWith("=") || lead.endsWith(":");
        boolean isLed = lead.equals("--password ")
                || (isAssigned && GENERAL_LEAD.matcher(lead).find());
        for (String known : leads) {
            isLed |= lead.endsWith(known);
        }
        return isLed && (isUnusual() || !isAt(NAME_AFTER, whole, match.end()));
    }

    /** A part of a longer name isn't the secret. However, a program may attach a token to anything. */
    private boolean isWithinReach(String whole, MatchResult match, Reach needed, Set<String> visibleNames) {
        if (reach.compareTo(needed) < 0) {
            return false;
        }

        boolean mayBeAttached = reach == Reach.EVERYWHERE || (isUnusual() && needed == Reach.IN_FOREIGN_TEXT);
        if (!mayBeAttached && (isAt(NAME_BEFORE, whole, match.start()) || isAt(NAME_AFTER, whole, match.end()))) {
            return false;
        }
        return visibleNames.stream()
                .noneMatch(name -> name.contains(text) && whole.startsWith(name, match.start() - name.indexOf(text)));
    }

    private boolean isUnusual() {
        return safeReach.compareTo(Reach.IN_OWN_TEXT) >= 0;
    }

    private static boolean isAt(Pattern boundary, String whole, int position) {
        return boundary.matcher(whole)
                .region(position, whole.length())
                .useTransparentBounds(true)
                .lookingAt();
    }

    /** Returns the word and the punctuation before a position, such as "password=" or "-a ", without any quotes. */
    static String leadOf(String whole, int position) {
        int limit = Math.max(0, position - MAX_LEAD_CHARS);
        int wordEnd = position;
        String punctuation = "";
        while (wordEnd > limit && !Character.isLetterOrDigit(whole.charAt(wordEnd - 1))) {
            char character = whole.charAt(--wordEnd);
            if (Character.isWhitespace(character)) {
                punctuation = punctuation.isEmpty() ? " " : punctuation;
            } else if ("'\"\\,".indexOf(character) < 0) {
                punctuation = character + punctuation.strip();
            }
        }

        int wordStart = wordEnd;
        while (wordStart > limit && isInWord(whole.charAt(wordStart - 1))) {
            wordStart--;
        }
        return whole.substring(wordStart, wordEnd).toLowerCase(Locale.ROOT).concat(punctuation);
    }

    private static boolean isInWord(char character) {
        return Character.isLetterOrDigit(character) || "._-".indexOf(character) >= 0;
    }

    private static String toRegex(String value) {
        if (value.length() > MAX_ESCAPED_LENGTH) {
            return Pattern.quote(value);
        }

        StringBuilder regex = new StringBuilder();
        Matcher part = PART.matcher(value);
        while (part.find()) {
            if (part.group(1) != null) {
                regex.append(part.group());
            } else if (part.group(2) != null) {
                // A terminal may have wrapped the text here.
                regex.append("(?:\\s|\\+|%20|\\\\[nrt]|\\\\u000[9ad]|" + QUOTING + ")++");
            } else if (part.group(3) != null) {
                regex.append(QUOTING + "++");
            } else {
                regex.append(part.start() == 0 ? "" : QUOTING + "*+").append(spellings(part.group()));
            }
        }
        return regex.toString();
    }

    /** The backslash of an escape counts as quoting. A file is read as Latin-1, so UTF-8 arrives byte by byte. */
    private static String spellings(String character) {
        StringBuilder percent = new StringBuilder();
        for (byte unit : character.getBytes(UTF_8)) {
            percent.append('%').append(HexFormat.of().toHexDigits(unit));
        }

        StringJoiner unicode = new StringJoiner("\\\\+u", "u", "");
        character.chars().forEach(unit -> unicode.add(HexFormat.of().toHexDigits((char) unit)));

        String entity = Map.of("&", "&amp;|", "<", "&lt;|", ">", "&gt;|").getOrDefault(character, "");
        String bytes = new String(character.getBytes(UTF_8), ISO_8859_1);
        return "(?:" + entity + "(?i:" + percent + "|" + unicode + ")|" + Pattern.quote(character) + "|"
                + Pattern.quote(bytes) + ")";
    }
}
