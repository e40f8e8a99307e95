package io.tidemark.pipeline.restore.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.tde.TdeSet;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.WalKeyFile;
import io.tidemark.crypto.tde.wal.WalCipher;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.keys.tde.KeyOpening;
import io.tidemark.pipeline.keys.tde.OpenedFiles;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.postgres.wal.ReadWal;
import io.tidemark.pipeline.postgres.wal.TdeRecordSample;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.rmgr.MainData;
import io.tidemark.pipeline.postgres.wal.rmgr.TdeData;
import io.tidemark.pipeline.postgres.wal.rmgr.XlogData;
import io.tidemark.pipeline.repository.catalog.manifest.FileState;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Capture;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.testing.Backups;
import io.tidemark.pipeline.repository.catalog.testing.TestBackup;
import io.tidemark.pipeline.repository.catalog.testing.Wal;
import io.tidemark.pipeline.restore.plan.PlanText;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.KeyChoice;
import io.tidemark.pipeline.restore.tde.KeySources;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * How the WAL in the backup is written for a restored server. The file {@code wal_keys} tells the server how to read the files
 * in {@code pg_wal}, so the two must agree. {@code WalKeysOfACopyTest} tests the WAL that archive-get delivers.
 */
final class EncryptedWalTest {
    /** The first bytes of a WAL page of PostgreSQL 17. */
    private static final int MAGIC = 0xD116;

    private static final byte[] PLAIN = TdeSet.bundled("basic").expected("00000001000000000000000C.at-0");
    private static final WalLocation START =
            new WalLocation(Wal.timeline(1), Wal.segment(1, 3).start(Wal.SIZE));
    private static final String NAME = "pg_wal/" + Wal.segment(1, 3);
    /** A backup that needs the whole segment. */
    private static final Header WHOLE =
            Backups.header("20261127T020000Z-0a1b2c", 1, "0/3000028", "0/4000000", "2026-11-27T02:00:00Z");

    @TempDir
    private Path scratch;

    private TdeBench bench;

    @BeforeEach
    void open() {
        bench = new TdeBench(scratch);
    }

    @AfterEach
    void close() {
        bench.close();
    }

    static List<TdeSet> sets() {
        return TdeSet.all();
    }

    @ParameterizedTest
    @MethodSource("sets")
    void walKeys_haveOneNewKeyFromTheRedoSegmentOn(TdeSet set) throws IOException {
        TdeOrigin origin = bench.stored(set, TdeOrigin.Keys.KEPT);

        bench.restored(TdeOrigin.sources(origin.ring(), Map.of()), KeyChoice.ORIGINS);

        TdeFiles there = bench.keyFiles();
        WalKeyFile keys = there.walKeys().orElseThrow();
        WalKeyFile before = origin.files().walKeys().orElseThrow();
        assertThat(keys.header().orElseThrow().content())
                .isEqualTo(before.header().orElseThrow().content());
        if (before.entries().get(before.entries().size() - 1).kind() != WalKeyFile.Kind.ENCRYPTED) {
            // Encryption was off when the backup was made. The server makes its own key if it is on again.
            assertThat(keys.entries()).isEmpty();
            return;
        }
        assertThat(keys.entries()).hasSize(1);
        assertThat(keys.entries().get(0).kind()).isEqualTo(WalKeyFile.Kind.ENCRYPTED);
        assertThat(keys.entries().get(0).start()).map(WalLocation::toString).contains("00000001:0/3000000");
        assertThat(keys.entries().get(0).cipher())
                .isEqualTo(before.entries().get(before.entries().size() - 1).cipher());
        try (OpenedFiles opened = origin.opened(there)) {
            assertThat(opened.closed()).isEmpty();
            assertThat(opened.keys().wal().isOpen()).isTrue();
        }
    }

    /** WAL encryption was off during the backup, and was switched on before the rows that are replayed now. */
    @Test
    void wal_thatWasEncryptedAfterTheBackup_isEncryptedOnTheCopyToo() {
        byte[] keys = Arrays.copyOf(TdeSet.bundled("basic").keyFile("wal_keys"), PrincipalKeyHeader.BYTES);
        TdeOrigin origin = storedWithWalKeys(keys);
        KeySources sources = TdeOrigin.sources(origin.ring(), Map.of());

        RestorePlan plan = bench.plan(sources, KeyChoice.ORIGINS);
        TdeBench.run(plan, sources);

        assertThat(String.join("\n", PlanText.lines(plan, ZoneOffset.UTC))).contains("replayed WAL encrypted");
        WalKeyFile there = bench.keyFiles().walKeys().orElseThrow();
        assertThat(there.entries()).hasSize(1);
        assertThat(there.entries().get(0).kind()).isEqualTo(WalKeyFile.Kind.ENCRYPTED);
        assertThat(there.entries().get(0).start()).contains(START);
    }

