package io.tidemark.pipeline.backup.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.postgres.ForkNumber;
import io.tidemark.crypto.tde.TdeSet;
import io.tidemark.crypto.tde.keys.InternalKey;
import io.tidemark.crypto.tde.relation.RelationCipher;
import io.tidemark.pipeline.backup.request.BackupPlan;
import io.tidemark.pipeline.backup.request.BackupResult;
import io.tidemark.pipeline.backup.tde.TdeSummary;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.NotInThisVersion;
import io.tidemark.pipeline.keys.tde.CaptureReader;
import io.tidemark.pipeline.postgres.PageChecksum;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.manifest.FileState;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.catalog.manifest.PageChecksums;
import io.tidemark.pipeline.repository.catalog.manifest.PageSpan;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Backups of a stopped directory that pg_tde has encrypted. Files are decrypted and checked; encrypting them again gives the
 * original bytes.
 */
@Tag("slow")
final class EncryptedDirectoryTest {
    private static final int PAGE = FakeCluster.PAGE;
    private static final String SEQUENCE = "base/5/" + EncryptedCluster.SEQUENCE;

    private BackupBench bench;
    private Shelf shelf;

    @BeforeEach
    void open(@TempDir Path scratch) throws IOException {
        bench = new BackupBench(scratch);
        shelf = bench.shelf();
    }

    @AfterEach
    void close() {
        bench.close();
    }

