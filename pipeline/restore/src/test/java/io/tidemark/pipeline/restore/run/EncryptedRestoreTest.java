package io.tidemark.pipeline.restore.run;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.crypto.tde.TdeSet;
import io.tidemark.crypto.tde.keys.InternalKey;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.crypto.tde.keys.ProviderFile.FileOptions;
import io.tidemark.crypto.tde.keys.ProviderFile.Provider;
import io.tidemark.crypto.tde.keys.RelationKeyFile;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.keys.tde.KeyOpening;
import io.tidemark.pipeline.keys.tde.OpenedFiles;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.keys.tde.replay.ReplayRewrite;
import io.tidemark.pipeline.repository.catalog.manifest.FileState;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Capture;
import io.tidemark.pipeline.repository.catalog.manifest.PageSpan;
import io.tidemark.pipeline.repository.catalog.testing.Backups;
import io.tidemark.pipeline.repository.catalog.testing.TestBackup;
import io.tidemark.pipeline.repository.catalog.testing.Wal;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.restore.plan.PlanReport;
import io.tidemark.pipeline.restore.plan.PlanText;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.restore.request.KeyChoice;
import io.tidemark.pipeline.restore.request.Note;
import io.tidemark.pipeline.restore.tde.KeySources;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Clusters that pg_tde encrypts are restored encrypted: under the same principal key, under another one, or without one. */
final class EncryptedRestoreTest {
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
    void relations_comeBackByteForByte_underTheOriginsKeys(TdeSet set) throws IOException {
        TdeOrigin origin = bench.stored(set, TdeOrigin.Keys.KEPT);

        bench.restored(TdeOrigin.sources(origin.ring(), Map.of()), KeyChoice.ORIGINS);

        bench.assertRelations(origin);
        TdeFiles there = bench.keyFiles();
        for (String name : origin.files().names()) {
            if (!name.equals(TdeFiles.WAL_KEYS)) {
                assertThat(there.content(name))
                        .as(name)
                        .isEqualTo(origin.files().content(name));
            }
        }
        assertThat(there.names()).isEqualTo(origin.files().names());
    }

    @ParameterizedTest
    @MethodSource("sets")
    void anotherPrincipalKey_wrapsTheSameInternalKeys_withoutTheOldProvider(TdeSet set) throws IOException {
        TdeOrigin origin = bench.stored(set, TdeOrigin.Keys.KEPT);
        Path ring = bench.otherRing();

        bench.restored(TdeOrigin.sources(null, Map.of("box", ring)), TdeBench.OTHER);

        bench.assertRelations(origin);
        TdeFiles there = bench.keyFiles();
        Map<String, PrincipalKeyHeader> origins = new TreeMap<>(origin.files().headers());
        origins.putIfAbsent("1663_keys", requireNonNull(origins.get("5_keys")));
        there.headers().forEach((file, header) -> {
            assertThat(header.info().name()).as(file).isEqualTo("clone");
            assertThat(there.provider(header.info()).orElseThrow().options().fields())
                    .containsEntry("path", ring.toString());
            assertThat(header.version()).isEqualTo(origins.get(file).version());
        });
        assertThat(there.headers().keySet()).isEqualTo(origins.keySet());
        try (OpenedFiles now = openedWith(ring, there);
                OpenedFiles then = origin.opened()) {
            assertThat(now.closed()).isEmpty();
            assertThat(now.keys().relations()).isEqualTo(then.keys().relations());
            for (RelFileLocator relation : then.keys().relations()) {
                assertSame(
                        now.keys().relation(relation).orElseThrow(),
                        then.keys().relation(relation).orElseThrow());
            }
        }
    }

    /**
     * A database can get its first principal key in the WAL. If its record cannot be rewritten because a segment ends within
     * it, the database uses the default key.
     */
    @Test
    void anotherPrincipalKey_isTheDefaultKeyToo_whereTheOriginHasNone() {
        TdeOrigin origin = new TdeOrigin(TdeSet.bundled("basic"), scratch);
        TdeFiles files = origin.files(Map.of("1663_keys", new byte[0]));
        Capture capture = origin.captured(bench.repository, files, 1, TdeOrigin.Keys.KEPT);
        bench.store(origin.backedUp(TestBackup.ofDirectory(TdeBench.STOPPED), capture));
        Path ring = bench.otherRing();

        bench.restored(TdeOrigin.sources(null, Map.of("box", ring)), TdeBench.OTHER);

        TdeFiles there = bench.keyFiles();
        PrincipalKeyHeader header = there.headers().get("1663_keys");
        assertThat(header.info().name()).isEqualTo("clone");
        assertThat(header.info().database()).isEqualTo(PrincipalKeyHeader.Info.DEFAULT);
        assertThat(header.version())
                .isEqualTo(origin.files().headers().get("5_keys").version());
        try (OpenedFiles now = openedWith(ring, there)) {
            assertThat(now.closed()).isEmpty();
        }
    }

