package io.tidemark.pipeline.repository.catalog.holdings;

import static io.tidemark.pipeline.base.control.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.expiry.RemovalDecision;
import io.tidemark.pipeline.repository.catalog.expiry.RemovalDecision.Verdict;
import io.tidemark.pipeline.repository.catalog.expiry.RemovalMarks;
import io.tidemark.pipeline.repository.catalog.expiry.Tombstone;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.ClusterFacts;
import io.tidemark.pipeline.repository.catalog.manifest.FileMode;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLineWriter;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestWriter;
import io.tidemark.pipeline.repository.catalog.manifest.WalPoint;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.testing.MemoryStore;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import reactor.core.scheduler.Schedulers;

final class KeptBackupsTest {
    private static final SystemIdentifier SYSTEM = SystemIdentifier.parse("7710995161739907408");
    private static final Instant NOW = Instant.parse("2026-11-27T02:00:00Z");
    private static final BackupLabel FIRST = new BackupLabel("20261127T020000Z-000001");
    private static final BackupLabel SECOND = new BackupLabel("20261128T020000Z-000002");
    private static final BackupLabel THIRD = new BackupLabel("20261126T020000Z-000003");

    private final TestRepository planted = new TestRepository();
    private final MemoryStore store = planted.store();
    private final Repository repository = planted.opened();

    @Test
    void keptBackups_severalBackups_ordersThemByTimelineAndPositionAndNotByClock() {
        backup(FIRST, 1, "0/2000028");
        backup(SECOND, 1, "0/5000028");
        backup(THIRD, 2, "0/3000028");

        assertThat(whole()).containsExactly(THIRD, SECOND, FIRST);
    }

    @Test
    void keptBackups_unfinishedAndDamagedBackups_leavesThemOut() {
        backup(FIRST, 1, "0/2000028");
        store.plant(ObjectNames.pack(SYSTEM, SECOND, 1).value(), new byte[30]);
        store.plant(ObjectNames.manifest(SYSTEM, THIRD).value(), new byte[200]);

        assertThat(whole()).containsExactly(FIRST);
    }

    @Test
    void keptBackups_aBackupWithATombstone_leavesItOutUntilItsRemovalIsUndone() {
        backup(FIRST, 1, "0/2000028");
        backup(SECOND, 1, "0/5000028");
        mark(SECOND, 1);
        assertThat(whole()).containsExactly(FIRST);

        decide(SECOND, 1, Verdict.UNDO);
        assertThat(whole()).containsExactly(SECOND, FIRST);

        mark(SECOND, 2);
        assertThat(whole()).containsExactly(FIRST);

        decide(SECOND, 2, Verdict.REMOVE);
        assertThat(whole()).containsExactly(FIRST);
        assertThat(await(RemovalMarks.of(repository.objects(), SYSTEM, SECOND)).phase())
                .isEqualTo(RemovalMarks.Phase.REMOVED);
    }

    @Test
    void keptBackups_aTombstoneThatDoesNotOpen_removesNothing() {
        backup(FIRST, 1, "0/2000028");
        store.plant(ObjectNames.tombstone(SYSTEM, FIRST, 1).value(), new byte[200]);
        assertThat(whole()).containsExactly(FIRST);

        store.plant(ObjectNames.tombstoneDecision(SYSTEM, FIRST, 1).value(), new byte[200]);
        assertThat(whole()).containsExactly(FIRST);
    }

    @Test
    void inventory_tellsWhatIsHeldAndWhatExpires() {
        backup(FIRST, 1, "0/2000028");
        backup(SECOND, 1, "0/5000028");
        mark(FIRST, 1);
        put(ObjectNames.hold(SYSTEM, SECOND), "hold", new byte[] {'{', '}'});

        List<RootInfo.Backup> backups = RootInfo.of(repository).systems().get(0).backups();

        assertThat(backups).extracting(RootInfo.Backup::held).containsExactly(false, true);
        assertThat(backups).extracting(RootInfo.Backup::isKept).containsExactly(false, true);
        assertThat(backups.get(0).expiring().until()).isEqualTo(NOW.plus(Duration.ofDays(7)));
    }

    private List<BackupLabel> whole() {
        return new Inventory(repository.objects(), SYSTEM)
                .keptBackups().stream().map(ManifestLine.Header::label).toList();
    }

    private void mark(BackupLabel label, int round) {
        Tombstone tombstone = new Tombstone(label, round, NOW, NOW.plus(Duration.ofDays(7)), "a test");
        put(ObjectNames.tombstone(SYSTEM, label, round), "tombstone", tombstone.write());
    }

    private void decide(BackupLabel label, int round, Verdict verdict) {
        RemovalDecision decision = new RemovalDecision(label, round, verdict, NOW);
        put(ObjectNames.tombstoneDecision(SYSTEM, label, round), "tombstone", decision.write());
    }

    private void backup(BackupLabel label, int timeline, String start) {
        ManifestWriter writer = new ManifestWriter();
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        text.writeBytes(writer.line(new ManifestLine.Header(
                label,
                BackupKind.FULL,
                null,
                new ClusterFacts(SYSTEM, 17, 1700, 202406281, WalSegmentSize.DEFAULT, 8192, 8192, 131072, 1),
                new Node("db1-0a1b2c"),
                BackupOrigin.PRIMARY,
                TimelineId.of(timeline),
                Lsn.parse(start),
                new WalPoint(Lsn.parse(start), NOW),
                new WalPoint(Lsn.parse(start).plus(0x1000), NOW),
                "START WAL LOCATION: " + start + "\n",
                null,
                new FileMode(0700))));
        text.writeBytes(ManifestLineWriter.write(writer.footer()));
        put(ObjectNames.manifest(SYSTEM, label), "manifest", text.toByteArray());
    }

    private void put(ObjectName name, String kind, byte[] content) {
        SealedBody body = SealedBody.ofBytes(
                ByteBuffer.wrap(content),
                digest -> Facts.of(kind, digest, NOW, "test"),
                new Compress(1, Schedulers.immediate()));
        await(repository.objects().put(name, body));
    }
}
