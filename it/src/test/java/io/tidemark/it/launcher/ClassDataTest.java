package io.tidemark.it.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code tidemark-class-data} with a launcher that only pretends to run Java. */
final class ClassDataTest {
    private static final String LAUNCHER = """
            #!/bin/sh
            TIDEMARK_JAVA_OPTS=${TIDEMARK_JAVA_OPTS% -XX:TieredStopAtLevel=1}
            case $TIDEMARK_JAVA_OPTS in
                -XshowSettings*) echo "    java.home = $(dirname "$0")/.." ;;
                -XX:DumpLoadedClassList=*) echo 'model/CompletedMultipartUpload id: 0' >"${TIDEMARK_JAVA_OPTS#*=}" ;;
                *-XX:SharedArchiveFile=*)
                    archive=${TIDEMARK_JAVA_OPTS##*=}
                    [ -f "$(dirname "$0")/fails" ] || echo new >"$archive"
                    ;;
            esac
            case "$*" in *0000000100000000000000FF*) exit 1 ;; esac
            """;

    /** Prints the address of an S3 server that does not exist, and ends when its standard input ends. */
    private static final String S3 = """
            #!/bin/sh
            echo http://127.0.0.1:1
            cat >/dev/null
            """;

    @TempDir
    private Path home;

    private Path lib;

    @Test
    void existingArchive_isReplaced() throws IOException, InterruptedException {
        Launch.Ended ended = installed(home.resolve("no-s3.jar")).run();

        assertThat(ended.code()).as(ended.said()).isZero();
        assertThat(ended.said()).contains("tidemark-17.0.1.jsa in " + lib);
        assertThat(lib.resolve("tidemark-17.0.1.jsa")).hasContent("new");
        assertThat(lib.resolve("tidemark-17.0.1.classes")).isRegularFile();
    }

    /** The launcher would use an old archive, but Java would load nothing from it, because it belongs to other jars. */
    @Test
    void oldArchive_isRemoved_evenIfJavaMakesNoNewOne() throws IOException, InterruptedException {
        Launch making = installed(Files.createFile(home.resolve("s3.jar")));
        Files.createFile(home.resolve("bin/fails"));

        Launch.Ended ended = making.run();

        assertThat(ended.code()).as(ended.said()).isZero();
        assertThat(ended.said()).contains("Java made none").doesNotContain(" in " + lib);
        assertThat(lib).isEmptyDirectory();
    }

    /** In a copied installation the archive is no longer valid, but the list of its classes still is. */
    @Test
    void knownListOfClasses_isReused() throws IOException, InterruptedException {
        Launch making = installed(home.resolve("no-s3.jar"));
        assertThat(making.run().code()).isZero();
        Files.writeString(
                home.resolve("bin/tidemark"), "\ncase $* in *restore*) exit 70 ;; esac\n", StandardOpenOption.APPEND);
        Files.delete(lib.resolve("tidemark-17.0.1.jsa"));

        Launch.Ended again = making.run();

        assertThat(again.code()).as(again.said()).isZero();
        assertThat(lib.resolve("tidemark-17.0.1.jsa")).hasContent("new");
    }

    /** Makes an installation that already has an old archive. */
    private Launch installed(Path s3) throws IOException {
        Path script = Files.createDirectories(home.resolve("bin")).resolve("tidemark-class-data");
        Files.copy(
                Installation.sourceTree().resolve("deploy/bin/tidemark-class-data"),
                script,
                StandardCopyOption.COPY_ATTRIBUTES);
        program("tidemark", LAUNCHER);
        program("java", S3);
        Files.writeString(home.resolve("release"), "JAVA_VERSION=\"17.0.1\"\n");
        Path training = Files.createDirectories(home.resolve("training/repository/prod"))
                .getParent()
                .getParent();
        Files.write(training.resolve("box.key"), new byte[32]);
        // The launcher restores nothing, so this script has nothing to add.
        Files.createFile(training.resolve("fill-in"));
        lib = Files.createDirectories(home.resolve("lib"));
        Files.writeString(lib.resolve("tidemark-17.0.1.jsa"), "old\n");
        return Launch.of(script, training.toString(), s3.toString());
    }

    private void program(String name, String text) throws IOException {
        Path program = Files.writeString(home.resolve("bin").resolve(name), text);
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
}