    /**
     * When pg_tde replays the record of a new provider, it writes the provider to the same place in the file as on the origin,
     * and overwrites what lies there.
     */
    @Test
    void providersThatTheOriginAddsLater_haveTheirPlaceBesideTheCopysOwn() throws IOException {
        TdeOrigin origin = bench.stored(TdeSet.bundled("basic"), TdeOrigin.Keys.KEPT);
        Path ring = bench.otherRing();
        ProviderFile before = origin.files().providers(1664).orElseThrow();
        Provider added = new Provider(before.unusedGlobalId(), "later", new FileOptions("/srv/later.per"));
        ProviderFile after = before.with(added);

        bench.restored(TdeOrigin.sources(null, Map.of("box", ring)), TdeBench.OTHER);
        Path file = bench.target().resolve("pg_tde/1664_providers");
        byte[] replayed = Files.readAllBytes(file);
        int place = after.place(added);
        assertThat(ReplayRewrite.read(bench.target()).orElseThrow().mayWriteProvider(1664, place))
                .isTrue();
        System.arraycopy(after.content(), place, replayed, place, ProviderFile.RECORD_BYTES);
        Files.write(file, replayed);

        TdeFiles there = bench.keyFiles();
        assertThat(there.providers(1664).orElseThrow().provider(added.id())).contains(added);
        try (OpenedFiles now = openedWith(ring, there)) {
            assertThat(now.closed()).isEmpty();
        }
        assertThat(there.provider(there.headers().get("5_keys").info())
                        .orElseThrow()
                        .name())
                .isEqualTo("box");
    }

    @Test
    void principalKey_thatCannotBeHad_isRefusedAndTheWaysOutAreNamed() {
        bench.stored(TdeSet.bundled("basic"), TdeOrigin.Keys.KEPT);

        assertThatThrownBy(() -> bench.plan(TdeOrigin.sources(null, Map.of()), KeyChoice.ORIGINS))
                .isInstanceOfSatisfying(
                        KeysFailed.class,
                        failed -> assertThat(failed.hint().orElseThrow()).contains("--principal-key", "--plain-wal"))
                .hasMessageContaining("WAL cannot be encrypted")
                .hasMessageContaining("/nowhere/keyring.per");
        assertThat(bench.target()).doesNotExist();
    }

    @Test
    void principalKey_thatWasRenewedUnderItsName_isToldFromAnAbsentOne() throws IOException {
        bench.stored(TdeSet.bundled("basic"), TdeOrigin.Keys.KEPT);
        Path ring = TdeOrigin.ring(scratch.resolve("renewed.per"), TdeBench.record("basic-server-2", new byte[16]));

        assertThatThrownBy(() -> bench.plan(TdeOrigin.sources(ring, Map.of()), KeyChoice.ORIGINS))
                .isInstanceOfSatisfying(
                        KeysFailed.class, failed -> assertThat(failed.reason()).isEqualTo(Reason.WRONG));
    }

    @Test
    void internalKeys_thatWereNotKept_areOpenedWithThePrincipalKeyOrMissed() throws IOException {
        TdeOrigin origin = bench.stored(TdeSet.bundled("aes256"), TdeOrigin.Keys.LEFT_OUT);
        Map<String, Path> box = Map.of("box", bench.otherRing());

        assertThatThrownBy(() -> bench.plan(TdeOrigin.sources(null, box), TdeBench.OTHER))
                .isInstanceOf(KeysFailed.class)
                .hasMessageContaining("are not kept in the repository")
                .hasMessageContaining("/nowhere/keyring.per");
        bench.restored(TdeOrigin.sources(origin.ring(), box), TdeBench.OTHER);

        bench.assertRelations(origin);
    }

