package io.tidemark.pipeline.keys.vault;

import static io.tidemark.pipeline.keys.Await.one;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import io.tidemark.pipeline.keys.provider.KeyFiles;
import io.tidemark.pipeline.keys.provider.KeyProviderContract;
import io.tidemark.pipeline.keys.provider.KeyReference;
import io.tidemark.pipeline.postgres.wire.EventLoops;
import java.net.URI;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** A Vault server with one key, and providers with a token for it. */
final class VaultBench implements AutoCloseable {
    static final KeyReference KEY = KeyReference.named("tidemark-prod");

    final ScriptedVault vault = new ScriptedVault();
    final KeyFiles token;
    /** Opened at the end of the test, so that hanging threads continue. */
    final CountDownLatch end = new CountDownLatch(1);

    private final EventLoops loops;
    private byte[] key = HexFormat.of().parseHex("c8c9cacbcccdcecfd0d1d2d3d4d5d6d7d8d9dadbdcdddedfe0e1e2e3e4e5e6e7");

    VaultBench(Path directory, EventLoops loops) {
        this.loops = loops;
        token = new KeyFiles(directory.resolve("token"));
        token.write("s.first\n");
        vault.put("tidemark-prod", key);
    }

    byte[] key() {
        return key;
    }

    void replaceKey() {
        key = key.clone();
        key[0] ^= 1;
        vault.put("tidemark-prod", key);
    }

    VaultKeyProvider provider() {
        return provider(Duration.ofSeconds(20));
    }

    VaultKeyProvider provider(Duration deadline) {
        return provider(deadline, Schedulers.boundedElastic());
    }

    VaultKeyProvider provider(Duration deadline, Scheduler files) {
        VaultPlace place = new VaultPlace(
                URI.create("http://127.0.0.1:" + vault.port()),
                "secret",
                token.path(),
                "team-a/",
                null,
                deadline,
                null,
                List.of());
        return new VaultKeyProvider(
                "under-test", place, loops::connecting, () -> null, files, Schedulers.parallel(), new SecureRandom());
    }

    KeysFailed failure(KeyReference reference, Reason reason) {
        KeysFailed failure =
                catchThrowableOfType(KeysFailed.class, () -> one(provider().fetch(reference)));
        assertThat(failure).isNotNull();
        assertThat(failure.reason()).as(failure.getMessage()).isEqualTo(reason);
        KeyProviderContract.requireNoKeyIn(failure.getMessage(), key);
        return failure;
    }

    static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(60, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        end.countDown();
        vault.close();
    }
}
