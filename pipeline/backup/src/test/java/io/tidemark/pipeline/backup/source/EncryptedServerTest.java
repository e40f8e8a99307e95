package io.tidemark.pipeline.backup.source;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.postgres.ForkNumber;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.crypto.tde.TdeSet;
import io.tidemark.crypto.tde.keys.InternalKey;
import io.tidemark.crypto.tde.keys.KeyRing;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.RelationKeyFile;
import io.tidemark.crypto.tde.relation.RelationCipher;
import io.tidemark.pipeline.backup.request.BackupEvent;
import io.tidemark.pipeline.backup.request.BackupResult;
import io.tidemark.pipeline.base.config.BackupDefaults;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.keys.tde.CaptureReader;
import io.tidemark.pipeline.keys.tde.InternalKeys;
import io.tidemark.pipeline.keys.tde.TdeDirectory;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.keys.tde.TdeFiles.Scope;
import io.tidemark.pipeline.keys.tde.TdeSource;
import io.tidemark.pipeline.postgres.BaseBackupCommand.ServerVerification;
import io.tidemark.pipeline.postgres.BaseBackupMessage;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.repository.catalog.expiry.RunningBackups;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.FileState;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Capture;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.catalog.manifest.PageChecksums;
import io.tidemark.pipeline.repository.catalog.manifest.PageSpan;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ForwardingStore;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.testing.Fault;
import io.tidemark.sinks.testing.FaultyStore;
import io.tidemark.sinks.testing.MemoryStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Backups of a running server that pg_tde encrypts, while relations and keys come and go. */
@Tag("slow")
final class EncryptedServerTest {
    private static final String SEQUENCE = "base/5/" + EncryptedCluster.SEQUENCE;
    private static final PostgresFailed DENIED =
            new PostgresFailed("permission denied for function pg_ls_dir", "grant it", "42501", List.of(), null);

    private final Queue<EventKind> events = new ConcurrentLinkedQueue<>();
    private BackupBench bench;
    private ServedCluster served;
    private Shelf shelf;
    private EncryptedCluster encrypted;

    @BeforeEach
    void open(@TempDir Path scratch) throws IOException {
        bench = new BackupBench(scratch);
        bench.events = event -> events.add(event.kind());
        served = new ServedCluster(bench.cluster);
        served.set("pg_tde.wal_encrypt", "off");
        shelf = bench.shelf();
        encrypted = EncryptedCluster.lay(bench, TdeSet.bundled("basic"));
        bench.archiveWal(shelf);
    }

    @AfterEach
    void close() {
        bench.close();
    }

    /** The server would check the checksums of encrypted pages. Tidemark checks the decrypted ones. */
    @Test
    void run_storesDecryptedPages_whichEncryptToWhatTheServerSent() throws IOException {
        BackupResult result = run();

        BackupLabel label = result.header().label();
        for (StoredFile file : shelf.files(label).values()) {
            if (!file.path().equals(ServerManifest.PATH)) {
                assertThat(EncryptedCluster.closedAgain(shelf, label, file))
                        .as(file.path().toString())
                        .isEqualTo(Files.readAllBytes(
                                bench.cluster.path(file.path().toString())));
            }
        }
        StoredFile file = shelf.file(label, SEQUENCE);
        assertThat(file.state()).isEqualTo(FileState.OPENED);
        assertThat(file.checksums()).isEqualTo(PageChecksums.VERIFIED);
        assertThat(result.encryption().captures()).hasSize(1);
        assertThat(served.verification).isEqualTo(ServerVerification.OFF);
    }

    @ParameterizedTest
    @EnumSource(
            value = BackupKind.class,
            names = {"FULL", "INCREMENTAL"})
    void run_thatIsRefusedAfterTheSearchForAParent_hasWrittenNothing(BackupKind kind) {
        bench.wanted = kind;
        List<String> before = shelf.names();

        assertThatThrownBy(() -> bench.online(served)
                        .run(server -> Mono.delay(Duration.ofMillis(500))
                                .then(Mono.error(new IntegrityFailed("another system")))))
                .hasMessage("another system");

        assertThat(shelf.names()).isEqualTo(before);
    }

