package io.tidemark.pipeline.cli.tde;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.tde.TdeSet;
import io.tidemark.pipeline.cli.TestCommands.Ended;
import io.tidemark.pipeline.cli.command.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Changes the provider of a stopped cluster. This must be refused if the new place lacks the keys, or if the server is running.
 */
final class TdeChangeProviderCommandTest {
    private static final String FILE = "pg_tde/1664_providers";

    @TempDir
    Path directory;

    private TdeWorkplace place;
    private byte[] before;

    @BeforeEach
    void open() {
        place = new TdeWorkplace(directory, TdeSet.bundled("basic"));
        before = place.get(FILE);
    }

    private Ended change(String... more) {
        List<String> args = new ArrayList<>(List.of("tde", "change-provider", ".", "lab"));
        args.addAll(List.of(more));
        return place.run(args.toArray(String[]::new));
    }

    @Test
    void movedKeyRing_isTakenOver_afterItsKeysHaveOpenedTheFiles() throws IOException {
        Files.setPosixFilePermissions(place.path(FILE), PosixFilePermissions.fromString("rw-r-----"));

        Ended plan = change("path=keyring.per", "--dry-run");
        assertThat(place.get(FILE)).as("a plan changes nothing").isEqualTo(before);
        Ended done = change("path=keyring.per");

        assertThat(plan.code()).as(plan.err()).isEqualTo(ExitCode.DONE);
        assertThat(plan.out()).contains("to be  lab  file  path=keyring.per", "nothing was changed");
        assertThat(done.out())
                .contains("was  lab  file  path=/srv/tidemark-fixtures/basic.keyring", "now  lab")
                .contains("basic-server-2, check value 6c211397b0", "basic-default-2");
        assertThat(place.run("tde", "keys", "pg_tde").code())
                .as("found without --keyring now")
                .isEqualTo(ExitCode.DONE);
        assertThat(Files.getPosixFilePermissions(place.path(FILE))).hasSize(3);
        try (var files = Files.list(place.path("pg_tde"))) {
            assertThat(files.map(file -> file.getFileName().toString())).noneMatch(name -> name.startsWith("."));
        }
    }

    @Test
    void placeWithoutTheRightKeys_isRefused_unlessWithoutProof() throws IOException {
        place.put("other.per", TdeSet.bundled("aes256").file("keyring.per"));
        byte[] renewed = place.get("keyring.per");
        for (int at = 256; at < renewed.length; at += 292) {
            renewed[at] ^= 1;
        }
        place.put("renewed.per", renewed);

        for (String ring : List.of("other.per", "renewed.per", "none.per")) {
            Ended refused = change("path=" + ring);

            assertThat(refused.code()).as(ring + ": " + refused.err()).isIn(ExitCode.KEYS, ExitCode.USAGE);
            assertThat(place.get(FILE)).isEqualTo(before);
        }
        Ended forced = change(
                "--without-proof", "--type", "kmip", "host=kms", "port=5696", "certPath=c", "keyPath=k", "caPath=a");

        assertThat(forced.code()).as(forced.err()).isEqualTo(ExitCode.DONE);
        assertThat(forced.out()).contains("not checked whether", "now  lab  kmip  caPath=a");
        assertThat(new String(place.get(FILE), UTF_8)).contains("\"host\":\"kms\"");
    }

    /** pg_tde takes the first key with a name, and does not read files with a single key. */
    @Test
    void placeWherePgTdeWouldNotFindTheKey_isRefused() throws IOException {
        byte[] ring = place.get("keyring.per");
        byte[] merged = Arrays.copyOf(ring, 2 * ring.length);
        System.arraycopy(ring, 0, merged, ring.length, ring.length);
        for (int at = 256; at < ring.length; at += 292) {
            merged[at] ^= 1;
        }
        place.put("merged.per", merged);
        place.put("one.key", new byte[32]);

        Ended several = change("path=merged.per");
        Ended single = change("path=one.key");

        assertThat(several.code()).as(several.err()).isEqualTo(ExitCode.KEYS);
        assertThat(several.err()).contains("holds 2 keys of the name", "pg_tde takes the first");
        assertThat(single.code()).isEqualTo(ExitCode.USAGE);
        assertThat(single.err()).contains("one.key is not a key ring");
        assertThat(place.get(FILE)).isEqualTo(before);
    }

    @Test
    void runningServer_isLeftAlone() throws IOException {
        Process server = new ProcessBuilder("sleep", "60")
                .directory(place.path(".").toFile())
                .start();
        try {
            place.put("postmaster.pid", (server.pid() + "\n").getBytes(UTF_8));

            Ended refused = change("path=keyring.per");

            assertThat(refused.code()).isEqualTo(ExitCode.REFUSED);
            assertThat(refused.err()).contains("a server runs on", "in SQL");
            assertThat(place.get(FILE)).isEqualTo(before);
        } finally {
            server.destroyForcibly();
        }
    }

    @Test
    void wrongArguments_areReportedWithTheRightOnes() {
        assertThat(change().err()).contains("OPTION=VALUE");
        assertThat(change("pfad=x").err()).contains("has no option pfad", "path");
        assertThat(change("path=" + "x".repeat(1100), "--without-proof").err()).contains("are not valid");
        assertThat(change("--type", "kmip", "host=kms").err()).contains("needs port");
        assertThat(change("--database", "5", "path=x").err()).contains("no providers for this --database");
        assertThat(place.run("tde", "change-provider", ".", "ring", "path=x").err())
                .contains("there are: [lab]");
        assertThat(place.get(FILE)).isEqualTo(before);
    }
}
