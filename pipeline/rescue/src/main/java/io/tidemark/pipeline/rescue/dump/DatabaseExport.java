package io.tidemark.pipeline.rescue.dump;

import io.tidemark.crypto.tde.keys.ProviderFile.Provider;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.SqlText;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import io.tidemark.pipeline.rescue.scratch.ClosedDatabases;
import io.tidemark.pipeline.rescue.scratch.EnforcedEncryption;
import io.tidemark.pipeline.rescue.scratch.ExportFile;
import io.tidemark.pipeline.rescue.scratch.ExportOutput;
import io.tidemark.pipeline.rescue.scratch.ExportStream;
import io.tidemark.pipeline.rescue.scratch.PgDump;
import io.tidemark.pipeline.rescue.scratch.ScratchServer;
import io.tidemark.pipeline.rescue.scratch.StoredXml;
import io.tidemark.pipeline.restore.tde.DatabaseKeys;
import io.tidemark.pipeline.search.names.WantedName;
import io.tidemark.pipeline.server.corrections.Disconnection;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Writes one whole database of a scratch server in pg_dump's custom format, and says how to load it. Blocks.
 *
 * @param newName the name under which it is loaded; null for its own
 */
public record DatabaseExport(ExportOutput output, @Nullable String newName, Run run) implements Export {
    private static final String OF_USERS = "oid >= 16384";
    private static final String OBJECTS =
            "SELECT (SELECT count(*) FROM pg_class WHERE oid >= 16384) + (SELECT count(*) FROM pg_largeobject_metadata)";
    private static final String TABLES = "SELECT oid FROM pg_class WHERE relkind = 'r' AND relpersistence = 'p'";
    private static final String PG_TDE =
            "SELECT nspname FROM pg_extension JOIN pg_namespace n ON n.oid = extnamespace WHERE extname = 'pg_tde'";
    private static final String SUBSCRIPTIONS =
            "SELECT subname FROM pg_subscription JOIN pg_database d ON d.oid = subdbid WHERE datname = current_database() ORDER BY 1";
    private static final String ENFORCED_BY_DATABASE = "SELECT name FROM pg_settings WHERE name = '"
            + EnforcedEncryption.SETTING + "' AND setting = 'on' AND source = 'database'";
    private static final String TIMESCALE = " FROM pg_extension WHERE extname = 'timescaledb'";

    /** Whether the dump is written. */
    public enum Run {
        REAL,
        DRY
    }

    /**
     * How a superuser loads the dump. The texts have the bytes of the catalogs, as {@link ServerEncoding#SQL_ASCII} decodes them.
     *
     * @param name of the database into which the dump is loaded
     * @param createdb the options of that program; empty if the database must exist
     * @param before statements for the new database, before pg_restore
     * @param guard the settings for pg_restore and for the statements after it, as {@code name=value}
     * @param settings further ones for pg_restore
     * @param after statements for the time after it
     * @param superusers those that could log in at the target
     * @param role a role that the commands make for pg_restore alone; null if they need none
     */
    public record Load(
            String name,
            String encoding,
            List<String> createdb,
            List<String> before,
            List<String> guard,
            List<String> settings,
            boolean fitsOneTransaction,
            List<String> after,
            List<String> superusers,
            @Nullable String role) {}

    /**
     * @param bytes 0 after a dry run
     * @param roles these must exist for the load
     * @param content null for a whole database
     */
    public record Dumped(
            String database,
            long bytes,
            List<String> roles,
            List<String> notes,
            Load load,
            SchemaExport.@Nullable Content content) {}

    public DatabaseExport {
        requireName(newName);
    }

    static void requireName(@Nullable String newName) {
        if (newName != null
                && (newName.isEmpty() || newName.getBytes(StandardCharsets.UTF_8).length > ServerEncoding.NAME_BYTES)) {
            throw new UsageError(
                    "--load-as '" + newName + "', expected a name of 1 to " + ServerEncoding.NAME_BYTES + " bytes");
        }
    }

    @Override
    public List<WantedName> schemas() {
        return List.of();
    }

