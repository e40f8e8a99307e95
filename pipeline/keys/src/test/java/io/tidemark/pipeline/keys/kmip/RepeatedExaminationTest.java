package io.tidemark.pipeline.keys.kmip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.kmip.testing.Dialect;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.keys.KeyServers;
import io.tidemark.pipeline.keys.server.ExaminedServer;
import io.tidemark.pipeline.postgres.wire.EventLoops;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.scheduler.Schedulers;

/** The daemon examines each key server every hour, for as long as it runs. */
final class RepeatedExaminationTest {
    private final EventLoops loops = EventLoops.open(1);
    private final KeyServers servers = new KeyServers(
            () -> loops,
            Schedulers.boundedElastic(),
            new SecureRandom(),
            Map.of(),
            EventLog::silent,
            Clock.systemUTC(),
            () -> null);
    private Kms kms;

    @BeforeEach
    void start(@TempDir Path directory) {
        kms = new Kms(directory, Dialect.COSMIAN, loops);
    }

    @AfterEach
    void close() {
        servers.close();
        kms.close();
        loops.close().block();
    }

    private ExaminedServer examined() {
        return servers.examined(kms.settings("client-alice"));
    }

    private static ExaminedServer.Report report(ExaminedServer server) {
        return server.examinedHosts().get(0).report().block();
    }

    /** A client has its certificates and its context for TLS, so thousands of them fill the daemon's heap. */
    @Test
    void examination_leavesNoClientBehind() {
        try (KmipClients clients =
                new KmipClients(() -> loops, Schedulers.boundedElastic(), new SecureRandom(), Map.of())) {
            KmipService service = new KmipService(kms.settings("client-alice"), clients, Schedulers.boundedElastic());

            assertThat(service.ours().block().commonName()).isEqualTo("alice");
            assertThat(service.trusted().collectList().block()).isNotEmpty();
            assertThat(report(service).serverCertificates()).isNotEmpty();

            assertThat(clients.count()).isZero();
        }
    }

    /** A client that works keeps its last good files, which must not make a report. */
    @Test
    void certificate_thatWasDamagedSinceTheLastExamination_fails() throws IOException {
        assertThat(report(examined()).ours().commonName()).isEqualTo("alice");

        Files.writeString(kms.pki.file("client-alice.crt"), "half a certificate");

        assertThatThrownBy(() -> examined().ours().block()).hasMessageContaining("client-alice.crt");
    }
}