    @Test
    void run_whoseKeyFilesAreRefused_storesNoPack_andLetsOtherBackupsBegin() {
        bench.archiveWal(bench.shelf(
                "far",
                new ForwardingStore(new MemoryStore()) {
                    @Override
                    public Mono<PutOutcome> putIfAbsent(ObjectName name, ObjectBody body) {
                        return name.value().contains("/tde/")
                                ? announced().then(Mono.error(new AccessRefused("denied", null)))
                                : super.putIfAbsent(name, body);
                    }
                },
                Requirement.REQUIRED));

        assertThatThrownBy(this::run).hasMessageContaining("denied");

        assertThat(shelf.names()).noneMatch(name -> name.contains("/pack/") || name.endsWith("/manifest"));
        assertThat(running().collectList().block()).isEmpty();
    }

    private Mono<?> announced() {
        return running().next().repeatWhenEmpty(3000, looks -> looks.delayElements(Duration.ofMillis(10)));
    }

    private Flux<RunningBackups.SignOfLife> running() {
        return RunningBackups.alive(shelf.objects(), shelf.system, BackupBench.NOW);
    }

    @Test
    void run_withAnOptionalRepositoryThatRefusesAllWrites_isStillIncremental_andSaysSoOnce() {
        served.position = ServedCluster.STOP;
        BackupLabel first = run().header().label();
        bench.shelf(
                "far",
                FaultyStore.of(new MemoryStore(), Fault.put().fails(new AccessRefused("denied", null))),
                Requirement.OPTIONAL);

        assertThat(run().header().parent()).isEqualTo(first);
        assertThat(events).containsOnlyOnce(BackupEvent.REPOSITORY_DROPPED);
    }

    /** Page digests are made of decrypted pages, so they do not depend on the way of reading or on the key. */
    @ParameterizedTest
    @EnumSource(
            value = BackupDefaults.Reading.class,
            names = {"FILES", "CONNECTION"})
    void secondBackup_buildsOnTheFirst_andEncryptsToTheSameFiles(BackupDefaults.Reading reading) throws IOException {
        bench.dataDirectory = bench.cluster.root();
        bench.reading = reading;
        served.time = Instant.now().plus(Duration.ofDays(1));
        served.position = ServedCluster.STOP;
        BackupResult full = run();

        BackupResult next = run();

        BackupLabel label = next.header().label();
        assertThat(next.header().parent()).isEqualTo(full.header().label());
        StoredFile file = shelf.file(label, SEQUENCE);
        assertThat(file.layout())
                .isEqualTo(shelf.file(full.header().label(), SEQUENCE).layout());
        assertThat(file.state()).isEqualTo(FileState.OPENED);
        assertThat(shelf.manifest(label)).contains(Objects.requireNonNull(file.tdeKey()));
        assertThat(EncryptedCluster.closedAgain(shelf, label, file))
                .isEqualTo(Files.readAllBytes(bench.cluster.path(SEQUENCE)));
    }

    /** A server that is restored without these libraries destroys relations that it does not know to be encrypted. */
    @Test
    void theServersLibraries_areInTheManifest() {
        served.set("shared_preload_libraries", "pg_tde,auto_explain");

        BackupLabel label = run().header().label();

        assertThat(shelf.manifest(label).get(0))
                .isInstanceOfSatisfying(
                        ManifestLine.Header.class,
                        header -> assertThat(header.libraries()).isEqualTo("pg_tde,auto_explain"));
    }

    /**
     * Half of the page was written when it was read. Because the page is encrypted, other tools cannot see its LSN and call it
     * damaged.
     */
    @Test
    void tornPageOfAnEncryptedRelation_isLeftToReplay_andADamagedOneIsBad() throws IOException {
        int page = FakeCluster.PAGE;
        byte[] before = new byte[3 * page];
        byte[] after = new byte[3 * page];
        try (InternalKey key = encrypted.key(EncryptedCluster.SEQUENCE);
                RelationCipher cipher = new RelationCipher(key)) {
            ByteBuffer first = ByteBuffer.wrap(Files.readAllBytes(bench.cluster.path(SEQUENCE)));
            byte[] plain = new byte[page];
            cipher.decrypt(ForkNumber.MAIN, 0, first, ByteBuffer.wrap(plain));
            for (int block = 0; block < 3; block++) {
                cipher.encrypt(ForkNumber.MAIN, block, version(plain, 1, "0/1000000"), at(before, block));
                cipher.encrypt(ForkNumber.MAIN, block, version(plain, 2, "0/1100100"), at(after, block));
            }
            System.arraycopy(first.array(), 0, before, 0, page);
        }
        System.arraycopy(after, page, before, page, page / 2);
        bench.cluster.write(SEQUENCE, before);

        BackupResult result = run();

        StoredFile file = shelf.file(result.header().label(), SEQUENCE);
        assertThat(file.checksums().torn()).containsExactly(new PageSpan(1, 1));
        assertThat(file.checksums().bad()).containsExactly(new PageSpan(2, 1));
        assertThat(EncryptedCluster.closedAgain(shelf, result.header().label(), file))
                .isEqualTo(before);
    }

