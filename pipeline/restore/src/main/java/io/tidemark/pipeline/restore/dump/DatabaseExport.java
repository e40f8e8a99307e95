package io.tidemark.pipeline.restore.dump;

import io.tidemark.crypto.tde.keys.ProviderFile.Provider;
import io.tidemark.pipeline.failure.RefusedForSafety;
import io.tidemark.pipeline.failure.StoreFailed;
import io.tidemark.pipeline.failure.SystemWords;
import io.tidemark.pipeline.failure.UsageError;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.restore.plan.LostState;
import io.tidemark.pipeline.restore.scratch.ClosedDatabases;
import io.tidemark.pipeline.restore.scratch.ExportFile;
import io.tidemark.pipeline.restore.scratch.PgDump;
import io.tidemark.pipeline.restore.scratch.ScratchServer;
import io.tidemark.pipeline.restore.scratch.SqlText;
import io.tidemark.pipeline.restore.tde.DatabaseKeys;
import io.tidemark.pipeline.wal.encoding.ServerEncoding;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes one whole database of a scratch server in pg_dump's custom format, and says how to load it. Blocks.
 *
 * @param newName the name under which it is loaded; null for its own
 */
public record DatabaseExport(Output output, @Nullable String newName, Run run) {
    /** One transaction keeps a lock on each object that it creates. With PostgreSQL's defaults, a server has about 8000 for all sessions. */
    private static final int MOST_OBJECTS_OF_A_TRANSACTION = 1000;

    private static final String OBJECTS =
            "SELECT (SELECT count(*) FROM pg_class WHERE oid >= 16384) + (SELECT count(*) FROM pg_largeobject_metadata)";
    private static final String TABLES = "SELECT oid FROM pg_class WHERE relkind = 'r' AND relpersistence = 'p'";
    private static final String SUPERUSERS = "SELECT rolname FROM pg_roles WHERE rolsuper AND rolcanlogin ORDER BY oid";
    private static final String PG_TDE =
            "SELECT nspname FROM pg_extension JOIN pg_namespace n ON n.oid = extnamespace WHERE extname = 'pg_tde'";
    private static final String UNLOGGED =
            "SELECT oid::regclass::text FROM pg_class WHERE relkind = 'r' AND relpersistence = 'u' ORDER BY 1";
    private static final String SUBSCRIPTIONS =
            "SELECT subname FROM pg_subscription JOIN pg_database d ON d.oid = subdbid WHERE datname = current_database() ORDER BY 1";
    private static final String OF_EXTENSIONS = """
        SELECT c.oid::regclass::text FROM pg_class c JOIN pg_depend ON classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e'
        JOIN pg_extension e ON e.oid = refobjid
        WHERE relkind = 'r' AND c.oid <> ALL (coalesce(extconfig, '{}')) AND pg_relation_size(c.oid) > 0 ORDER BY 1""";

    /** Whether the dump is written. */
    public enum Run {
        REAL,
        DRY
    }

    /** Where the dump goes. */
    public sealed interface Output {
        /** Fails if the output cannot be written. */
        void requireWritable();

        /** Fails unless the user allows rows of an encrypted cluster there. */
        void requirePlaintextAllowed();
    }

    /** The file gets its name only when the dump is complete. */
    public record ToFile(ExportFile file) implements Output {
        @Override
        public void requireWritable() {
            file.requireWritable();
        }

        @Override
        public void requirePlaintextAllowed() {
            file.requirePlaintextAllowed();
        }
    }

    /** Standard output gets the end of the dump only if pg_dump has succeeded, so that pg_restore fails too otherwise. */
    public record ToStream(PrintStream stream, ExportFile.Plaintext plaintext) implements Output {
        @Override
        public void requireWritable() {}

        @Override
        public void requirePlaintextAllowed() {
            if (plaintext == ExportFile.Plaintext.REFUSED) {
                throw new RefusedForSafety(
                        "pg_tde encrypts this cluster, and standard output would get its rows unencrypted",
                        "add --allow-plaintext-file, and lead the output into pg_restore or to a place that is safe for them");
            }
        }
    }

    /**
     * How a superuser loads the dump. The texts have the bytes of the catalogs, as {@link ServerEncoding#SQL_ASCII} decodes them.
     *
     * @param createdb the options of that program
     * @param before statements for the new database, before pg_restore
     * @param after the same after it
     * @param superusers those that could log in at the target
     */
    public record Load(
            String name,
            String encoding,
            List<String> createdb,
            List<String> before,
            boolean fitsOneTransaction,
            List<String> after,
            List<String> superusers) {}

    /**
     * @param bytes 0 after a dry run
     * @param roles these must exist for the load
     */
    public record Dumped(long bytes, List<String> roles, List<String> notes, Load load) {}

