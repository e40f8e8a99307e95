package io.tidemark.pipeline.restore.log;

import static io.tidemark.pipeline.base.control.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonPrimitive;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.tde.TdeSet;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.wal.WalCipher;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.keys.tde.OpenedFiles;
import io.tidemark.pipeline.keys.tde.SegmentDecryption;
import io.tidemark.pipeline.postgres.wal.MadeSegment;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.postgres.wal.TdeRecordSample;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Capture;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.pieces.PieceNames;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.SmallDocuments;
import io.tidemark.pipeline.repository.catalog.segments.StoredSegments;
import io.tidemark.pipeline.repository.catalog.segments.StreamedSegments;
import io.tidemark.pipeline.repository.catalog.testing.Backups;
import io.tidemark.pipeline.repository.catalog.testing.TestBackup;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.pipeline.repository.catalog.testing.Wal;
import io.tidemark.pipeline.repository.stage.Buffers;
import io.tidemark.pipeline.restore.plan.PlanText;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.KeyChoice;
import io.tidemark.pipeline.restore.request.Note;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.request.ServerSetting;
import io.tidemark.pipeline.restore.run.Requests;
import io.tidemark.pipeline.restore.run.TdeBench;
import io.tidemark.pipeline.restore.run.TdeOrigin;
import io.tidemark.pipeline.restore.tde.KeySources;
import io.tidemark.sinks.ObjectName;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Restores with WAL that was archived while the principal key was not available, and that is still stored under pg_tde's
 * encryption.
 */
@Tag("slow")
final class EncryptedWalCheckTest {
    private static final WalSegmentName OUTAGE = Wal.segment(1, 6);
    private static final KeySources NO_KEYS = TdeOrigin.sources(null, Map.of());

    @TempDir
    private Path scratch;

    private TdeBench bench;
    private TdeOrigin origin;
    private Capture capture;

    @BeforeEach
    void open() {
        bench = new TdeBench(scratch);
        origin = new TdeOrigin(TdeSet.bundled("basic"), scratch);
    }

    @AfterEach
    void close() {
        bench.close();
    }

    /** Stores a backup and the WAL after it, up to segment 5. */
    private void stored(TdeOrigin.Keys keys) {
        capture = origin.captured(bench.repository, keys);
        bench.store(origin.backedUp(TestBackup.ofDirectory(TdeBench.STOPPED), capture));
    }

    @Test
    void segmentsOfAnOutage_areOnTheWay_withTheKeysThatTheRepositoryKeeps() {
        stored(TdeOrigin.Keys.KEPT);
        bench.repository.walAsFound(OUTAGE, capture, encrypted(OUTAGE));
        bench.repository.wal(1, 7, 8);

        RestorePlan plan = bench.plan(NO_KEYS, TdeBench.PLAIN_WAL);

        assertThat(plan.through()).contains(Wal.segment(1, 8).toString());
        assertThat(Note.texts(plan.notes()))
                .anySatisfy(note -> assertThat(note)
                        .contains("on the way", "encryption: 1, " + OUTAGE, "archive-get decrypts them"));
    }

    @Test
    void segmentsOfAnOutage_areOnTheWay_whenThePrincipalKeyIsBack() {
        stored(TdeOrigin.Keys.LEFT_OUT);
        bench.repository.walAsFound(OUTAGE, capture, encrypted(OUTAGE));
        bench.repository.wal(1, 7, 8);

        assertThat(bench.plan(sources(), KeyChoice.ORIGINS).through())
                .contains(Wal.segment(1, 8).toString());
    }

    /** No later segment shows that there is more WAL. The restore must not end before this one. */
    @Test
    void latest_goesThroughTheLastSegment_thatIsStoredAsFoundToo() {
        stored(TdeOrigin.Keys.KEPT);
        bench.repository.walAsFound(OUTAGE, capture, encrypted(OUTAGE));

        RestorePlan plan = bench.plan(sources(), KeyChoice.ORIGINS);

        assertThat(plan.through()).contains(OUTAGE.toString());
        assertThat(String.join("\n", PlanText.lines(plan, ZoneOffset.UTC)))
                .contains("reaches     0/7000000", "--through " + OUTAGE, "last segment archived 2026-11-27 03:00:00Z");
    }