    @Test
    void copyUnderAnotherPrincipalKey_isSaidToListTheOriginsProvidersStill() throws IOException {
        TdeOrigin origin = bench.stored(TdeSet.bundled("basic"), TdeOrigin.Keys.KEPT);
        KeySources sources = TdeOrigin.sources(origin.ring(), Map.of("box", bench.otherRing()));

        assertThat(String.join(
                        "\n", Note.texts(bench.plan(sources, TdeBench.OTHER).notes())))
                .contains("still lists the origin's key providers", "pg_tde_delete_global_key_provider");
        assertThat(String.join(
                        "\n", Note.texts(bench.plan(sources, KeyChoice.ORIGINS).notes())))
                .doesNotContain("still lists");
    }

    @Test
    void capture_thatIsMissing_isNamed() {
        TdeOrigin origin = bench.stored(TdeSet.bundled("basic"), TdeOrigin.Keys.KEPT);
        bench.repository.store().names().stream()
                .filter(name -> name.contains("/tde/"))
                .toList()
                .forEach(bench.repository.store()::uproot);

        assertThatThrownBy(() -> bench.plan(TdeOrigin.sources(origin.ring(), Map.of()), KeyChoice.ORIGINS))
                .isInstanceOf(IntegrityFailed.class)
                .hasMessageContaining("capture 20261127T0130");
    }

