package io.tidemark.pipeline.postgres.conninfo;

import io.tidemark.pipeline.base.failure.UsageError;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads the parameters of a service by its name. Blocks. Source: PostgreSQL 17, libpq, The Connection Service File; {@code
 * parseServiceFile}.
 */
final class ServiceFile {
    private static final String NAME = "pg_service.conf";
    /** Debian's directory for the system-wide file. Where libpq looks for it was decided when libpq was built. */
    private static final String DEBIANS = "/etc/postgresql-common";

    private static final Path REDHATS = Path.of("/etc/sysconfig/pgsql");

    private ServiceFile() {}

    /**
     * Looks into the user's file, then into the system-wide one.
     *
     * @param named a file to read instead of the user's own; empty for none
     */
    static Map<Keyword, String> read(String service, String named, Map<String, String> environment, Path home) {
        Path own = named.isEmpty() ? home.resolve("." + NAME) : Path.of(named);
        String directory = environment.get("PGSYSCONFDIR");
        Path system = Path.of(directory != null ? directory : Files.isDirectory(REDHATS) ? REDHATS.toString() : DEBIANS)
                .resolve(NAME);
        List<Path> marked = new ArrayList<>();
        for (Path file : List.of(own, system)) {
            boolean mustExist = file.equals(own) && !named.isEmpty();
            if (mustExist || Files.exists(file)) {
                List<String> lines = TextLines.of(file, "service file");
                Map<Keyword, String> values = in(lines, file, service);
                if (values != null) {
                    Keyword.requireSupported(values, "service " + service + " in " + file);
                    return values;
                }
                if (TextLines.beginWithMark(lines)) {
                    marked.add(file);
                }
            }
        }
        String nowhere = "service " + service + " is neither in " + own + " nor in " + system;
        if (!marked.isEmpty()) {
            Path file = marked.get(0);
            throw new UsageError(
                    nowhere + "; " + file + " begins with a byte order mark, so that libpq does not see its first line",
                    TextLines.withoutMark(file));
        }
        throw new UsageError(nowhere);
    }

    /** If a parameter is given twice, the first line counts. Returns null if the file does not have the service. */
    private static @Nullable Map<Keyword, String> in(List<String> lines, Path file, String service) {
        Map<Keyword, String> values = null;
        int number = 0;
        for (String raw : lines) {
            number++;
            String line = trimmed(raw);
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            if (line.startsWith("[")) {
                if (values != null) {
                    return values;
                }
                values = line.startsWith("[" + service + "]") ? new EnumMap<>(Keyword.class) : null;
            } else if (values != null) {
                put(values, line, file + ":" + number);
            }
        }
        return values;
    }

    private static String trimmed(String line) {
        int start = 0;
        int end = line.length();
        while (end > 0 && TextLines.isSpace(line.charAt(end - 1))) {
            end--;
        }
        while (start < end && TextLines.isSpace(line.charAt(start))) {
            start++;
        }
        return line.substring(start, end);
    }

    private static void put(Map<Keyword, String> values, String line, String where) {
        int equals = line.indexOf('=');
        if (equals < 0 || line.startsWith("ldap")) {
            throw new UsageError(
                    where + ": expected keyword=value" + (equals < 0 ? "" : ", LDAP lookup is not supported"));
        }
        String name = line.substring(0, equals);
        String value = line.substring(equals + 1);
        if (!name.equals(trimmed(name))) {
            throw new UsageError(where + ": there is a space before \"=\", which libpq does not accept in this file");
        }
        Keyword keyword = Keyword.of(name, where);
        if (keyword == Keyword.SERVICE || keyword == Keyword.SERVICEFILE) {
            throw new UsageError(where + ": a service cannot name another");
        }
        boolean decorated = !value.equals(trimmed(value)) || value.startsWith("'") || value.startsWith("\"");
        if (decorated && keyword != Keyword.PASSWORD && keyword != Keyword.OPTIONS) {
            throw new UsageError(where + ": " + keyword
                    + " begins with a space or a quote, which libpq treats as part of the value in this file");
        }
        values.computeIfAbsent(keyword, first -> TextLines.decoded(value, where));
    }
}
