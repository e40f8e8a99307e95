package io.tidemark.pipeline.keys.kmip;

import static io.tidemark.pipeline.keys.kmip.Kms.ALICE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.KeyAccess;
import io.tidemark.kmip.message.attribute.State;
import io.tidemark.kmip.testing.Dialect;
import io.tidemark.pipeline.keys.SecretOnItsWay;
import io.tidemark.pipeline.keys.SecretOnItsWay.Cancel;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.provider.KeyReference;
import io.tidemark.pipeline.postgres.wire.EventLoops;
import java.nio.file.Path;
import java.util.Collection;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** If the caller cancels in the moment in which a key arrives, the key is still overwritten. */
final class CancelledFetchTest {
    private final EventLoops loops = EventLoops.open(1);

    @TempDir
    private Path directory;

    @AfterEach
    void end() {
        loops.close().block();
    }

    /** Cosmian sends the state with the key, and returns a deactivated key by Export. PyKMIP is asked for the state. */
    @ParameterizedTest
    @CsvSource({"PYKMIP, ACTIVE", "COSMIAN, ACTIVE", "COSMIAN, DEACTIVATED"})
    void fetch_cancelledWhenTheKeyIsThere_leavesNoneUnwiped(Dialect dialect, State state) throws InterruptedException {
        Collection<FetchedKey> made;
        try (Kms kms = new Kms(directory, dialect, loops)) {
            kms.keys.put(kms.keys.keep(ALICE, "tidemark-prod", new byte[32]), state);

            made = SecretOnItsWay.cancelled(
                    FetchedKey.class,
                    Cancel.AFTER_IT_WAS_HANDED_ON,
                    () -> kms.provider().fetch(KeyReference.named("tidemark-prod")));
        }
        assertThat(made)
                .isNotEmpty()
                .allSatisfy(key -> assertThatThrownBy(() -> key.bytes().copy(KeyAccess.insecure()))
                        .hasMessageContaining("after they were wiped"));
    }
}
