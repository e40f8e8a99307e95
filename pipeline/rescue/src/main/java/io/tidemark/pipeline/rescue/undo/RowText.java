package io.tidemark.pipeline.rescue.undo;

import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the text form of a row, such as {@code (7,"a, b",)}. Pure. Source: PostgreSQL 15 to 19, {@code record_out} (rowtypes.c). */
final class RowText {
    private static final Pattern DOUBLED = Pattern.compile("([\"\\\\])\\1");

    private RowText() {}

    /** Returns the fields as they stand in the text. PostgreSQL puts a value with a comma into quotes, and doubles the quotes in it. */
    static List<String> fields(String line) {
        List<String> fields = new ArrayList<>();
        boolean isQuoted = false;
        int from = 1;
        for (int i = 1; i < line.length(); i++) {
            isQuoted ^= line.charAt(i) == '"';
            if ((line.charAt(i) == ',' && !isQuoted) || i == line.length() - 1) {
                fields.add(line.substring(from, i));
                from = i + 1;
            }
        }
        return fields;
    }

    /** Returns a row with only some of its columns. */
    static String only(String line, List<String> columns, List<String> wanted) {
        List<String> fields = fields(line);
        return "("
                + String.join(
                        ",",
                        wanted.stream()
                                .map(name -> fields.get(columns.indexOf(name)))
                                .toList())
                + ")";
    }

    /** Returns a text for people, cut after so many characters. */
    static String shown(String text, int most) {
        String shown = ServerEncoding.shown(text);
        return shown.codePointCount(0, shown.length()) <= most
                ? shown
                : shown.substring(0, shown.offsetByCodePoints(0, most)) + "...";
    }

    /** Returns the value of a field; null for NULL. */
    static @Nullable String value(String field) {
        if (!field.startsWith("\"")) {
            return field.isEmpty() ? null : field;
        }
        return DOUBLED.matcher(field.substring(1, field.length() - 1)).replaceAll("$1");
    }
}
