package io.tidemark.pipeline.search.keys;

import static io.tidemark.pipeline.search.keys.PlantedRepository.NODE;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.crypto.tde.TdeSet;
import io.tidemark.pipeline.postgres.wal.WalFixtures;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.CaptureName;
import io.tidemark.pipeline.repository.catalog.manifest.FileState;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The audit finds rotations in WAL that is not archived as a whole segment. The recorded segment has two of them. */
final class UnfinishedWalAuditTest {
    private static final WalSegmentName SEGMENT = WalSegmentName.parse("00000001000000000000000D");
    private static final byte[] WAL = WalFixtures.basic(SEGMENT.toString());
    private static final KeyName NEW_KEY = new KeyName("basic-server-2");
    private static final String EARLY = "2026-12-01T00:00:00Z";
    private static final String NOON = "2026-12-18T12:00:00Z";
    private static final String LATE = "2026-12-18T13:00:00Z";

    /** The segment ends with a switch before this byte. */
    private static final int WRITTEN = 500_000;

    private PlantedRepository planted;
    private BackupLabel backup;

    @BeforeEach
    void open(@TempDir Path directory) {
        planted = new PlantedRepository(directory);
        CaptureName capture = planted.capture(TdeSet.bundled("aes256"), NODE, EARLY, 0, 1);
        backup = planted.backup("20261201T020000Z-0a1b2c", 0, 0, capture, FileState.OPENED);
    }

    @AfterEach
    void close() {
        planted.close();
    }

    private AuditedSystem system() {
        return planted.audit().get(0);
    }

    private void assertNewKeyIsInUse() {
        AuditedSystem system = system();
        DestroyedKeyEffects destruction = DestroyedKeyEffects.of(system, NEW_KEY);
        assertThat(system.doubts()).isEmpty();
        assertThat(destruction.servers())
                .extracting(DestroyedKeyEffects.Server::files)
                .containsExactly(List.of("wal_keys"));
        assertThat(destruction.restores())
                .extracting(DestroyedKeyEffects.Restore::backup)
                .containsExactly(backup);
        assertThat(system.wal()).as("no segment is archived").isEmpty();
    }

    @Test
    void rotationInStreamedWal_putsItsKeyInUse() {
        planted.streamed(SEGMENT, WAL, 0, 100, NOON);
        planted.streamed(SEGMENT, WAL, 100, WRITTEN, NOON);

        assertNewKeyIsInUse();
    }

    @Test
    void rotationInAPartialSegment_putsItsKeyInUse() {
        planted.partial(SEGMENT, WAL, NOON);

        assertNewKeyIsInUse();
    }

    @Test
    void streamedRotation_beforeTheLastCapture_isKnownButNotInUse() {
        planted.streamed(SEGMENT, WAL, 0, WRITTEN, NOON);
        planted.capture(TdeSet.bundled("aes256"), NODE, LATE, 0, 1);
        planted.streamed(SEGMENT, WAL, WRITTEN, WRITTEN + 8, "2026-12-18T14:00:00Z");

        DestroyedKeyEffects destruction = DestroyedKeyEffects.of(system(), NEW_KEY);

        assertThat(destruction.isKnown()).isTrue();
        assertThat(destruction.servers()).isEmpty();
    }

    @Test
    void rotationInEveryForm_isListedOnce() {
        planted.wal(SEGMENT, WAL, WalSegmentSize.MIN, NOON, "[{\"lsn\":\"0/DFFFE0\",\"cut\":true}]");
        List<LoggedChange> archived = system().changes();
        planted.partial(SEGMENT, WAL, LATE);
        planted.streamed(SEGMENT, WAL, 0, WRITTEN, LATE);

        assertThat(system().changes()).isNotEmpty().isEqualTo(archived);
    }

    @Test
    void damagedPiece_isADoubt() {
        String piece = planted.streamed(SEGMENT, WAL, 0, WRITTEN, NOON).value();
        byte[] content = planted.store.content(piece);
        planted.store.uproot(piece);
        planted.store.plant(piece, Arrays.copyOf(content, content.length - 1));

        assertThat(system().doubts()).isNotEmpty();
    }
}