    /** Neither checksum nor LSN can be read, because the first half is still zeros, and decrypting zeros gives noise. */
    @Test
    void aNewPageOfAnEncryptedRelation_ofWhichOnlyTheSecondHalfIsWritten_isTorn() throws IOException {
        int page = FakeCluster.PAGE;
        byte[] content = new byte[2 * page];
        try (InternalKey key = encrypted.key(EncryptedCluster.SEQUENCE);
                RelationCipher cipher = new RelationCipher(key)) {
            ByteBuffer first = ByteBuffer.wrap(Files.readAllBytes(bench.cluster.path(SEQUENCE)));
            byte[] plain = new byte[page];
            cipher.decrypt(ForkNumber.MAIN, 0, first, ByteBuffer.wrap(plain));
            cipher.encrypt(ForkNumber.MAIN, 1, version(plain, 1, "0/1100100"), at(content, 1));
            System.arraycopy(first.array(), 0, content, 0, page);
        }
        Arrays.fill(content, page, page + page / 2, (byte) 0);
        bench.cluster.write(SEQUENCE, content);
        Shelf other = bench.shelf("second", new MemoryStore(), Requirement.REQUIRED);
        MadeWal wal = MadeWal.from(Lsn.parse("0/1100000"));
        wal.change(new RelFileLocator(1663, 5, EncryptedCluster.SEQUENCE), 1, MadeWal.Change.MADE_ANEW);
        served.stop = wal.backupEnd(ServedCluster.START);
        bench.archiveWal(other, wal);

        StoredFile file = shelf.file(run().header().label(), SEQUENCE);

        assertThat(file.checksums().torn()).containsExactly(new PageSpan(1, 1));
        assertThat(file.checksums().bad()).isEmpty();
    }

    private static ByteBuffer at(byte[] pages, int block) {
        return ByteBuffer.wrap(pages, block * FakeCluster.PAGE, FakeCluster.PAGE);
    }

    /** Returns the page with other rows and the old checksum. */
    private static ByteBuffer version(byte[] page, int rows, String lsn) {
        byte[] other = page.clone();
        Arrays.fill(other, FakeCluster.PAGE - 64, FakeCluster.PAGE, (byte) rows);
        ByteBuffer.wrap(other).order(ByteOrder.LITTLE_ENDIAN).putInt(4, (int)
                Lsn.parse(lsn).value());
        return ByteBuffer.wrap(other);
    }

    @Test
    void relationCreatedAfterKeysWereRead_isDecryptedWithItsOwnKey() {
        served.keys = new Seen(without(EncryptedCluster.SEQUENCE), whole());

        BackupResult result = run();

        StoredFile file = shelf.file(result.header().label(), SEQUENCE);
        assertThat(file.state()).isEqualTo(FileState.OPENED);
        assertThat(result.encryption().captures()).hasSize(2);
        assertThat(file.tdeKey()).isEqualTo(result.encryption().captures().get(1));
    }

    @Test
    void relationDroppedAfterKeysWereRead_isDecryptedWithItsOldKey() {
        served.keys = new Seen(whole(), without(EncryptedCluster.SEQUENCE));

        BackupResult result = run();

        assertThat(shelf.file(result.header().label(), SEQUENCE).state()).isEqualTo(FileState.OPENED);
        assertThat(result.encryption().captures()).hasSize(2);
    }

    /** The backup may have read files of the database. The next backup stores the same key files without these keys. */
    @Test
    void databaseDroppedDuringABackup_hasItsKeysInThatBackup_andNotInTheNext() throws IOException {
        TdeFiles dropped = whole().withDropped(Set.of(5L));
        served.keys = new Seen(without(EncryptedCluster.SEQUENCE), dropped);

        BackupResult during = run();

        assertThat(shelf.file(during.header().label(), SEQUENCE).state()).isEqualTo(FileState.OPENED);

        for (String file : encrypted.set.names("rel")) {
            Files.delete(bench.cluster.path("base/5/" + file));
        }

        assertThat(run().encryption().principals()).containsKey("wal_keys").doesNotContainKey("5_keys");
    }

