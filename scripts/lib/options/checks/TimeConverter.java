package scripts.lib.options.checks;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a point in time in the format that 'date -Iseconds' prints. */
public final class TimeConverter implements ITypeConverter<Instant> {
    @Override
    public Instant convert(String text) {
        try {
            return OffsetDateTime.parse(text).toInstant();
        } catch (DateTimeParseException e) {
            throw new TypeConversionException("'" + text + "' isn't a time with a zone, such as 2027-01-05T09:30:00Z or"
                    + " 2027-01-05T10:30:00+01:00");
        }
    }
}
