package io.tidemark.pipeline.keys.kmip;

import static io.tidemark.pipeline.keys.Await.one;
import static io.tidemark.pipeline.keys.kmip.Kms.ALICE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.KeyAccess;
import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.keyset.CheckValue;
import io.tidemark.crypto.tde.TdeSet;
import io.tidemark.crypto.tde.keys.KeyRing;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.kmip.message.Operation;
import io.tidemark.kmip.testing.Dialect;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.provider.KeyReference;
import io.tidemark.pipeline.keys.tde.KeyOpening;
import io.tidemark.pipeline.keys.tde.OpenedFiles;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.keys.tde.TdeFiles.Scope;
import io.tidemark.pipeline.postgres.wire.EventLoops;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Finds a principal key of pg_tde at a KMIP server by its name. The signature in pg_tde's key file proves that it is the right
 * one.
 */
@Tag("slow")
final class PrincipalKeyAtServerTest {
    private static final EventLoops LOOPS = EventLoops.open(1);
    private static final String NAME = "basic-server-2";

    private final TdeSet set = TdeSet.bundled("basic");

    @TempDir
    Path directory;

    private Kms kms;
    private byte[] key;
    private String id;

    @BeforeEach
    void start() {
        kms = new Kms(directory, Dialect.PYKMIP, LOOPS);
        try (KeyRing ring = KeyRing.read(set.file("keyring.per"))) {
            key = ring.named(NAME).get(0).key().copy(KeyAccess.insecure());
        }
        id = kms.keys.keep(ALICE, NAME, key);
    }

    @AfterEach
    void close() {
        kms.close();
    }

    @AfterAll
    static void end() {
        LOOPS.close().block();
    }

    private TdeFiles files() {
        return TdeFiles.of(
                Map.of("wal_keys", set.keyFile("wal_keys"), "1664_providers", set.keyFile("1664_providers")),
                Instant.EPOCH);
    }

    private OpenedFiles open() {
        KmipKeyProvider provider = kms.provider();
        return one(new KeyOpening(new PrincipalKeys(any -> provider)).open(files(), Scope.WAL));
    }

    private KeysFailed refused() {
        try (OpenedFiles opened = open()) {
            return opened.walClosed().orElseThrow();
        }
    }

    /**
     * Percona's documentation gives the client no further rights. Servers then refuse the other requests, or hide the object.
     */
    @ParameterizedTest
    @ValueSource(ints = {0x0C, 0x01})
    void keyOfAServer_thatPermitsLocateAndGetAlone_opensTheWal(int reason) {
        kms.keys.refuse(Operation.GET_ATTRIBUTES, reason, "no");

        try (OpenedFiles opened = open()) {
            assertThat(opened.closed()).isEmpty();
        }
        assertThat(kms.events).isEmpty();
    }

    @Test
    void anotherKey_whoseNameTheServerDoesNotTell_isWrong() {
        kms.keys.forget(id);
        kms.keys.keep(ALICE, NAME, new byte[16]);
        kms.keys.refuse(Operation.GET_ATTRIBUTES, 0x0C, "no");

        KeysFailed why = refused();

        assertThat(why.reason()).isEqualTo(Reason.WRONG);
        assertThat(why).hasMessageContaining("not the one that wrapped");
    }

    /** If a rotation in the WAL leads to a key, no key file has its signature yet. */
    @Test
    void keyWithoutAHeader_whoseNameTheServerDoesNotTell_isToldFromOneThatIsDenied() {
        PrincipalKeyHeader.Info named = files().headers().get(TdeFiles.WAL_KEYS).info();
        KmipKeyProvider provider = kms.provider();
        PrincipalKeys principals = new PrincipalKeys(any -> provider);
        kms.keys.refuse(Operation.GET_ATTRIBUTES, 0x0C, "no");

        assertThatThrownBy(() -> one(principals.fetchUnverified(named, files())))
                .isInstanceOfSatisfying(
                        KeysFailed.class, why -> assertThat(why.reason()).isEqualTo(Reason.UNNAMED));

        kms.keys.keepInside(id);
        assertThatThrownBy(() -> one(principals.fetchUnverified(named, files())))
                .isInstanceOfSatisfying(
                        KeysFailed.class, why -> assertThat(why.reason()).isEqualTo(Reason.DENIED));
    }

    @Test
    void ofSeveralKeysOfOneName_theOneThatSignedTheHeader_opensTheWal_andTheOthersAreNamed() {
        String imported = kms.keys.keep(ALICE, NAME, new byte[16]);
        String inside = kms.keys.keep(ALICE, NAME, new byte[32]);
        kms.keys.keepInside(inside);

        try (OpenedFiles opened = open()) {
            assertThat(opened.closed()).isEmpty();
            assertThat(opened.principals().get("wal_keys").id()).isEqualTo(id);
        }
        assertThat(kms.events).singleElement().satisfies(event -> {
            assertThat(event.kind().code()).isEqualTo("TM-KEY-010");
            assertThat(event.toString()).contains("(" + id + ")").contains(imported + ", " + inside);
        });
    }

    @Test
    void severalKeysOfOneName_ofWhichNoneSignedTheHeader_areWrongAndCounted() {
        kms.keys.forget(id);
        kms.keys.keep(ALICE, NAME, new byte[16]);
        kms.keys.keep(ALICE, NAME, new byte[32]);
        kms.keys.keepInside(kms.keys.keep(ALICE, NAME, key));

        KeysFailed why = refused();

        assertThat(why.reason()).isEqualTo(Reason.WRONG);
        assertThat(why).hasMessageContaining("3 keys").hasMessageContaining("2 were tried");
    }

    @Test
    void keysThatWereTried_areWiped_andTheRightOneIsNot() {
        kms.keys.keep(ALICE, NAME, new byte[16]);
        CheckValue right = CheckValue.of(key);
        List<SecretBytes> tried = new ArrayList<>();

        FetchedKey found = one(kms.provider().fetch(KeyReference.named(NAME).withProof(candidate -> {
            tried.add(candidate);
            return CheckValue.of(candidate).equals(right);
        })));

        assertThat(tried)
                .hasSize(2)
                .allSatisfy(candidate ->
                        assertThatThrownBy(candidate::duplicate).isInstanceOf(IllegalStateException.class));
        assertThat(found.bytes().copy(KeyAccess.insecure())).isEqualTo(key);
        found.close();
    }
}