    @Test
    void wal_thatWasEncryptedAfterABackupWithoutServerKey_isPlainOnlyWhereThatIsAsked() {
        TdeOrigin origin = storedWithWalKeys(new byte[0]);
        KeySources sources = TdeOrigin.sources(origin.ring(), Map.of());

        assertThatThrownBy(() -> bench.plan(sources, KeyChoice.ORIGINS))
                .isInstanceOfSatisfying(
                        KeysFailed.class,
                        failed -> assertThat(failed.hint().orElseThrow()).contains("--plain-wal"))
                .hasMessageContaining(Wal.segment(1, 6).toString());
        assertThat(String.join("\n", PlanText.lines(bench.plan(sources, TdeBench.PLAIN_WAL), ZoneOffset.UTC)))
                .contains("UNENCRYPTED");
    }

    private TdeOrigin storedWithWalKeys(byte[] keys) {
        TdeOrigin origin = new TdeOrigin(TdeSet.bundled("basic"), scratch);
        Capture capture =
                origin.captured(bench.repository, origin.files(Map.of("wal_keys", keys)), 1, TdeOrigin.Keys.KEPT);
        bench.store(origin.backedUp(TestBackup.ofDirectory(TdeBench.STOPPED), capture));
        bench.repository.walOpened(Wal.segment(1, 6));
        return origin;
    }

    /** The file has only its header, so the server reads plain segments. No key is needed to write this. */
    @Test
    void plainWal_withoutTheKey_leavesTheHeaderAloneAndSaysSo() throws IOException {
        TdeOrigin origin = bench.stored(TdeSet.bundled("basic"), TdeOrigin.Keys.KEPT);
        KeySources none = TdeOrigin.sources(null, Map.of());

        RestorePlan plan = bench.plan(none, TdeBench.PLAIN_WAL);
        TdeBench.run(plan, none);

        bench.assertRelations(origin);
        byte[] before = Arrays.copyOf(TdeSet.bundled("basic").keyFile("wal_keys"), PrincipalKeyHeader.BYTES);
        assertThat(bench.target().resolve("pg_tde/wal_keys")).hasBinaryContent(before);
        assertThat(Files.readString(bench.target().resolve("postgresql.auto.conf")))
                .contains("wal_recycle = 'off'\n");
        assertThat(String.join("\n", PlanText.lines(plan, ZoneOffset.UTC)))
                .contains("UNENCRYPTED", "NOT AVAILABLE from here", "\"basic-server-2\"", "wal_keys");
    }

    /** The WAL in the backup is encrypted with the new key, and each run makes another key. */
    @Test
    @Tag("slow")
    void ownWal_isEncryptedWithANewKeyInEachRun() throws IOException {
        TdeOrigin origin = withOwnWal();
        KeySources sources = TdeOrigin.sources(origin.ring(), Map.of());

        bench.restored(sources, KeyChoice.ORIGINS);

        byte[] first = segment();
        assertZerosFrom(first, PLAIN.length);
        assertThat(magic(first)).isNotEqualTo(MAGIC);
        assertThat(opened(origin, bench.keyFiles(), first)).isEqualTo(PLAIN);
        TdeFiles firstKeys = bench.keyFiles();

        bench = bench.anotherTarget();
        bench.restored(sources, KeyChoice.ORIGINS);

        byte[] second = segment();
        assertThat(opened(origin, bench.keyFiles(), second)).isEqualTo(PLAIN);
        assertThat(opened(origin, firstKeys, second)).isNotEqualTo(PLAIN);
    }

    @Test
    void ownWal_withPlainWalAsked_isWrittenPlain() throws IOException {
        TdeOrigin origin = withOwnWal();

        bench.restored(TdeOrigin.sources(origin.ring(), Map.of()), TdeBench.PLAIN_WAL);

        assertThat(Arrays.copyOf(segment(), PLAIN.length)).isEqualTo(PLAIN);
        assertThat(opened(origin, bench.keyFiles(), segment())).isEqualTo(PLAIN);
    }

