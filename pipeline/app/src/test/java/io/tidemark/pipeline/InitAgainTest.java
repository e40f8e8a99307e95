package io.tidemark.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.pipeline.ProgramUnderTest.Ended;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code init} on a host that has already used this repository. */
final class InitAgainTest {
    @TempDir
    Path directory;

    @Test
    void repositoryThatHasDisappeared_isNotSilentlyCreatedAgain() throws Exception {
        Path key = Files.write(directory.resolve("box.key"), new byte[32]);
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        Path disk = Files.createDirectory(directory.resolve("disk"));
        ProgramUnderTest tidemark = new ProgramUnderTest(
                directory,
                Map.of(
                        "TIDEMARK_KEYS__MEMORY", directory.resolve("state").toString(),
                        "TIDEMARK_CLUSTER__PROD__NODE", "db1",
                        "TIDEMARK_REPOSITORY__LOCAL__DIRECTORY", disk.toString(),
                        "TIDEMARK_KEYS__PROVIDER__BOX__FILE", key.toString(),
                        "TIDEMARK_KEYS__RECIPIENTS__0__PROVIDER", "box"));
        String[] init = {"init", "--without-recovery-key", "--json"};
        JsonObject made = JsonParser.parseString(tidemark.run(init).out()).getAsJsonObject();
        assertThat(made.get("setting").getAsString())
                .isEqualTo("cluster.prod.root=" + made.get("root").getAsString());

        // As if the file system were not mounted.
        Files.move(disk, directory.resolve("elsewhere"));
        Files.createDirectory(disk);
        Ended refused = tidemark.run(init);

        assertThat(refused.code()).as(refused.err()).isEqualTo(8);
        assertThat(refused.err())
                .contains("this host has used repository \"local\"", "is its file system mounted?", "--new-root");
        assertThat(disk).isEmptyDirectory();
        assertThat(tidemark.run("init", "--without-recovery-key", "--new-root").code())
                .isZero();
    }
}
