package io.tidemark.pipeline.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.KeyAccess;
import io.tidemark.crypto.tde.wal.WalEncryptionRange;
import io.tidemark.pipeline.base.config.TdeSettings;
import io.tidemark.pipeline.keys.SecretOnItsWay;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.provider.FileKeyProvider;
import io.tidemark.pipeline.keys.provider.KeyProvider;
import io.tidemark.pipeline.keys.provider.KeyReference;
import io.tidemark.pipeline.keys.tde.OpenedFiles;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import io.tidemark.pipeline.postgres.wal.WalFixtures;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;
import reactor.test.scheduler.VirtualTimeScheduler;

/** Keys of pg_tde's WAL that arrive at the moment when the time limit ends. They have to be wiped. */
final class LateKeysTest {
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    @Test
    void keysThatComeWhileTheTimeRunsOut_areWipedBySomebody(@TempDir Path directory) throws IOException {
        try (ArchiveBench bench = new ArchiveBench(directory.resolve("data"))) {
            TdeServer.basic().into(bench);
            int operators = 0;
            int operator = 0;
            do {
                operator++;
                Collection<OpenedFiles> seen = timeRunsOutAt(operator, bench);
                operators = Math.max(operators, seen.size());

                assertThat(seen).isNotEmpty().allSatisfy(LateKeysTest::assertWiped);
            } while (operator < operators);
        }
    }

    /** Waits just before that operator passes the keys on. */
    private static Collection<OpenedFiles> timeRunsOutAt(int operator, ArchiveBench bench) {
        VirtualTimeScheduler clock = VirtualTimeScheduler.create();
        Sinks.Empty<Void> answer = Sinks.empty();
        KeyProvider ring = new FileKeyProvider("ring", bench.data.resolve("keyring.per"), Schedulers.immediate());
        ServerKeys server = new ServerKeys(
                bench.origin(),
                TdeSettings.STANDARD,
                () -> new PrincipalKeys(provider -> new Asked(ring, answer.asMono())),
                clock);
        return SecretOnItsWay.met(
                OpenedFiles.class,
                reached -> {
                    if (reached == operator) {
                        clock.advanceTimeBy(PATIENCE);
                    }
                },
                () -> server.of(WalFixtures.name("00000001000000000000000A"), PATIENCE),
                () -> {
                    clock.advanceTime();
                    answer.tryEmitEmpty().orThrow();
                });
    }

    private static void assertWiped(OpenedFiles files) {
        assertThat(files.keys().wal().ranges().stream()
                        .map(WalEncryptionRange::key)
                        .flatMap(Stream::ofNullable))
                .allSatisfy(key -> assertThatThrownBy(() -> key.key().copy(KeyAccess.insecure()))
                        .hasMessageContaining("after they were wiped"));
    }

    /** A key provider that answers when the test tells it to. */
    private record Asked(KeyProvider ring, Mono<Void> answer) implements KeyProvider {
        @Override
        public String name() {
            return ring.name();
        }

        @Override
        public Mono<FetchedKey> fetch(KeyReference reference) {
            return answer.then(ring.fetch(reference));
        }
    }
}