    @Test
    void keyThatIsStillAway_refusesTheRestore_beforeAnythingIsWritten() {
        stored(TdeOrigin.Keys.LEFT_OUT);
        bench.repository.walAsFound(OUTAGE, capture, encrypted(OUTAGE));
        bench.repository.walAsFound(Wal.segment(1, 7), capture, encrypted(Wal.segment(1, 7)));

        assertThatThrownBy(() -> bench.plan(NO_KEYS, KeyChoice.ORIGINS))
                .isInstanceOfSatisfying(
                        KeysFailed.class,
                        failed -> assertThat(failed.hint().orElseThrow())
                                .contains("cluster.<name>.tde.providers", "--lsn"))
                .hasMessageContaining(OUTAGE + " and 1 more on the way to the target")
                .hasMessageContaining("keyring.per");
        assertThat(Files.exists(bench.target())).isFalse();
    }

    @Test
    void segmentWhoseKeysAreLost_isOnTheWayIfItWasStreamed() {
        stored(TdeOrigin.Keys.KEPT);
        bench.repository.walAsFound(OUTAGE, new Capture(new Node("db9-000000"), capture.capture()), encrypted(OUTAGE));
        byte[] plain = encrypted(OUTAGE, encrypted(OUTAGE));
        int length = PieceNames.MOST_PIECE_BYTES;
        for (int at = 0; at < plain.length; at += length) {
            Lsn start = OUTAGE.start(Wal.SIZE).plus(at);
            await(SmallDocuments.put(
                    bench.repository.objects(),
                    ObjectNames.streamPiece(Backups.SYSTEM, OUTAGE.timeline(), start, start.plus(length)),
                    StreamedSegments.KIND,
                    Arrays.copyOfRange(plain, at, at + length),
                    TestRepository.ARCHIVED));
        }

        assertThat(bench.plan(sources(), KeyChoice.ORIGINS).through()).contains(OUTAGE.toString());
    }

    @Test
    void segmentBehindTheTarget_needsNoKey() {
        stored(TdeOrigin.Keys.KEPT);
        Capture gone = new Capture(new Node("db9-000000"), capture.capture());
        bench.repository.walAsFound(OUTAGE, gone, encrypted(OUTAGE));
        RestoreRequest latest = RestoreRequest.latest(bench.target());

        RestorePlan before =
                bench.plan(sources(), latest.withTarget(new RecoveryTarget.Position(Lsn.parse("0/5000100"))));
        assertThat(Note.texts(before.notes()))
                .noneSatisfy(note -> assertThat(note).contains("on the way"));
        assertThat(before.settings()).contains(new ServerSetting("recovery_prefetch", "off"));
        assertThatThrownBy(() -> bench.plan(sources(), latest))
                .isInstanceOf(IntegrityFailed.class)
                .hasMessageContaining(OUTAGE + " on the way to the target");
    }

    /** If the keys of one server are lost, the segment of the other server has the same WAL. */
    @Test
    void segmentOfTwoServers_needsTheKeysOfOne() {
        stored(TdeOrigin.Keys.KEPT);
        Capture gone = new Capture(new Node("db0-000000"), capture.capture());
        bench.repository.walAsFound(OUTAGE, gone, encrypted(OUTAGE));
        bench.repository.walAsFound(OUTAGE, capture, encrypted(OUTAGE));

        assertThat(bench.plan(sources(), KeyChoice.ORIGINS).through()).contains(OUTAGE.toString());
    }

