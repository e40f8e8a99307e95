package io.tidemark.pipeline.search.keys;

import static io.tidemark.pipeline.keys.Await.one;
import static io.tidemark.pipeline.search.keys.PlantedRepository.NODE;
import static io.tidemark.pipeline.search.keys.PlantedRepository.SYSTEM;
import static io.tidemark.pipeline.search.keys.PlantedRepository.segment;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.crypto.tde.TdeSet;
import io.tidemark.pipeline.keys.tde.PrincipalKeyUse;
import io.tidemark.pipeline.postgres.wal.WalFixtures;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.CaptureName;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.manifest.FileState;
import io.tidemark.pipeline.search.keys.AuditedSystem.Backup;
import io.tidemark.pipeline.search.keys.AuditedSystem.Capture;
import io.tidemark.pipeline.search.keys.AuditedSystem.Reading;
import io.tidemark.pipeline.search.keys.AuditedSystem.Stretch;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Finds out from a repository alone which principal keys its objects need, and what would be lost without one of them. */
final class KeyAuditTest {
    private static final TdeSet SET = TdeSet.bundled("aes256");
    private static final int SERVER_KEY = 0;
    private static final int DATABASE_KEY = 1;
    private static final Node STANDBY = new Node("db2-0a1b2c");
    private static final String EARLY = "2026-12-01T00:00:00Z";
    private static final String NOON = "2026-12-18T12:00:00Z";
    private static final String LATE = "2026-12-18T13:00:00Z";

    @TempDir
    Path directory;

    private PlantedRepository planted;

    @BeforeEach
    void open() {
        planted = new PlantedRepository(directory);
    }

    @AfterEach
    void close() {
        planted.close();
    }

    @Test
    void of_aClusterThatKeepsInternalKeys_needsNoPrincipalKey() {
        CaptureName capture = planted.capture(SET, NODE, EARLY, SERVER_KEY, DATABASE_KEY);
        BackupLabel label = planted.backup("20261201T020000Z-0a1b2c", 2, 3, capture, FileState.OPENED, FileState.PLAIN);
        planted.wal(2, NOON, "[]");
        planted.wal(3, LATE, "[]");
        planted.asFound(4, NODE, capture, LATE);

        AuditedSystem system = system();

        assertThat(system.needsPrincipalKeys()).isFalse();
        assertThat(system.captures()).allMatch(Capture::keepsKeys).hasSize(1);
        Backup backup = system.backups().get(0);
        assertThat(backup.label()).isEqualTo(label);
        assertThat(names(backup.principals())).containsExactly("fxaes256-default", "fxaes256-server");
        assertThat(backup.principals()).allMatch(key -> key.check() != null);
        assertThat(system.needed(backup)).isEmpty();
        assertThat(backup.opened()).isEqualTo(1);
        assertThat(system.wal()).extracting(Stretch::reading).containsExactly(Reading.PLAIN, Reading.KEPT_KEYS);
        assertThat(system.wal().get(0).from()).isEqualTo(NOON);
        assertThat(system.wal().get(0).to()).isEqualTo(LATE);
        assertThat(system.wal().get(0).segments()).isEqualTo(2);
    }

    @Test
    void of_aClusterThatKeepsNoInternalKeys_namesThePrincipalKeysThatFilesNeed() {
        CaptureName capture = planted.captureWithoutKeys(SET, EARLY);
        planted.backup("20261201T020000Z-0a1b2c", 2, 3, capture, FileState.OPENED);
        planted.backup("20261202T020000Z-0a1b2c", 2, 3, capture, FileState.PLAIN);

        AuditedSystem system = system();

        assertThat(names(system.needed(system.backups().get(0))))
                .as("of the database; the WAL of a server that ran is not a file of its backup")
                .containsExactly("fxaes256-default");
        assertThat(system.needed(system.backups().get(1))).isEmpty();
        assertThat(system.needsPrincipalKeys()).isTrue();
    }