    /**
     * Segments that are stored under the origin's encryption are decrypted with the origin's keys, and encrypted with the new
     * one.
     */
    @Test
    void ownWal_thatIsStoredAsFound_isReadableToo() throws IOException {
        TdeOrigin origin = new TdeOrigin(TdeSet.bundled("basic"), scratch);
        Capture capture = origin.captured(bench.repository, TdeOrigin.Keys.KEPT);
        byte[] found = PLAIN.clone();
        try (OpenedFiles opened = origin.opened();
                WalCipher cipher = new WalCipher(opened.keys().wal(), Wal.SIZE)) {
            cipher.encrypt(START, ByteBuffer.wrap(found));
        }
        bench.store(origin.backedUp(TestBackup.ofDirectory(WHOLE), capture)
                .file(
                        NAME,
                        Arrays.copyOf(found, Wal.SIZE.bytes()),
                        null,
                        FileState.AS_FOUND,
                        null,
                        List.of(),
                        1 << 20));

        bench.restored(TdeOrigin.sources(origin.ring(), Map.of()), KeyChoice.ORIGINS);

        assertThat(opened(origin, bench.keyFiles(), segment())).isEqualTo(PLAIN);
    }

    /**
     * The repository may have the same segment with other rows at this place. With the same key for both, the rows could be
     * read.
     */
    @ParameterizedTest
    @EnumSource(
            value = FileState.class,
            names = {"OPENED", "AS_FOUND"})
    @Tag("slow")
    void ownWal_behindTheLastRecord_isZeros(FileState state) throws IOException {
        MadeWal made = MadeWal.of(Wal.SIZE.bytes(), 8192, 17);
        long needed = made.record(0, 0x20, new byte[300]).value();
        made.record(0, 0x20, RandomContent.random(9000, 7));
        made.record(0, 0x20, new byte[301]);
        int end = (made.bytes().length + 7) / 8 * 8;
        byte[] segment = Arrays.copyOf(made.bytes(), Wal.SIZE.bytes());
        System.arraycopy(RandomContent.random(20_000, 8), 0, segment, end, 20_000);
        WalSegmentName name = Wal.segment(1, 1);
        TdeOrigin origin = new TdeOrigin(TdeSet.bundled("basic"), scratch);
        Capture capture = origin.captured(bench.repository, TdeOrigin.Keys.KEPT);
        WalLocation start = new WalLocation(name.timeline(), name.start(Wal.SIZE));
        byte[] stored = state == FileState.OPENED ? segment : ciphered(origin, origin.files(), start, segment);
        String stop = new Lsn(needed + 8).toString();
        origin.backedUp(
                        TestBackup.ofDirectory(Backups.header(
                                "20261127T020000Z-0a1b2c", 1, "0/1000028", stop, "2026-11-27T02:00:00Z")),
                        capture)
                .file(
                        "pg_wal/" + name,
                        stored,
                        null,
                        state,
                        state == FileState.OPENED ? capture : null,
                        List.of(),
                        1 << 20)
                .store(bench.repository);

        bench.restored(TdeOrigin.sources(origin.ring(), Map.of()), KeyChoice.ORIGINS);

        byte[] there = Files.readAllBytes(bench.target().resolve("pg_wal/" + name));
        assertZerosFrom(there, end);
        byte[] opened = ciphered(origin, bench.keyFiles(), start, there);
        assertThat(Arrays.copyOf(opened, end)).isEqualTo(Arrays.copyOf(segment, end));
    }

