package io.tidemark.pipeline.rescue.dump;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.postgres.SqlText.literal;
import static io.tidemark.pipeline.postgres.SqlText.quoted;
import static io.tidemark.pipeline.rescue.scratch.ScratchServer.value;

import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.SqlText;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import io.tidemark.pipeline.rescue.dump.DatabaseExport.Dumped;
import io.tidemark.pipeline.rescue.dump.DatabaseExport.Load;
import io.tidemark.pipeline.rescue.dump.DatabaseExport.Run;
import io.tidemark.pipeline.rescue.scratch.ArchivedRows;
import io.tidemark.pipeline.rescue.scratch.EnforcedEncryption;
import io.tidemark.pipeline.rescue.scratch.ExportOutput;
import io.tidemark.pipeline.rescue.scratch.ExtensionStorage;
import io.tidemark.pipeline.rescue.scratch.LargeObjects;
import io.tidemark.pipeline.rescue.scratch.PgDump;
import io.tidemark.pipeline.rescue.scratch.Publications;
import io.tidemark.pipeline.rescue.scratch.RowProof;
import io.tidemark.pipeline.rescue.scratch.ScratchServer;
import io.tidemark.pipeline.rescue.scratch.StoredNames;
import io.tidemark.pipeline.rescue.scratch.TableReader;
import io.tidemark.pipeline.restore.plan.LostState;
import io.tidemark.pipeline.restore.tde.DatabaseKeys;
import io.tidemark.pipeline.search.names.WantedName;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes schemas of a scratch server with all their objects, and says how to load them into their database. The dump is complete only if it
 * has all rows that queries of their tables see. Blocks.
 *
 * @param newName the name under which the only schema is loaded; null for its own
 */
