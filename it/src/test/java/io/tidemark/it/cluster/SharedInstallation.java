package io.tidemark.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.host.Installation;
import io.tidemark.pipeline.demo.Product;
import io.tidemark.pipeline.demo.scratch.PostgresArchive;
import io.tidemark.pipeline.demo.scratch.Programs;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.util.stream.Stream;

/**
 * Tidemark with its class-data archives, and PostgreSQL's programs. Making them takes a minute of processor time, so all test
 * processes of a build share them. The first process makes them and the last one removes them. File locks tell which process
 * that is, even after kill -9.
 */
final class SharedInstallation implements AutoCloseable {
    private static final Path ROOT = Path.of(System.getProperty("tidemark.root"));

    /** Class data take minutes to make, which only a long run gets back. */
    private static final boolean WITH_CLASS_DATA = Boolean.getBoolean("tidemark.class-data");

    private final Path lockFile;
    private final Path placeFile;
    private final FileChannel users;
    private final FileLock use;
    private final Path place;

    private SharedInstallation(Path lockFile, Path placeFile, FileChannel users, FileLock use, Path place) {
        this.lockFile = lockFile;
        this.placeFile = placeFile;
        this.users = users;
        this.use = use;
        this.place = place;
    }

    private interface Work<T> {
        T done() throws IOException;
    }

    static SharedInstallation join() {
        String build = build();
        Path files = ROOT.resolve("it/target/shared");
        Path lockFile = files.resolve(build + ".lock");
        Path placeFile = files.resolve(build + ".place");
        return exclusively(lockFile, () -> {
            FileChannel users = open(files.resolve(build + ".users"));
            FileLock nobodyElse = users.tryLock();
            if (nobodyElse != null) {
                nobodyElse.release();
                remove(placeFile);
                Files.writeString(placeFile, made().toString());
            }
            FileLock use = users.lock(0, Long.MAX_VALUE, /* shared= */ true);
            return new SharedInstallation(lockFile, placeFile, users, use, Path.of(Files.readString(placeFile)));
        });
    }

    /** Identifies the installation: other jars or another Java need another one. */
    private static String build() {
        try (Stream<Path> jars = Files.list(ROOT.resolve("pipeline/target/tidemark/lib"))) {
            StringBuilder all = new StringBuilder(Shipped.javaHome().toString());
            for (Path jar : jars.filter(file -> file.toString().endsWith(".jar"))
                    .sorted()
                    .toList()) {
                all.append(jar).append(Files.getLastModifiedTime(jar)).append(Files.size(jar));
            }
            return Integer.toHexString(all.toString().hashCode());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path made() throws IOException {
        ScratchDirectory scratch = ScratchDirectory.create("tidemark-it-shared-");
        if (Shipped.installation().isEmpty()) {
            Programs programs = Programs.in(scratch, Clock.systemUTC());
            if (WITH_CLASS_DATA) {
                awaitTraining();
            }
            Product installed = Product.install(
                    built(), scratch, "tidemark", programs, scratch.root().resolve("tidemark.yaml"));
            if (WITH_CLASS_DATA) {
                makeClassData(installed);
            }
        }
        return scratch.root();
    }

    /** The build makes its class data beside this module. To wait for its list of classes is quicker than to make another one. */
    private static void awaitTraining() {
        String script =
                ROOT.resolve("deploy/class-data").toAbsolutePath().normalize().toString();
        ProcessHandle.allProcesses()
                .filter(process -> process.info()
                        .commandLine()
                        .filter(line -> line.contains(script + "/../bin/tidemark-class-data"))
                        .isPresent())
                .toList()
                .forEach(process -> process.onExit().join());
    }

    /** Returns the files that the build has made. */
    static Installation built() {
        return new Installation(ROOT.resolve("deploy/bin/tidemark"), ROOT.resolve("pipeline/target/tidemark/lib"));
    }

    /**
     * Makes class-data archives for the Java that runs the product. Without them, the scenarios take about half as long again.
     */
    static void makeClassData(Product installed) {
        Path script = installed.launcher().resolveSibling("tidemark-class-data");
        try {
            Files.copy(ROOT.resolve("deploy/bin/tidemark-class-data"), script, StandardCopyOption.COPY_ATTRIBUTES);
            borrowClassList(script.resolveSibling("../lib").normalize());
            ProcessBuilder made = new ProcessBuilder(
                    script.toString(),
                    ROOT.resolve("it/src/test/resources/frozen").toString());
            made.environment().put("TIDEMARK_JAVA", Shipped.java().toString());
            Process process = made.redirectErrorStream(true).start();
            String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.waitFor()).as(said).isZero();
            System.out.print(said);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /**
     * The build has made its list of classes for the newest Java, which need not be the one that runs the tests. That list is nearly the
     * same, and spares the training. The lines about Java's own internals are left out, because other versions cannot read them.
     */
    private static void borrowClassList(Path lib) throws IOException {
        Path own = lib.resolve("tidemark-" + System.getProperty("java.version") + ".classes");
        try (Stream<Path> files = Files.list(lib)) {
            Path other = files.filter(file -> file.toString().endsWith(".classes"))
                    .findFirst()
                    .orElse(null);
            if (other != null && !Files.exists(own)) {
                Files.write(
                        own,
                        Files.readAllLines(other).stream()
                                .filter(line -> !line.startsWith("@") || line.startsWith("@lambda-proxy"))
                                .toList());
            }
        }
    }

    Installation tidemark() {
        Path home = Shipped.installation().orElse(place.resolve("tidemark"));
        return new Installation(home.resolve("bin/tidemark"), home.resolve("lib"));
    }

    /** Returns the programs of a major version, unpacked. */
    Path postgres(int major) {
        Path programs = place.resolve("postgresql-" + major);
        return exclusively(lockFile, () -> {
            if (!Files.exists(programs)) {
                Path unfinished = Files.createTempDirectory(place, "unpacking-");
                Files.setPosixFilePermissions(unfinished, PosixFilePermissions.fromString("rwxr-xr-x"));
                PostgresArchive.in(archive(major)).unpackInto(unfinished);
                Files.move(unfinished, programs);
            }
            return programs;
        });
    }

    /** Returns the archive of a major version. The build has copied all of them into one directory. */
    private static Path archive(int major) {
        Path directory = ROOT.resolve("it/target/postgres");
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.getFileName().toString().matches(".*-amd64-" + major + "\\..*\\.jar"))
                    .findFirst()
                    .orElseThrow(() -> new AssertionError("no archive of PostgreSQL " + major + " in " + directory));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Lets only one process, and within it only one thread, do this work at a time. */
    private static synchronized <T> T exclusively(Path lockFile, Work<T> work) {
        try {
            Files.createDirectories(lockFile.getParent());
            try (FileChannel channel = open(lockFile)) {
                channel.lock();
                return work.done();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static FileChannel open(Path file) throws IOException {
        return FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    }

    private static void remove(Path placeFile) throws IOException {
        if (Files.exists(placeFile)) {
            ScratchDirectory.delete(Path.of(Files.readString(placeFile)));
            Files.delete(placeFile);
        }
    }

    @Override
    public void close() {
        exclusively(lockFile, () -> {
            use.release();
            if (users.tryLock() != null) {
                remove(placeFile);
            }
            users.close();
            return place;
        });
    }
}