    /** archive-get rewrites only the WAL that it fetches, and this WAL lies in the backup. */
    @ParameterizedTest
    @CsvSource({"OPENED, AS_ON_ORIGIN", "AS_FOUND, AS_ON_ORIGIN", "OPENED, PLAIN"})
    @Tag("slow")
    void ownWal_underAnotherPrincipalKey_hasNothingThatUndoesThat(FileState state, KeyChoice.Wal lying)
            throws IOException {
        MadeWal made = MadeWal.of(Wal.SIZE.bytes(), 8192, 17);
        made.record(0, 0x20, new byte[300]);
        TdeRecordSample.ROTATE_KEY.in(made);
        TdeRecordSample.ADD_KEY.in(made);
        Lsn last = made.record(0, 0x20, new byte[20]);
        byte[] segment = made.wholeSegments();
        WalSegmentName name = Wal.segment(1, 1);
        WalLocation start = new WalLocation(name.timeline(), name.start(Wal.SIZE));
        TdeOrigin origin = new TdeOrigin(TdeSet.bundled("basic"), scratch);
        Capture capture = origin.captured(bench.repository, TdeOrigin.Keys.KEPT);
        boolean opened = state == FileState.OPENED;
        byte[] stored = opened ? segment : ciphered(origin, origin.files(), start, segment);
        Header header = Backups.header(
                "20261127T020000Z-0a1b2c", 1, "0/1000028", last.plus(8).toString(), "2026-11-27T02:00:00Z");
        origin.backedUp(TestBackup.ofDirectory(header), capture)
                .file("pg_wal/" + name, stored, null, state, opened ? capture : null, List.of(), 1 << 20)
                // an old segment that PostgreSQL has renamed for later use: its content does not fit its name
                .file("pg_wal/" + Wal.segment(1, 9), stored, null, state, opened ? capture : null, List.of(), 1 << 20)
                .store(bench.repository);
        Path ring = bench.otherRing();

        bench.restored(
                TdeOrigin.sources(null, Map.of("box", ring)), new KeyChoice(TdeBench.OTHER.principalKey(), lying));

        byte[] there = Files.readAllBytes(bench.target().resolve("pg_wal/" + name));
        try (OpenedFiles keys = TdeOrigin.one(
                        new KeyOpening(TdeOrigin.keysIn(ring)).open(bench.keyFiles(), TdeFiles.Scope.FULL));
                WalCipher cipher = new WalCipher(keys.keys().wal(), Wal.SIZE)) {
            cipher.decrypt(start, ByteBuffer.wrap(there));
        }
        List<WalRecord> records = ReadWal.of(name.toString(), there).records();
        assertThat(records).hasSize(4);
        assertThat(MainData.of(records.get(1))).isEqualTo(new XlogData.Noop());
        assertThat(((TdeData.AddPrincipalKey) MainData.of(records.get(2))).key().name())
                .isEqualTo("clone");
    }

    /** Encrypts or decrypts, which is the same operation. */
    private static byte[] ciphered(TdeOrigin origin, TdeFiles keys, WalLocation start, byte[] segment) {
        byte[] wal = segment.clone();
        try (OpenedFiles opened = origin.opened(keys);
                WalCipher cipher = new WalCipher(opened.keys().wal(), Wal.SIZE)) {
            cipher.encrypt(start, ByteBuffer.wrap(wal));
        }
        return wal;
    }

    /** The last key in the copied file has no end, so the server would decrypt plain segments. */
    @Test
    void copiedWalKeys_wouldMakePlainSegmentsUnreadable() {
        TdeOrigin origin = new TdeOrigin(TdeSet.bundled("basic"), scratch);

        assertThat(magic(PLAIN)).isEqualTo(MAGIC);
        assertThat(magic(opened(origin, origin.files(), PLAIN))).isNotEqualTo(MAGIC);
    }

    private TdeOrigin withOwnWal() {
        TdeOrigin origin = new TdeOrigin(TdeSet.bundled("basic"), scratch);
        Capture capture = origin.captured(bench.repository, TdeOrigin.Keys.KEPT);
        bench.store(origin.backedUp(TestBackup.ofDirectory(WHOLE), capture)
                .file(
                        NAME,
                        Arrays.copyOf(PLAIN, Wal.SIZE.bytes()),
                        null,
                        FileState.OPENED,
                        capture,
                        List.of(),
                        1 << 20));
        return origin;
    }

    private byte[] segment() throws IOException {
        return Files.readAllBytes(bench.target().resolve(NAME));
    }

    /** Returns the beginning of the segment as a server with these key files reads it. */
    private static byte[] opened(TdeOrigin origin, TdeFiles keys, byte[] segment) {
        byte[] wal = Arrays.copyOf(segment, PLAIN.length);
        try (OpenedFiles opened = origin.opened(keys);
                WalCipher cipher = new WalCipher(opened.keys().wal(), Wal.SIZE)) {
            cipher.decrypt(START, ByteBuffer.wrap(wal));
        }
        return wal;
    }

    private static int magic(byte[] wal) {
        return Short.toUnsignedInt(
                ByteBuffer.wrap(wal).order(ByteOrder.LITTLE_ENDIAN).getShort());
    }

    /** AssertJ's containsOnly takes ten seconds for a segment. */
    private static void assertZerosFrom(byte[] segment, int from) {
        assertThat(from).isLessThan(segment.length);
        assertThat(Arrays.mismatch(Arrays.copyOfRange(segment, from, segment.length), new byte[segment.length - from]))
                .isEqualTo(-1);
    }
}
