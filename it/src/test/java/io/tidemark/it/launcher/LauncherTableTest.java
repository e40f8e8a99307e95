package io.tidemark.it.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the real program with faults that it cannot notice or survive itself. archive-get must then end above 200, so that
 * PostgreSQL does not think that it has reached the end of the archive. archive-push must end with 1 to 125, so that PostgreSQL
 * tries again.
 */
final class LauncherTableTest {

    // Not below /tmp, because one case mounts a full file system there.
    @TempDir(cleanup = CleanupMode.ALWAYS, factory = TargetDirectories.class)
    Path directory;

    private Installation installation;
    private Path configuration;

    @BeforeEach
    void install() throws IOException {
        installation = Installation.real(directory.resolve("opt"));
        Path data = Files.createDirectories(directory.resolve("data/pg_wal"));
        Files.write(data.resolve("000000010000000000000001"), new byte[1 << 20]);
        configuration = directory.resolve("tidemark.yaml");
        Files.writeString(configuration, """
                cluster:
                  prod:
                    data-directory: %1$s/data
                repository:
                  local: { directory: %1$s/repository }
                archive-push: { deadline: 2s }
                archive-get: { deadline: 2s, patience: 1s }
                """.formatted(directory));
        Files.setPosixFilePermissions(configuration, PosixFilePermissions.fromString("rw-------"));
    }

