package io.tidemark.it.encrypted;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.it.cluster.PgTde;
import io.tidemark.it.cluster.TestEnvironment;
import io.tidemark.it.kmip.PyKmip;
import io.tidemark.pipeline.demo.scratch.ChildServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.sinks.testing.cloud.ScriptedHttp;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** What {@code check} and the service say about a live server that does not follow pg_tde's guides. */
@ExtendWith(TestEnvironment.Provided.class)
final class LiveAdviceTest {
    @Test
    void advice_changesNoStatus_andACertificateNearItsEndDoes(TestEnvironment environment) throws Exception {
        List<String> messages = new CopyOnWriteArrayList<>();
        try (LiveCluster live = new LiveCluster(environment).withKeys();
                PyKmip kms = PyKmip.startedIn(environment.scratch().readable(environment.nextName()));
                ScriptedHttp webhook = new ScriptedHttp(call -> {
                    messages.add(call.text());
                    return ScriptedHttp.Reply.of(200, "ok");
                });
                Connection session = live.server.connect()) {
            Cluster cluster = live.cluster;
            live.sql("ALTER DATABASE postgres SET " + PgTde.ENFORCE + " = off");
            live.sql("SELECT pg_tde_add_global_key_provider_file('inside', 'inside.per')");
            live.rotate("second", "inside");
            cluster.backup(live.server);

            assertThat(check(live).said())
                    .contains("[plain-wal]", "[keys-in-data-directory]")
                    .doesNotContain("[enforce-encryption]");
            assertThat(check(live, "--verbose").said())
                    .contains(
                            "[enforce-encryption]",
                            "[temporary-files]",
                            "[rewind]",
                            "swap",
                            "the version is pg_tde 2.");
            Programs.Outcome silent = check(live, "--set=cluster.prod.check.silence=plain-wal,keys-in-data-directory");
            assertThat(silent.said()).doesNotContain("ADVICE");
            assertThat(silent.exit()).as(silent.said()).isZero();
            assertThat(check(live, "--nagios").said()).doesNotContain("pg_tde");

            PgTde.addProvider(session, "kms", cluster, kms);
            live.rotate("third", "kms");
            assertThat(check(live).said()).doesNotContain("certificate");
            Files.write(cluster.directory().resolve("client-alice.crt"), kms.certificateOfAlice(3));

            assertThat(check(live).said())
                    .containsPattern(
                            "WARN +certificates +pg_tde's provider \"kms\": the client certificate .* expires in 2 days");
            int port = ChildServer.freePort();
            cluster.killDaemons();
            Path url =
                    cluster.newFile("webhook.url", webhook.endpoint().toString().getBytes(StandardCharsets.UTF_8));
            cluster.start("daemon", "--set=daemon.metrics=127.0.0.1:" + port, "--set=notify.webhook=file:" + url);
            Cluster.await(
                    live.server,
                    () -> metrics(port).contains("{name=\"prod/kms\",what=\"pg_tde client certificate\"}"),
                    "the service shows the certificate");
            Cluster.await(live.server, () -> !messages.isEmpty(), "the service reports the certificate");
            assertThat(messages)
                    .singleElement()
                    .asString()
                    .contains("PROBLEM: ", "the pg_tde client certificate of prod/kms expires in 2 days");

            // Only the commands follow this clock.
            cluster.withClock(environment.clock());
            String limit = "--set=cluster.prod.check.max-key-age=1d";
            assertThat(check(live, "--dry-run", limit).said()).doesNotContain("[old-principal-key]");
            environment.clock().passDays(2);
            assertThat(check(live, "--dry-run", limit).said())
                    .contains("principal key \"third\" of kms has been in use for 2 days", "[old-principal-key]");
        }
    }

    private static Programs.Outcome check(LiveCluster live, String... options) {
        List<String> words = new ArrayList<>(List.of(options));
        words.add("--set=cluster.prod.connection=" + live.cluster.connection(live.server));
        return live.cluster.product().run("check", words.toArray(String[]::new));
    }

    private static String metrics(int port) {
        try (InputStream in =
                URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException notYet) {
            return "";
        }
    }
}