    @Test
    void of_aCaptureWithOneOfTwoKeys_tellsWhichFilesAreLocked() {
        planted.capture(SET, NODE, EARLY, DATABASE_KEY);

        Capture capture = system().captures().get(0);

        assertThat(capture.problem()).isNull();
        assertThat(capture.locked()).containsExactly("wal_keys");
        assertThat(requireNonNull(capture.principals().get("5_keys")).check()).isNotNull();
    }

    @Test
    void of_walThatWasArchivedWithoutTheKms_makesTheBackupThatNeedsItDependOnTheKey() {
        CaptureName capture = planted.capture(SET, NODE, EARLY, DATABASE_KEY);
        planted.backup("20261201T020000Z-0a1b2c", 2, 3, capture, FileState.OPENED);
        planted.backup("20261202T020000Z-0a1b2c", 5, 5, capture, FileState.OPENED);
        planted.wal(2, NOON, "[]");
        planted.asFound(3, NODE, capture, NOON);
        planted.asFound(4, NODE, capture, LATE);
        planted.asFound(5, NODE, capture, LATE);
        planted.wal(5, LATE, "[]");

        AuditedSystem system = system();
        DestroyedKeyEffects server = DestroyedKeyEffects.of(system, new KeyName("lab:fxaes256-server"));

        assertThat(system.wal())
                .extracting(Stretch::reading)
                .as("the fifth is there in plain too")
                .containsExactly(Reading.PLAIN, Reading.PRINCIPAL_KEY, Reading.PLAIN);
        assertThat(server.isSafe()).isFalse();
        assertThat(server.wal()).singleElement().satisfies(stretch -> {
            assertThat(stretch.first()).isEqualTo(segment(3));
            assertThat(stretch.last()).isEqualTo(segment(4));
            assertThat(stretch.from()).isEqualTo(NOON);
            assertThat(stretch.to()).isEqualTo(LATE);
        });
        assertThat(server.backups())
                .extracting(Backup::label)
                .containsExactly(new BackupLabel("20261201T020000Z-0a1b2c"));
        assertThat(DestroyedKeyEffects.of(system, new KeyName("fxaes256-default"))
                        .backups())
                .isEmpty();
    }

    /** The later captures of the node have other WAL keys. */
    @Test
    void of_walOfANodeThatWasRebuilt_stillNeedsItsOldPrincipalKey() {
        CaptureName without = planted.capture(SET, NODE, EARLY, DATABASE_KEY);
        planted.asFound(3, NODE, without, EARLY);
        planted.capture(TdeSet.bundled("basic"), NODE, NOON, 0, 1, 2, 3);

        assertThat(system().wal()).extracting(Stretch::reading).containsExactly(Reading.PRINCIPAL_KEY);
        assertThat(DestroyedKeyEffects.of(system(), new KeyName("lab:fxaes256-server"))
                        .isSafe())
                .isFalse();
    }

    @Test
    void of_walWhoseKeysCameLater_needsNoPrincipalKeyAnyMore() {
        CaptureName without = planted.capture(SET, NODE, EARLY, DATABASE_KEY);
        planted.asFound(3, NODE, without, EARLY);
        planted.capture(SET, STANDBY, NOON, SERVER_KEY, DATABASE_KEY);
        assertThat(system().wal()).extracting(Stretch::reading).containsExactly(Reading.PRINCIPAL_KEY);

        planted.capture(SET, NODE, NOON, SERVER_KEY, DATABASE_KEY);

        assertThat(system().wal()).extracting(Stretch::reading).containsExactly(Reading.KEPT_KEYS);
    }