    @Test
    void keysThatOpenSomethingElse_refuseTheRestore() {
        stored(TdeOrigin.Keys.KEPT);
        bench.repository.walAsFound(OUTAGE, capture, encrypted(Wal.segment(1, 7)));

        assertThatThrownBy(() -> bench.plan(sources(), KeyChoice.ORIGINS))
                .isInstanceOf(IntegrityFailed.class)
                .hasMessageContaining(OUTAGE + " on the way to the target");
    }

    @Test
    void partialSegmentOfAnOutage_isNoWholeOne() {
        stored(TdeOrigin.Keys.KEPT);
        bench.repository.asFound(
                OUTAGE, capture, encrypted(OUTAGE), facts -> facts.with("partial", new JsonPrimitive(true)));

        assertThatThrownBy(() -> bench.plan(sources(), KeyChoice.ORIGINS))
                .isInstanceOf(IntegrityFailed.class)
                .hasMessageContaining(
                        OUTAGE + ".partial is archived, but no history file says where timeline 1 was left");
        bench.repository.wal(1, 7, 7);
        assertThatThrownBy(() -> bench.plan(sources(), KeyChoice.ORIGINS))
                .isInstanceOf(IntegrityFailed.class)
                .hasMessageContaining("missing on the way to the target: WAL " + OUTAGE);
    }

    @Test
    void damagedObject_isNamedWhereItsSegmentIsMissing() {
        stored(TdeOrigin.Keys.KEPT);
        ObjectName name = bench.repository.walAsFound(OUTAGE, capture, encrypted(OUTAGE));
        byte[] rotten = bench.repository.store().content(name.value());
        rotten[rotten.length - 20] ^= 1;
        bench.repository.store().plant(name.value(), rotten);
        bench.repository.wal(1, 7, 7);

        assertThatThrownBy(() -> bench.plan(sources(), KeyChoice.ORIGINS))
                .isInstanceOf(IntegrityFailed.class)
                .hasMessageContaining("WAL " + OUTAGE + "; " + name + " cannot be used");
    }

    /**
     * With segments of 16 MiB the last eight digits are at most FF. Anybody who may write into the repository can put such
     * names there.
     */
    @Test
    void namesThatNoSegmentOfTheClusterHas_areLeftOut() {
        stored(TdeOrigin.Keys.KEPT);
        WalSegmentName odd = WalSegmentName.parse("000000010000000000000100");
        bench.repository.walAsFound(odd, capture, encrypted(OUTAGE));
        bench.repository.walAsFound(OUTAGE, capture, encrypted(OUTAGE));

        RestorePlan plan = bench.plan(sources(), KeyChoice.ORIGINS);

        assertThat(plan.through()).contains(OUTAGE.toString());
        assertThat(Note.texts(plan.notes())).anySatisfy(note -> assertThat(note).contains("left out: " + odd));
    }

    /** WAL encryption was switched on after the backup. The only segment that shows it is still encrypted. */
    @Test
    void segmentAsFound_showsThatTheOriginEncryptsItsWal() {
        byte[] header = Arrays.copyOf(TdeSet.bundled("basic").keyFile("wal_keys"), PrincipalKeyHeader.BYTES);
        Capture before =
                origin.captured(bench.repository, origin.files(Map.of("wal_keys", header)), 1, TdeOrigin.Keys.KEPT);
        bench.store(origin.backedUp(TestBackup.ofDirectory(TdeBench.STOPPED), before));
        capture = origin.captured(bench.repository, origin.files(), 2, TdeOrigin.Keys.KEPT);
        bench.repository.walAsFound(OUTAGE, capture, encrypted(OUTAGE));

        assertThat(String.join("\n", PlanText.lines(bench.plan(sources(), KeyChoice.ORIGINS), ZoneOffset.UTC)))
                .contains("replayed WAL encrypted");
    }

