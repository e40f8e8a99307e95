package io.tidemark.pipeline.cli.restore;

import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import io.tidemark.pipeline.rescue.dump.DatabaseExport;
import io.tidemark.pipeline.runtime.report.Printable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes the commands that load the dump of a database or of schemas, for a shell. */
final class LoadCommands {
    static final String INDENT = " ".repeat(12);

    private final DatabaseExport.Load load;
    private final Map<String, String> connection;
    private final Path pgDump;

    /** @param configured the words of Tidemark's connection. Its role is replaced if that is no superuser */
    LoadCommands(DatabaseExport.Load load, Map<String, String> configured, Path pgDump) {
        this.load = load;
        this.pgDump = pgDump;
        this.connection = new TreeMap<>(configured);
        String user = configured.get("user");
        if (user != null && !load.superusers().isEmpty() && !load.superusers().contains(user)) {
            connection.keySet().removeAll(Set.of("passfile", "sslcert", "sslkey"));
            connection.put("user", load.superusers().get(0));
        }
    }

    /**
     * Returns one list for the shell, in which a command runs only if the one before has succeeded. If createdb finds the name taken,
     * the others must not touch that database.
     *
     * @param file null if pg_restore reads its standard input
     * @param writer the command that writes into that; null if there is none
     */
    String text(@Nullable Path file, @Nullable List<String> writer) {
        String existing = load.name().equals("postgres") ? "template1" : "postgres";
        String createdb = program("createdb") + " --maintenance-db=" + word(PsqlCommand.conninfo(connection, existing))
                + " " + words(load.createdb()) + " -- " + word(load.name());
        String pgRestore = (writer == null ? "" : words(writer) + " | ") + program("pg_restore") + " "
                + database(Stream.concat(load.guard().stream(), load.settings().stream())
                        .toList())
                + (load.fitsOneTransaction() ? " --single-transaction" : " --exit-on-error")
                + (load.role() == null ? "" : " --role=" + load.role())
                + (file == null ? "" : " " + word(file.toString()));
        List<String> commands = new ArrayList<>();
        if (!load.createdb().isEmpty()) {
            commands.add(createdb);
        }
        if (!load.before().isEmpty()) {
            commands.add(psql(load.before()));
        }
        commands.add(load.role() == null ? pgRestore : asRole(load.role(), pgRestore));
        if (!load.after().isEmpty()) {
            commands.add(psql(load.after(), load.guard()));
        }
        return String.join(" &&\n" + INDENT, commands);
    }

    /** The role cannot log in, and goes again whether pg_restore succeeds or not. */
    private String asRole(String role, String pgRestore) {
        return psql(List.of("CREATE ROLE " + role + " SUPERUSER")) + " &&\n" + INDENT + "{ " + pgRestore
                + "; loaded=$?\n" + INDENT
                + psql(List.of(
                        "REASSIGN OWNED BY " + role + " TO CURRENT_USER", "DROP OWNED BY " + role, "DROP ROLE " + role))
                + " && [ $loaded = 0 ]; }";
    }

    /** The settings are part of the connection, because its own options would win over PGOPTIONS. */
    private String database(List<String> settings) {
        Map<String, String> words = new TreeMap<>(connection);
        settings.forEach(setting -> words.merge("options", "-c" + setting, (own, more) -> own + " " + more));
        return "-d " + word(PsqlCommand.conninfo(words, load.name()));
    }

    private String psql(List<String> statements) {
        return psql(statements, List.of());
    }

    /** The statements have the bytes of the catalogs, which the server must not convert from the terminal's encoding. */
    private String psql(List<String> statements, List<String> settings) {
        boolean isAscii = statements.stream().flatMapToInt(String::chars).allMatch(c -> c < 0x80);
        return (isAscii ? "" : "PGCLIENTENCODING=" + load.encoding() + " ") + program("psql")
                + " -X -q -1 -v ON_ERROR_STOP=1 "
                + database(settings)
                + statements.stream()
                        .map(statement -> " \\\n" + INDENT + "  -c " + word(statement))
                        .collect(Collectors.joining());
    }

    /** The programs on the path may be older than pg_dump, and could then not read the dump. */
    private String program(String name) {
        Path beside = pgDump.resolveSibling(name);
        return Files.isExecutable(beside) ? word(beside.toString()) : name;
    }

    private static String words(List<String> texts) {
        return texts.stream().map(LoadCommands::word).collect(Collectors.joining(" "));
    }

    /** Lets printf write control characters, and bytes that are no UTF-8. A line feed stays in quotes, because the shell would drop it there. */
    static String word(String text) {
        StringBuilder word = new StringBuilder();
        StringBuilder plain = new StringBuilder();
        for (int point : text.codePoints().toArray()) {
            String one = Character.toString(point);
            if (point == '\n' || Printable.of(ServerEncoding.shown(one)).equals(one)) {
                plain.append(one);
                continue;
            }
            word.append(plain.isEmpty() ? "" : ShellWord.of(plain)).append("\"$(printf '");
            plain.setLength(0);
            for (byte each : ServerEncoding.SQL_ASCII.encode(one)) {
                word.append(String.format(Locale.ROOT, "\\%03o", each & 0xff));
            }
            word.append("')\"");
        }
        return word + (plain.isEmpty() && !text.isEmpty() ? "" : ShellWord.of(plain));
    }
}
