package io.tidemark.pipeline.postgres.conninfo;

import io.tidemark.pipeline.base.failure.UsageError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A file of passwords by host, port, database and user, with lines such as {@code db1:5432:*:tidemark:secret}. Source:
 * PostgreSQL 17, libpq, The Password File; {@code passwordFromFile}.
 */
public final class PasswordFile {
    private static final int OPEN_TO_OTHERS = 0077;

    private final Path file;

    public PasswordFile(Path file) {
        this.file = file;
    }

    /**
     * Returns the password in the first matching line; empty if there is none, or no file. Fails if other users can read the
     * file, because libpq ignores such a file. Blocks.
     */
    public Optional<String> password(HostAddress host, String database, String user) {
        if (!Files.isRegularFile(file)) {
            return Optional.empty();
        }
        requireClosed();
        List<String> lines = TextLines.of(file, "password file");
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            List<String> fields = line.startsWith("#") ? List.of() : fields(line);
            if (fit(fields, host, database, user)) {
                return Optional.of(TextLines.decoded(unescaped(fields.get(4)), file + ":" + (i + 1)))
                        .filter(password -> !password.isEmpty());
            }
        }
        if (TextLines.beginWithMark(lines) && fit(fields(lines.get(0).substring(1)), host, database, user)) {
            throw new UsageError(
                    "password file " + file + " begins with a byte order mark, which libpq treats as part of the"
                            + " first line's host",
                    TextLines.withoutMark(file));
        }
        return Optional.empty();
    }

    private void requireClosed() {
        try {
            if (Files.getAttribute(file, "unix:mode") instanceof Integer mode && (mode & OPEN_TO_OTHERS) != 0) {
                throw new UsageError("password file " + file + " is open to others", "chmod u=rw,go= " + file);
            }
        } catch (IOException e) {
            throw new UsageError("password file " + file + " cannot be read: " + e.getMessage(), e);
        }
    }

    private static boolean fit(List<String> fields, HostAddress host, String database, String user) {
        return fields.size() >= 5
                && host.inPasswordFile().stream().anyMatch(name -> fits(fields.get(0), name))
                && fits(fields.get(1), Integer.toString(host.port()))
                && fits(fields.get(2), database)
                && fits(fields.get(3), user);
    }

    /** Splits a line at colons that have no backslash before them. Everything after the fifth field is ignored. */
    private static List<String> fields(String line) {
        List<String> fields = new ArrayList<>();
        int end = line.length();
        while (end > 0 && line.charAt(end - 1) == '\r') {
            end--;
        }
        int start = 0;
        for (int i = 0; i < end; i++) {
            if (line.charAt(i) == '\\') {
                i++;
            } else if (line.charAt(i) == ':') {
                fields.add(line.substring(start, i));
                start = i + 1;
            }
        }
        fields.add(line.substring(start, end));
        return fields;
    }

    private static boolean fits(String field, String value) {
        return field.equals("*") || unescaped(field).equals(value);
    }

    private static String unescaped(String field) {
        StringBuilder plain = new StringBuilder();
        for (int i = 0; i < field.length(); i++) {
            if (field.charAt(i) == '\\' && i + 1 < field.length()) {
                i++;
            }
            plain.append(field.charAt(i));
        }
        return plain.toString();
    }

    @Override
    public String toString() {
        return file.toString();
    }
}