    @Test
    void interruptedRestore_thatIsRunAgain_hasOneRangeAndNothingOfTheFirst() throws IOException {
        TdeOrigin origin = bench.stored(TdeSet.bundled("basic"), TdeOrigin.Keys.KEPT);
        Path ring = bench.otherRing();
        KeySources sources = TdeOrigin.sources(origin.ring(), Map.of("box", ring));
        Path control = bench.target().resolve("global").resolve("pg_control");
        RestorePlan first = bench.plan(sources, TdeBench.OTHER);
        // somebody else puts a file there, and the restore ends before its last step
        Progress meddling = new Progress() {
            @Override
            public void expect(long bytes) {}

            @Override
            public void advance(long bytes) {
                try {
                    Files.write(control, new byte[1]);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        };
        assertThatThrownBy(() -> TdeBench.restore(sources).run(first, List.of(), meddling, anew -> {}))
                .isInstanceOf(RefusedForSafety.class);
        Files.delete(control);

        bench.restored(sources, KeyChoice.ORIGINS);

        bench.assertRelations(origin);
        TdeFiles there = bench.keyFiles();
        assertThat(there.walKeys().orElseThrow().entries()).hasSize(1);
        assertThat(there.content("5_keys")).isEqualTo(origin.files().content("5_keys"));
    }

    /** Without a key, the server would treat the relation as a plain one when it replays its last records. */
    @Test
    void relation_thatWasDroppedWhileTheBackupRan_keepsItsKey() throws IOException {
        TdeSet set = TdeSet.bundled("basic");
        TdeOrigin origin = new TdeOrigin(set, scratch);
        Capture before = origin.captured(bench.repository, TdeOrigin.Keys.KEPT);
        TdeFiles later = origin.files(Map.of("5_keys", Arrays.copyOf(set.keyFile("5_keys"), PrincipalKeyHeader.BYTES)));
        Capture after = origin.captured(bench.repository, later, 2, TdeOrigin.Keys.KEPT);
        origin.backedUp(TestBackup.ofDirectory(TdeBench.STOPPED), before)
                .capture(after)
                .store(bench.repository);
        bench.repository.wal(1, 3, 5);

        bench.restored(TdeOrigin.sources(origin.ring(), Map.of()), KeyChoice.ORIGINS);

        bench.assertRelations(origin);
        RelationKeyFile keys = bench.keyFiles().relationKeys(5).orElseThrow();
        assertThat(keys.find(1663, 16445)).isPresent();
        assertThat(keys.header().orElseThrow().content())
                .isEqualTo(Arrays.copyOf(set.keyFile("5_keys"), PrincipalKeyHeader.BYTES));
    }

    @Test
    void relation_thatIsStoredAsFound_isWrittenAsItIs() throws IOException {
        TdeSet set = TdeSet.bundled("basic");
        TdeOrigin origin = new TdeOrigin(set, scratch);
        Capture capture = origin.captured(bench.repository, TdeOrigin.Keys.KEPT);
        origin.backedUp(TestBackup.ofDirectory(TdeBench.STOPPED), capture)
                .file(
                        "base/5/16445",
                        origin.relationFile("16445"),
                        TdeOrigin.relation("16445"),
                        FileState.AS_FOUND,
                        null,
                        List.of(),
                        8192)
                .store(bench.repository);
        bench.repository.wal(1, 3, 5);

        bench.restored(TdeOrigin.sources(null, Map.of("box", bench.otherRing())), TdeBench.OTHER);

        bench.assertRelations(origin);
    }

    /** A backup ends well with such a file only if its own WAL removes the file. */
    @Test
    void relationWhoseKeyTheBackupNeverSaw_doesNotPreventNewInternalKeys() {
        TdeOrigin origin = new TdeOrigin(TdeSet.bundled("basic"), scratch);
        Capture capture = origin.captured(bench.repository, TdeOrigin.Keys.KEPT);
        byte[] pages = origin.relationFile("16445");
        bench.store(origin.backedUp(TestBackup.ofDirectory(TdeBench.STOPPED), capture)
                .file("base/5/99999", pages, TdeOrigin.relation("99999"), FileState.AS_FOUND, null, List.of(), 8192));

        bench.restored(TdeOrigin.sources(null, Map.of("box", bench.otherRing())), TdeBench.OTHER.withNewInternalKeys());

        assertThat(bench.target().resolve("base/5/99999")).hasBinaryContent(pages);
        assertThat(bench.keyFiles().relationKeys(5).orElseThrow().find(1663, 99_999))
                .as("replay must not write it unencrypted")
                .isPresent();
    }

    /** If the key file had an entry that cannot be decrypted, the server would stop in the middle of its recovery. */
    @Test
    void relation_whoseKeyWasDamaged_isLeftWithoutOne_andTheOthersComeBack() throws IOException {
        TdeSet set = TdeSet.bundled("basic");
        TdeOrigin origin = new TdeOrigin(set, scratch);
        byte[] keys = set.keyFile("5_keys");
        keys[(int) set.relationKeys().find(1663, 16445).orElseThrow().offset() + 70] ^= 1;
        Capture capture =
                origin.captured(bench.repository, origin.files(Map.of("5_keys", keys)), 1, TdeOrigin.Keys.KEPT);
        origin.backedUp(TestBackup.ofDirectory(TdeBench.STOPPED), capture)
                .file(
                        "base/5/16445",
                        origin.relationFile("16445"),
                        TdeOrigin.relation("16445"),
                        FileState.AS_FOUND,
                        null,
                        List.of(),
                        8192)
                .store(bench.repository);
        bench.repository.wal(1, 3, 5);
        Path ring = bench.otherRing();

        bench.restored(TdeOrigin.sources(null, Map.of("box", ring)), TdeBench.OTHER);

        bench.assertRelations(origin);
        RelationKeyFile there = bench.keyFiles().relationKeys(5).orElseThrow();
        assertThat(there.find(1663, 16445)).isEmpty();
        assertThat(there.entries()).hasSize(set.relationKeys().entries().size() - 1);
        try (OpenedFiles now = openedWith(ring, bench.keyFiles())) {
            assertThat(now.damage()).isEmpty();
        }
    }

    @Test
    void layoutThatDeclaresRowsAsZeros_leavesNothingUnencrypted() {
        TdeSet set = TdeSet.bundled("basic");
        TdeOrigin origin = new TdeOrigin(set, scratch);
        Capture capture = origin.captured(bench.repository, TdeOrigin.Keys.KEPT);
        origin.backedUp(TestBackup.ofDirectory(TdeBench.STOPPED), capture)
                .file(
                        "base/5/16445",
                        RandomContent.random(8192, 1),
                        TdeOrigin.relation("16445"),
                        FileState.OPENED,
                        capture,
                        List.of(new PageSpan(0, 1)),
                        8192)
                .store(bench.repository);
        bench.repository.wal(1, 3, 5);

        assertThatThrownBy(() -> bench.restored(TdeOrigin.sources(origin.ring(), Map.of()), KeyChoice.ORIGINS))
                .isInstanceOf(IntegrityFailed.class)
                .hasMessageContaining("is recorded as an unencrypted page of zeros");
        assertThat(bench.target().resolve("global/pg_control")).doesNotExist();
    }

    @Test
    void configurationWithoutTheLibrary_isWarnedAbout_inThePlanAndBeforeTheServerIsStarted() {
        TdeOrigin origin = new TdeOrigin(TdeSet.bundled("basic"), scratch);
        Capture capture = origin.captured(bench.repository, TdeOrigin.Keys.KEPT);
        KeySources sources = TdeOrigin.sources(origin.ring(), Map.of());
        TestBackup backup = origin.backedUp(TestBackup.ofDirectory(TdeBench.STOPPED), capture)
                .file(
                        "postgresql.conf",
                        "#shared_preload_libraries = 'pg_tde'\nshared_preload_libraries = 'auto_explain'\n");
        backup.store(bench.repository);
        bench.repository.wal(1, 3, 5);

        RestorePlan plan = bench.plan(sources, KeyChoice.ORIGINS);
        assertThat(Note.texts(plan.notes()))
                .anyMatch(note -> note.contains("WITHOUT pg_tde") && note.contains("auto_explain"));
        assertThat(Note.texts(TdeBench.run(plan, sources).remarks()))
                .anyMatch(remark -> remark.contains("WITHOUT pg_tde"));
    }

    /** On Debian, the configuration lies outside of the data directory. On a new host it is as it was installed. */
    @Test
    void configurationThatLiesElsewhere_getsTheLibrariesOfTheOrigin() throws IOException {
        TdeOrigin origin = new TdeOrigin(TdeSet.bundled("basic"), scratch);
        Capture capture = origin.captured(bench.repository, TdeOrigin.Keys.KEPT);
        bench.store(origin.backedUp(
                TestBackup.ofDirectory(Backups.withLibraries(TdeBench.STOPPED, "pg_tde, pgaudit")), capture));
        KeySources sources = TdeOrigin.sources(origin.ring(), Map.of());

        RestorePlan plan = bench.plan(sources, KeyChoice.ORIGINS);
        TdeBench.run(plan, sources);

        assertThat(Note.texts(plan.notes()))
                .anyMatch(note -> note.startsWith("shared_preload_libraries is set in postgresql.auto.conf"))
                .noneMatch(note -> note.contains("must have pg_tde"));
        assertThat(bench.target().resolve("postgresql.auto.conf"))
                .content()
                .contains("shared_preload_libraries = 'pg_tde, pgaudit'\n");
    }

    @Test
    void filesOfAProviderThatAreNotHere_areNamed() {
        TdeOrigin origin = bench.stored(TdeSet.bundled("basic"), TdeOrigin.Keys.KEPT);

        List<String> remarks = Note.texts(bench.restored(TdeOrigin.sources(origin.ring(), Map.of()), KeyChoice.ORIGINS)
                .remarks());

        assertThat(remarks).anyMatch(remark -> remark.contains("/srv/tidemark-fixtures/basic.keyring"));
    }

    /** The server asks for each principal key that a header names. */
    @Test
    void plan_saysWhatIsEncryptedAndUnderWhichKeys() {
        TdeOrigin origin = bench.stored(TdeSet.bundled("basic"), TdeOrigin.Keys.KEPT);

        RestorePlan plan = bench.plan(TdeOrigin.sources(origin.ring(), Map.of()), KeyChoice.ORIGINS);

        assertThat(String.join("\n", PlanText.lines(plan, ZoneOffset.UTC)))
                .contains("4 encrypted relations; replayed WAL encrypted, under a range of its own; key files TDE v4,"
                        + " WEK v2")
                .contains("principal key \"basic-server-2\"", "for 1663_keys, 5_keys");
        assertThat(JsonParser.parseString(Json.of(PlanReport.of(plan)))
                        .getAsJsonObject()
                        .getAsJsonObject("tde")
                        .toString())
                .contains("\"relations\":4", "\"wal\":\"encrypted\"", "\"available\":true");
    }

    /** The server asks for this key in the middle of its recovery, and stops if the key is missing. */
    @Test
    void keyThatTheWalChangesTo_isRefusedIfItIsMissing_unlessTheUserInsists() {
        TdeOrigin origin = new TdeOrigin(TdeSet.bundled("basic"), scratch);
        Capture capture = origin.captured(bench.repository, TdeOrigin.Keys.KEPT);
        bench.repository.walWith(
                Wal.segment(1, 4),
                facts -> facts.with(
                        "tdeRecords",
                        JsonParser.parseString("[{\"lsn\":\"0/4000050\",\"what\":\"rotate-key\",\"database\":1664,"
                                + "\"provider\":-1,\"key\":\"of next year\"}]")));
        bench.repository.wal(1, 3, 3).wal(1, 5, 5);
        origin.backedUp(TestBackup.ofDirectory(TdeBench.STOPPED), capture).store(bench.repository);

        KeySources sources = TdeOrigin.sources(origin.ring(), Map.of());

        assertThatThrownBy(() -> bench.plan(sources, KeyChoice.ORIGINS))
                .isInstanceOf(KeysFailed.class)
                .hasMessageContaining("\"of next year\"");
        RestorePlan plan = bench.plan(sources, KeyChoice.ORIGINS.with(KeyChoice.Origins.MAY_BE_MISSING));

        assertThat(PlanText.lines(plan, ZoneOffset.UTC))
                .anyMatch(line -> line.contains("principal key \"of next year\"")
                        && line.contains("for WAL from 0/4000050 on: MISSING"));
        assertThat(Note.texts(plan.notes()))
                .anyMatch(note -> note.startsWith("WARNING: principal key \"of next year\""));
    }

    /** The version of pg_tde on this host is known only when the server starts. */
    @Test
    void versionOfPgTdeThatReadsTheKeyFiles_isNamed() {
        TdeOrigin origin = bench.stored(TdeSet.bundled("basic"), TdeOrigin.Keys.KEPT);

        assertThat(Note.texts(bench.plan(TdeOrigin.sources(origin.ring(), Map.of()), KeyChoice.ORIGINS)
                        .notes()))
                .anyMatch(note -> note.contains("of pg_tde 2.2: an older pg_tde refuses to start"))
                .noneMatch(note -> note.contains("older than pg_tde 2.2"));
    }

    @Test
    void providerThatPgTdeCannotUse_isRefusedByName() throws IOException {
        bench.stored(TdeSet.bundled("basic"), TdeOrigin.Keys.KEPT);
        Path keyFile = TdeOrigin.ring(scratch.resolve("box.key"), RandomContent.random(32, 5));

        assertThatThrownBy(() -> bench.plan(TdeOrigin.sources(null, Map.of("box", keyFile)), TdeBench.OTHER))
                .isInstanceOf(UsageError.class)
                .hasMessageContaining("\"box\" cannot be one of pg_tde's")
                .hasMessageContaining("is not a key ring");
    }

    @Test
    void keyFiles_areForTheServerAlone() throws IOException {
        TdeOrigin origin = bench.stored(TdeSet.bundled("basic"), TdeOrigin.Keys.KEPT);

        bench.restored(TdeOrigin.sources(origin.ring(), Map.of()), KeyChoice.ORIGINS);

        assertThat(PosixFilePermissions.toString(
                        Files.getPosixFilePermissions(bench.target().resolve("pg_tde"))))
                .isEqualTo("rwx------");
        assertThat(PosixFilePermissions.toString(
                        Files.getPosixFilePermissions(bench.target().resolve("pg_tde/wal_keys"))))
                .isEqualTo("rw-------");
    }

    /** A member of the server's group takes the backups, and must read the key files for that. */
    @Test
    void keyFilesOfAClusterThatItsGroupMayRead_areReadableByThatGroup() throws IOException {
        TdeOrigin origin = new TdeOrigin(TdeSet.bundled("basic"), scratch);
        Capture capture = origin.captured(bench.repository, TdeOrigin.Keys.KEPT);
        bench.store(
                origin.backedUp(TestBackup.ofDirectory(Backups.withDirectoryMode(TdeBench.STOPPED, 0750)), capture));

        bench.restored(TdeOrigin.sources(origin.ring(), Map.of()), KeyChoice.ORIGINS);

        for (String file : List.of("pg_tde/wal_keys", "pg_tde/5_keys", "postgresql.auto.conf", "recovery.signal")) {
            assertThat(PosixFilePermissions.toString(
                            Files.getPosixFilePermissions(bench.target().resolve(file))))
                    .as(file)
                    .isEqualTo("rw-r-----");
        }
    }

    private static OpenedFiles openedWith(Path ring, TdeFiles files) {
        return TdeOrigin.one(new KeyOpening(TdeOrigin.keysIn(ring)).open(files, TdeFiles.Scope.FULL));
    }

    private static void assertSame(InternalKey one, InternalKey other) {
        assertThat(one.key().matches(other.key())).isTrue();
        assertThat(one.baseIv()).isEqualTo(other.baseIv());
    }
}