    /** Replay asks for this key, and stops half-way if it is missing. */
    @Test
    void keyThatWasChangedDuringTheOutage_isInThePlan() {
        MadeWal made = MadeWal.of(Wal.SIZE.bytes(), 8192, 17);
        made.record(0, 0x20, new byte[300]);
        Lsn change = TdeRecordSample.ROTATE_KEY.in(made);
        storedAsFound(made);

        assertThatThrownBy(() -> bench.plan(sources(), KeyChoice.ORIGINS))
                .isInstanceOf(KeysFailed.class)
                .hasMessageContaining(TdeRecordSample.KEY);
        KeyChoice insisting = KeyChoice.ORIGINS.with(KeyChoice.Origins.MAY_BE_MISSING);
        assertThat(needed(bench.plan(sources(), insisting)))
                .contains("principal key \"" + TdeRecordSample.KEY + "\"", "for WAL from " + change + " on: MISSING");
        RestoreRequest latest = Requests.withKeys(RestoreRequest.latest(bench.target()), insisting);
        assertThat(needed(bench.plan(sources(), latest.withTarget(new RecoveryTarget.Position(change)))))
                .as("the record at the target is replayed too")
                .contains(TdeRecordSample.KEY);
        assertThat(needed(bench.plan(sources(), latest.withTarget(new RecoveryTarget.Immediate()))))
                .as("behind the target")
                .doesNotContain(TdeRecordSample.KEY);
    }

    @Test
    void targetInASegmentAsFound_isLookedUpThere() {
        Instant time = Instant.parse("2026-11-27T02:01:00Z");
        MadeWal made = MadeWal.of(Wal.SIZE.bytes(), 8192, 17);
        made.record(0, 0x20, new byte[300]);
        made.commit(700, time);
        Lsn rolledBack = made.abort(701, time);
        made.restorePoint("here", time);
        storedAsFound(made);
        RestoreRequest latest = RestoreRequest.latest(bench.target());

        assertThat(bench.plan(sources(), latest.withTarget(new RecoveryTarget.Transaction(700)))
                        .settings())
                .contains(new ServerSetting("recovery_target_xid", "700"));
        assertThat(bench.plan(sources(), latest.withTarget(new RecoveryTarget.Name("here")))
                        .settings())
                .contains(new ServerSetting("recovery_target_name", "here"));
        assertThatThrownBy(() -> bench.plan(sources(), latest.withTarget(new RecoveryTarget.Transaction(701))))
                .isInstanceOfSatisfying(
                        RefusedForSafety.class,
                        refused -> assertThat(refused.hint())
                                .hasValueSatisfying(hint -> assertThat(hint).contains("--lsn " + rolledBack)));
    }

    /** Stores a backup, and after it one segment under the origin's encryption. */
    private void storedAsFound(MadeWal made) {
        made.switched();
        byte[] wal = made.bytes();
        // the system identifier in the header of the first page, which has no checksum
        ByteBuffer.wrap(wal).order(ByteOrder.LITTLE_ENDIAN).putLong(24, Backups.SYSTEM.value());
        Header backup = Backups.header("20261127T020000Z-0a1b2c", 1, "0/1000028", "0/10000A0", "2026-11-27T02:00:00Z");
        capture = origin.captured(bench.repository, TdeOrigin.Keys.KEPT);
        origin.backedUp(TestBackup.ofDirectory(backup), capture).store(bench.repository);
        bench.repository.walAsFound(Wal.segment(1, 1), capture, encrypted(Wal.segment(1, 1), wal));
    }

    private static String needed(RestorePlan plan) {
        return String.join("\n", PlanText.lines(plan, ZoneOffset.UTC));
    }

