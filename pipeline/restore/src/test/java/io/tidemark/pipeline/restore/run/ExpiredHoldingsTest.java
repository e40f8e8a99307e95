package io.tidemark.pipeline.restore.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.repository.catalog.expiry.ExpiredWal;
import io.tidemark.pipeline.repository.catalog.expiry.RemovalDecision;
import io.tidemark.pipeline.repository.catalog.expiry.RemovalDecision.Verdict;
import io.tidemark.pipeline.repository.catalog.expiry.Tombstone;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.testing.Backups;
import io.tidemark.pipeline.repository.catalog.testing.TestBackup;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.pipeline.repository.catalog.testing.Wal;
import io.tidemark.pipeline.repository.catalog.view.WalView;
import io.tidemark.pipeline.restore.plan.PlanText;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.sinks.ObjectName;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Restores from backups and WAL that no retention rule keeps any more. */
final class ExpiredHoldingsTest {
    private static final Instant FIRST = Instant.parse("2026-11-20T02:00:00Z");
    private static final Instant SECOND = Instant.parse("2026-11-27T02:00:00Z");
    private static final BackupLabel OLD = new BackupLabel("20261120T020000Z-0a1b2c");
    private static final BackupLabel NEW = new BackupLabel("20261127T020000Z-0a1b2c");

    private final TestRepository repository = new TestRepository();

    ExpiredHoldingsTest() {
        TestBackup.ofDirectory(online(OLD, "0/3000028", "0/3000130", FIRST)).store(repository);
        TestBackup.ofDirectory(online(NEW, "0/6000028", "0/6000130", SECOND)).store(repository);
    }

    @Test
    void expiredBackup_isLeftOut_untilItsExpiryIsUndone() {
        repository.wal(1, 3, 7);
        mark(1);
        assertThat(new WalView(new Inventory(repository.objects(), Backups.SYSTEM))
                        .window()
                        .lastBackup())
                .isEqualTo(FIRST);
        assertThat(lines(plan(request()))).contains("backup " + NEW + " has expired", "expire --undo");

        decide(1, Verdict.UNDO);
        assertThat(new WalView(new Inventory(repository.objects(), Backups.SYSTEM))
                        .window()
                        .lastBackup())
                .isEqualTo(SECOND);
        assertThat(lines(plan(request()))).doesNotContain("has expired");
    }

    @Test
    void expiredBackupThatTheUserNames_isRestored_andThePlanSaysWhenItIsDeleted() {
        repository.wal(1, 3, 7);
        mark(1);

        assertThat(lines(plan(of(NEW)))).contains("is deleted from 2026-12-04");
    }

    @Test
    void removedBackup_isNotUsed_evenIfItsManifestIsStillThere() {
        repository.wal(1, 3, 7);
        mark(1);
        decide(1, Verdict.REMOVE);

        assertThat(new WalView(new Inventory(repository.objects(), Backups.SYSTEM))
                        .window()
                        .lastBackup())
                .isEqualTo(FIRST);
        assertThatThrownBy(() -> plan(of(NEW))).hasMessageContaining("has no backup " + NEW);
    }

    @Test
    void walThatWasRemoved_isCalledExpired_andNotMissing() {
        repository.wal(1, 3, 3).wal(1, 6, 7);
        ExpiredWal expired =
                new ExpiredWal(1, SECOND, List.of(new ExpiredWal.Range(Wal.segment(1, 4), Wal.segment(1, 5), null)));
        put(ObjectNames.expiredWal(Backups.SYSTEM, 1), expired.write());

        assertThatThrownBy(() -> plan(of(OLD)))
                .hasMessageContaining("expired, and removed by the policy")
                .hasMessageContaining(Wal.segment(1, 4) + " to " + Wal.segment(1, 5));
        assertThat(plan(request())).isNotNull();
    }

    private static Header online(BackupLabel label, String redo, String stop, Instant time) {
        return Backups.header(
                label.value(), 1, redo, stop, time.toString(), BackupOrigin.PRIMARY, "START WAL LOCATION: x\n", null);
    }

    private static RestoreRequest request() {
        return RestoreRequest.latest(Path.of("/srv/new"));
    }

    private static RestoreRequest of(BackupLabel backup) {
        RestoreRequest latest = request();
        return Requests.of(
                latest.destination().directory(),
                latest.goal().target(),
                latest.goal().inclusion(),
                latest.destination().action(),
                latest.destination().lineage(),
                null,
                null,
                backup,
                null,
                Map.of(),
                latest.destination().keys());
    }

    private RestorePlan plan(RestoreRequest request) {
        return Running.plan(repository, request);
    }

    private static String lines(RestorePlan plan) {
        return String.join("\n", PlanText.lines(plan, ZoneOffset.UTC));
    }

    private void mark(int round) {
        Tombstone tombstone = new Tombstone(NEW, round, SECOND, SECOND.plus(Duration.ofDays(7)), "a test");
        put(ObjectNames.tombstone(Backups.SYSTEM, NEW, round), tombstone.write());
    }

    private void decide(int round, Verdict verdict) {
        RemovalDecision decision = new RemovalDecision(NEW, round, verdict, SECOND);
        put(ObjectNames.tombstoneDecision(Backups.SYSTEM, NEW, round), decision.write());
    }

    private void put(ObjectName name, byte[] content) {
        repository.put(name, content, UnaryOperator.identity(), SECOND);
    }
}
