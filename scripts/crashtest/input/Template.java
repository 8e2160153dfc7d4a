package scripts.crashtest.input;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Locale;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import scripts.lib.core.cli.Cli;

/** Replaces the placeholders in a record's key, value and headers. */
public final class Template {
    public static final String ID = "{id}";
    public static final String KEY = "{key}";

    /** The ID stays readable at the end of its UUID, so that it can be found in any output. */
    private static final String UUID_PREFIX = "00000000-0000-4000-8000-aa";

    private static final Pattern ID_PLACEHOLDER = Pattern.compile("\\{(id|id\\.int|id\\.long|uuid)}");
    private static final Pattern TIME_PLACEHOLDER = Pattern.compile("\\{(now|now\\.ms)}");
    private static final Pattern UUID_OF_ID = Pattern.compile("(?i)" + UUID_PREFIX.replace("-", "-?") + "(\\d{10})");
    private static final DateTimeFormatter ISO_MILLISECONDS =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    private Template() {}

    /** Returns true if the text has a placeholder that depends on the ID. */
    public static boolean hasId(String text) {
        return ID_PLACEHOLDER.matcher(text).find();
    }

    public static boolean hasId(AppRecord record) {
        Stream<byte[]> headerValues = Stream.of(record.headers().toArray()).map(header -> header.value());
        return Stream.concat(Stream.of(record.key(), record.value()), headerValues)
                .anyMatch(bytes -> bytes != null && hasId(new String(bytes, ISO_8859_1)));
    }

    public static AppRecord withId(AppRecord template, String id) {
        // Latin-1 maps each byte to one character and back, so binary data stays intact.
        String idBytes = new String(id.getBytes(UTF_8), ISO_8859_1);
        return replace(template, text -> withId(text, idBytes));
    }

    public static String withId(String text, String id) {
        return ID_PLACEHOLDER
                .matcher(text)
                .replaceAll(match -> Matcher.quoteReplacement(
                        switch (match.group(1)) {
                            case "uuid" -> uuidOf(id);
                            case "id.int" -> binary(id, Integer.BYTES);
                            case "id.long" -> binary(id, Long.BYTES);
                            default -> id;
                        }));
    }

    /** Gives a record one of the keys of --keys. */
    public static AppRecord withKey(AppRecord template, String key) {
        return replace(template, text -> text.replace(KEY, key)).withKey(key.getBytes(UTF_8));
    }

    private static String uuidOf(String id) {
        return id.matches("\\d{10}")
                ? UUID_PREFIX + id
                : UUID.nameUUIDFromBytes(id.getBytes(UTF_8)).toString();
    }

    private static String binary(String id, int bytes) {
        if (!id.matches("-?\\d+") || new BigInteger(id).toByteArray().length > bytes) {
            throw new Cli.Exit(Cli.USAGE, "The ID '" + id + "' isn't a number that fits into " + bytes + " bytes.");
        }
        ByteBuffer number = ByteBuffer.allocate(Long.BYTES).putLong(Long.parseLong(id));
        return new String(number.array(), Long.BYTES - bytes, bytes, ISO_8859_1);
    }

    /** Returns the ID that a UUID was made from, or else the same text. */
    static String withoutUuid(String text) {
        Matcher uuid = UUID_OF_ID.matcher(text);
        return uuid.matches() ? uuid.group(1) : text;
    }

    /** A reference run passes the original time, so that it gets the same records. */
    public static AppRecord withTime(AppRecord template, long timeMs) {
        return replace(template, text -> withTime(text, timeMs));
    }

    public static String withTime(String text, long timeMs) {
        return TIME_PLACEHOLDER
                .matcher(text)
                .replaceAll(match -> match.group(1).equals("now")
                        ? ISO_MILLISECONDS.format(Instant.ofEpochMilli(timeMs))
                        : String.valueOf(timeMs));
    }

    private static AppRecord replace(AppRecord record, UnaryOperator<String> change) {
        UnaryOperator<byte[]> onBytes = bytes -> bytes == null
                ? null
                : change.apply(new String(bytes, ISO_8859_1)).getBytes(ISO_8859_1);
        Headers headers = new RecordHeaders();
        record.headers().forEach(header -> headers.add(header.key(), onBytes.apply(header.value())));
        return new AppRecord(onBytes.apply(record.key()), onBytes.apply(record.value()), headers);
    }
}
