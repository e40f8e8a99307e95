package io.tidemark.it.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.it.cluster.Fuse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the scripts that the build uses, on trees and systems that are made up. */
final class BuildScriptsTest {
    private static final Path DEPLOY = Installation.sourceTree().resolve("deploy");
    private static final Pattern LINK = Pattern.compile("]\\((?![a-z]+:|#)([^)#\\s]+)[^)\\s]*\\)");

    @TempDir
    private Path directory;

    @Test
    void fileSystem_compilesWithoutAWarning_andIsLeftOutWithoutLibfuse() throws IOException, InterruptedException {
        shell("PKG_CONFIG_LIBDIR=/nowhere PKG_CONFIG_PATH= " + DEPLOY + "/fs/build fs && test ! -e fs");

        assumeTrue(Fuse.isPossible(), "needs: libfuse3-dev");
        shell(DEPLOY + "/fs/build fs -Wall -Wextra -Wno-unused-parameter -Werror && test -x fs");
    }

    @Test
    void commit_isNamed_andMarkedIfTheTreeHasChanges() throws IOException, InterruptedException {
        String commit = "commit " + repository();
        assertThat(commit(directory)).isEqualTo(commit);

        shell("touch New.java");
        assertThat(commit(directory)).isEqualTo(commit + ", modified");

        shell("rm New.java && echo >>.gitignore");
        assertThat(commit(directory)).isEqualTo(commit + ", modified");
    }

    @Test
    void commit_ofATreeWithoutGit_isUnknown_alsoInsideAnotherRepository() throws IOException, InterruptedException {
        repository();

        assertThat(commit(Files.createDirectory(directory.resolve("unpacked"))))
                .isEqualTo("commit unknown, built without git");
    }

    @Test
    void commit_thatIsTheSame_isNotWrittenAgain() throws IOException, InterruptedException {
        commit(directory);
        Path file = Files.setLastModifiedTime(directory.resolve("target/commit.txt"), FileTime.fromMillis(0));

        commit(directory);

        assertThat(Files.getLastModifiedTime(file).toMillis()).isZero();
    }

    @Test
    void prune_removesTheJarsOfOtherVersions_andNothingElse() throws IOException, InterruptedException {
        shell("mkdir -p lib/cloud demo && printf /a/base-1.0.jar:/b/ssh-3.jar:/c/database-2.jar >list && cd lib"
                + " && touch base-0.9.jar base-1.0.jar app-0.9.jar app-1.0.jar base-2.jar client cloud/ssh-2.jar cloud/ssh-3.jar"
                + " ../demo/database-1.jar ../demo/database-2.jar");

        shell(DEPLOY.resolve("build/prune") + " . list app-1.0.jar");

        assertThat(shell("find lib demo -type f").lines())
                .containsExactlyInAnyOrder(
                        "lib/base-1.0.jar",
                        "lib/app-1.0.jar",
                        "lib/client",
                        "lib/cloud/ssh-3.jar",
                        "demo/database-2.jar");
    }

    @ParameterizedTest
    @CsvSource({
        "Linux, x86_64, GNU libc, skipITs=false, ''",
        "Darwin, arm64, none, skipITs=true, this system is Darwin",
        "Linux, x86_64, musl libc, skipITs=true, this system has musl",
        "Linux, aarch64, GNU libc, skipITs=false, this processor is aarch64",
        "Linux, aarch64, GNU libc, skipITs=true, ''",
        "Darwin, arm64, none, maven.test.skip=true, ''"
    })
    void tests_onASystemThatTheyDoNotSupport_saySo(
            String system, String processor, String library, String property, String refusal)
            throws IOException, InterruptedException {
        Launch.Ended ended = Launch.of(DEPLOY.resolve("build/testable"), property)
                .with("PATH", pathOf(system, processor, library))
                .run();

        assertThat(ended.code()).as(ended.said()).isEqualTo(refusal.isEmpty() ? 0 : 1);
        assertThat(ended.said()).contains(refusal);
    }

    @ParameterizedTest
    @CsvSource({
        "FreeBSD, amd64, none, FreeBSD amd64",
        "Linux, x86_64, musl libc, Linux x86_64 with musl",
        "Linux, aarch64, GNU libc, Linux aarch64"
    })
    void demo_onASystemThatItDoesNotSupport_saysSoBeforeItBuilds(
            String system, String processor, String library, String named) throws IOException, InterruptedException {
        shell("mkdir deploy && touch pom.xml && cp -R " + DEPLOY.resolve("bin") + " deploy/");
        program("mvn", "exit 1");

        Launch.Ended ended = Launch.of(directory.resolve("deploy/bin/tidemark"), "demo")
                .with("PATH", pathOf(system, processor, library))
                .run();

        assertThat(ended.said()).endsWith("this system is " + named + "\n").hasLineCount(1);
        assertThat(ended.code()).isEqualTo(3);
    }

