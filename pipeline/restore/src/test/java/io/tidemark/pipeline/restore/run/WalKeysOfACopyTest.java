package io.tidemark.pipeline.restore.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.crypto.tde.TdeSet;
import io.tidemark.crypto.tde.keys.InternalKey;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.WalKeyFile;
import io.tidemark.crypto.tde.keys.WalKeyFile.Kind;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.archive.Answer;
import io.tidemark.pipeline.archive.ArchiveBench;
import io.tidemark.pipeline.archive.TdeServer;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.repository.catalog.manifest.ClusterFacts;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Capture;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.testing.Backups;
import io.tidemark.pipeline.repository.catalog.testing.TestBackup;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.pipeline.restore.request.KeyChoice;
import io.tidemark.pipeline.restore.tde.KeySources;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The file {@code pg_tde/wal_keys} of a copy tells its server how to read the segments that {@code restore_command} delivers.
 * Each test has one combination of such a file and such segments, with the files of real servers with pg_tde 2.2 on which it
 * was tried.
 *
 * <p>Combinations that work are those that a restore and archive-get make. The one that fails, plain WAL with a file that says
 * it is encrypted, is never made. {@code EncryptedRestoreTest} tests the warning for a server that does not load pg_tde.
 */
@Tag("slow")
final class WalKeysOfACopyTest {
    private static final int HEADER = PrincipalKeyHeader.BYTES;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    private Path scratch;

    private TdeServer server;
    private TdeBench bench;
    private TdeOrigin origin;

    @AfterEach
    void close() {
        if (bench != null) { // nothing was stored if the test was skipped
            bench.close();
        }
    }

    static List<TdeServer> servers() {
        List<TdeServer> all = TdeServer.all();
        // the set that is always there is the same as one of the others
        return all.size() == 1 ? all : all.subList(1, all.size());
    }

    /** Checks that {@link #asCopied} returns the same file as a real base backup. */
    @Test
    void asCopied_isTheFileOfARealBaseBackup() throws IOException {
        server = servers().stream()
                .filter(one -> one.toString().equals("cluster"))
                .findFirst()
                .orElseThrow();
        byte[] tar = TdeSet.unpacked(TdeSet.whole().resolve("cluster/base.tar.zst"));

        try (TarArchiveInputStream in = new TarArchiveInputStream(new ByteArrayInputStream(tar))) {
            TarArchiveEntry entry = in.getNextEntry();
            while (!entry.getName().equals("pg_tde/wal_keys")) {
                entry = in.getNextEntry();
            }

            assertThat(in.readAllBytes()).isEqualTo(asCopied());
        }
    }

    @Test
    void asCopied_withPlainSegments_whichFails_isLeftByNoRestore() throws IOException {
        store(TdeServer.basic());
        KeySources sources = TdeOrigin.sources(origin.ring(), Map.of("box", bench.otherRing()));
        List<String> origins = baseIvs(WalKeyFile.read(ByteBuffer.wrap(finalKeys())));

        for (KeyChoice choice : List.of(KeyChoice.ORIGINS, TdeBench.OTHER, TdeBench.PLAIN_WAL)) {
            bench = new TdeBench(scratch, bench.repository, scratch.resolve(choice.toString()));
            bench.restored(sources, choice);

            assertThat(baseIvs(walKeys(bench.target()))).doesNotContainAnyElementsOf(origins);
        }
    }

    /**
     * Another tool has made this copy. archive-get then delivers what pg_tde's own command would deliver: WAL that is encrypted
     * with the existing keys.
     */
    @ParameterizedTest
    @MethodSource("servers")
    void asCopied_withSegmentsClosedUnderIt_isWhatArchiveGetMakesOfAForeignCopy(TdeServer one) throws IOException {
        store(one);
        Path copy = foreignCopy(asCopied());

        SortedMap<String, byte[]> delivered = delivered(copy, server.ring());

        assertSame(
                delivered.get(server.raw().firstKey()),
                server.raw().get(server.raw().firstKey()));
        assertPlain(delivered, copy, server.ring());
        assertThat(Files.readAllBytes(copy.resolve("pg_tde/wal_keys"))).isEqualTo(asCopied());
    }

