package io.tidemark.kmip.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.kmip.KmipException;
import io.tidemark.kmip.KmipException.Kind;
import io.tidemark.kmip.message.Operation;
import io.tidemark.kmip.testing.Reply;
import io.tidemark.kmip.tls.TlsFiles;
import io.tidemark.kmip.tls.TlsOptions;
import io.tidemark.kmip.tls.TlsSource;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** Every operation ends in time, whatever does not answer. */
final class DeadlineTest {
    private static final Duration SHORT = Duration.ofMillis(300);

    @TempDir
    private Path directory;

    private Lab lab;

    @BeforeEach
    void open() {
        lab = new Lab(directory);
    }

    @AfterEach
    void close() {
        lab.close();
    }

    @Test
    void filesOnASilentFileSystem_endInTime() {
        Scheduler silent = Schedulers.fromExecutor(task -> {});
        TlsSource tls = new TlsSource(TlsFiles.trusting(lab.pki.file("ca.crt")), TlsOptions.STANDARD, silent);

        KmipException failure =
                Lab.failure(lab.client(lab.settings().withDeadline(SHORT), tls).ask(lab.get));

        assertThat(failure.kind()).isEqualTo(Kind.TIMED_OUT);
        assertThat(failure).hasMessageContaining("no server was asked");
    }

    @Test
    @Tag("slow")
    void operations_endInTime_ifAllThreadsForFilesHang() {
        Scheduler tasks = Schedulers.newBoundedElastic(1, 100, "hanging");
        CompletableFuture<Void> released = new CompletableFuture<>();
        lab.kms.before(Operation.DISCOVER_VERSIONS, () -> tasks.schedule(released::join));
        lab.kms.distort(Operation.DISCOVER_VERSIONS, reply -> Reply.stalling());

        try (KmipClient client = new KmipClient(
                lab.settings().withRequestTimeout(Duration.ofHours(1)),
                lab.tls(),
                lab.loops,
                tasks,
                new SplittableRandom(1))) {
            KmipException failure =
                    Lab.failure(client.ask(lab.get).contextWrite(KmipClient.within(SHORT.multipliedBy(10))));

            assertThat(failure.kind()).isEqualTo(Kind.TIMED_OUT);
        } finally {
            released.complete(null);
            tasks.dispose();
        }
    }
}
