package io.tidemark.pipeline.restore.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.repository.catalog.manifest.FileMode;
import io.tidemark.pipeline.repository.catalog.server.StoredConfiguration.Member;
import io.tidemark.pipeline.repository.catalog.server.StoredConfiguration.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is not written in Debian's files counts too: without a line, the port is 5432 and the cluster starts at boot. */
final class DebianCopyTest {
    @TempDir
    Path root;

    @Test
    void ports_areAlsoTheDefault_andThoseOfIncludesAndOfAlterSystem() throws IOException {
        write("etc/15/plain/postgresql.conf", "#port = 5440\n");
        write("etc/17/included/postgresql.conf", "port = 5441\ninclude 'site.conf'\n");
        write("etc/17/included/site.conf", "port = 5442\n");
        write("etc/17/altered/postgresql.conf", "port = 5443\ndata_directory = '" + root + "/data'\n");
        write("data/postgresql.auto.conf", "port = '5444'\n");

        assertThat(new DebianClusters(root.resolve("etc")).ports()).containsOnly(5432, 5442, 5443, 5444);
    }

    @Test
    void originWithoutPortAndStartConf_givesTheCopyBoth() throws IOException {
        Path main = root.resolve("postgresql.conf");
        Map<Path, Member> files = new HashMap<>(Map.of(
                main, new Member(main, Role.SETTINGS, new FileMode(0644), "ssl = off", /* isInBackup= */ false)));

        assertThat(new DebianCopy(root, 5435).complete(files, "ssl = off")).contains("port 5435", "manual");

        assertThat(files.values().stream().map(Member::text))
                .contains("ssl = off\nport = 5435\n")
                .anyMatch(text -> text.endsWith("\nmanual\n"));
    }

    private void write(String name, String text) throws IOException {
        Files.createDirectories(root.resolve(name).getParent());
        Files.writeString(root.resolve(name), text);
    }
}