    /** Percona forbids this during backups, because old key files may then need a principal key that nobody has any more. */
    @Test
    void principalKeyChangedDuringABackup_leavesABackupThatEitherKeyDecrypts() throws IOException {
        byte[] next = Arrays.copyOf("the key of next year".getBytes(US_ASCII), 32);
        served.keys = new Seen(whole(), rotated("next", next));
        served.messages = sent -> sent.doOnNext(message -> {
            if (message instanceof BaseBackupMessage.Ended) {
                ringOf("next", next);
            }
        });

        BackupResult result = run();

        StoredFile file = shelf.file(result.header().label(), SEQUENCE);
        assertThat(file.state()).isEqualTo(FileState.OPENED);
        assertThat(EncryptedCluster.closedAgain(shelf, result.header().label(), file))
                .isEqualTo(Files.readAllBytes(bench.cluster.path(SEQUENCE)));
        assertThat(result.encryption().principals().get("5_keys").key()).isEqualTo("next");
        assertThat(result.encryption().captures()).hasSize(2);
        Capture last = result.encryption().captures().get(1);
        try (InternalKeys keys = requireNonNull(new CaptureReader(shelf.objects(), shelf.system)
                .keys(last.node(), last.capture())
                .block())) {
            assertThat(keys.relations()).contains(new RelFileLocator(1663, 5, EncryptedCluster.SEQUENCE));
        }
    }

    /** Returns the server's key files after a change of the database's principal key. */
    private TdeFiles rotated(String name, byte[] key) {
        RelationKeyFile before = encrypted.set.relationKeys();
        PrincipalKeyHeader header = before.header().orElseThrow();
        SecureRandom random = new SecureRandom();
        Map<String, byte[]> files = new HashMap<>();
        for (String file : encrypted.set.names("pg_tde")) {
            files.put(file, encrypted.set.keyFile(file));
        }
        List<RelationKeyFile.RelationKey> keys = new ArrayList<>();
        try (SecretBytes then = encrypted.set.principalKey(header);
                SecretBytes now = SecretBytes.copyOf(key)) {
            before.entries()
                    .forEach(entry -> keys.add(new RelationKeyFile.RelationKey(
                            entry.tablespace(), entry.relation(), before.unwrap(entry, then))));
            PrincipalKeyHeader.Info info =
                    new PrincipalKeyHeader.Info(5, header.info().provider(), name, BackupBench.NOW);
            PrincipalKeyHeader signed = PrincipalKeyHeader.signed(header.version(), info, now, random);
            files.put("5_keys", RelationKeyFile.of(signed, keys, now, random).content());
        } finally {
            keys.forEach(one -> one.key().close());
        }
        return TdeFiles.of(files, BackupBench.NOW.plusSeconds(1));
    }