    @Test
    void packagedManual_hasEveryPageAndPicture_andNoBrokenLink() throws IOException, InterruptedException {
        shell(DEPLOY.resolve("packages/manual") + " " + Installation.sourceTree() + " doc");

        Path manual = directory.resolve("doc");
        List<String> broken = new ArrayList<>();
        for (Path page : files(manual, ".md")) {
            for (Matcher link = LINK.matcher(Files.readString(page)); link.find(); ) {
                Path target = page.resolveSibling(link.group(1)).normalize();
                if (!target.startsWith(manual) || !Files.exists(target)) {
                    broken.add(manual.relativize(page) + ": " + link.group(1));
                }
            }
        }
        assertThat(broken).isEmpty();
        Path docs = Installation.sourceTree().resolve("docs");
        assertThat(files(docs, ".md"))
                .allSatisfy(page ->
                        assertThat(manual.resolve(docs.relativize(page))).isNotEmptyFile());
        assertThat(files(docs, ".png"))
                .isNotEmpty()
                .allSatisfy(picture ->
                        assertThat(manual.resolve(docs.relativize(picture))).hasSameBinaryContentAs(picture));
    }

    @Test
    void packagedManual_bringsLinkedPagesAlong_andKeepsTheTextOfOtherLinks() throws IOException, InterruptedException {
        shell(
                "mkdir -p docs/start && echo '[news](../../NEWS.md#top), [the\ncode](../../A.java), [b](../b.md)' >docs/start/a.md"
                        + " && echo b >docs/b.md && echo '[back](docs/start/a.md) [web](https://example.com/a.md)' >NEWS.md");

        shell(DEPLOY.resolve("packages/manual") + " . doc");

        assertThat(directory.resolve("doc/start/a.md"))
                .hasContent("[news](../project/NEWS.md#top), the\ncode, [b](../b.md)");
        assertThat(directory.resolve("doc/project/NEWS.md"))
                .hasContent("[back](../start/a.md) [web](https://example.com/a.md)");
    }

    @Test
    void scripts_passShellcheck() throws IOException, InterruptedException {
        assumeTrue(
                Launch.of(Path.of("/bin/sh"), "-c", "command -v shellcheck")
                                .run()
                                .code()
                        == 0,
                "needs: shellcheck");

        shell(
                "cd " + DEPLOY
                        + " && shellcheck build/* bin/tidemark-waldump compose/kms/serve"
                        + " $(find ../pipeline/plugin/src/main/resources -type f ! -name '*.txt') && cd packages"
                        + " && shellcheck -x -a archive stage image needs manual finish versions rpm/build debian/p* src/test/sh/*");
    }

    private static List<Path> files(Path tree, String ending) throws IOException {
        try (Stream<Path> all = Files.walk(tree)) {
            return all.filter(file -> file.toString().endsWith(ending)).toList();
        }
    }

    /** Returns a PATH whose programs describe this system. */
    private String pathOf(String system, String processor, String library) throws IOException {
        program(
                "uname",
                "case $1 in -s) echo %1$s ;; -m) echo %2$s ;; *) echo %1$s %2$s ;; esac".formatted(system, processor));
        program("ldd", "echo " + library + " >&2");
        return directory + ":/usr/bin:/bin";
    }

    private void program(String name, String script) throws IOException {
        Path file = Files.writeString(directory.resolve(name), "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    /** Makes a repository with one commit, and returns the beginning of that commit's name. */
    private String repository() throws IOException, InterruptedException {
        assumeTrue(Launch.of(Path.of("/bin/sh"), "-c", "command -v git").run().code() == 0, "needs: git");
        return shell(
                        "git init -q -b main && echo target >.gitignore && git add ."
                                + " && git -c user.name=test -c user.email=test@example.com commit -qm first && git rev-parse HEAD")
                .substring(0, 12);
    }

    private String commit(Path tree) throws IOException, InterruptedException {
        return shell(DEPLOY.resolve("build/commit") + " " + tree + " target/commit.txt && cat target/commit.txt");
    }

    private String shell(String script) throws IOException, InterruptedException {
        Launch.Ended ended = Launch.of(Path.of("/bin/sh"), "-c", "cd \"$0\" && " + script, directory.toString())
                .run();
        assertThat(ended.code()).as(ended.said()).isZero();
        return ended.said().strip();
    }
}
