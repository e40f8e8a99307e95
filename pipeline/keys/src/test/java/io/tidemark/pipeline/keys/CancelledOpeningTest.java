package io.tidemark.pipeline.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.KeyAccess;
import io.tidemark.crypto.keyset.RecipientKind;
import io.tidemark.crypto.keyset.SealingKeyset;
import io.tidemark.pipeline.keys.SecretOnItsWay.Cancel;
import io.tidemark.pipeline.keys.provider.KeyReference;
import io.tidemark.pipeline.keys.provider.KeyWrapper;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Mono;

/** If the caller cancels while a keyset is opened, the keyset is still overwritten. */
final class CancelledOpeningTest {
    private final TestCluster cluster = new TestCluster(1);

    /** The ways to open a keyset. */
    enum Opener {
        KEY_FILE,
        FETCHED_KEY,
        SERVER,
        RECOVERY_KEY
    }

    static Stream<Arguments> cancels() {
        return Stream.of(Opener.values())
                .flatMap(opener -> Stream.of(Cancel.values()).map(moment -> Arguments.of(opener, moment)));
    }

    @ParameterizedTest
    @MethodSource("cancels")
    void open_cancelledWhenTheKeysetIsThere_leavesNoneUnwiped(Opener opener, Cancel moment)
            throws InterruptedException {
        assertNoneIsLeft(moment, access(opener, NoMemory.ofGenerations()));
    }

    @Test
    void open_cancelledWhileTheGenerationIsRemembered_leavesNoneUnwiped() throws InterruptedException {
        assertNoneIsLeft(Cancel.AFTER_IT_WAS_HANDED_ON, access(Opener.KEY_FILE, new Slow()));
    }

    private void assertNoneIsLeft(Cancel moment, KeysetAccess access) throws InterruptedException {
        assertThat(SecretOnItsWay.cancelled(
                        SealingKeyset.class, moment, () -> access.open(cluster.store, cluster.marker)))
                .isNotEmpty()
                .allSatisfy(keyset -> assertThatThrownBy(() -> keyset.json().copy(KeyAccess.insecure()))
                        .hasMessageContaining("after they were wiped"));
    }

    /** Returns access to a repository with one generation. */
    private KeysetAccess access(Opener opener, GenerationMemory memory) {
        KeyWrapper server = new ServerRecipientTest.WrappingServer();
        KeyReference named = KeyReference.named("sealed-in");
        RecipientChoice recipient = switch (opener) {
            case KEY_FILE -> new RecipientChoice.OfFile(cluster.key, KeyReference.ONLY, TestCluster.RANDOM);
            case FETCHED_KEY ->
                new RecipientChoice.OfServer(RecipientKind.VAULT, "kms", cluster.key, named, TestCluster.RANDOM);
            case SERVER -> new RecipientChoice.AtServer("kms", server, named);
            case RECOVERY_KEY -> new RecipientChoice.OfRecovery("recovery", cluster.recovery.publicKey());
        };
        Identity identity = switch (opener) {
            case KEY_FILE -> new FileIdentity(cluster.key);
            case FETCHED_KEY -> new ServerIdentity(RecipientKind.VAULT, cluster.key, null);
            case SERVER -> new ServerIdentity(RecipientKind.KMIP, cluster.key, server);
            case RECOVERY_KEY -> new RecoveryIdentity(Mono.just(cluster.recovery));
        };
        cluster.plant(
                1,
                new GenerationMaker(List.of(recipient), TestCluster.CLOCK)
                        .make(cluster.keyset, cluster.marker.cluster(), 1)
                        .toJson());
        return new KeysetAccess(List.of(identity), RootExpectation.exactly(cluster.root()), memory, cluster.log);
    }

    /** Has not yet stored the generation when the caller cancels. */
    private static final class Slow implements GenerationMemory {
        @Override
        public Mono<Recollection> recall(String cluster, String location) {
            return Mono.just(Recollection.NOTHING);
        }

        @Override
        public Mono<Void> remember(String cluster, String location, int generation) {
            return Mono.never();
        }
    }
}