    static List<TdeSet> sets() {
        return TdeSet.all().stream()
                .filter(set -> set.keyDirectory().equals("pg_tde"))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("sets")
    void run_storesDecryptedPages_whichEncryptToTheOriginalFiles(TdeSet set) throws IOException {
        EncryptedCluster.lay(bench, set);

        BackupResult result = bench.run();

        BackupLabel label = result.header().label();
        Map<String, StoredFile> files = shelf.files(label);
        for (String name : set.names("rel")) {
            StoredFile file = files.get("base/5/" + name);
            if (file == null) {
                assertThat(set.names("rel"))
                        .as("unlogged, made anew from its initialisation fork")
                        .contains(name + "_init");
                continue;
            }
            assertThat(shelf.content(label, file)).as(name).isEqualTo(set.expected(name));
            assertThat(file.state()).as(name).isEqualTo(isPlain(set, name) ? FileState.PLAIN : FileState.OPENED);
            assertThat(file.checksums()).as(name).isEqualTo(PageChecksums.VERIFIED);
        }
        for (StoredFile file : files.values()) {
            assertThat(EncryptedCluster.closedAgain(shelf, label, file))
                    .as(file.path().toString())
                    .isEqualTo(Files.readAllBytes(bench.cluster.path(file.path().toString())));
        }
        assertThat(result.footer().badBlocks()).isZero();
        assertThat(result.encryption().opened()).isPositive();
        assertThat(result.encryption().asFoundCount()).isZero();
        assertThat(result.encryption().principals()).containsKeys("wal_keys", "5_keys");
    }

    @Test
    void relationsThatAreNotEncrypted_areNamed() throws IOException {
        basic();
        bench.cluster.relation("base/5/20000", 0, 2);
        bench.cluster.relation("base/5/20000_vm", 0, 1);

        TdeSummary.Files plain = bench.run().encryption().plain();

        assertThat(plain.names()).contains("base/5/20000").noneMatch(name -> name.contains("base/1/1259"));
        assertThat(plain.names()).allMatch(name -> isPlain(TdeSet.bundled("basic"), name.replace("base/5/", "")));
        assertThat(plain.count()).isEqualTo(plain.names().size());
    }

    /** Whether the table was created without {@code tde_heap}. */
    private static boolean isPlain(TdeSet set, String name) {
        long relation = Long.parseLong(name.replaceAll("[_.].*", ""));
        return set.relationKeys().find(1663, relation).isEmpty();
    }

    @Test
    void run_putsOneCapture_whichTheManifestNames() throws IOException {
        basic();

        BackupLabel label = bench.run().header().label();

        List<ManifestLine.Capture> captures = shelf.manifest(label).stream()
                .filter(ManifestLine.Capture.class::isInstance)
                .map(ManifestLine.Capture.class::cast)
                .toList();
        assertThat(captures).hasSize(1);
        CaptureReader reader = new CaptureReader(shelf.objects(), Shelf.SYSTEM);
        assertThat(reader.of(captures.get(0).node()).collectList().block())
                .containsExactly(captures.get(0).capture());
        assertThat(shelf.file(label, "pg_tde/5_keys").state()).isEqualTo(FileState.PLAIN);
    }

    @Test
    void zeroPages_plainAndEncrypted_areToldApart() throws IOException {
        EncryptedCluster encrypted = basic();
        byte[] sequence = Files.readAllBytes(bench.cluster.path(SEQUENCE));
        byte[] pages = Arrays.copyOf(new byte[PAGE], 7 * PAGE);
        System.arraycopy(sequence, 0, pages, 0, PAGE);
        closed(encrypted, ForkNumber.MAIN, 3, new byte[PAGE], pages, 3);
        // pg_tde never writes such a page, and would not encrypt it.
        pages[6 * PAGE + 100] = 1;
        bench.cluster.write(SEQUENCE, pages);

        BackupLabel label = bench.run().header().label();

        StoredFile file = shelf.file(label, SEQUENCE);
        assertThat(EncryptedCluster.layout(shelf, label, file).zeros())
                .containsExactly(new PageSpan(1, 2), new PageSpan(4, 3));
        assertThat(file.checksums())
                .isEqualTo(new PageChecksums(PageChecksums.State.FAILED, List.of(new PageSpan(6, 1)), List.of()));
        assertThat(EncryptedCluster.closedAgain(shelf, label, file)).isEqualTo(pages);
    }

    @Test
    void run_ofAFurtherFileOfAFork_countsBlocksOverTheWholeFork() throws IOException {
        EncryptedCluster encrypted = basic();
        byte[] pages = new byte[2 * PAGE];
        closed(encrypted, ForkNumber.MAIN, 2 * 131_072 + 1, plainPage(2 * 131_072 + 1), pages, 1);
        bench.cluster.write(SEQUENCE + ".2", pages);

        BackupLabel label = bench.run().header().label();

        StoredFile file = shelf.file(label, SEQUENCE + ".2");
        assertThat(file.checksums()).isEqualTo(PageChecksums.VERIFIED);
        assertThat(EncryptedCluster.closedAgain(shelf, label, file)).isEqualTo(pages);
    }

    @Test
    void run_ofADamagedPage_namesTheBlockAndKeepsItsBytes() throws IOException {
        basic();
        String name = "base/5/16432_fsm";
        bench.cluster.damage(name, 1);

        BackupResult result = bench.run();

        StoredFile file = shelf.file(result.header().label(), name);
        assertThat(file.checksums())
                .isEqualTo(new PageChecksums(PageChecksums.State.FAILED, List.of(new PageSpan(1, 1)), List.of()));
        assertThat(EncryptedCluster.closedAgain(shelf, result.header().label(), file))
                .isEqualTo(Files.readAllBytes(bench.cluster.path(name)));
    }

    @Test
    void aRelationWhoseKeyIsMissing_isRefusedByItsName() throws IOException {
        EncryptedCluster encrypted = basic();
        byte[] keys = encrypted.set.keyFile("5_keys");
        long offset = encrypted
                .set
                .relationKeys()
                .find(1663, EncryptedCluster.SEQUENCE)
                .orElseThrow()
                .offset();
        Arrays.fill(keys, (int) offset, (int) offset + 96, (byte) 0);
        bench.cluster.write("pg_tde/5_keys", keys);

        assertThatThrownBy(() -> bench.run())
                .isInstanceOfSatisfying(
                        KeysFailed.class, failed -> assertThat(failed.reason()).isEqualTo(KeysFailed.Reason.ABSENT))
                .hasMessageContaining(SEQUENCE);
        assertThat(shelf.manifests()).isEmpty();
    }

    /**
     * Without data checksums, which is the default of PostgreSQL 17, and with unencrypted WAL, this is the only file with keys.
     */
    @ParameterizedTest
    @ValueSource(strings = {"lost", "empty", "all of pg_tde/ lost"})
    void aRelationOfAClusterWhoseOnlyKeyFileIsMissing_isRefusedByItsName(String how) throws IOException {
        String segment = "pg_wal/" + bench.cluster.lastSegment();
        byte[] plainWal = Files.readAllBytes(bench.cluster.path(segment));
        EncryptedCluster encrypted = basic();
        bench.cluster.write(segment, plainWal);
        bench.cluster.controlWithoutChecksums();
        for (String file : encrypted.set.names("pg_tde")) {
            if (file.endsWith("_keys") || how.startsWith("all")) {
                Files.delete(bench.cluster.path("pg_tde/" + file));
            }
        }
        if (how.equals("empty")) {
            bench.cluster.write("pg_tde/5_keys", new byte[0]);
        }

        assertThatThrownBy(() -> bench.run())
                .isInstanceOfSatisfying(
                        KeysFailed.class, failed -> assertThat(failed.reason()).isEqualTo(KeysFailed.Reason.ABSENT))
                .hasMessageContaining("pg_tde has no key for relation 1663/5/");
        assertThat(shelf.manifests()).isEmpty();
    }

    @Test
    void run_ofAClusterWithoutPgTde_storesARelationOfNoiseAsItIs() throws IOException {
        bench.cluster.controlWithoutChecksums();
        byte[] noise = noise(2);
        bench.cluster.write("base/5/30000", noise);

        BackupResult result = bench.run();

        StoredFile file = shelf.file(result.header().label(), "base/5/30000");
        assertThat(file.state()).isEqualTo(FileState.PLAIN);
        assertThat(shelf.content(result.header().label(), file)).isEqualTo(noise);
        assertThat(result.footer().badBlocks()).isZero();
    }

    @Test
    void run_whereTheLibraryIsLoadedAndThereAreNoKeys_storesPlainRelations() throws IOException {
        bench.cluster.controlWithoutChecksums();
        bench.cluster.write("pg_tde/keys_version", TdeSet.bundled("basic").keyFile("keys_version"));
        bench.cluster.write("base/5/30000", new byte[3 * PAGE]);
        // The last page was being added, and only half of it was written.
        bench.cluster.write("base/5/30001", Arrays.copyOf(plainPage(0), PAGE + PAGE / 2));

        BackupResult result = bench.run();

        assertThat(shelf.files(result.header().label()).values()).allMatch(file -> file.state() == FileState.PLAIN);
    }

    @Test
    void run_whereNoRelationCanBeDecrypted_reportsAWrongKeyAndNoDamage() throws IOException {
        EncryptedCluster encrypted = basic();
        for (String name : encrypted.set.names("rel")) {
            if (!isPlain(encrypted.set, name)) {
                bench.cluster.write("base/5/" + name, noise(2));
            }
        }

        assertThatThrownBy(() -> bench.run())
                .isInstanceOfSatisfying(
                        KeysFailed.class, failed -> assertThat(failed.reason()).isEqualTo(KeysFailed.Reason.WRONG))
                .hasMessageContaining("no relation of database 5");
        assertThat(shelf.manifests()).isEmpty();
    }

    @Test
    void run_ofOneRelationThatCannotBeDecrypted_storesItAsItIsAndCountsItsPages() throws IOException {
        basic();
        byte[] noise = noise(3);
        bench.cluster.write(SEQUENCE, noise);

        BackupResult result = bench.run();

        StoredFile file = shelf.file(result.header().label(), SEQUENCE);
        assertThat(file.state()).isEqualTo(FileState.AS_FOUND);
        assertThat(file.checksums())
                .isEqualTo(new PageChecksums(PageChecksums.State.FAILED, List.of(new PageSpan(0, 3)), List.of()));
        assertThat(shelf.content(result.header().label(), file)).isEqualTo(noise);
        assertThat(result.footer().badBlocks()).isEqualTo(3);
    }

    @Test
    void run_ofARelationThatIsDamagedInItsFirstMegabyte_countsThosePagesAlone() throws IOException {
        EncryptedCluster encrypted = basic();
        byte[] pages = Arrays.copyOf(noise(128), 130 * PAGE);
        for (int page = 128; page < 130; page++) {
            closed(encrypted, ForkNumber.MAIN, page, plainPage(page), pages, page);
        }
        bench.cluster.write(SEQUENCE, pages);

        BackupResult result = bench.run();

        StoredFile file = shelf.file(result.header().label(), SEQUENCE);
        assertThat(file.checksums())
                .isEqualTo(new PageChecksums(PageChecksums.State.FAILED, List.of(new PageSpan(0, 128)), List.of()));
        assertThat(shelf.content(result.header().label(), file)).isEqualTo(pages);
    }

    @Test
    void run_ofADamagedFreeSpaceMap_neverFails() throws IOException {
        EncryptedCluster encrypted = basic();
        for (String name : encrypted.set.names("rel")) {
            Files.delete(bench.cluster.path("base/5/" + name));
        }
        bench.cluster.write(SEQUENCE + "_fsm", noise(1));
        bench.cluster.write("base/5/30000_fsm", noise(1));

        BackupResult result = bench.run();

        assertThat(result.encryption().asFound()).containsExactly(SEQUENCE + "_fsm", "base/5/30000_fsm");
        assertThat(result.footer().badBlocks()).isEqualTo(1);
    }

    @Test
    void run_ofAnUnencryptedRelationWithDamagedFirstPages_missesNoKey() throws IOException {
        basic();
        bench.cluster.relation("base/5/30000", 0, 130);
        byte[] large = Files.readAllBytes(bench.cluster.path("base/5/30000"));
        System.arraycopy(noise(128), 0, large, 0, 128 * PAGE);
        bench.cluster.write("base/5/30000", large);
        byte[] small = new byte[PAGE];
        Arrays.fill(small, 0, 512, (byte) 0x5a);
        small[PAGE - 1] = 1;
        bench.cluster.write("base/5/30001", small);

        BackupLabel label = bench.run().header().label();

        assertThat(shelf.file(label, "base/5/30000").state()).isEqualTo(FileState.PLAIN);
        assertThat(shelf.file(label, "base/5/30000").checksums())
                .isEqualTo(new PageChecksums(PageChecksums.State.FAILED, List.of(new PageSpan(0, 128)), List.of()));
        assertThat(shelf.file(label, "base/5/30001").checksums())
                .isEqualTo(new PageChecksums(PageChecksums.State.FAILED, List.of(new PageSpan(0, 1)), List.of()));
    }

    @Test
    void run_ofAPlainFileThatHasAKey_isKeptAndNamed() throws IOException {
        basic();
        bench.cluster.relation(SEQUENCE, 0, 2);

        BackupResult result = bench.run();

        assertThat(result.encryption().plainWithKey()).containsExactly(SEQUENCE);
        assertThat(shelf.file(result.header().label(), SEQUENCE).state()).isEqualTo(FileState.PLAIN);
    }

    @Test
    void run_withoutThePrincipalKeys_storesFilesEncryptedAndReportsIt() throws IOException {
        EncryptedCluster encrypted = basic();
        EncryptedCluster.ring(bench, TdeSet.bundled("aes256"));

        BackupResult result = bench.run();

        BackupLabel label = result.header().label();
        StoredFile file = shelf.file(label, SEQUENCE);
        assertThat(file.state()).isEqualTo(FileState.AS_FOUND);
        assertThat(file.checksums()).isEqualTo(PageChecksums.NONE);
        assertThat(shelf.content(label, file)).isEqualTo(encrypted.set.file("rel/" + EncryptedCluster.SEQUENCE));
        assertThat(shelf.file(label, "pg_wal/" + bench.cluster.lastSegment()).state())
                .isEqualTo(FileState.AS_FOUND);
        assertThat(result.header().stop().lsn()).hasToString("0/11000A0");
        assertThat(result.encryption().closed()).containsKeys("wal_keys", "5_keys");
        assertThat(result.encryption().asFound()).contains(SEQUENCE);
        assertThat(result.encryption().captures()).hasSize(1);
        assertThat(result.footer().badBlocks()).isZero();
    }

    @Test
    void run_withTheKeysAfterABackupWithoutThem_isAnotherCapture() throws IOException {
        EncryptedCluster encrypted = basic();
        EncryptedCluster.ring(bench, TdeSet.bundled("aes256"));
        BackupResult before = bench.run();
        EncryptedCluster.ring(bench, encrypted.set);

        BackupResult result = bench.run();

        assertThat(result.encryption().captures())
                .doesNotContainAnyElementsOf(before.encryption().captures());
        assertThat(shelf.file(result.header().label(), SEQUENCE).state()).isEqualTo(FileState.OPENED);
    }

    @Test
    void run_withoutDataChecksums_decryptsAndDoesNotClaimThatPagesAreRight() throws IOException {
        basic();
        bench.cluster.controlWithoutChecksums();

        BackupLabel label = bench.run().header().label();

        StoredFile file = shelf.file(label, SEQUENCE);
        assertThat(file.state()).isEqualTo(FileState.OPENED);
        assertThat(shelf.files(label).values()).allMatch(any -> any.checksums().equals(PageChecksums.NONE));
    }

    @Test
    void run_withoutDataChecksums_countsPagesWhoseHeadersMakeNoSense() throws IOException {
        EncryptedCluster encrypted = basic();
        bench.cluster.controlWithoutChecksums();
        byte[] pages = Arrays.copyOf(encrypted.set.file("rel/" + EncryptedCluster.SEQUENCE), 4 * PAGE);
        System.arraycopy(noise(1), 0, pages, 2 * PAGE, PAGE);
        bench.cluster.write(SEQUENCE, pages);
        bench.cluster.relation("base/1/1259", 0, 3);
        byte[] plain = Files.readAllBytes(bench.cluster.path("base/1/1259"));
        System.arraycopy(noise(1), 0, plain, PAGE, PAGE);
        bench.cluster.write("base/1/1259", plain);
        bench.cluster.write("base/5/16432", noise(2));

        BackupResult result = bench.run();

        BackupLabel label = result.header().label();
        assertThat(shelf.file(label, SEQUENCE).checksums())
                .isEqualTo(new PageChecksums(PageChecksums.State.FAILED, List.of(new PageSpan(2, 1)), List.of()));
        assertThat(shelf.file(label, "base/1/1259").checksums())
                .isEqualTo(new PageChecksums(PageChecksums.State.FAILED, List.of(new PageSpan(1, 1)), List.of()));
        assertThat(shelf.file(label, "base/5/16432").checksums())
                .isEqualTo(new PageChecksums(PageChecksums.State.FAILED, List.of(new PageSpan(0, 2)), List.of()));
        assertThat(result.footer().badBlocks()).isEqualTo(4);
    }

    @Test
    void unfinishedKeyRotation_isLeftOut() throws IOException {
        basic();
        bench.cluster.write("pg_tde/5_keys.r", new byte[17]);

        BackupLabel label = bench.run().header().label();

        assertThat(shelf.files(label)).containsKey("pg_tde/5_keys").doesNotContainKey("pg_tde/5_keys.r");
    }

    @Test
    void run_whereTheKeyOfARelationIsDamaged_takesTheOthersOpened_andNamesIt() throws IOException {
        EncryptedCluster encrypted = basic();
        byte[] keys = encrypted.set.keyFile("5_keys");
        int entry = (int) encrypted
                .set
                .relationKeys()
                .find(1663, EncryptedCluster.SEQUENCE)
                .orElseThrow()
                .offset();
        keys[entry + 70] ^= 1;
        bench.cluster.write("pg_tde/5_keys", keys);

        BackupResult result = bench.run();

        assertThat(shelf.file(result.header().label(), SEQUENCE).state()).isEqualTo(FileState.AS_FOUND);
        assertThat(result.encryption().asFound()).containsExactly(SEQUENCE);
        assertThat(result.encryption().opened()).isPositive();
        assertThat(result.encryption().faults())
                .singleElement()
                .satisfies(fault -> assertThat(fault)
                        .isInstanceOf(IntegrityFailed.class)
                        .hasMessageContaining("pg_tde/5_keys: the key of relation " + SEQUENCE + " is damaged"));
    }

    /** Nobody knows which relations have a key there. Everything that is not clearly unencrypted is stored as it is. */
    @Test
    void run_ofAClusterWithANewerPgTde_storesFilesEncryptedAndReportsIt() throws IOException {
        EncryptedCluster encrypted = basic();
        for (String file : List.of("5_keys", "wal_keys", "1663_keys")) {
            byte[] newer = encrypted.set.keyFile(file);
            newer[3] = 9;
            bench.cluster.write("pg_tde/" + file, newer);
        }

        BackupResult result = bench.run();

        StoredFile file = shelf.file(result.header().label(), SEQUENCE);
        assertThat(shelf.content(result.header().label(), file))
                .isEqualTo(encrypted.set.file("rel/" + EncryptedCluster.SEQUENCE));
        assertThat(file.state()).isEqualTo(FileState.AS_FOUND);
        assertThat(shelf.file(result.header().label(), "pg_wal/" + bench.cluster.lastSegment())
                        .state())
                .isEqualTo(FileState.AS_FOUND);
        assertThat(result.encryption().faults())
                .hasSize(3)
                .allSatisfy(fault -> assertThat(fault)
                        .isInstanceOf(NotInThisVersion.class)
                        .hasMessageContaining("version 9 is not known"));
        assertThat(result.footer().badBlocks()).isZero();
    }

    /** A key server that is away may come back. A key that was replaced under its old name will never decrypt anything. */
    @Test
    void run_withAWrongPrincipalKey_isAFault_andWithoutAnyItIsNone() throws IOException {
        EncryptedCluster encrypted = basic();
        byte[] wrong = encrypted.set.file("keyring.per");
        for (int key = 256; key < wrong.length; key += 292) {
            wrong[key] ^= 1;
        }
        Files.write(bench.keyRing, wrong);
        assertThat(bench.run().encryption().faults())
                .isNotEmpty()
                .allSatisfy(fault -> assertThat(fault).hasMessageContaining("is not the one that wrapped"));

        Files.write(bench.keyRing, new byte[0]);
        assertThat(bench.run().encryption().faults()).isEmpty();
    }

    @Test
    void plan_saysWhichPrincipalKeysAreNeeded() throws IOException {
        basic();

        BackupPlan plan = bench.backup().plan(bench.cluster.root());

        assertThat(plan.encryption().principals().get("5_keys").key()).isEqualTo("basic-default-2");
        assertThat(shelf.names()).isEmpty();
    }

    private EncryptedCluster basic() throws IOException {
        return EncryptedCluster.lay(bench, TdeSet.bundled("basic"));
    }

    private static byte[] plainPage(long block) {
        byte[] plain = new byte[PAGE];
        FakeCluster.header(plain, 0);
        int checksum = new PageChecksum(PAGE).of(plain, 0, block);
        plain[8] = (byte) checksum;
        plain[9] = (byte) (checksum >> 8);
        return plain;
    }

    private static byte[] noise(int pages) {
        byte[] noise = new byte[pages * PAGE];
        new Random(BackupBench.SEED).nextBytes(noise);
        return noise;
    }

    private static void closed(
            EncryptedCluster encrypted, ForkNumber fork, long block, byte[] plain, byte[] into, int page) {
        try (InternalKey key = encrypted.key(EncryptedCluster.SEQUENCE);
                RelationCipher cipher = new RelationCipher(key)) {
            cipher.encrypt(fork, block, ByteBuffer.wrap(plain), ByteBuffer.wrap(into, page * PAGE, PAGE));
        }
    }
}