    /** Proves that the undamaged installation works. */
    @Test
    void undamagedInstallation_works() throws IOException, InterruptedException {
        assertThat(Launch.of(installation.launcher(), "--help").run())
                .returns(0, Launch.Ended::code)
                .satisfies(ended -> assertThat(ended.said()).contains("archive-push", "archive-get"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("rows")
    void everyFault_letsPostgresRepeatThePush_andStopsTheRecovery(Row row) throws IOException, InterruptedException {
        row.breakage.in(installation);

        Launch.Ended push = row.surroundings.apply(push()).run();
        Launch.Ended get = row.surroundings.apply(get()).run();

        assertThat(push.code()).as("archive-push: %s", push.said()).isBetween(1, 125);
        assertThat(get.code()).as("archive-get: %s", get.said()).isGreaterThan(200);
        assertThat(directory.resolve("data/pg_wal/RECOVERYXLOG")).doesNotExist();
    }

    /**
     * PostgreSQL runs pg_tde's wrappers in the same two settings. The command inside the wrapper fails too, if it is reached.
     */
    @ParameterizedTest(name = "{0}")
    @MethodSource("rows")
    void everyFault_hasTheSameEffectInTheWrappers(Row row) throws IOException, InterruptedException {
        row.breakage.in(installation);

        Launch.Ended decrypt = row.surroundings
                .apply(wrapper("archive-decrypt", "000000010000000000000001", "false"))
                .run();
        Launch.Ended encrypt = row.surroundings
                .apply(wrapper("restore-encrypt", "RECOVERYXLOG", "kill -9 $$"))
                .run();

        assertThat(decrypt.code()).as("archive-decrypt: %s", decrypt.said()).isBetween(1, 125);
        assertThat(encrypt.code()).as("restore-encrypt: %s", encrypt.said()).isGreaterThan(200);
        assertThat(directory.resolve("data/pg_wal/RECOVERYXLOG")).doesNotExist();
    }

    @Test
    void fullTemporaryDirectory_doesNotChangeTheExitCode() throws IOException, InterruptedException {
        // The test's own directory stays visible, even if it is below /tmp.
        String full = "exec 9<\"$0\" && mount -t tmpfs -o size=64k none /tmp && mkdir -p \"$0\""
                + " && mount -c --bind /proc/self/fd/9 \"$0\" && exec 9<&- && head -c 65536 /dev/zero >/tmp/full;"
                + " exec \"$@\"";
        String through = "exec unshare -m sh -c '" + full + "' " + directory + " \"$@\"";
        assumeTrue(
                new ProcessBuilder("unshare", "-m", "true").start().waitFor() == 0,
                "needs: mount, for which this is not root");

        Launch.Ended push = push().through(through).run();
        Launch.Ended get = get().through(through).run();

        assertThat(push.code()).as(push.said()).isBetween(1, 125);
        assertThat(get.code()).as(get.said()).isGreaterThan(200);
    }

    private Launch push() {
        return Launch.of(
                installation.launcher(),
                "--config",
                configuration.toString(),
                "archive-push",
                directory + "/data/pg_wal/000000010000000000000001");
    }

    private Launch get() {
        return Launch.of(
                installation.launcher(),
                "--config",
                configuration.toString(),
                "archive-get",
                "000000010000000000000002",
                directory + "/data/pg_wal/RECOVERYXLOG");
    }

    private Launch wrapper(String name, String file, String command) {
        return Launch.of(
                installation.launcher(),
                "--config",
                configuration.toString(),
                "tde",
                name,
                "000000010000000000000001",
                directory + "/data/pg_wal/" + file,
                command);
    }

    static Stream<Row> rows() {
        return Stream.of(
                Row.of("no java", launch -> launch.with("TIDEMARK_JAVA", "/nowhere/java")),
                Row.of("a directory for java", launch -> launch.with("TIDEMARK_JAVA", "/usr")),
                Row.of("bad JVM option", launch -> launch.with("TIDEMARK_JAVA_OPTS", "-XX:+NoSuchOption")),
                Row.of(
                        "heap that cannot be reserved",
                        launch -> launch.with("TIDEMARK_JAVA_OPTS", "-Xms900t -Xmx900t")),
                Row.of("address space too small", launch -> launch.through("ulimit -v 300000; exec \"$@\"")),
                Row.broken(
                        "missing half of the launcher",
                        broken -> Files.delete(broken.launcher().resolveSibling("java.sh"))),
                Row.broken(
                        "half of the launcher, cut in the middle",
                        broken -> cut(broken.launcher().resolveSibling("java.sh"))),
                Row.broken("missing jar of ours", broken -> Files.delete(broken.jar("pipeline-"))),
                Row.broken("missing jar of the lowest module", broken -> Files.delete(broken.jar("base-"))),
                Row.broken("missing jar of the module for WAL", broken -> Files.delete(broken.jar("archive-"))),
                Row.broken("missing jar of others", broken -> Files.delete(broken.jar("reactor-core"))),
                Row.broken("no jars at all", LauncherTableTest::removeAll),
                Row.broken("corrupt jar of ours", broken -> corrupt(broken.jar("pipeline-"))),
                Row.broken("corrupt jar of others", broken -> corrupt(broken.jar("reactor-core"))),
                Row.broken("jar cut in the middle", broken -> cut(broken.jar("pipeline-"))),
                Row.broken("corrupt class-data archive", LauncherTableTest::spoilArchives),
                Row.of("out of memory", launch -> launch.with("TIDEMARK_JAVA_OPTS", "-Xmx3m")),
                Row.of("out of metaspace", launch -> launch.with("TIDEMARK_JAVA_OPTS", "-XX:MaxMetaspaceSize=4m")),
                Row.of("SIGKILL of the child", launch -> killed(launch, "KILL")),
                Row.of("SIGSEGV of the child", launch -> killed(launch, "SEGV")),
                Row.of("SIGABRT of the child", launch -> killed(launch, "ABRT")),
                Row.of(
                        "temporary directory is none",
                        launch -> launch.with("TIDEMARK_JAVA_OPTS", "-Djava.io.tmpdir=/proc/none")),
                Row.of("closed descriptors", launch -> launch.through("exec \"$@\" <&- >&- 2>&-")),
                Row.of("full standard output", launch -> launch.through("exec \"$@\" >/dev/full 2>&1")),
                Row.of("unset PATH and HOME", launch -> launch.without("PATH").without("HOME")),
                Row.of(
                        "a java that exits 0 at once",
                        launch -> launch.through("TIDEMARK_JAVA=/usr/bin/true exec \"$@\"")),
                Row.of("a java that exits 64 at once", launch -> impostor(launch, "exit 64")),
                Row.of("a java that exits 206", launch -> impostor(launch, "exit 206")),
                Row.of("TIDEMARK_JAVA=/bin/true", launch -> launch.with("TIDEMARK_JAVA", "/bin/true")),
                Row.of("JAVA_TOOL_OPTIONS=-Xshare:dump", launch -> launch.with("JAVA_TOOL_OPTIONS", "-Xshare:dump")),
                Row.of("JDK_JAVA_OPTIONS=--list-modules", launch -> launch.with("JDK_JAVA_OPTIONS", "--list-modules")),
                Row.of(
                        "TIDEMARK_JAVA_OPTS=--list-modules",
                        launch -> launch.with("TIDEMARK_JAVA_OPTS", "--list-modules")),
                Row.of("TIDEMARK_JAVA_OPTS=-version", launch -> launch.with("TIDEMARK_JAVA_OPTS", "-version")),
                Row.of("no process may be started", launch -> launch.through("ulimit -u 1; exec \"$@\"")),
                Row.of("few files may be opened", launch -> launch.through("ulimit -n 14; exec \"$@\"")));
    }

    /** Starts the real JVM and kills it at once. */
    private static Launch killed(Launch launch, String signal) {
        return impostor(launch, "'" + Launch.JAVA + "' \"$@\" & kill -" + signal + " $!; wait $!; exit $?");
    }

    private static Launch impostor(Launch launch, String script) {
        try {
            Path java = Files.createTempFile("java", ".sh");
            java.toFile().deleteOnExit();
            Files.writeString(java, "#!/bin/sh\n" + script + "\n");
            Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwxr-xr-x"));
            return launch.with("TIDEMARK_JAVA", java.toString());
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static void removeAll(Installation broken) throws IOException {
        try (Stream<Path> files = Files.list(broken.lib())) {
            for (Path jar : files.filter(Files::isRegularFile).toList()) {
                Files.delete(jar);
            }
        }
    }

    private static void corrupt(Path jar) throws IOException {
        byte[] noise = new byte[4096];
        Arrays.fill(noise, (byte) 0x5a);
        replace(jar, noise);
    }

    private static void cut(Path jar) throws IOException {
        byte[] whole = Files.readAllBytes(jar);
        replace(jar, Arrays.copyOf(whole, whole.length / 2));
    }

    /** Replaces the link itself, not the file to which it leads. */
    private static void replace(Path jar, byte[] content) throws IOException {
        Files.delete(jar);
        Files.write(jar, content);
    }

    private static void spoilArchives(Installation broken) throws IOException {
        // An invalid archive alone is ignored. The case fails because the repository is missing.
        String release = System.getProperty("java.version");
        Files.write(broken.lib().resolve("tidemark-" + release + ".jsa"), new byte[8192]);
    }

    /** One fault, in the installation or in its surroundings. */
    record Row(String name, Breakage breakage, UnaryOperator<Launch> surroundings) {

        static Row of(String name, UnaryOperator<Launch> surroundings) {
            return new Row(name, whole -> {}, surroundings);
        }

        static Row broken(String name, Breakage breakage) {
            return new Row(name, breakage, UnaryOperator.identity());
        }

        @Override
        public String toString() {
            return name;
        }
    }

    /** Damages an installation. */
    interface Breakage {
        void in(Installation installation) throws IOException;
    }
}