    /** With {@code --plain-wal}, neither the restore nor archive-get asks for a key. */
    @ParameterizedTest
    @MethodSource("servers")
    void headerOnly_withPlainSegments_isARestoreWithPlainWal(TdeServer one) throws IOException {
        store(one);

        bench.restored(TdeOrigin.sources(null, Map.of()), TdeBench.PLAIN_WAL);
        SortedMap<String, byte[]> delivered = delivered(bench.target(), null);

        assertThat(bench.target().resolve("pg_tde/wal_keys"))
                .hasSize(320)
                .hasBinaryContent(Arrays.copyOf(asCopied(), 320));
        assertSame(delivered, server.plain());
    }

    /** Such a copy starts only with a default key. A restore makes it only if the origin was in this state. */
    @Test
    void removedOrEmpty_withPlainSegments_isNoRestoreOfAServerThatHadAKey() throws IOException {
        store(TdeServer.basic());

        for (KeyChoice choice : List.of(KeyChoice.ORIGINS, TdeBench.PLAIN_WAL)) {
            bench = new TdeBench(scratch, bench.repository, scratch.resolve(choice.toString()));
            bench.restored(TdeOrigin.sources(origin.ring(), Map.of()), choice);

            assertThat(Files.size(bench.target().resolve("pg_tde/wal_keys"))).isGreaterThanOrEqualTo(HEADER);
            assertThat(bench.keyFiles().names()).isEqualTo(origin.files().names());
        }
    }

    @ParameterizedTest
    @MethodSource("servers")
    void oneFreshRange_withSegmentsClosedUnderIt_isARestore(TdeServer one) throws IOException {
        store(one);

        bench.restored(TdeOrigin.sources(origin.ring(), Map.of()), KeyChoice.ORIGINS);
        SortedMap<String, byte[]> delivered = delivered(bench.target(), server.ring());

        byte[] keys = Files.readAllBytes(bench.target().resolve("pg_tde/wal_keys"));
        assertThat(Arrays.copyOf(keys, HEADER)).isEqualTo(Arrays.copyOf(asCopied(), HEADER));
        assertOneRange(keys, asCopied()[HEADER]);
        assertNothingPlain(delivered);
        assertPlain(delivered, bench.target(), server.ring());
    }

    /** WAL encryption was switched on after the backup, with an unknown cipher. The new key uses the stronger one. */
    @Test
    void oneFreshRange_ofAes256UnderAPrincipalKeyOf128Bits_isARestoreToo() throws IOException {
        server = TdeServer.basic();
        store(server, Arrays.copyOf(asCopied(), HEADER));

        bench.restored(TdeOrigin.sources(origin.ring(), Map.of()), KeyChoice.ORIGINS);
        SortedMap<String, byte[]> delivered = delivered(bench.target(), server.ring());

        assertOneRange(Files.readAllBytes(bench.target().resolve("pg_tde/wal_keys")), 1);
        assertNothingPlain(delivered);
        assertPlain(delivered, bench.target(), server.ring());
    }

    /** The new key uses the origin's cipher, under a principal key that the user has chosen. */
    @Test
    void oneFreshRange_ofAes128UnderAPrincipalKeyOf256Bits_isARestoreToo() throws IOException {
        store(TdeServer.basic());
        Path ring = bench.otherRing();

        bench.restored(TdeOrigin.sources(null, Map.of("box", ring)), TdeBench.OTHER);
        SortedMap<String, byte[]> delivered = delivered(bench.target(), Files.readAllBytes(ring));

        assertOneRange(Files.readAllBytes(bench.target().resolve("pg_tde/wal_keys")), 0);
        assertNothingPlain(delivered);
        // later segments may have changes of the origin's principal keys, which archive-get removes: RewrittenFetchTest
        String first = server.raw().firstKey();
        assertSame(
                opened(bench.target(), Files.readAllBytes(ring), first, delivered.get(first)),
                server.plain().get(first));
    }

    /** Without the key nothing is delivered, because the WAL must not be plain. */
    @Test
    void oneFreshRange_withPlainSegments_whichFails_isNotMadeWhereTheKeyIsAway() throws IOException {
        store(TdeServer.basic());
        bench.restored(TdeOrigin.sources(origin.ring(), Map.of()), KeyChoice.ORIGINS);

        try (ArchiveBench copy = server.over(bench.target(), bench.repository.opened())) {
            for (String segment : server.raw().keySet()) {
                assertThat(copy.fetch(segment).block(PATIENCE)).isInstanceOf(Answer.InDoubt.class);
            }
        }
        assertThat(bench.target().resolve("pg_wal")).isEmptyDirectory();
    }

