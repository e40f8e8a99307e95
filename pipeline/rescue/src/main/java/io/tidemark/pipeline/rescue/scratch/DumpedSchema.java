package io.tidemark.pipeline.rescue.scratch;

import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A script of pg_dump without rows, cut into its objects so that they can be put into another order. Pure.
 *
 * @param head the settings before the first object
 * @param tail what ends the script
 */
record DumpedSchema(String head, List<Entry> entries, String tail) {
    private static final Pattern TITLE = Pattern.compile("(?s)-- Name: .*; Type: ([A-Z ]+); Schema: .*");
    private static final String COMPLETE = "-- PostgreSQL database dump complete\n";
    /** pg_dump writes these between two objects, and only when their values change. */
    private static final Pattern PLACEMENT =
            Pattern.compile("(?s)SET (default_tablespace|default_table_access_method) = .*");

    private static final Set<String> PLACED = Set.of("TABLE", "INDEX", "CONSTRAINT", "MATERIALIZED VIEW");

    /**
     * The statements for one object.
     *
     * @param type as pg_dump calls it, such as {@code FK CONSTRAINT}
     * @param placement the settings for its tablespace and its access method
     */
    record Entry(String type, String placement, String statements) {
        /** Compares bytes, because the same bytes can become other characters in a longer text. */
        boolean contains(String part, ServerEncoding encoding) {
            return new String(encoding.encode(statements), StandardCharsets.ISO_8859_1)
                    .contains(new String(encoding.encode(part), StandardCharsets.ISO_8859_1));
        }
    }

    static DumpedSchema parse(String script) {
        StringBuilder head = new StringBuilder();
        StringBuilder tail = new StringBuilder();
        StringBuilder current = head;
        List<Entry> begun = new ArrayList<>();
        List<StringBuilder> texts = new ArrayList<>();
        Map<String, String> placement = new LinkedHashMap<>();
        for (String line : lines(script)) {
            Matcher title = TITLE.matcher(line);
            Matcher setting = PLACEMENT.matcher(line);
            if (title.matches()) {
                String type = title.group(1);
                begun.add(new Entry(type, PLACED.contains(type) ? String.join("", placement.values()) : "", ""));
                current = new StringBuilder();
                texts.add(current);
            } else if (setting.matches()) {
                placement.put(setting.group(1), line);
            } else if (line.equals(COMPLETE)) {
                current = tail.append('\n');
            } else if (!line.startsWith("--") && !line.isBlank()) {
                current.append(EnforcedEncryption.withoutNeedlessAlter(line));
            }
        }
        if (tail.isEmpty()) {
            throw new PostgresFailed("the script of pg_dump does not end as expected; no file was made");
        }
        List<Entry> entries = new ArrayList<>();
        for (int i = 0; i < begun.size(); i++) {
            entries.add(new Entry(
                    begun.get(i).type(), begun.get(i).placement(), texts.get(i).toString()));
        }
        return new DumpedSchema(head.toString(), List.copyOf(entries), tail.toString());
    }

    /** A line feed in quotes ends no line. pg_dump uses dollar quotes only for functions, and none are dumped here. */
    private static List<String> lines(String script) {
        List<String> lines = new ArrayList<>();
        int from = 0;
        char quote = 0;
        for (int at = 0; at < script.length(); at++) {
            char next = script.charAt(at);
            if (quote != 0) {
                quote = next == quote ? 0 : quote;
            } else if (next == '\n') {
                lines.add(script.substring(from, at + 1));
                from = at + 1;
            } else if ((next == '\'' || next == '"') && !script.startsWith("--", from)) {
                quote = next;
            }
        }
        return lines;
    }
}
