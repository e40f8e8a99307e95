package io.tidemark.it.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Archives and backs up on servers whose {@code /tmp} is read-only or does not allow programs to run, as on hardened servers
 * and in containers.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class HardenedServerTest {
    private static final String SYSTEM = "7712678454390401169";
    private static final String SEGMENT = "000000010000000000000015";

    private Path home = Path.of("");
    private Installation installation = new Installation(home);

    @BeforeAll
    void prepare(@TempDir(factory = TargetDirectories.class) Path directory) throws IOException, InterruptedException {
        assumeTrue(
                new ProcessBuilder("unshare", "-m", "true").start().waitFor() == 0,
                "needs: mount, for which this is not root");
        home = directory;
        installation = Installation.real(home.resolve("opt"));
        Path frozen = Installation.sourceTree().resolve("it/src/test/resources/frozen");
        copy(frozen.resolve("repository"), home.resolve("repository"));
        Files.copy(frozen.resolve("box.key"), home.resolve("box.key"));
        Files.setPosixFilePermissions(home.resolve("box.key"), PosixFilePermissions.fromString("rw-------"));
        Files.writeString(home.resolve("tidemark.yaml"), """
                cluster:
                  frozen: { data-directory: "%1$s/data" }
                repository:
                  local: { directory: "%1$s/repository" }
                keys:
                  memory: "%1$s"
                  provider:
                    box: { file: "%1$s/box.key" }
                  recipients: [ { provider: box } ]
                """.formatted(home));
        assertDone(tidemark("restore", "--to", home + "/data", "--immediate", "--as-copy")
                .run());
        assertDone(Launch.of(frozen.resolve("fill-in"), home + "/data").run());
        assertDone(tidemark("archive-get", SEGMENT, segment()).run());
    }

    @Test
    void readOnlyTmp_preventsNeitherArchivingNorBackups() throws IOException, InterruptedException {
        forget();

        assertDone(on("ro", tidemark("archive-push", segment())).run());
        assertDone(
                on("ro", tidemark("backup", "--from-directory", home + "/data")).run());
    }

    @Test
    void noexecTmp_doesNotPreventArchiving() throws IOException, InterruptedException {
        forget();

        assertDone(on("noexec", tidemark("archive-push", segment())).run());
    }

    /**
     * This happens if only the jars are copied. The command must fail at once with exit code 2, and not wait for its deadline
     * of one minute, which would give exit code 10.
     */
    @Test
    void missingLibraries_areReportedAtOnce() throws IOException, InterruptedException {
        forget();
        Installation bare = Installation.jarsOnly(home.resolve("bare"));
        Launch push = Launch.of(bare.launcher(), "--config", home + "/tidemark.yaml", "archive-push", segment());

        assertThat(on("ro", push).run())
                .returns(2, Launch.Ended::code)
                .satisfies(ended -> assertThat(ended.said()).contains("native library of Zstandard", "HINT: "));
        Files.delete(bare.jar("gson-"));
        assertThat(push.run())
                .returns(70, Launch.Ended::code)
                .satisfies(ended -> assertThat(ended.said()).contains("com/google/gson"));
    }

    private Launch tidemark(String... arguments) {
        String[] all = new String[arguments.length + 2];
        all[0] = "--config";
        all[1] = home + "/tidemark.yaml";
        System.arraycopy(arguments, 0, all, 2, arguments.length);
        return Launch.of(installation.launcher(), all);
    }

    /**
     * Runs the launcher in its own mount namespace, in which {@code /tmp} has this mount option. The test's own directory stays
     * writable, even if it is below {@code /tmp}.
     */
    private Launch on(String option, Launch launch) {
        String mounts = "mount --bind /tmp /tmp && mount --bind " + home + " " + home + " && mount -o remount,bind,"
                + option + " /tmp && exec \"$@\"";
        return launch.through("exec unshare -m sh -c '" + mounts + "' sh \"$@\"");
    }

    private String segment() {
        return home + "/data/pg_wal/" + SEGMENT;
    }

    /** Deletes the stored segment, so that it must be archived again. */
    private void forget() throws IOException {
        Files.deleteIfExists(home.resolve("repository/frozen/" + SYSTEM + "/wal/00000001/0000000100000000/" + SEGMENT));
    }

    private static void assertDone(Launch.Ended ended) {
        assertThat(ended.code()).as(ended.said()).isZero();
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.walkFileTree(from, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes unused) throws IOException {
                Files.createDirectories(to.resolve(from.relativize(directory).toString()));
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes unused) throws IOException {
                Files.copy(file, to.resolve(from.relativize(file).toString()));
                return FileVisitResult.CONTINUE;
            }
        });
    }
}