    @Override
    public Dumped run(ScratchServer server, Path pgDump, @Nullable DatabaseKeys keys) {
        String database = server.wantedDatabases().get(0);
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

    private Dumped dumped(PostgresConnection session, PgDump dump, @Nullable DatabaseKeys keys, List<String> said) {
        DatabaseDefinition definition = new DatabaseDefinition(session);
        Notes notes = new Notes(session, said);
        notes.addTablesWithoutRows(OF_USERS);
        notes.add("subscriptions come back disabled: ", SUBSCRIPTIONS);
        if (newName != null) {
            disconnect(session, said);
        }
        KeyStatements key = keyStatements(definition, keys, said);
        // The database's own settings come back only after the load.
        String enforced = definition.texts(ENFORCED_BY_DATABASE).isEmpty() ? EnforcedEncryption.IS_ON : "true";
        EncryptedLoad encrypted = definition.texts(PG_TDE).isEmpty()
                ? EncryptedLoad.NONE
                : EncryptedLoad.of(session, OF_USERS, enforced, notes);
        String name = newName == null ? definition.name() : newName;
        String alter = "ALTER DATABASE " + SqlText.quoted(name);
        // Only superusers can connect until the database is complete, and has its privileges.
        List<String> before = new ArrayList<>(List.of(alter + " CONNECTION LIMIT 0"));
        before.addAll(key.before());
        List<String> after = new ArrayList<>(key.after());
        if (notes.add(
                "the server that loads the dump must install this version of TimescaleDB by default: ",
                "SELECT extversion" + TIMESCALE)) {
            // This is the setting of timescaledb_pre_restore(), which needs the extension. Without it, no chunk can be
            // loaded.
            before.add(alter + " SET timescaledb.restoring = on");
            after.addAll(definition.texts(
                    "SELECT format('SELECT %s.timescaledb_post_restore()', extnamespace::regnamespace)" + TIMESCALE));
        }
        after.addAll(encrypted.after());
        after.addAll(definition.statements(name));
        Load load = new Load(
                name,
                session.encoding().name(),
                definition.optionsOfCreatedb(),
                before,
                encrypted.guard(),
                encrypted.settings(),
                definition.fitsOneTransaction(OBJECTS),
                after,
                definition.superusers(),
                null);
        List<String> roles =
                definition.roles().stream().map(ServerEncoding::shown).toList();
        if (run == Run.DRY) {
            return new Dumped(dump.database(), 0, roles, said, load, null);
        }
        dump.server().requireFilesOf(session, definition.texts(TABLES));
        return new Dumped(
                dump.database(), write(dump, List.of(), PgDump.Witness.NONE, output), roles, said, load, null);
    }

    /** Under another name the database is a copy beside its origin. To drop it, one drops its subscriptions, and with them the origin's slots. */
    private static void disconnect(PostgresConnection session, List<String> notes) {
        List<Disconnection> all = Disconnection.forDump(session);
        if (!all.isEmpty()) {
            Disconnection.carryOut(session, all);
            notes.add(ServerEncoding.shown(
                    "foreign servers lead nowhere in the new database, and subscriptions have no slot. If it is to replace its origin, run there: "
                            + all.stream().map(one -> one.mend() + ";").collect(Collectors.joining(" "))));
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

    /**
     * Returns the length of the dump.
     *
     * @param selection options of pg_dump; empty for the whole database
     */
    static long write(PgDump dump, List<String> selection, PgDump.Witness witness, ExportOutput output) {
        StoredXml.printUnchanged(dump.server(), dump.database());
        if (output instanceof ExportFile to) {
            try {
                Path partial = to.begin(dump.server().place());
                dump.archive(selection, witness, partial);
                return to.publish(partial);
            } catch (IOException e) {
                throw to.notWritten(e);
            }
        }
        try {
            return dump.archive(selection, witness, ((ExportStream) output).stream());
        } catch (IOException e) {
            throw new StoreFailed("cannot write the dump to standard output: " + SystemWords.of(e), e);
        }
    }
}
