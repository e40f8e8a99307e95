package io.tidemark.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No single object, and no rule that deletes the oldest objects, may cost all backups of a cluster with pg_tde. */
@Tag("slow")
final class LostObjectTest {
    private RecordedCluster cluster;
    private Path root;
    private final List<String> labels = new ArrayList<>();

    @BeforeEach
    void takeTwoFullBackups(@TempDir Path directory) throws IOException {
        cluster = new RecordedCluster(directory);
        root = directory.resolve("repository/prod");
        backUp("before");
        cluster.at("keys").archive("89");
        cluster.must("keys", "rotate", "--without-recovery-key");
        backUp("keys");
        cluster.at("crashed").archive("ABC");
    }

    private void backUp(String moment) throws IOException {
        cluster.later(Duration.ofMinutes(labels.size() + 1));
        String said = cluster.at(moment)
                .must("backup", "--full", "--from-directory", cluster.data.toString())
                .said();
        labels.add(Pattern.compile("[0-9]{8}T[0-9]{6}Z-[0-9a-f]{6}")
                .matcher(said)
                .results()
                .findFirst()
                .orElseThrow()
                .group());
    }

    @Test
    void withoutAnyOneObject_aBackupRestores_atMostAfterTheCommandThatTheErrorNames() throws IOException {
        // The spare comes first, because init replaces it.
        List<Path> all = objects("").stream()
                .sorted(Comparator.comparing(one -> !one.startsWith(root.resolve("spare"))))
                .toList();
        assertThat(all).hasSizeGreaterThan(15);
        for (Path object : all) {
            byte[] content = Files.readAllBytes(object);
            Files.delete(object);
            List<Path> others = objects("");
            RecordedCluster.Ended ended = restore(labels.get(1));
            if (ended.code() != 0 && ended.said().contains("`tidemark init`")) {
                cluster.must("init");
                ended = restore(labels.get(1));
            } else if (ended.code() != 0) {
                ended = restore(labels.get(0));
            }
            assertThat(ended.code())
                    .as("without %s: %s", root.relativize(object), ended.said())
                    .isZero();
            for (Path added : objects("")) {
                if (!others.contains(added) && !added.startsWith(root.resolve("spare"))) {
                    Files.delete(added);
                }
            }
            RecordedCluster.write(object, content);
        }
    }

    @Test
    void afterARuleHasDeletedTheOldestObjects_aNewHostPutsThemBack() throws IOException {
        // The keyset has one spare, and so have the full backup's key files and their internal keys.
        assertThat(objects("spare")).hasSize(3);
        assertThat(objects("spare/backup")).hasSize(2);
        loseKeysetAndMarker();
        ScratchDirectory.delete(cluster.directory.resolve("memory"));
        cluster.unset("keys.recipients.0.provider");

        assertThat(restore(labels.get(1)).said()).contains("`tidemark init`", "puts it back");
        assertThat(cluster.run("init", "--set=cluster.prod.root=" + "0".repeat(32))
                        .code())
                .isEqualTo(8);
        cluster.must("init");

        assertThat(restore(labels.get(1)).code()).isZero();
    }

    @Test
    void spareOfAnEarlierGeneration_isNotPutBack_andPruningRemovesIt() throws IOException {
        byte[] first = Files.readAllBytes(root.resolve("keys/00000001.json"));
        Path old = root.resolve("spare/00000001.20990101T000000Z");
        RecordedCluster.write(old, first);
        cluster.must("keys", "prune", "--yes");
        assertThat(old).doesNotExist();

        loseKeysetAndMarker();
        ScratchDirectory.delete(root.resolve("spare"));
        RecordedCluster.write(old, first);

        assertThat(cluster.run("init").said()).contains("this host has used the later generation 2");
        assertThat(root.resolve("keys/00000001.json")).doesNotExist();
    }

    @Test
    void spareThatCannotBeStored_failsNoBackup() throws IOException {
        ScratchDirectory.delete(root.resolve("spare"));
        Files.createFile(root.resolve("spare"));

        backUp("keys");

        assertThat(restore(labels.get(2)).code()).isZero();
    }

    private void loseKeysetAndMarker() throws IOException {
        ScratchDirectory.delete(root.resolve("keys"));
        Files.delete(root.resolve("tidemark.json"));
    }

    private RecordedCluster.Ended restore(String label) {
        Path target = cluster.directory.resolve("restored");
        ScratchDirectory.delete(target);
        return cluster.run("restore", "--to", target.toString(), "--immediate", "--backup", label);
    }

    private List<Path> objects(String prefix) throws IOException {
        try (Stream<Path> all = Files.walk(root.resolve(prefix))) {
            return all.filter(Files::isRegularFile)
                    .sorted(Comparator.reverseOrder())
                    .toList();
        }
    }
}
