package io.tidemark.pipeline.restore.replace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.testing.Backups;
import io.tidemark.pipeline.repository.catalog.testing.TestBackup;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.pipeline.repository.catalog.testing.Wal;
import io.tidemark.pipeline.restore.request.Destination.Onto;
import io.tidemark.pipeline.restore.request.OldCluster;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.run.PresentCluster;
import io.tidemark.pipeline.restore.run.Requests;
import io.tidemark.pipeline.restore.run.Running;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** What a restore does with the links and files of the cluster that it replaces, and with signs of its server. */
@ParameterizedClass
@EnumSource(
        value = Onto.class,
        names = {"STOPPED_CLUSTER", "RENAMED_CLUSTER"})
final class OldDirectoryTest {
    private static final Header STOPPED =
            Backups.header("20261127T020000Z-0a1b2c", 1, "0/3000028", "0/30000A0", "2026-11-27T02:00:00Z");

    private final TestRepository repository = new TestRepository();
    private final Onto onto;

    @TempDir
    private Path scratch;

    private Path data;

    OldDirectoryTest(Onto onto) {
        this.onto = onto;
    }

    @BeforeEach
    void cluster() throws IOException {
        scratch = scratch.toRealPath();
        data = scratch.resolve("data");
        Files.createDirectories(data.resolve("pg_wal"));
        PresentCluster.control(data, Backups.SYSTEM, PresentCluster.IN_PRODUCTION);
        repository.wal(1, 3, 4);
    }

    @AfterEach
    void wipe() {
        repository.keyring().close();
    }

    private RestoreRequest request() {
        return Requests.withOnto(PresentCluster.sameCluster(data, Map.of()), onto);
    }

    private void restore(RestoreRequest request) {
        Running.run(Running.plan(repository, request));
    }

    @Test
    void linksToTheConfiguration_areThereAfterwards_andTheirTargetsAreNotWritten() throws IOException {
        TestBackup.ofDirectory(STOPPED)
                .file("pg_hba.conf", "of the backup")
                .directory("conf.d")
                .directory("log")
                .file("log/old.log", "of the backup")
                .store(repository);
        Path etc = Files.createDirectory(scratch.resolve("etc"));
        Files.createDirectory(data.resolve("conf.d"));
        for (String name : List.of("postgresql.conf", "pg_hba.conf", "conf.d/more.conf")) {
            Files.createSymbolicLink(
                    data.resolve(name), Files.writeString(etc.resolve(name.replace('/', '-')), "of today"));
        }
        Files.createSymbolicLink(data.resolve("log"), Path.of("../etc"));

        restore(request());

        for (String name : List.of("postgresql.conf", "pg_hba.conf", "conf.d/more.conf")) {
            assertThat(data.resolve(name)).isSymbolicLink().hasContent("of today");
        }
        assertThat(data.resolve("log").toRealPath()).isEqualTo(etc);
        assertThat(etc.resolve("old.log")).doesNotExist();
    }

    @Test
    void filesThatAreNotPostgresOwn_areNotLost() throws IOException {
        TestBackup.ofDirectory(STOPPED).store(repository);
        Files.writeString(data.resolve("server.key"), "newer than the backup");
        Files.writeString(Files.createDirectory(data.resolve("pg_wal/saved")).resolve("by hand"), "x");

        restore(request());

        Path kept = keptIn();
        assertThat(kept.resolve("server.key")).exists();
        assertThat(kept.resolve("pg_wal/saved/by hand")).exists();
    }

    @Test
    void directoryThatTheBackupHasEmpty_keepsItsFiles_unlessTheServerReadsThem() throws IOException {
        TestBackup.ofDirectory(STOPPED)
                .directory("conf.d")
                .directory("log")
                .directory("pg_stat_tmp")
                .store(repository);
        List<String> ofServer = List.of("conf.d/later.conf", "pg_stat_tmp/texts.stat");
        write("log/2026/monday.log", ofServer.get(0), ofServer.get(1));

        restore(request());

        assertThat(keptIn().resolve("log/2026/monday.log")).hasContent("of today");
        ofServer.forEach(name -> assertThat(data.resolve(name)).doesNotExist());
    }

