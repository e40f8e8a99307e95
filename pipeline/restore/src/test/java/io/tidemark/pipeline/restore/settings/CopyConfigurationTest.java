package io.tidemark.pipeline.restore.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.restore.request.ServerSetting;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Settings of the origin that a copy does not take over. */
final class CopyConfigurationTest {
    private static final List<String> NONE = List.of();

    private static CopyConfiguration ofCopy(String loaded, List<String> files, List<ServerSetting> planned) {
        return CopyConfiguration.of(loaded, files, planned, Path.of("/srv/copy"));
    }

    @Test
    void dataDirectoryThatIsTheCopysOwn_needsNoNote() {
        assertThat(ofCopy(null, List.of("data_directory = '/srv/copy'"), List.of())
                        .notes())
                .isEmpty();
    }

    @Test
    void onlyKnownLibraries_areLoaded_andTheOthersAreNamed() {
        CopyConfiguration copy = ofCopy(
                null,
                List.of(
                        "shared_preload_libraries = 'old'\n",
                        "Shared_Preload_Libraries = 'pg_tde, \"$libdir/pg_cron\",pgaudit , spock.so, our_worker'  # restart\n"),
                List.of());

        assertThat(copy.settings()).containsExactly(new ServerSetting("shared_preload_libraries", "pg_tde, pgaudit"));
        assertThat(copy.notes()).singleElement().asString().contains("pg_cron, spock, our_worker");
        assertThat(copy.adoptionNote())
                .contains("max_logical_replication_workers")
                .contains("shared_preload_libraries");
    }

    /**
     * Included files are not read, so the list of libraries that the origin had loaded is more reliable than the line in the
     * file.
     */
    @Test
    void librariesThatTheOriginHadLoaded_overrideTheLineInTheConfiguration() {
        CopyConfiguration copy =
                ofCopy("timescaledb,pg_cron", List.of("shared_preload_libraries = 'timescaledb'"), List.of());

        assertThat(copy.settings()).containsExactly(new ServerSetting("shared_preload_libraries", "timescaledb"));
    }

    /**
     * On Debian, the configuration is not in the backup. A list from the origin could name a library that this host does not
     * have.
     */
    @Test
    void configurationThatIsNotInTheBackup_isLeftToTheUser() {
        CopyConfiguration copy = ofCopy("pg_cron", NONE, List.of());

        assertThat(copy.settings()).isEmpty();
        assertThat(copy.notes()).singleElement().asString().contains("remove it from");
        assertThat(ofCopy("pgaudit", NONE, List.of()).notes()).isEmpty();
    }

    @Test
    void librariesThatTheRestoreSets_loseTheirJobRunnersToo() {
        List<ServerSetting> planned = List.of(
                new ServerSetting("archive_mode", "off"),
                new ServerSetting("shared_preload_libraries", "pg_tde,pg_partman_bgw"));

        assertThat(ofCopy("pg_tde,pg_partman_bgw", NONE, planned).over(planned))
                .containsExactly(
                        new ServerSetting("archive_mode", "off"),
                        new ServerSetting("shared_preload_libraries", "pg_tde"));
    }

    @Test
    void logsAndPidFileAtAbsolutePlaces_areTheOrigins() {
        CopyConfiguration copy = ofCopy(null, List.of("""
                        log_directory = '/var/log/postgresql'
                        external_pid_file = '/run/postgresql/17-main.pid'
                        data_directory '/srv/it''s'
                        #log_directory = 'log'
                        """), List.of());

        assertThat(copy.settings())
                .containsExactly(
                        new ServerSetting("log_directory", "log"),
                        new ServerSetting("external_pid_file", "postmaster.external.pid"));
        assertThat(copy.notes()).singleElement().asString().contains("data_directory = '/srv/it's'");
        assertThat(ofCopy(null, List.of("log_directory = 'pg_log'"), List.of()).settings())
                .isEmpty();
    }
}