    /** Somebody has told the copy by hand that its WAL is plain from there on. */
    @ParameterizedTest
    @MethodSource("servers")
    void asCopiedAndAPlainRange_withPlainSegments_isWhatArchiveGetMakesOfIt(TdeServer one) throws IOException {
        store(one);
        Path copy = foreignCopy(withPlainRange());

        SortedMap<String, byte[]> delivered = delivered(copy, null);

        assertSame(delivered, server.plain());
        TdeServer.ranges(walKeys(copy), server.ring())
                .close(); // pg_tde decrypts each entry, also that of a plain range
    }

    @ParameterizedTest
    @MethodSource("servers")
    void finalKeysOfThePrimary_withRawSegments_isWhatArchiveGetMakesOfTheOrigin(TdeServer one) throws IOException {
        store(one);

        SortedMap<String, byte[]> delivered = delivered(foreignCopy(finalKeys()), server.ring());

        assertSame(delivered, server.raw());
    }

    /** Stores the server's WAL, and a backup whose redo position is in the first segment. */
    private void store(TdeServer one) throws IOException {
        server = one;
        store(one, asCopied());
    }

    private void store(TdeServer one, byte[] walKeys) throws IOException {
        server = one;
        TestRepository repository = new TestRepository(server.system());
        bench = new TdeBench(scratch, repository, scratch.resolve("data"));
        try (ArchiveBench archive = server.into(server.over(scratch.resolve("origin"), repository.opened()))) {
            for (Map.Entry<String, byte[]> segment : server.raw().entrySet()) {
                archive.offer(segment.getKey(), segment.getValue());
                archive.push(segment.getKey()).block(PATIENCE);
            }
        }
        origin = new TdeOrigin(set(), scratch);
        TdeFiles files = origin.files(Map.of(TdeFiles.WAL_KEYS, walKeys));
        Capture capture = origin.captured(repository, files, 1, TdeOrigin.Keys.KEPT);
        origin.backedUp(TestBackup.ofDirectory(header()), capture).store(repository);
    }

    private Header header() {
        ClusterFacts facts = Backups.CLUSTER;
        long redo = redo().lsn().value() + 0x28;
        return Backups.of(
                new ClusterFacts(
                        server.system(),
                        facts.postgres(),
                        facts.controlVersion(),
                        facts.catalogVersion(),
                        WalSegmentSize.MIN,
                        facts.blockSize(),
                        facts.walBlockSize(),
                        facts.relationSegmentBlocks(),
                        facts.checksumVersion()),
                Backups.header(
                        "20261127T020000Z-0a1b2c",
                        1,
                        "0/" + Long.toHexString(redo),
                        "0/" + Long.toHexString(redo + 0x78),
                        "2026-11-27T02:00:00Z"));
    }

    /** The beginning of the segment with the redo position. */
    private WalLocation redo() {
        return TdeServer.start(server.raw().firstKey());
    }

    private TdeSet set() {
        return new TdeSet(
                server.keyFiles().getParent(), server.keyFiles().getFileName().toString());
    }

    private byte[] finalKeys() {
        return set().keyFile(TdeFiles.WAL_KEYS);
    }

    /**
     * Returns the file as it was during the backup. Keys are only appended, so those that begin after the redo segment are
     * removed.
     */
    private byte[] asCopied() {
        WalKeyFile file = WalKeyFile.read(ByteBuffer.wrap(finalKeys()));
        long end = file.entries().stream()
                .filter(entry -> entry.start().orElseThrow().compareTo(redo()) > 0)
                .mapToLong(WalKeyFile.Entry::offset)
                .min()
                .orElse(finalKeys().length);
        return Arrays.copyOf(finalKeys(), (int) end);
    }