public record SchemaExport(
        List<WantedName> schemas,
        ExportOutput output,
        @Nullable String newName,
        Run run) implements Export {
    private static final String NAMES = "SELECT nspname FROM pg_namespace WHERE oid = ";

    /** pg_dump takes this privilege for granted, but a schema public that is made again does not have it. */
    private static final String PUBLIC_USAGE = """
        SELECT 'GRANT USAGE ON SCHEMA public TO PUBLIC' FROM pg_namespace, aclexplode(nspacl)
        WHERE nspname = 'public' AND grantee = 0 AND privilege_type = 'USAGE' AND oid IN\s""";

    /** Default privileges without a schema would apply to all that pg_restore makes, and a dump revokes none of them. */
    private static final String DEFAULT_PRIVILEGES = "SELECT FROM pg_default_acl WHERE defaclnamespace = 0 AND ";

    private static final String REQUIRE_NO_DEFAULTS = "DO $$BEGIN IF EXISTS (" + DEFAULT_PRIVILEGES
            + "pg_get_userbyid(defaclrole) = current_user) THEN RAISE $e$this role has default privileges: load as another superuser$e$; END IF; END$$";

    private static final String ROLE_WITHOUT_DEFAULTS = "tidemark_load";

    /**
     * What a dump has of schemas.
     *
     * @param schemas their names at the target
     * @param rows null after a dry run
     * @param leftOut what a drop of the schemas takes, and the dump does not bring back
     */
    public record Content(List<String> schemas, @Nullable Long rows, List<String> leftOut) {}

    public SchemaExport {
        schemas = List.copyOf(schemas);
        DatabaseExport.requireName(newName);
        if (newName != null && schemas.size() > 1) {
            throw new UsageError(
                    "--load-as names one schema, and " + schemas.size() + " are written", "run the command for each");
        }
        for (WantedName schema : schemas) {
            if (String.valueOf(schema.schema()).matches("(?s)pg_.*|information_schema")) {
                throw new UsageError("schema " + schema + " is PostgreSQL's own, and cannot be written");
            }
        }
    }

    @Override
    public Dumped run(ScratchServer server, Path pgDump, @Nullable DatabaseKeys keys) {
        String database = database(server);
        return server.in(database, session -> {
            List<String> oids = schemas.stream()
                    .map(schema -> oid(session, String.valueOf(schema.schema()))
                            .orElseThrow(() -> missing(schema, List.of(database))))
                    .distinct()
                    .toList();
            return dumped(
                    new SchemaContent(session, oids), new PgDump(pgDump, server, database, session.encoding()), keys);
        });
    }

    private String database(ScratchServer server) {
        List<String> searched = server.wantedDatabases().isEmpty() ? server.databases() : server.wantedDatabases();
        WantedName first = schemas.get(0);
        List<String> found = searched.stream()
                .filter(database -> server.in(database, session -> oid(session, String.valueOf(first.schema())))
                        .isPresent())
                .toList();
        if (found.isEmpty()) {
            throw missing(first, searched);
        }
        if (found.size() > 1) {
            throw new UsageError(
                    "several databases have a schema " + first + ": " + String.join(", ", found),
                    "name one: --database NAME");
        }
        return found.get(0);
    }

    private static UsageError missing(WantedName schema, List<String> databases) {
        return new UsageError(
                "there is no schema " + schema + " at the target, in "
                        + (databases.size() == 1 ? "database " : "the databases ") + String.join(", ", databases),
                "if it was dropped before the target, choose an earlier one: --before 'drop schema " + schema + "'");
    }

    private static Optional<String> oid(PostgresConnection session, String typed) {
        return StoredNames.spellings(session, typed).stream()
                .flatMap(name ->
                        awaitList(session.rows("SELECT oid FROM pg_namespace WHERE nspname = " + literal(name)))
                                .stream())
                .map(row -> value(row, 0))
                .findFirst();
    }

    private Dumped dumped(SchemaContent content, PgDump dump, @Nullable DatabaseKeys keys) {
        PostgresConnection session = content.session();
        content.requireNoViewOfStorage(dump.database());
        List<String> names = shown(session, names(content));
        List<String> roles = content.roles().stream().map(ServerEncoding::shown).toList();
        List<String> options = new ArrayList<>();
        extensions(content).forEach(extension -> options.add("--extension=" + quoted(extension)));
        List<String> leftOut = new ArrayList<>(shown(session, content.leftOut()));
        leftOut.addAll(shown(session, ExtensionStorage.leftOut(session, content.tables())));
        Notes notes = notes(content, leftOut);
        Long rows = run == Run.DRY ? null : Long.valueOf(provenRows(content, dump, notes));

        // From here on, the scratch server is changed into what the dump is to have.
        List<String> attaching =
                new ArrayList<>(newName == null ? new OuterParents(content).detach() : rename(content, newName, notes));
        if (newName == null) {
            attaching.addAll(
                    Publications.of(session, content.scope(), content.oids()).statements());
        }
        names(content).forEach(name -> options.add("--schema=" + quoted(name)));
        Load load = load(content, attaching, keys, notes);
        long bytes = 0;
        if (rows != null) {
            try (ArchivedRows witness = new ArchivedRows(dump, rows)) {
                bytes = DatabaseExport.write(dump, options, witness, output);
            }
        }
        return new Dumped(dump.database(), bytes, roles, notes.all(), load, new Content(names, rows, leftOut));
    }

    /** A copy beside the schema that holds pg_tde uses the extension there. No table names that schema. */
    private List<String> extensions(SchemaContent content) {
        return content.extensions().stream()
                .filter(name -> newName == null || !name.equals("pg_tde"))
                .toList();
    }

    private static List<String> names(SchemaContent content) {
        return content.oids().stream()
                .flatMap(oid -> content.texts(NAMES + oid).stream())
                .toList();
    }

    private static List<String> shown(PostgresConnection session, List<String> texts) {
        return texts.stream().map(text -> StoredNames.shown(session, text)).toList();
    }

    private static Notes notes(SchemaContent content, List<String> leftOut) {
        Notes notes = new Notes(content.session(), new ArrayList<>());
        if (!leftOut.isEmpty()) {
            notes.all().add("the dump does not bring back: " + String.join(", ", leftOut));
        }
        notes.addTablesWithoutRows(content.scope());
        notes.add(
                "foreign tables come back, and their rows stay where they are: ",
                "SELECT oid::regclass::text FROM pg_class WHERE relkind = 'f' AND " + content.scope() + " ORDER BY 1");
        return notes;
    }

    /** Returns how many rows the dump must have. Fails if the application would see others. */
    private static long provenRows(SchemaContent content, PgDump dump, Notes notes) {
        PostgresConnection session = content.session();
        List<String> tables = content.tables();
        dump.server().requireFilesOf(session, tables);
        RowProof proof = new RowProof(session, dump.database(), tables);
        TableReader.read(dump.server(), dump.database(), proof::require);
        try {
            int objects = LargeObjects.of(session, content.storedTables(), dump.server())
                    .oids()
                    .size();
            if (objects > 0) {
                notes.all()
                        .add(
                                "the rows refer to " + Plural.of(objects, "large object")
                                        + ", which the dump does not have. The drop of a schema leaves"
                                        + " large objects in the database; if they are gone, --table brings them back with their tables");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return proof.rows()
                + content.countsOfExtensions().stream()
                        .mapToLong(query ->
                                Long.parseLong(value(await(session.query(query)).single(), 0)))
                        .sum();
    }

    /** Returns the statements that attach partitions after the load. */
    private List<String> rename(SchemaContent content, String typed, Notes notes) {
        PostgresConnection session = content.session();
        Optional<String> taken = oid(session, typed);
        if (taken.equals(Optional.of(content.oids().get(0)))) {
            return new OuterParents(content).detach();
        }
        List<String> spellings = StoredNames.spellings(session, typed);
        if (taken.isPresent() || spellings.isEmpty() || typed.startsWith("pg_")) {
            throw new UsageError(
                    "--load-as '" + typed
                            + "': the database has that schema at the target, or cannot have one of that name",
                    "choose another name");
        }
        List<String> extensions = extensions(content);
        if (!extensions.isEmpty()) {
            throw new UsageError(
                    "the schema holds extensions, which a database can have only once: "
                            + LostState.named(shown(session, extensions)),
                    "load the whole database under another name: leave --schema out, and add --database NAME");
        }
        new OuterParents(content).leave(notes);
        notes.add(
                "the bodies of these functions keep their text, so they may still read and change the old schema: ",
                "SELECT DISTINCT proname::text FROM pg_proc WHERE prosqlbody IS NULL AND probin IS NULL AND pronamespace = "
                        + content.oids().get(0) + " ORDER BY 1");
        awaitDone(session.query("BEGIN READ WRITE; ALTER SCHEMA "
                + quoted(names(content).get(0)) + " RENAME TO " + quoted(spellings.get(0)) + "; COMMIT"));
        return List.of();
    }

    private static Load load(SchemaContent content, List<String> attaching, @Nullable DatabaseKeys keys, Notes notes) {
        PostgresConnection session = content.session();
        String named = names(content).stream()
                .map(SqlText::constant)
                .collect(Collectors.joining(
                        ", ", "relnamespace IN (SELECT oid FROM pg_namespace WHERE nspname IN (", "))"));
        EncryptedLoad encrypted =
                keys == null ? EncryptedLoad.NONE : EncryptedLoad.of(session, named, EnforcedEncryption.IS_ON, notes);
        List<String> after = new ArrayList<>(encrypted.after());
        if (!attaching.isEmpty()) {
            encrypted.settings().forEach(setting -> after.add("SET LOCAL " + setting));
        }
        Stream.of(attaching, content.texts(PUBLIC_USAGE + "(" + String.join(", ", content.oids()) + ")"))
                .forEach(after::addAll);
        DatabaseDefinition database = new DatabaseDefinition(session);
        boolean hasDefaults = !awaitList(
                        session.rows(DEFAULT_PRIVILEGES + "defaclrole IN (SELECT oid FROM pg_roles WHERE rolsuper)"))
                .isEmpty();
        return new Load(
                database.name(),
                session.encoding().name(),
                List.of(),
                hasDefaults ? List.of() : List.of(REQUIRE_NO_DEFAULTS),
                encrypted.guard(),
                encrypted.settings(),
                database.fitsOneTransaction("SELECT count(*) FROM pg_class WHERE " + content.scope()),
                after.stream().map(database::bytesOf).toList(),
                database.superusers(),
                hasDefaults ? ROLE_WITHOUT_DEFAULTS : null);
    }
}
