package io.tidemark.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.kmip.PyKmip;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;

/** Sets pg_tde up in the example's server as the manual says: the databases' principal key in a key ring, and that of the WAL at PyKMIP. */
final class ChartTde implements AutoCloseable {
    static final String SECRET = "prod-tde";

    final PyKmip kms;

    ChartTde(TestEnvironment environment) {
        kms = PyKmip.startedIn(environment.scratch().readable(environment.nextName()));
    }

    /** Returns the server's pod for its first start. pg_tde must be able to write a key ring while it makes the key. */
    static JsonObject withWritableRing(JsonObject server) {
        JsonObject spec = server.deepCopy();
        JsonObject volume = named(spec, "volumes", "tde");
        volume.remove("secret");
        volume.add("emptyDir", new JsonObject());
        named(named(spec, "containers", "postgresql"), "volumeMounts", "tde").remove("readOnly");
        return spec;
    }

    private static JsonObject named(JsonObject object, String list, String name) {
        return object.getAsJsonArray(list).asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(one -> one.get("name").getAsString().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** Makes the key ring in a server with {@link #withWritableRing}, and returns the entries of the Secret. */
    Map<String, String> makeKeys(Connection session, PodRunner.Pod pod) throws IOException, SQLException {
        Cluster.execute(session, "CREATE EXTENSION pg_tde");
        Cluster.execute(session, "SELECT pg_tde_add_global_key_provider_file('ring', '/run/tde/keyring')");
        PgTde.rotate(session, "first", "ring");
        Cluster.execute(session, "ALTER SYSTEM SET pg_tde.wal_encrypt = on");
        Cluster.execute(session, "ALTER SYSTEM SET default_table_access_method = tde_heap");
        Cluster.execute(session, "ALTER SYSTEM SET " + PgTde.ENFORCE + " = on");
        return Map.of(
                "keyring", Files.readString(pod.volume("tde").resolve("keyring"), StandardCharsets.ISO_8859_1),
                "client.crt", Files.readString(kms.pki().file("client-alice.crt")),
                "client.key", Files.readString(kms.pki().file("client-alice.key")),
                "ca.crt", Files.readString(kms.pki().file("ca.crt")));
    }

    /** Moves the WAL's principal key to the KMIP server, in a server that has the Secret. */
    void useKmip(Connection session) throws SQLException {
        Cluster.execute(
                session,
                "SELECT pg_tde_add_global_key_provider_kmip('kms', '%s', %d, '/run/tde/client.crt', '/run/tde/client.key', '/run/tde/ca.crt')"
                        .formatted(kms.host(), kms.port()));
        Cluster.execute(session, "SELECT pg_tde_create_key_using_global_key_provider('wal', 'kms')");
        Cluster.execute(session, "SELECT pg_tde_set_server_key_using_global_key_provider('wal', 'kms')");
    }

    static void requireEncrypted(Connection session) throws SQLException {
        assertThat(Cluster.text(session, "SHOW pg_tde.wal_encrypt")).isEqualTo("on");
        assertThat(Cluster.text(session, "SELECT bool_and(pg_tde_is_encrypted(relid)) FROM pg_stat_user_tables"))
                .isEqualTo("t");
    }

    @Override
    public void close() {
        kms.close();
    }
}