    @Test
    void excludedPaths_stay_alsoIfTheBackupIsOlderThanTheSetting() throws IOException {
        TestBackup.ofDirectory(STOPPED)
                .directory("dumps")
                .file("dumps/schema.sql", "of the backup")
                .directory("log")
                .file("log/monday.log", "of the backup")
                .file("notes", "of the backup")
                .store(repository);
        List<String> names = List.of("dumps/nightly.sql", "log/monday.log", "log/tuesday.log", "notes");
        write(names.toArray(String[]::new));
        write("dumps/schema.sql");

        restore(request().keeping(List.of("dumps/nightly.sql", "log", "notes", "absent")));

        names.forEach(name -> assertThat(keptIn().resolve(name)).hasContent("of today"));
        assertThat(data.resolve("dumps/schema.sql")).hasContent("of the backup");
    }

    private void write(String... names) throws IOException {
        for (String name : names) {
            Files.createDirectories(data.resolve(name).getParent());
            Files.writeString(data.resolve(name), "of today");
        }
    }

    private Path keptIn() {
        return onto == Onto.STOPPED_CLUSTER ? data : scratch.resolve("data.old-20261127T080000Z");
    }

    @Test
    void tablespaceThatIsNewerThanTheBackup_isSetAside_soThatRecoveryCanCreateIt() throws IOException {
        TestBackup.ofDirectory(STOPPED).store(repository);
        Path space = scratch.resolve("space");
        Files.writeString(
                Files.createDirectories(space.resolve("PG_17_202406281")).resolve("rows"), "x");
        Files.createSymbolicLink(
                Files.createDirectory(data.resolve("pg_tblspc")).resolve("16400"), space);

        restore(request());

        assertThat(space.resolve("PG_17_202406281")).doesNotExist();
        assertThat(space.resolve("old-20261127T080000Z/PG_17_202406281/rows")).exists();
    }

    @Test
    void pidFileOfAProcessThatIsNotVisible_isRefused_unlessTheUserKnowsBetter() throws IOException {
        TestBackup.ofDirectory(STOPPED).store(repository);
        Files.writeString(
                data.resolve("postmaster.pid"),
                "4194303\n/var/lib/postgresql/data\n1795000000\n5432\n\n*\n 7777777 7777777\nready\n");

        assertThatThrownBy(() -> restore(request()))
                .isInstanceOf(RefusedForSafety.class)
                .hasMessageContaining("another container");
        assertThat(data.resolve("postmaster.pid")).exists();
        restore(Requests.withOld(request(), new OldCluster(null, Set.of(OldCluster.Consent.ASSUME_STOPPED))));

        assertThat(data.resolve("recovery.signal")).exists();
    }

    @Test
    void segmentThatTheBackupHasToo_isTakenFromTheOldCluster_whichHasWrittenMoreOfIt() throws IOException {
        TestRepository withoutWal = new TestRepository();
        try (var keyring = withoutWal.keyring()) {
            TestBackup.ofDirectory(Backups.header(
                            "20261127T020000Z-0a1b2c", 1, "0/3000028", "0/3000040", "2026-11-27T02:00:00Z"))
                    .file("pg_wal/" + Wal.segment(1, 3), new byte[16 << 20])
                    .store(withoutWal);
            PresentCluster.segment(data, 1, 3);
            byte[] longer = Files.readAllBytes(PresentCluster.wal(data, 1, 3));

            Running.run(Running.plan(withoutWal, request()));

            assertThat(Arrays.equals(Files.readAllBytes(PresentCluster.wal(data, 1, 3)), longer))
                    .isTrue();
        }
    }
}