    private byte[] withPlainRange() {
        WalKeyFile copied = WalKeyFile.read(ByteBuffer.wrap(asCopied()));
        SecureRandom random = new SecureRandom();
        try (SecretBytes principal = set().principalKey(copied.header().orElseThrow());
                InternalKey key = InternalKey.random(InternalKey.Cipher.AES_128, random)) {
            return copied.append(Kind.PLAIN, redo(), key, principal, random).content();
        }
    }

    /** Makes a data directory with pg_tde's files that Tidemark has not restored. */
    private Path foreignCopy(byte[] walKeys) throws IOException {
        Path copy = scratch.resolve("foreign");
        Path keys = Files.createDirectories(copy.resolve("pg_tde"));
        for (String name : origin.files().names()) {
            Files.write(keys.resolve(name), set().keyFile(name));
        }
        Files.write(keys.resolve(TdeFiles.WAL_KEYS), walKeys);
        return copy;
    }

    /**
     * Returns what archive-get writes for each archived segment.
     *
     * @param ring the key ring with the principal key; null if there is none
     */
    private SortedMap<String, byte[]> delivered(Path copy, byte @Nullable [] ring) throws IOException {
        if (ring != null) {
            TdeOrigin.ring(copy.resolve("keyring.per"), ring);
        }
        SortedMap<String, byte[]> delivered = new TreeMap<>();
        try (ArchiveBench commands = server.over(copy, bench.repository.opened())) {
            for (String segment : server.raw().keySet()) {
                assertThat(commands.fetch(segment).block(PATIENCE)).isInstanceOf(Answer.Found.class);
                delivered.put(segment, commands.fetched());
            }
        }
        return delivered;
    }

    private static WalKeyFile walKeys(Path data) throws IOException {
        return WalKeyFile.read(ByteBuffer.wrap(Files.readAllBytes(data.resolve("pg_tde/wal_keys"))));
    }

    private static List<String> baseIvs(WalKeyFile keys) {
        return keys.entries().stream()
                .map(entry -> HexFormat.of().formatHex(entry.baseIv()))
                .toList();
    }

    /**
     * Checks the bytes of the entry: the cipher, the type 2 for encrypted, and the beginning of the segment with the redo
     * position.
     */
    private void assertOneRange(byte[] walKeys, int cipher) {
        assertThat(walKeys).hasSize(HEADER + 104);
        ByteBuffer entry = ByteBuffer.wrap(walKeys, HEADER, 104).slice().order(ByteOrder.LITTLE_ENDIAN);
        assertThat(entry.getInt(0)).isEqualTo(cipher);
        assertThat(entry.getInt(4)).isEqualTo(2);
        assertThat(entry.getLong(8)).isEqualTo(redo().lsn().value());
        assertThat(entry.getInt(16)).isEqualTo(1);
    }

    private void assertNothingPlain(SortedMap<String, byte[]> delivered) {
        delivered.forEach((segment, bytes) -> {
            byte[] plain = server.plain().get(segment);
            for (int page = 0; page < bytes.length; page += 8192) {
                assertThat(Arrays.equals(bytes, page, page + 8192, plain, page, page + 8192))
                        .as("%s, byte %d", segment, page)
                        .isFalse();
            }
        });
    }

    /** Checks that a server with this directory reads the segments as plain WAL. */
    private void assertPlain(SortedMap<String, byte[]> delivered, Path copy, byte[] ring) throws IOException {
        SortedMap<String, byte[]> opened = new TreeMap<>();
        for (Map.Entry<String, byte[]> segment : delivered.entrySet()) {
            opened.put(segment.getKey(), opened(copy, ring, segment.getKey(), segment.getValue()));
        }
        assertSame(opened, server.plain());
    }

    private static byte[] opened(Path copy, byte[] ring, String segment, byte[] delivered) throws IOException {
        try (WalRangeTable ranges = TdeServer.ranges(walKeys(copy), ring)) {
            return TdeServer.closed(ranges, segment, delivered);
        }
    }

    private static void assertSame(SortedMap<String, byte[]> delivered, SortedMap<String, byte[]> expected) {
        assertThat(delivered.keySet()).isEqualTo(expected.keySet());
        delivered.forEach((segment, bytes) -> assertSame(bytes, expected.get(segment)));
    }

    private static void assertSame(byte[] delivered, byte[] expected) {
        assertThat(Arrays.mismatch(delivered, expected)).isEqualTo(-1);
    }
}