    public DatabaseExport {
        if (newName != null
                && (newName.isEmpty() || newName.getBytes(StandardCharsets.UTF_8).length > ServerEncoding.NAME_BYTES)) {
            throw new UsageError(
                    "--load-as '" + newName + "', expected a name of 1 to " + ServerEncoding.NAME_BYTES + " bytes");
        }
    }

    /** @param keys null without pg_tde */
    public Dumped run(ScratchServer server, String database, Path pgDump, @Nullable DatabaseKeys keys) {
        // Administrators often close a database before they drop it.
        boolean isClosed = !server.databases().contains(database);
        try (ClosedDatabases unused = ClosedDatabases.open(server)) {
            if (!server.databases().contains(database)) {
                throw new RefusedForSafety(
                        "database " + database + " cannot be read at the target: it is being dropped, or is template0",
                        "choose an earlier target, as with --before 'drop database NAME'");
            }
            List<String> notes = new ArrayList<>();
            if (isClosed) {
                notes.add("the database allowed no connections at the target; the new one allows them");
                server.releaseLocks()
                        .forEach(
                                name -> notes.add("prepared transaction " + name + " was not committed at the target"));
            }
            return server.in(
                    database,
                    session -> dumped(session, new PgDump(pgDump, server, database, session.encoding()), keys, notes));
        }
    }

    private Dumped dumped(PostgresConnection session, PgDump dump, @Nullable DatabaseKeys keys, List<String> notes) {
        DatabaseDefinition definition = new DatabaseDefinition(session);
        note(notes, "unlogged tables come back empty: ", definition.texts(UNLOGGED));
        note(
                notes,
                "these tables belong to extensions, and get only the rows that CREATE EXTENSION writes: ",
                definition.texts(OF_EXTENSIONS));
        note(notes, "subscriptions come back disabled: ", definition.texts(SUBSCRIPTIONS));
        KeyStatements key = keyStatements(definition, keys, notes);
        String name = newName == null ? definition.name() : newName;
        // Only superusers can connect until the database is complete, and has its privileges.
        String closing = "ALTER DATABASE " + SqlText.quoted(name) + " CONNECTION LIMIT 0";
        Load load = new Load(
                name,
                session.encoding().name(),
                definition.optionsOfCreatedb(),
                Stream.concat(Stream.of(closing), key.before().stream()).toList(),
                Long.parseLong(definition.texts(OBJECTS).get(0)) <= MOST_OBJECTS_OF_A_TRANSACTION,
                Stream.concat(key.after().stream(), definition.statements(name).stream())
                        .toList(),
                definition.texts(SUPERUSERS));
        List<String> roles =
                definition.roles().stream().map(ServerEncoding::shown).toList();
        if (run == Run.DRY) {
            return new Dumped(0, roles, notes, load);
        }
        dump.server().requireFilesOf(session, definition.texts(TABLES));
        return new Dumped(write(dump), roles, notes, load);
    }

    private static void note(List<String> notes, String text, List<String> names) {
        if (!names.isEmpty()) {
            notes.add(text + ServerEncoding.shown(LostState.named(names)));
        }
    }

    private KeyStatements keyStatements(
            DatabaseDefinition definition, @Nullable DatabaseKeys keys, List<String> notes) {
        List<String> schema = definition.texts(PG_TDE);
        if (schema.isEmpty() || keys == null) {
            return KeyStatements.NONE;
        }
        DatabaseKeys.OwnKey key = keys.own(definition.oid()).orElse(null);
        if (key == null) {
            notes.add("pg_tde encrypts the tables of tde_heap again, under the cluster's default principal key");
            return KeyStatements.NONE;
        }
        Provider provider = key.provider();
        if (provider == null) {
            notes.add(
                    "the database had its own principal key \"" + key.name()
                            + "\", whose provider is not known. Set a key before pg_restore runs, or pg_tde takes the default key");
            return KeyStatements.NONE;
        }
        notes.add("pg_tde encrypts the tables of tde_heap again, under the database's own principal key \"" + key.name()
                + "\" of provider " + provider.name() + ", which must still be there");
        KeyStatements statements = KeyStatements.of(schema.get(0), key.name(), provider);
        if (statements.before().isEmpty()) {
            notes.add("pg_tde is in schema " + ServerEncoding.shown(schema.get(0))
                    + ", so that key is set after the load, and the load needs a default key in the cluster");
        }
        return statements;
    }

    private long write(PgDump dump) {
        if (output instanceof ToFile to) {
            try {
                Path partial = to.file().begin(dump.server().place());
                dump.archive(partial);
                return to.file().publish(partial);
            } catch (IOException e) {
                throw to.file().notWritten(e);
            }
        }
        try {
            return dump.archive(((ToStream) output).stream());
        } catch (IOException e) {
            throw new StoreFailed("cannot write the dump to standard output: " + SystemWords.of(e), e);
        }
    }
}
