package io.tidemark.it.cluster;

import io.tidemark.it.kmip.KmsServer;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import org.jspecify.annotations.Nullable;
import org.opentest4j.TestAbortedException;

/**
 * An installation of PostgreSQL with Percona's extensions and pg_tde 2.2, from the directory in {@code -Dtidemark.pg_tde}.
 * All users must be able to read its files. With {@code -Dtidemark.encrypted=true}, every cluster of the default version uses it, so
 * that each scenario tests an encrypted server.
 *
 * @param installation the directory with {@code bin}
 */
public record PgTde(Path installation) {
    public static final String OTHER_KEY = "elsewhere";

    /** This setting is on in every cluster with pg_tde, as its guides and {@code check} advise. */
    public static final String ENFORCE = "pg_tde.enforce_encryption";

    /**
     * Begins the statements with which a test makes a plain table, or alters a sequence, a view or an index. pg_tde would refuse these.
     * Servers without pg_tde accept the setting too.
     */
    public static final String UNENFORCED = "SET " + ENFORCE + " = off; ";

    /** @throws TestAbortedException if no installation is configured */
    public static PgTde installed() {
        return named("tidemark.pg_tde", "PostgreSQL");
    }

    /** Returns the installation from which a scenario upgrades to that one. */
    public static PgTde older() {
        return named("tidemark.pg_tde.older", "an older major version");
    }

    private static PgTde named(String property, String what) {
        String named = System.getProperty(property);
        if (named == null) {
            throw new TestAbortedException("needs -D" + property + ": where " + what + " with pg_tde is installed");
        }
        return new PgTde(Path.of(named));
    }

    int major() {
        return majorOf(installation);
    }

    static int majorOf(Path installation) {
        ProcessBuilder postgres =
                new ProcessBuilder(installation.resolve("bin/postgres").toString(), "--version");
        try (Scanner said = new Scanner(postgres.start().getInputStream(), StandardCharsets.UTF_8)) {
            return Integer.parseInt(said.findInLine("[0-9]+"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the installation if all clusters must use it, otherwise null. */
    static @Nullable PgTde everywhere() {
        return Boolean.getBoolean("tidemark.encrypted") ? installed() : null;
    }

    /**
     * Makes a new server encrypt its WAL and all tables that will be created.
     *
     * @param ring the file that will hold the principal keys, for the key provider {@code ring}
     */
    void encrypt(PostgresServer server, Path ring) {
        server.configure(Map.of("shared_preload_libraries", "pg_tde"));
        server.start();
        try (Connection session = server.connect()) {
            Cluster.execute(session, "CREATE EXTENSION pg_tde");
            Cluster.execute(session, "SELECT pg_tde_add_global_key_provider_file('ring', '" + ring + "')");
            rotate(session, "first", "ring");
        } catch (SQLException e) {
            throw new AssertionError("pg_tde was not set up", e);
        }
        server.stop();
        server.configure(Map.of("pg_tde.wal_encrypt", "on", "default_table_access_method", "tde_heap"));
    }

    /** Creates a principal key at a global provider, and makes it the key for the server and all databases. */
    public static void rotate(Connection session, String key, String provider) throws SQLException {
        String arguments = "_key_using_global_key_provider('%s', '%s')".formatted(key, provider);
        for (String what : List.of("create", "set_default", "set_server")) {
            Cluster.execute(session, "SELECT pg_tde_" + what + arguments);
        }
    }

    /** Returns the tables of {@code tde_heap}, and their indexes and TOAST tables, whose files are not encrypted. */
    public static List<String> plainRelations(Connection session) throws SQLException {
        return Cluster.texts(session, """
                SELECT part::regclass::text
                FROM pg_class t JOIN pg_am ON pg_am.oid = t.relam,
                    unnest(ARRAY[t.oid, nullif(t.reltoastrelid, 0)]
                        || ARRAY(SELECT indexrelid FROM pg_index WHERE indrelid = t.oid)) AS part
                WHERE amname = 'tde_heap' AND t.relkind = 'r' AND NOT pg_tde_is_encrypted(part)
                """);
    }

    /** Adds a global provider for a KMIP server. */
    public static void addProvider(Connection session, String name, Cluster cluster, KmsServer kms)
            throws SQLException {
        Cluster.execute(
                session,
                "SELECT pg_tde_add_global_key_provider_kmip('%s', '%s', %d, '%s', '%s', '%s')"
                        .formatted(
                                name,
                                kms.host(),
                                kms.port(),
                                cluster.newFile("client-alice.crt", kms, "client-alice.crt"),
                                cluster.newFile("client-alice.key", kms, "client-alice.key"),
                                cluster.newFile("ca.crt", kms, "ca.crt")));
    }

    /** Returns the words after {@code kmip} that destroy a key at the server of {@link #addProvider}. */
    public static List<String> destruction(String key, Cluster cluster, KmsServer kms, PostgresServer primary) {
        String set = "--set=keys.provider.kms.kmip.";
        return List.of(
                "destroy",
                "--name=" + key,
                "--yes",
                "--set=cluster.prod.connection=" + cluster.connection(primary),
                set + "hosts.0=" + kms.host() + ":" + kms.port(),
                set + "certificate=" + cluster.newFile(key + "-admin.crt", kms, "client-alice.crt"),
                set + "key=" + cluster.newFile(key + "-admin.key", kms, "client-alice.key"),
                set + "trust=" + cluster.newFile(key + "-ca.crt", kms, "ca.crt"));
    }
}