    @Test
    void segmentThatOpensAndIsDamagedFurtherOn_refusesAnotherPrincipalKey() {
        stored(TdeOrigin.Keys.KEPT);
        byte[] wal = MadeSegment.of(OUTAGE.toString(), Wal.SIZE.bytes(), Backups.SYSTEM.value(), 1)
                .full();
        Arrays.fill(wal, 10 << 20, 11 << 20, (byte) 0);
        bench.repository.walAsFound(OUTAGE, capture, encrypted(OUTAGE, wal));

        assertThatThrownBy(() ->
                        bench.plan(TdeOrigin.sources(origin.ring(), Map.of("box", bench.otherRing())), TdeBench.OTHER))
                .isInstanceOfSatisfying(
                        IntegrityFailed.class,
                        failed -> assertThat(failed.hint().orElseThrow()).contains("tidemark wal convert", "--lsn"))
                .hasMessageContaining(OUTAGE + " on the way to the target")
                .hasMessageContaining("another principal key");
        assertThat(Note.texts(bench.plan(sources(), KeyChoice.ORIGINS).notes()))
                .anySatisfy(note -> assertThat(note).contains("it is not known whether principal keys change"));
    }

    /** archive-get refuses them, so a plan that counts on them would lead to a recovery that stops. */
    @Test
    void differentSegmentsOfTwoServers_refuseThePlan() {
        stored(TdeOrigin.Keys.KEPT);
        ObjectName first = bench.repository.walAsFound(OUTAGE, capture, encrypted(OUTAGE));
        byte[] other = encrypted(
                OUTAGE,
                MadeSegment.of(OUTAGE.toString(), Wal.SIZE.bytes(), Backups.SYSTEM.value(), 1)
                        .switchedAfter(50_000));
        SealedObjects objects = bench.repository.objects();
        Facts facts = await(objects.facts(first))
                .with("sha256", TestRepository.digest(other).sha256());
        await(objects.put(
                ObjectNames.asFound(Backups.SYSTEM, OUTAGE, capture.node(), "f".repeat(16)),
                SealedBody.ofSmallFrame(TestRepository.frame(other), facts)));

        assertThatThrownBy(() -> bench.plan(sources(), KeyChoice.ORIGINS)).hasMessageContaining("two servers differ");
    }

    @Test
    void partialSegment_isReadUpToItsEnd() {
        stored(TdeOrigin.Keys.KEPT);
        MadeWal wal = MadeWal.from(OUTAGE.start(Wal.SIZE), Wal.SIZE.bytes());
        wal.commit(700, Instant.EPOCH);
        byte[] written = Arrays.copyOf(
                wal.bytes(), (int) wal.position().plus(7).alignedDown(8).distanceFrom(wal.start()));
        // The header of the first page names the cluster.
        ByteBuffer.wrap(written).order(ByteOrder.LITTLE_ENDIAN).putLong(24, Backups.SYSTEM.value());
        bench.repository.asFound(
                OUTAGE,
                capture,
                Arrays.copyOf(encrypted(OUTAGE, written.clone()), Wal.SIZE.bytes()),
                facts -> facts.with("partial", new JsonPrimitive(true)));
        StoredSegments segments = new StoredSegments(
                bench.repository.objects().with(new SegmentDecryption(sources()::origins)), Backups.SYSTEM);

        byte[] read = await(segments.partials(OUTAGE, Wal.SIZE).single().flatMap(Buffers::bytes));

        assertThat(Arrays.mismatch(read, Arrays.copyOf(written, Wal.SIZE.bytes())))
                .isNegative();
    }

    private KeySources sources() {
        return TdeOrigin.sources(origin.ring(), Map.of());
    }

    /** Returns the segment as it was in the origin's pg_wal. */
    private byte[] encrypted(WalSegmentName name) {
        return encrypted(
                name,
                MadeSegment.of(name.toString(), Wal.SIZE.bytes(), Backups.SYSTEM.value(), 1)
                        .switchedAfter(100_000));
    }

    private byte[] encrypted(WalSegmentName name, byte[] wal) {
        try (OpenedFiles opened = origin.opened();
                WalCipher cipher = new WalCipher(opened.keys().wal(), Wal.SIZE)) {
            cipher.encrypt(new WalLocation(name.timeline(), name.start(Wal.SIZE)), ByteBuffer.wrap(wal));
        }
        return wal;
    }
}