    @Test
    void of_aSegmentWhoseFactsDoNotTellAllChanges_readsTheWalItself() {
        planted.capture(TdeSet.bundled("basic"), NODE, EARLY, 0, 1, 2, 3);
        WalSegmentName rotations = WalSegmentName.parse("00000001000000000000000D");
        planted.wal(
                rotations,
                WalFixtures.basic(rotations.toString()),
                WalSegmentSize.MIN,
                NOON,
                "[{\"lsn\":\"0/DFFFE0\",\"cut\":true}]");

        assertThat(system().changes())
                .extracting(LoggedChange::key)
                .extracting(key -> key == null ? null : key.key())
                .contains("basic-server-2", "basic-default-2");
    }

    @Test
    void of_oneSegmentFromTwoServers_isListedForEitherKey() {
        CaptureName primary = planted.capture(SET, NODE, EARLY, DATABASE_KEY);
        CaptureName standby = planted.capture(TdeSet.bundled("basic"), STANDBY, EARLY);
        planted.asFound(3, NODE, primary, NOON);
        planted.asFound(3, STANDBY, standby, NOON);

        AuditedSystem system = system();

        assertThat(names(system.wal().get(0).keys())).containsExactly("fxaes256-server", "basic-server-2");
        assertThat(DestroyedKeyEffects.of(system, new KeyName("fxaes256-server"))
                        .wal())
                .hasSize(1);
        assertThat(DestroyedKeyEffects.of(system, new KeyName("basic-server-2")).wal())
                .hasSize(1);
    }

    @Test
    void destruction_ofAnOldKey_isNotSafeWhileRestoresNeedIt() {
        CaptureName before = planted.capture(SET, NODE, EARLY, SERVER_KEY, DATABASE_KEY);
        BackupLabel old = planted.backup("20261201T020000Z-0a1b2c", 2, 3, before, FileState.OPENED);
        planted.wal(
                3,
                EARLY,
                "[{\"lsn\":\"0/3000050\",\"what\":\"rotate-key\",\"database\":1664,\"provider\":-1,"
                        + "\"key\":\"fxbasic-server\"}]");
        planted.wal(
                7,
                EARLY,
                "[{\"lsn\":\"0/7000050\",\"what\":\"rotate-key\",\"database\":1664,\"provider\":-1,"
                        + "\"key\":\"basic-server-2\"}]");
        CaptureName after = planted.capture(TdeSet.bundled("basic"), NODE, NOON, 0, 1, 2, 3);
        BackupLabel young = planted.backup("20261218T120000Z-0a1b2c", 9, 9, after, FileState.OPENED);

        AuditedSystem system = system();
        DestroyedKeyEffects first = DestroyedKeyEffects.of(system, new KeyName("fxaes256-server"));
        DestroyedKeyEffects between = DestroyedKeyEffects.of(system, new KeyName("lab:fxbasic-server"));
        DestroyedKeyEffects present = DestroyedKeyEffects.of(system, new KeyName("basic-server-2"));

        assertThat(first.isSafe()).isFalse();
        assertThat(first.restores()).containsExactly(new DestroyedKeyEffects.Restore(old, null));
        assertThat(requireNonNull(first.lastChange()).lsn()).hasToString("0/7000050");
        assertThat(between.isSafe()).isFalse();
        assertThat(between.restores()).singleElement().satisfies(restore -> {
            assertThat(restore.backup()).isEqualTo(old);
            assertThat(requireNonNull(restore.from()).lsn()).hasToString("0/3000050");
        });
        assertThat(present.isSafe()).isFalse();
        assertThat(present.servers()).singleElement().satisfies(server -> {
            assertThat(server.node()).isEqualTo(NODE);
            assertThat(server.files()).containsExactly("wal_keys");
        });
        assertThat(present.restores())
                .extracting(DestroyedKeyEffects.Restore::backup)
                .containsExactly(old, young);
        assertThat(system.during(system.backups().get(0)))
                .extracting(change -> change.lsn().toString())
                .containsExactly("0/3000050");
        assertThat(DestroyedKeyEffects.of(system, new KeyName("never-heard-of")).isKnown())
                .isFalse();
    }

