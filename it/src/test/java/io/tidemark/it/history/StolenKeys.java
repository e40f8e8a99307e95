package io.tidemark.it.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.it.cluster.Cluster;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Set;

/**
 * The step in which the repository key is stolen. All repositories are re-encrypted, and the old ones are deleted with their key. The new directories
 * then take the paths of the old ones, so that nothing which a host remembers by a path can pass unnoticed.
 */
final class StolenKeys {
    private StolenKeys() {}

    static void run(History history) throws Exception {
        Production production = history.production();
        Cluster cluster = production.cluster();
        production.outage(null);
        history.archiveEverything();
        String name = production.newName("new");
        byte[] key = new byte[32];
        history.random().nextBytes(key);
        Path keyFile = cluster.newFile(name + ".key", key);
        String yaml = Files.readString(cluster.product().configuration())
                .replaceFirst(" *root: .*\n", "")
                .replace("/box.key", "/" + name + ".key")
                .replace("prefix: ", "prefix: " + name);
        List<String> repositories = history.layout().repositories().stream()
                .map(one -> one.replace("?", ""))
                .toList();
        for (String repository : repositories) {
            yaml = yaml.replace(
                    "directory: " + cluster.repository(repository),
                    "directory: " + cluster.newDirectory(name + repository));
        }
        List<String> words = List.of(
                "reencrypt",
                "--without-recovery-key",
                "--from=first",
                "--to-config=" + cluster.productWith(name + ".yaml", yaml).configuration());

        history.must(words);
        Writes.rows(history);
        Backups.online(history);
        Backups.expire(history);
        history.archiveEverything();
        production.outage(Production.Outage.ARCHIVING);
        Cluster.await(production.server(), () -> cluster.killDaemons() == 0, "the daemon has ended");
        Writes.rows(history);
        if (history.layout().hasSecondRepository()) {
            history.must(List.of("copy", "--to", "first"));
        }
        Set<String> before = Promises.of(history).backupsIn("first");
        Programs.Outcome finished = history.must(History.words(words, "--finish"));

        for (String repository : repositories) {
            ScratchDirectory.delete(cluster.repository(repository));
            Files.move(cluster.repository(name + repository), cluster.repository(repository));
        }
        if (history.layout().bucket()) {
            cluster.inPlace("second", cluster.bucket("second").replace("prefix: ", "prefix: " + name));
        }
        Files.move(keyFile, keyFile.resolveSibling("box.key"), StandardCopyOption.REPLACE_EXISTING);
        cluster.rememberRoot(finished);
        assertThat(Promises.of(history).backupsIn("first")).isEqualTo(before);
        history.must(List.of("verify", "--deep"));
        if (history.layout().daemon()) {
            production.startDaemon();
        }
        Accidents.endOutage(history);
    }
}
