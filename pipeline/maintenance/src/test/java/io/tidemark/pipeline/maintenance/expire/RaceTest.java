package io.tidemark.pipeline.maintenance.expire;

import static io.tidemark.pipeline.keys.Await.one;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.maintenance.change.RunMode;
import io.tidemark.pipeline.maintenance.copy.Share;
import io.tidemark.pipeline.maintenance.retention.RetentionPolicy;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.expiry.RemovalMarks;
import io.tidemark.pipeline.repository.catalog.holdings.BackupClosure;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo.Backup;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs two expiries, a backup, a copy and a recovery at the same time, in an order that a seed decides. None of them may miss
 * an object that it needs.
 */
@Tag("slow")
final class RaceTest {
    private static final Duration WEEK = Duration.ofDays(7);
    private static final int ROUNDS = Math.max(10, 2 * Integer.getInteger("tidemark.effort", 1));

    @Test
    void expiriesBackupCopyAndRecovery_inAnyOrder_leaveEveryKeptBackupWhole() throws InterruptedException {
        for (long seed = 1; seed <= ROUNDS; seed++) {
            race(seed);
        }
    }

    private static void race(long seed) throws InterruptedException {
        Random random = new Random(seed);
        Turns turns = new Turns(seed);
        Estate estate = new Estate(turns);
        BackupLabel first = grow(estate, random, null, 1);
        BackupLabel last = grow(estate, random, first, 1 + random.nextInt(3));
        Repository there = estate.open(turns.through(estate.twin()));
        estate.expire(Estate.keepLast(1, WEEK));
        grow(estate, random, last, 8);
        RetentionPolicy policy = Estate.keepLast(1 + random.nextInt(4), WEEK);
        List<Header> whole = new Inventory(estate.repository.objects(), Estate.SYSTEM).keptBackups();
        Header recovered = whole.get(random.nextInt(whole.size()));
        WalSegmentName end = estate.next();

        turns.add("expiry", () -> estate.expire(policy));
        turns.add("other expiry", () -> estate.expire(policy));
        turns.add("expiry there", () -> Estate.expire(there, policy, estate.writer(), RunMode.APPLY));
        turns.add("backup", () -> backup(estate));
        turns.add(
                "copy",
                () -> assertThat(estate.copying()
                                .run(estate.repository, there, Share.WHOLE, Progress.silent())
                                .problems())
                        .isEmpty());
        turns.add("recovery", () -> recover(estate, recovered, end));

        assertThat(turns.run()).as("seed %s", seed).isEmpty();
        estate.expire(policy);
        Estate.expire(there, policy, estate.writer(), RunMode.APPLY);
        assertThat(estate.has(ObjectNames.manifest(Estate.SYSTEM, first))).isFalse();
        assertWhole(estate.repository, seed);
        assertWhole(there, seed);
    }

    /** Takes one backup a day. Most of them build on the one before. */
    private static BackupLabel grow(Estate estate, Random random, BackupLabel from, int days) {
        BackupLabel last = from;
        for (int i = 0; i < days; i++) {
            estate.clock.now = estate.clock.now.plus(Duration.ofHours(21));
            estate.hours(1);
            last = estate.backup(random.nextInt(4) == 0 ? null : last);
        }
        return last;
    }

    /** Does what a real backup does first: it puts an intent that names the parent, and then checks that the parent is kept. */
    private static void backup(Estate estate) {
        BackupLabel parent = new Inventory(estate.repository.objects(), Estate.SYSTEM)
                .keptBackups()
                .get(0)
                .label();
        BackupLabel label = estate.label();
        estate.intent(label, parent, estate.next(), List.of());
        boolean stays = one(RemovalMarks.of(estate.repository.objects(), Estate.SYSTEM, parent))
                        .phase()
                == RemovalMarks.Phase.KEPT;
        BackupLabel builtOn = stays ? parent : null;
        estate.pack(label, builtOn);
        estate.publish(label, builtOn);
    }

    /** Does what a recovery does: it reads all packs, and then all WAL up to the moment when the recovery began. */
    private static void recover(Estate estate, Header backup, WalSegmentName end) {
        estate.packs(backup.label())
                .forEach(pack -> one(estate.repository
                        .objects()
                        .verified(ObjectNames.pack(Estate.SYSTEM, pack.label(), pack.number()))));
        WalSegmentName segment = WalSegmentName.of(backup.timeline(), backup.redo(), Estate.SIZE);
        while (segment.compareTo(end) < 0) {
            one(estate.repository.objects().verified(ObjectNames.segment(Estate.SYSTEM, segment)));
            segment = segment.next(Estate.SIZE);
        }
    }

    private static void assertWhole(Repository repository, long seed) {
        for (Inventory system : RootInfo.of(repository).systems()) {
            assertThat(system.backups().stream().filter(Backup::isKept)).isNotEmpty();
            for (Backup backup : system.backups()) {
                if (backup.isKept()) {
                    assertThat(new BackupClosure(repository, system, backup).missing())
                            .as("seed %s, %s in %s", seed, backup.label(), repository)
                            .isEmpty();
                }
            }
        }
    }
}
