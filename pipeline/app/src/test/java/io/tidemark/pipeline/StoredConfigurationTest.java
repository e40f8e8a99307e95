package io.tidemark.pipeline;

import static io.tidemark.pipeline.RecordedCluster.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import io.tidemark.pipeline.postgres.startup.ServerConfiguration;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A backup of a recorded cluster stores the configuration outside of its data directory, and restores put it back. */
@Tag("slow")
final class StoredConfigurationTest {
    @TempDir
    private Path directory;

    private RecordedCluster cluster;
    private Path etc;
    private Path site;
    private Path copy;

    @BeforeEach
    void stop() throws IOException {
        cluster = new RecordedCluster(directory).at("keys");
        etc = directory.resolve("etc/main");
        // The launcher always chooses UTF-8 for the names of files, but a test has the locale of its build.
        site = directory.resolve(
                "UTF-8".equals(System.getProperty("sun.jnu.encoding"))
                        ? "elsewhere/größer site.conf"
                        : "elsewhere/our site.conf");
        copy = directory.resolve("copy");
        put(site, "work_mem = 7MB\n");
    }

    private static void put(Path file, String text) throws IOException {
        write(file, text.getBytes(StandardCharsets.UTF_8));
    }

    private void keepOutside() throws IOException {
        put(
                etc.resolve("postgresql.conf"),
                Files.readString(cluster.data.resolve("postgresql.conf")) + """
                data_directory = '%s'
                hba_file = '%s/pg_hba.conf'
                ssl = on
                ssl_key_file = '%2$s/server.key'
                ssl_cert_file = '%2$s/server.crt'
                include_dir 'conf.d'\r
                include '%s'
                """.formatted(cluster.data, etc, site));
        Files.delete(cluster.data.resolve("postgresql.conf"));
        put(etc.resolve("conf.d/jobs.conf"), "log_directory = '/var/log/origin'\nmax_connections = 500\n");
        put(etc.resolve("pg_hba.conf"), "local all @admins peer # @nobody\n");
        put(etc.resolve("admins"), "alice\n");
        put(etc.resolve("pg_ident.conf"), "");
        put(etc.resolve("server.key"), "private");
        put(etc.resolve("server.crt"), "public");
        put(cluster.data.resolve("postmaster.opts"), "postgres \"-c\" \"config_file=" + etc + "/postgresql.conf\"\n");
        cluster.set("cluster.prod.backup.config-files.0=" + etc.resolve("server.crt"));
        cluster.set("cluster.prod.backup.config-files.1=" + etc.resolve("absent"));
        assertThat(cluster.backup().said()).containsOnlyOnce("not included: " + etc.resolve("absent"));
    }

    @Test
    void copy_getsTheFilesWithItsOwnPaths_andKeepsItsGuards() throws IOException {
        keepOutside();
        cluster.must("verify");
        ScratchDirectory.delete(etc);
        Files.delete(site);

        String said = cluster.must("restore", "--to", copy.toString(), "--with-config")
                .said();

        assertThat(ServerConfiguration.read(copy.resolve("postgresql.conf"))).satisfies(read -> {
            assertThat(read.faults()).isEmpty();
            assertThat(read.entries().stream().map(entry -> entry.name() + "=" + entry.value()))
                    .contains("work_mem=7MB", "max_connections=500", "ssl_cert_file=" + copy.resolve("server.crt"))
                    .noneMatch(line -> line.startsWith("data_directory") || line.startsWith("hba_file"));
        });
        assertThat(copy.resolve("admins")).hasContent("alice");
        assertThat(copy.resolve("server.key")).doesNotExist();
        assertThat(said).contains("its ssl_key_file").doesNotContain("its ssl_cert_file");
        assertThat(copy.resolve("postgresql.auto.conf"))
                .content()
                .contains("log_directory = 'log'", "archive_mode = 'off'");
        assertThat(copy.resolve("tidemark.server-config")).doesNotExist();
    }

    @Test
    void namedDirectory_isNeitherOverwrittenNorLeftThroughALink() throws IOException {
        keepOutside();
        Path other = directory.resolve("other");
        String[] restore = {"restore", "--to", copy.toString(), "--with-config", "--config-dir", other.toString()};

        put(other.resolve("pg_hba.conf"), "mine");
        assertThat(cluster.run(restore).said()).contains("pg_hba.conf' exists with other content");
        assertThat(other.resolve("pg_hba.conf")).hasContent("mine");
        Files.delete(other.resolve("pg_hba.conf"));
        Files.createSymbolicLink(other.resolve("conf.d"), Files.createDirectory(directory.resolve("trap")));
        assertThat(cluster.run(restore).said()).contains("no link is followed");
        assertThat(copy).doesNotExist();
        Files.delete(other.resolve("conf.d"));

        assertThat(cluster.must(restore).said()).contains("config_file=" + other.resolve("postgresql.conf"));
        assertThat(other.resolve("postgresql.conf"))
                .content()
                .contains("data_directory = '" + copy + "'", "hba_file = '" + other + "/pg_hba.conf'");
        assertThat(directory.resolve("trap")).isEmptyDirectory();
    }

    @Test
    void withoutTheOption_nothingIsWritten_andAnAbsentIncludeIsNamed() throws IOException {
        Path settings = cluster.data.resolve("postgresql.conf");
        put(settings, Files.readString(settings) + "include = '" + site + "'\n");
        cluster.backup();
        Files.delete(site);

        assertThat(cluster.must("restore", "--to", copy.toString()).said())
                .contains("the server does not start without it", "--with-config");
        assertThat(copy.resolve("postgresql.conf")).hasSameBinaryContentAs(settings);

        Path whole = directory.resolve("whole");
        cluster.must("restore", "--to", whole.toString(), "--with-config");
        assertThat(ServerConfiguration.read(whole.resolve("postgresql.conf")).entries())
                .anyMatch(entry -> entry.value().equals("7MB"));
        assertThat(site).doesNotExist();
    }
}