    @Test
    void destruction_ofAKeyThatWalChangesToAfterTheLastCapture_findsItInUse() {
        planted.capture(SET, NODE, EARLY, SERVER_KEY, DATABASE_KEY);
        planted.wal(
                3,
                NOON,
                "[{\"lsn\":\"0/3000050\",\"what\":\"rotate-key\",\"database\":5,\"provider\":-1,\"key\":\"K1\"},"
                        + "{\"lsn\":\"0/3000150\",\"what\":\"rotate-key\",\"database\":5,\"provider\":-1,\"key\":\"K2\"}]");

        AuditedSystem system = system();

        assertThat(DestroyedKeyEffects.of(system, new KeyName("lab:k2")).servers())
                .as("key rings do not regard case")
                .singleElement()
                .satisfies(server -> assertThat(server.files()).containsExactly("5_keys"));
        assertThat(DestroyedKeyEffects.of(system, new KeyName("K1")).isSafe()).isTrue();
    }

    /** The WAL was archived late, so the capture is newer than the changes in it. */
    @Test
    void destruction_ofTheKeyOfTheLastCapture_findsItInUse_despiteOlderWal() {
        planted.capture(SET, NODE, EARLY, SERVER_KEY, DATABASE_KEY);
        planted.wal(
                3,
                NOON,
                "[{\"lsn\":\"0/3000050\",\"what\":\"rotate-key\",\"database\":1664,\"provider\":-1,\"key\":\"older\"}]");

        assertThat(DestroyedKeyEffects.of(system(), new KeyName("fxaes256-server"))
                        .servers())
                .hasSize(1);
        assertThat(DestroyedKeyEffects.of(system(), new KeyName("older")).servers())
                .hasSize(1);
    }

    @Test
    void destruction_ofAKeyThatIsUsedThroughAnotherProvider_findsItInUse() {
        planted.capture(SET, NODE, EARLY, SERVER_KEY, DATABASE_KEY);
        planted.capture(TdeSet.bundled("basic"), NODE, NOON, 0, 1, 2, 3);
        planted.wal(
                3,
                LATE,
                "[{\"lsn\":\"0/3000050\",\"what\":\"rotate-key\",\"database\":1664,\"provider\":-7,"
                        + "\"key\":\"fxaes256-server\"}]");
        AuditedSystem system = system();
        KeyName byItsFirstProvider = new KeyName("lab:fxaes256-server");

        DestroyedKeyEffects destruction =
                DestroyedKeyEffects.of(system, byItsFirstProvider.lookedForIn(List.of(system)));

        assertThat(DestroyedKeyEffects.of(system, byItsFirstProvider).servers())
                .as("by the words alone")
                .isEmpty();
        assertThat(destruction.servers())
                .singleElement()
                .satisfies(server -> assertThat(server.files()).containsExactly("wal_keys"));
        assertThat(DestroyedKeyEffects.of(system, new KeyName("lab:fxaes256-default").lookedForIn(List.of(system)))
                        .servers())
                .isEmpty();
    }

    @Test
    void of_damagedObjects_isADoubtThatNamesThem() {
        CaptureName capture = planted.capture(SET, NODE, EARLY, SERVER_KEY, DATABASE_KEY);
        planted.asFound(4, NODE, capture, LATE);
        planted.backup("20261201T020000Z-0a1b2c", 2, 3, capture, FileState.OPENED);
        planted.wal(5, LATE, "[{\"lsn\":\"nowhere\"}]");
        String keys = ObjectNames.captureKeys(SYSTEM, NODE, capture).value();
        byte[] content = planted.store.content(keys);
        content[content.length / 2] ^= 1;
        planted.store.uproot(keys);
        planted.store.plant(keys, content);

        AuditedSystem system = system();

        assertThat(system.captures()).allMatch(damaged -> damaged.problem() != null);
        assertThat(system.wal()).extracting(Stretch::reading).containsExactly(Reading.UNKNOWN, Reading.PLAIN);
        assertThat(system.doubts())
                .hasSize(4)
                .anyMatch(doubt -> doubt.contains("tde-keys"))
                .anyMatch(doubt -> doubt.contains("backup 20261201T020000Z-0a1b2c needs capture"))
                .anyMatch(doubt -> doubt.contains(".tde.db1-0a1b2c."))
                .anyMatch(doubt -> doubt.contains(segment(5) + ": "));
    }

