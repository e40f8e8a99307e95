package io.tidemark.pipeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.kmip.testing.Dialect;
import io.tidemark.kmip.testing.Door;
import io.tidemark.kmip.testing.Pki;
import io.tidemark.kmip.testing.Reply;
import io.tidemark.kmip.testing.ScriptedKmipServer;
import io.tidemark.kmip.testing.ScriptedKms;
import io.tidemark.kmip.testing.ServerTls;
import io.tidemark.pipeline.api.Tidemark;
import io.tidemark.pipeline.api.TidemarkOptions;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.keys.provider.KeyFiles;
import io.tidemark.pipeline.keys.vault.ScriptedVault;
import io.tidemark.pipeline.postgres.ConnectionSettings;
import io.tidemark.pipeline.postgres.PostgresClient;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.SessionMode;
import io.tidemark.pipeline.postgres.testing.ScriptedPostgres;
import io.tidemark.pipeline.postgres.testing.ServerBytes;
import io.tidemark.pipeline.postgres.wire.EventLoops;
import io.tidemark.sinks.testing.s3.S3Fault;
import io.tidemark.sinks.testing.s3.ScriptedS3;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.util.retry.Retry;

/** One process keeps its clients and its caches, as the daemon does. Each outside service fails a thousand times in each way, and then works again. */
@Tag("slow")
final class LongOutagesTest {
    private static final int FAILURES = 1000;

    /** Failures that may pass are tried again after pauses, so many callers wait side by side. */
    private static final int AT_ONCE = 250;

    @TempDir
    private Path directory;

    private final List<String> settings = new ArrayList<>();

    @Test
    void kmipServer() throws Exception {
        Pki pki = Pki.in(Files.createDirectory(directory.resolve("pki")));
        ScriptedKms kms = new ScriptedKms(Dialect.PYKMIP);
        try (ScriptedKmipServer server = ScriptedKmipServer.start(pki, ServerTls.good(), kms)) {
            inADirectory();
            set(
                    "keys.provider.kms.kmip.",
                    "hosts.0=localhost:" + server.port(),
                    "certificate=" + pki.file("client-alice.crt"),
                    "key=" + pki.file("client-alice.key"),
                    "trust=" + pki.file("ca.crt"));
            set("keys.recipients.0.", "provider=kms", "key=prod");

            requireHealing(
                    () -> {
                        server.answers(kms);
                        server.door(Door.OPEN);
                    },
                    () -> server.answers(new ScriptedKms(Dialect.PYKMIP)),
                    () -> server.answers(request -> Reply.closing()),
                    () -> server.answers(request -> Reply.of(new byte[64])),
                    () -> {
                        server.door(Door.alerting(42));
                        server.dropConnections();
                    });
        }
    }

    @Test
    void vault() throws Exception {
        try (ScriptedVault vault = new ScriptedVault()) {
            new KeyFiles(directory.resolve("token")).write("s.first");
            inADirectory();
            set(
                    "keys.provider.vault.vault.",
                    "address=http://127.0.0.1:" + vault.port(),
                    "token-file=" + directory.resolve("token"));
            set("keys.recipients.0.", "provider=vault", "key=prod");

            requireHealing(
                    () -> vault.play(null),
                    () -> vault.play("403 Forbidden", "{}"),
                    () -> vault.play("404 Not Found", "{}"),
                    () -> vault.play("503 Service Unavailable", "{}"),
                    () -> vault.play("200 OK", "<html>"));
        }
    }

    @Test
    void bucket() throws Exception {
        try (ScriptedS3 s3 = ScriptedS3.playing()) {
            Path secret = directory.resolve("secret");
            new KeyFiles(secret).write("0123456789abcdef".repeat(4));
            set(
                    "repository.far.s3.",
                    "bucket=" + ScriptedS3.BUCKET,
                    "endpoint=" + s3.endpoint(),
                    "access-key=file:" + secret,
                    "secret-key=file:" + secret);
            set("keys.", "provider.box.file=" + secret, "recipients.0.provider=box");

            requireHealing(
                    s3::play,
                    () -> s3.play(S3Fault.any().answers(403, "AccessDenied")),
                    () -> s3.play(S3Fault.any().answers(404, "NoSuchBucket")),
                    () -> s3.play(S3Fault.any().answers(500, "InternalError")),
                    () -> s3.play(S3Fault.any().closes()));
        }
    }