    /** Writes the key file of the provider with one more key. */
    private void ringOf(String name, byte[] key) {
        try (SecretBytes secret = SecretBytes.copyOf(key)) {
            Files.write(bench.keyRing, KeyRing.record(name, secret), StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void run_ofAFileWhoseRelationIsGone_keepsItAsFound() {
        served.keys = new Seen(without(EncryptedCluster.SEQUENCE)).gone(SEQUENCE);

        BackupResult result = run();

        assertThat(shelf.file(result.header().label(), SEQUENCE).state()).isEqualTo(FileState.AS_FOUND);
        assertThat(result.encryption().asFound()).containsExactly(SEQUENCE);
        assertThat(events).contains(BackupEvent.KEY_MISSING);
    }

    /** The pages of such a file are noise to the backup, and no record of the WAL has their images. */
    @Test
    void run_ofRelationsInATablespaceThatAreGone_findsOnlyTheRealDamage() throws IOException {
        served.tablespace(16_600, bench.scratch("space"));
        String space = "pg_tblspc/16600/" + FakeCluster.TABLESPACE_DIRECTORY + "/5/";
        Seen keys = new Seen(whole());
        for (String gone : List.of("17001", "17001_fsm", "17001_vm", "17002")) {
            // The last file has several chunks.
            bench.cluster.write(space + gone, recordedPages(gone.equals("17002") ? 130 : 1));
            keys.gone(space + gone);
        }
        served.keys = keys;
        byte[] damaged = Files.readAllBytes(bench.cluster.path(space + "17000"));
        damaged[FakeCluster.PAGE + 4000] ^= 1;
        bench.cluster.write(space + "17000", damaged);
        bench.cluster.write(space + "17000_vm", recordedPages(1));

        BackupResult result = run();

        assertThat(events).contains(BackupEvent.KEY_MISSING);
        assertThat(result.badFiles())
                .extracting(BackupResult.BadFile::path)
                .containsExactly(space + "17000", space + "17000_vm");
        assertThat(result.footer().badBlocks()).isEqualTo(2);
        assertThat(shelf.file(result.header().label(), space + "17002").checksums())
                .isEqualTo(PageChecksums.NONE);
    }

    /** Returns copies of a page that pg_tde has encrypted. */
    private byte[] recordedPages(int count) {
        ByteBuffer pages = ByteBuffer.allocate(count * FakeCluster.PAGE);
        byte[] page = encrypted.set.file("rel/" + EncryptedCluster.SEQUENCE);
        while (pages.hasRemaining()) {
            pages.put(page);
        }
        return pages.array();
    }

    @Test
    void run_ofARelationThatIsThereAndHasNoKey_isNotPublished() {
        served.keys = new Seen(without(EncryptedCluster.SEQUENCE));

        assertThatThrownBy(this::run)
                .isInstanceOf(KeysFailed.class)
                .hasMessageContaining(SEQUENCE)
                .hasMessageContaining("no key for relation 1663/5/16445");
        assertThat(shelf.manifests()).isEmpty();
    }

    /**
     * Without data checksums, which is the default of PostgreSQL 17, and with unencrypted WAL, this is the only file with keys.
     */
    @ParameterizedTest
    @ValueSource(strings = {"", "keys_version"})
    void aServerWhoseOnlyKeyFileIsMissing_isNotPublished(String left) throws IOException {
        served.set("data_checksums", "off");
        bench.cluster.controlWithoutChecksums();
        // Without the library, only the files show that there was a key.
        served.set("pg_tde.wal_encrypt", left.isEmpty() ? "off" : "");
        served.keys = new Seen(TdeFiles.of(left.isEmpty() ? Map.of() : Map.of(left, new byte[8]), BackupBench.NOW));

        assertThatThrownBy(this::run)
                .isInstanceOf(KeysFailed.class)
                .hasMessageContaining("pg_tde has no key for them")
                .hasMessageContaining("base/5/");
        assertThat(shelf.manifests()).isEmpty();
    }

    @Test
    void run_whereTheKeyServerIsBackWhenFilesAreRead_decryptsThem() throws IOException {
        EncryptedCluster.ring(bench, TdeSet.bundled("aes256"));
        served.messages = sent -> sent.doOnSubscribe(begun -> repairRing());

        BackupResult result = run();

        assertThat(result.encryption().asFoundCount()).isZero();
        assertThat(shelf.file(result.header().label(), SEQUENCE).state()).isEqualTo(FileState.OPENED);
        assertThat(events).contains(BackupEvent.KEYS_CLOSED).doesNotContain(BackupEvent.KEYS_STILL_CLOSED);
    }

    @Test
    void run_whereTheKeyServerIsBackAtTheEnd_keepsTheKeysOfFilesStoredEncrypted() throws IOException {
        EncryptedCluster.ring(bench, TdeSet.bundled("aes256"));
        // With small messages, only a few files are read ahead, and many come after the last relation.
        served.messageBytes = 512;
        served.messages = sent -> sent.doOnNext(message -> {
            if (message instanceof BaseBackupMessage.Ended) {
                repairRing();
            }
        });

        BackupResult result = run();

        assertThat(shelf.file(result.header().label(), SEQUENCE).state()).isEqualTo(FileState.AS_FOUND);
        assertThat(result.encryption().closed()).isEmpty();
        Capture last = result.encryption().captures().get(1);
        try (InternalKeys keys = requireNonNull(new CaptureReader(shelf.objects(), shelf.system)
                .keys(last.node(), last.capture())
                .block())) {
            assertThat(keys.relations()).isNotEmpty();
        }
    }

    @Test
    void run_whereTheKeyServerStaysAway_reportsItAtTheEnd() throws IOException {
        EncryptedCluster.ring(bench, TdeSet.bundled("aes256"));

        BackupResult result = run();

        assertThat(result.encryption().captures()).hasSize(1);
        assertThat(result.encryption().closed()).containsKeys("wal_keys", "5_keys");
        assertThat(events).contains(BackupEvent.KEYS_STILL_CLOSED);
    }

    @Test
    void run_afterReadingKeysHasFailed_readsThemAgain() {
        TdeFiles files = whole();
        AtomicInteger looks = new AtomicInteger();
        served.keys = scope -> looks.getAndIncrement() == 0
                ? Mono.error(new PostgresFailed("the key files changed at each of 20 readings"))
                : Mono.just(files);

        BackupResult result = run();

        assertThat(shelf.file(result.header().label(), SEQUENCE).state()).isEqualTo(FileState.OPENED);
    }

    @Test
    void run_whereTheKeysCannotBeReadAndWalIsEncrypted_failsBeforeItBegins() {
        served.set("pg_tde.wal_encrypt", "on");
        served.keys = scope -> Mono.error(DENIED);

        assertThatThrownBy(this::run).isInstanceOf(PostgresFailed.class).hasMessageContaining("permission denied");
        assertThat(shelf.names()).noneMatch(name -> name.contains("/backup/"));
    }

    @Test
    void run_whereTheKeysCannotBeRead_failsAtTheFirstFileThatNeedsThem() {
        served.keys = scope -> Mono.error(DENIED);

        assertThatThrownBy(this::run)
                .isInstanceOf(PostgresFailed.class)
                .hasMessageContaining("base/5/")
                .hasMessageContaining("permission denied");
        assertThat(shelf.manifests()).isEmpty();
    }

    @Test
    void run_whereKeysCannotBeReadAndOnlyKeyFilesShowThem_fails() {
        served.set("pg_tde.wal_encrypt", "");
        served.keys = scope -> Mono.error(DENIED);

        assertThatThrownBy(this::run).isInstanceOf(PostgresFailed.class).hasMessageContaining("pg_tde/");
        assertThat(shelf.manifests()).isEmpty();
    }

    @Test
    void run_ofAPlainServerWhoseFilesMayNotBeRead_reportsADamagedRelationAsOne() throws IOException {
        for (String file : encrypted.set.names("pg_tde")) {
            Files.delete(bench.cluster.path("pg_tde/" + file));
        }
        for (String file : encrypted.set.names("rel")) {
            Files.delete(bench.cluster.path("base/5/" + file));
        }
        bench.cluster.write("base/5/20000", bench.cluster.bytes(FakeCluster.PAGE));
        served.set("pg_tde.wal_encrypt", "");
        served.keys = scope -> Mono.error(DENIED);

        BackupResult result = run();

        assertThat(shelf.file(result.header().label(), "base/5/20000").checksums())
                .isEqualTo(new PageChecksums(PageChecksums.State.FAILED, List.of(new PageSpan(0, 1)), List.of()));
    }

    @Test
    void run_ofAServerThatHasNotLoadedPgTde_asksForKeysOnlyWhenAFileNeedsThem() {
        served.set("pg_tde.wal_encrypt", "");

        BackupResult result = run();

        assertThat(shelf.file(result.header().label(), SEQUENCE).state()).isEqualTo(FileState.OPENED);
    }

    @Test
    void plan_saysWhichPrincipalKeysAreNeeded() {
        OnlineBackup.Plan plan = bench.online(served).plan();

        assertThat(plan.encryption().principals().get("wal_keys").key()).isEqualTo("basic-server-2");
    }

    private BackupResult run() {
        return bench.online(served).run(system -> Mono.empty());
    }

    private void repairRing() {
        try {
            EncryptedCluster.ring(bench, encrypted.set);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private TdeFiles whole() {
        return TdeDirectory.read(bench.cluster.root(), Scope.FULL);
    }

    /** Returns the key files before the relation was created, or after it was dropped: its entry is zeros. */
    private TdeFiles without(long relation) {
        Map<String, byte[]> files = new HashMap<>();
        for (String name : encrypted.set.names("pg_tde")) {
            files.put(name, encrypted.set.keyFile(name));
        }
        int offset = (int)
                encrypted.set.relationKeys().find(1663, relation).orElseThrow().offset();
        Arrays.fill(files.get("5_keys"), offset, offset + 96, (byte) 0);
        return TdeFiles.of(files, BackupBench.NOW);
    }

    /** Key files that change with each reading. The last ones stay. */
    private static final class Seen implements TdeSource {
        private final Queue<TdeFiles> looks;
        private final Set<String> gone = new HashSet<>();

        Seen(TdeFiles... looks) {
            this.looks = new ConcurrentLinkedQueue<>(List.of(looks));
        }

        Seen gone(String file) {
            gone.add(file);
            return this;
        }

        @Override
        public Mono<TdeFiles> read(Scope scope) {
            return Mono.fromSupplier(() -> looks.size() > 1 ? looks.remove() : looks.element());
        }

        @Override
        public Mono<Boolean> hasContent(FilePath file) {
            return Mono.just(!gone.contains(file.toString()));
        }
    }
}