    @Test
    void of_aPlainCluster_readsNamesAlone() {
        planted.store.plant(ObjectNames.segment(SYSTEM, segment(4)).value(), new byte[10]);
        planted.store.plant(
                ObjectNames.manifest(SYSTEM, new BackupLabel("20261201T020000Z-0a1b2c"))
                        .value(),
                new byte[10]);

        AuditedSystem system = system();

        assertThat(system.hasKeys()).isFalse();
        assertThat(system.doubts()).as("no object was opened").isEmpty();
        assertThat(planted.brief()).isEmpty();
    }

    @Test
    void briefAndBackup_agreeWithTheFullAudit() {
        CaptureName capture = planted.captureWithoutKeys(SET, EARLY);
        BackupLabel label = planted.backup("20261201T020000Z-0a1b2c", 3, 4, capture, FileState.OPENED);
        for (int number = 1; number < 9; number++) {
            planted.wal(
                    number,
                    NOON,
                    "[{\"lsn\":\"0/" + number
                            + "000050\",\"what\":\"add-key\",\"database\":5,\"provider\":-1,\"key\":\"K\"}]");
        }
        planted.asFound(9, NODE, capture, LATE);
        Backup whole = system().backups().get(0);

        assertThat(planted.brief()).hasSize(1);
        AuditedSystem brief = planted.brief().get(0);
        AuditedSystem alone = one(new KeyAudit().backup(planted.repository, label));

        assertThat(brief.backups().get(0).needs()).isEqualTo(whole.needs()).hasSize(1);
        assertThat(brief.backups().get(0).opened()).isEqualTo(-1);
        assertThat(brief.wal())
                .singleElement()
                .satisfies(stretch -> assertThat(names(stretch.keys())).containsExactly("fxaes256-server"));
        assertThat(alone.backups()).containsExactly(whole);
        assertThat(alone.wal()).singleElement().satisfies(stretch -> {
            assertThat(stretch.first()).isEqualTo(segment(3));
            assertThat(stretch.last()).isEqualTo(segment(4));
        });
        assertThat(alone.during(whole)).isEqualTo(system().during(whole)).hasSize(2);
    }

    private AuditedSystem system() {
        List<AuditedSystem> systems = planted.audit();
        assertThat(systems).hasSize(1);
        return systems.get(0);
    }

    private static List<String> names(List<PrincipalKeyUse> keys) {
        return keys.stream().map(PrincipalKeyUse::key).toList();
    }

    @Test
    void brief_withTheIndex_hasTheSameAnswer_andNoticesInternalKeysThatAreGone() {
        for (int day = 10; day < 20; day++) {
            planted.capture(TdeSet.bundled("aes256"), new Node("db" + day), "2026-12-" + day + "T00:00:00Z", 0, 1);
        }
        List<AuditedSystem> without = planted.brief();

        new KeyAudit().updateIndex(planted.repository, PlantedRepository.SYSTEM, Instant.EPOCH);

        assertThat(new CaptureIndex(planted.repository, PlantedRepository.SYSTEM, 0)
                        .captured()
                        .all())
                .as("without reading a capture")
                .hasSize(10);
        assertThat(planted.brief()).isEqualTo(without);
        planted.store.names().stream()
                .filter(name -> name.contains("/tde-keys/db13/"))
                .forEach(planted.store::uproot);
        assertThat(planted.brief().get(0).captures())
                .filteredOn(capture -> !capture.keepsKeys())
                .singleElement()
                .matches(capture -> capture.node().name().equals("db13"));
    }
}
