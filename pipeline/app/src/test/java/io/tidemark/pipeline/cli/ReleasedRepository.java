package io.tidemark.pipeline.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.cli.TestCommands.Ended;
import io.tidemark.pipeline.cli.command.Contract;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** A copy of the repository that a released version has written, in the directory {@code main}, with the configuration {@code tidemark.yaml}. */
final class ReleasedRepository {
    static final Path RELEASED = Path.of("src/test/resources/released");
    private static final Instant WRITTEN = Instant.parse("2026-12-26T08:00:00Z");
    private static final Instant NOW = Instant.parse("2026-12-26T12:00:00Z");

    /** The clocks for the repositories that were written after {@link #NOW}. */
    private static final Map<String, Instant> LATER = Map.of(
            "65ff78c",
            Instant.parse("2027-01-05T18:00:00Z"),
            "65ff78c-branches",
            Instant.parse("2027-01-05T18:00:00Z"),
            "65ff78c-extra",
            Instant.parse("2027-01-08T18:00:00Z"),
            "6263415",
            Instant.parse("2027-01-08T16:00:00Z"));

    final TestCommands commands;
    final Path directory;

    ReleasedRepository(Path directory, String release) throws IOException {
        this.directory = directory;
        this.commands = new TestCommands(directory, Clock.fixed(LATER.getOrDefault(release, NOW), ZoneOffset.UTC));
        install(RELEASED.resolve(release));
    }

    private void install(Path repository) throws IOException {
        for (Path file : files(repository)) {
            Path copy = directory.resolve("main").resolve(repository.relativize(file));
            Files.createDirectories(copy.getParent());
            Files.setLastModifiedTime(Files.copy(file, copy), FileTime.from(WRITTEN));
        }
        Files.createDirectory(directory.resolve("second"));
        Files.setPosixFilePermissions(
                Files.copy(RELEASED.resolve("box.key"), directory.resolve("box.key")),
                PosixFilePermissions.fromString("rw-------"));
        Files.writeString(directory.resolve("tidemark.yaml"), """
                cluster:
                  shop: { node: db2, connection: "host=%1$s" }
                repository:
                  main: { directory: %1$s/main }
                keys:
                  memory: %1$s/memory
                  provider:
                    box: { file: %1$s/box.key }
                  recipients:
                    - { provider: box }
                """.formatted(directory));
    }

    void keyFile(String name, String twoDigits) throws IOException {
        Files.setPosixFilePermissions(
                Files.writeString(directory.resolve(name), (twoDigits + "fe").repeat(16)),
                PosixFilePermissions.fromString("rw-------"));
    }

    /** Fills the repository {@code second}, and returns the option that configures it. */
    String addSecond() {
        String option = " --set repository.second.directory=second";
        run(0, "init --without-recovery-key" + option);
        run(0, "copy --to second" + option);
        return option;
    }

    /** Runs a command that must end with this exit code. */
    Ended run(int code, String command) {
        return runWith("tidemark.yaml", code, command);
    }

    Ended runWith(String configuration, int code, String command) {
        Ended ended = commands.run((command + " --config " + configuration).split(" +", -1));
        assertThat(ended.code().number())
                .as("%s%n%s%s", command, ended.out(), ended.err())
                .isEqualTo(code);
        return ended;
    }

    /** Returns the exit code of archive-get for the restored directory {@code data}. */
    int fetch(String configuration, String file) {
        return Contract.RESTORE_COMMAND.number(commands.run(
                        "archive-get",
                        "--config",
                        configuration,
                        "--set=daemon.start=never",
                        "--set=cluster.shop.data-directory=data",
                        file,
                        directory.resolve("data/pg_wal/RECOVERYXLOG").toString())
                .code());
    }

    /** Restores a backup, and returns a digest of its relations. */
    String restored(String configuration, String label) throws IOException {
        runWith(configuration, 0, "restore --to restored --immediate --backup " + label);
        String digest = digest(directory.resolve("restored/base"));
        ScratchDirectory.delete(directory.resolve("restored"));
        return digest;
    }

    List<Path> objects(String repository, String pattern) throws IOException {
        return files(directory.resolve(repository)).stream()
                .filter(file -> Pattern.compile(pattern)
                        .matcher(directory.relativize(file).toString())
                        .find())
                .toList();
    }

    Path object(String repository, String pattern) throws IOException {
        return objects(repository, pattern).get(0);
    }

    static String digest(Path tree) throws IOException {
        CRC32C sum = new CRC32C();
        List<Path> files = files(tree);
        for (Path file : files) {
            sum.update(tree.relativize(file).toString().getBytes(StandardCharsets.UTF_8));
            sum.update(Files.readAllBytes(file));
        }
        return files.size() + "/" + Long.toHexString(sum.getValue());
    }

    private static List<Path> files(Path tree) throws IOException {
        try (Stream<Path> all = Files.walk(tree)) {
            return all.filter(Files::isRegularFile).sorted().toList();
        }
    }
}