    /** A daemon reaches PostgreSQL through one client, for backups, for its findings and for the receiver. */
    @Test
    void postgres() throws Exception {
        List<ScriptedPostgres.Script> faults = List.of(
                connection -> {},
                connection -> connection.send(new byte[64]),
                refusing("53300", "sorry, too many clients already"),
                refusing("28P01", "password authentication failed"),
                refusing("57P03", "the database system is starting up"));
        ScriptedPostgres.Script[] scripts = faults.stream()
                .flatMap(fault -> Stream.concat(
                        Collections.nCopies(FAILURES, fault).stream(),
                        Stream.<ScriptedPostgres.Script>of(ScriptedPostgres.Session::welcome)))
                .toArray(ScriptedPostgres.Script[]::new);
        EventLoops loops = EventLoops.open(2);
        Scheduler files = Schedulers.newBoundedElastic(4, 1000, "test-files", 60, true);
        try (ScriptedPostgres server = ScriptedPostgres.playing(scripts)) {
            Mono<Void> session = new PostgresClient(loops, files, new SecureRandom())
                    .connect(ConnectionSettings.parse(server.conninfo(), Map.of()), SessionMode.SQL)
                    .flatMap(PostgresConnection::close);
            for (int kind = 0; kind < faults.size(); kind++) {
                for (int i = 0; i < FAILURES; i++) {
                    assertThatThrownBy(session::block).isInstanceOf(TidemarkException.class);
                }
                session.block();
            }
        } finally {
            loops.close().block();
            files.disposeGracefully().block();
        }
    }

    private static ScriptedPostgres.Script refusing(String sqlState, String text) {
        return session -> {
            session.expectStartup();
            session.send(ServerBytes.error("FATAL", sqlState, text));
        };
    }

    private void inADirectory() throws IOException {
        set("repository.local.", "directory=" + Files.createDirectory(directory.resolve("local")));
    }

    private void set(String group, String... assignments) {
        Stream.of(assignments).forEach(one -> settings.add(group + one));
    }

    private void requireHealing(Runnable repair, Runnable... faults) throws IOException {
        set(
                "",
                "cluster.prod.node=one",
                "keys.memory=" + directory.resolve("memory"),
                "keys.cache.lifetime=0s",
                "keys.cache.stale-for=0s");
        var init = new ProgramUnderTest(directory, Map.of())
                .runIn(directory, settings, "init", "--create-keys", "--without-recovery-key");
        assertThat(init.code()).as(init.said()).isZero();
        TidemarkOptions options = TidemarkOptions.of(Files.createFile(directory.resolve("empty.yaml")));
        for (String setting : settings) {
            options = options.withSetting(setting.split("=")[0], setting.split("=")[1]);
        }
        Tidemark tidemark = Tidemark.open(options).block();
        Mono<Boolean> opens = tidemark.cluster().backups().then(Mono.just(true));
        try {
            for (Runnable fault : faults) {
                fault.run();
                // A caller that gives up is one more kind of failure.
                assertThat(Flux.range(0, FAILURES)
                                .flatMap(
                                        any -> opens.timeout(Duration.ofSeconds(3))
                                                .onErrorReturn(false),
                                        AT_ONCE)
                                .collectList()
                                .block())
                        .containsOnly(false);
                repair.run();

                // A client may rest for some seconds after failures.
                assertThat(opens.retryWhen(Retry.fixedDelay(120, Duration.ofMillis(500)))
                                .block())
                        .isTrue();
            }
        } finally {
            tidemark.close().block();
        }
    }
}
