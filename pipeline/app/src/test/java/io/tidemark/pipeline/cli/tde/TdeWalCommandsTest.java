package io.tidemark.pipeline.cli.tde;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.tde.TdeSet;
import io.tidemark.pipeline.cli.TestCommands.Ended;
import io.tidemark.pipeline.cli.command.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Decrypts and encrypts segments that servers wrote. If anything is wrong, the commands must write nothing. */
@Tag("slow")
final class TdeWalCommandsTest {
    private static final int MIB = 1 << 20;
    private static final String SEGMENT = TdeWorkplace.SEGMENT;

    @TempDir
    Path directory;

    static List<TdeSet> sets() {
        return TdeSet.all();
    }

    @ParameterizedTest
    @MethodSource("sets")
    void segments_ofAServer_openToPlainWalAndCloseToTheSameBytes(TdeSet set) throws IOException {
        TdeWorkplace place = new TdeWorkplace(directory, set);
        for (String file : set.names("wal")) {
            String segment = file.substring(0, 24);
            byte[] raw = set.file("wal/" + file);
            if (raw.length == MIB) {
                place.put(segment, raw);

                Ended opened = place.tde("decrypt-wal", segment, "--output", "plain");
                Ended closed = place.tde("encrypt-wal", "plain", "--name", segment, "--output", "closed");

                assertThat(opened).as(file).isEqualTo(new Ended(ExitCode.DONE, "", ""));
                assertThat(closed).as(file).isEqualTo(new Ended(ExitCode.DONE, "", ""));
                assertThat(Arrays.equals(place.take("plain"), set.expected(file)))
                        .as(file)
                        .isTrue();
                assertThat(Arrays.equals(place.take("closed"), raw)).as(file).isTrue();
            } else if (file.endsWith(".at-0") || file.endsWith(".first128k")) {
                assertBeginningOpens(place, segment, raw, set.expected(file));
            }
        }
    }

    /** Some sets have only the first pages of a segment. */
    private static void assertBeginningOpens(TdeWorkplace place, String segment, byte[] raw, byte[] plain)
            throws IOException {
        place.put(segment + ".partial", Arrays.copyOf(raw, MIB));

        Ended opened = place.tde("decrypt-wal", segment + ".partial", "--output", "plain");
        Ended closed = place.tde("encrypt-wal", "plain", "--name", segment + ".partial", "--output", "closed");

        assertThat(opened.code()).as(opened.err()).isEqualTo(ExitCode.DONE);
        assertThat(closed.code()).as(closed.err()).isEqualTo(ExitCode.DONE);
        byte[] found = place.take("plain");
        int written = Arrays.mismatch(found, plain);
        // The last record continues in pages that are missing, so it counts as not written.
        assertThat(written).as("the first record is whole").isGreaterThan(100);
        assertThat(Arrays.mismatch(place.take("closed"), raw)).isGreaterThanOrEqualTo(written);
    }

    @ParameterizedTest
    @MethodSource("sets")
    void plainSegment_withTheKeysOfAnySet_isEncryptedAndDecryptedAgain(TdeSet set) throws IOException {
        byte[] plain = TdeWorkplace.madeSegment();
        TdeWorkplace place = new TdeWorkplace(directory, set);
        place.put(SEGMENT, plain);

        place.tde("encrypt-wal", SEGMENT, "--output", "closed");
        place.tde("decrypt-wal", "closed", "--name", SEGMENT, "--output", "opened");

        assertThat(Arrays.mismatch(place.get("closed"), plain)).as("encrypted").isZero();
        assertThat(Arrays.equals(place.get("opened"), plain)).isTrue();
        assertThat(Files.getPosixFilePermissions(place.path("opened"))).hasSize(2);
        assertThat(place.names()).as("no temporary file").noneMatch(name -> name.startsWith("."));
    }

    @Test
    void standardOutput_isTheSameAsAFile_andEmptyIfAnythingIsWrong() throws IOException {
        TdeWorkplace place = new TdeWorkplace(directory, TdeSet.bundled("aes256"));
        place.put(SEGMENT, TdeWorkplace.madeSegment());
        place.tde("encrypt-wal", SEGMENT, "--output", "closed");
        byte[] damaged = place.get("closed");
        damaged[MIB - 8192] ^= 1;
        place.put("damaged", damaged);

        Ended whole = place.tde("decrypt-wal", "closed", "--name", SEGMENT);
        Ended wrong = place.tde("decrypt-wal", "damaged", "--name", SEGMENT, "--output", "-");

        assertThat(whole.code()).isEqualTo(ExitCode.DONE);
        assertThat(whole.out()).isEqualTo(new String(TdeWorkplace.madeSegment(), UTF_8));
        assertThat(wrong.code()).isEqualTo(ExitCode.INTEGRITY);
        assertThat(wrong.out()).as("its last page is the damaged one").isEmpty();
    }

    @Test
    void directory_withoutKeys_isNeverTakenForPlainWal() throws IOException {
        TdeWorkplace place = new TdeWorkplace(directory, TdeSet.bundled("basic"));
        place.put(SEGMENT, TdeWorkplace.madeSegment());
        Files.createDirectories(place.path("empty/pg_tde"));
        place.put("header/wal_keys", Arrays.copyOf(place.get("pg_tde/wal_keys"), 320));
        place.put("header/1664_providers", place.get("pg_tde/1664_providers"));
        place.put("relations/5_keys", place.get("pg_tde/5_keys"));
        place.put("relations/1664_providers", place.get("pg_tde/1664_providers"));

        for (String command : List.of("decrypt-wal", "encrypt-wal")) {
            for (String where : List.of("none", "empty", "empty/pg_tde", "relations")) {
                Ended ended = place.run(
                        "tde", command, SEGMENT, "--pg-tde", where, "--keyring", "keyring.per", "--output", "out");

                assertThat(ended.code()).as(where + ": " + ended.err()).isEqualTo(ExitCode.KEYS);
                assertThat(place.has("out")).isFalse();
            }
        }
        Ended closed = place.run(
                "tde", "encrypt-wal", SEGMENT, "--pg-tde", "header", "--keyring", "keyring.per", "--output", "out");
        Ended opened = place.run(
                "tde", "decrypt-wal", SEGMENT, "--pg-tde", "header", "--keyring", "keyring.per", "--output", "out");

        assertThat(closed.code()).isEqualTo(ExitCode.KEYS);
        assertThat(closed.err()).contains("no range", "it would stay plain");
        assertThat(opened.code()).as("plain, as its pages say").isEqualTo(ExitCode.DONE);
        assertThat(opened.err()).contains("was plain already");
    }

    @Test
    void wrongKeysAndWrongNames_leaveNoOutput() throws IOException {
        TdeWorkplace place = new TdeWorkplace(directory, TdeSet.bundled("basic"));
        place.put(SEGMENT, TdeWorkplace.madeSegment());
        place.tde("encrypt-wal", SEGMENT, "--output", "closed");
        place.put("other.per", TdeSet.bundled("aes256").file("keyring.per"));
        place.put("cut", Arrays.copyOf(place.get("closed"), MIB - 1));

        Ended otherRing = place.run(
                "tde",
                "decrypt-wal",
                "closed",
                "--name",
                SEGMENT,
                "--pg-tde",
                "pg_tde",
                "--keyring",
                "other.per",
                "--output",
                "out");
        Ended otherPlace = place.tde("decrypt-wal", "closed", "--name", "00000001000000000000000A", "--output", "out");
        Ended cut = place.tde("decrypt-wal", "cut", "--name", SEGMENT, "--output", "out");
        Ended noName = place.tde("decrypt-wal", "closed", "--output", "out");
        Ended taken = place.tde("decrypt-wal", "closed", "--name", SEGMENT, "--output", SEGMENT);

        assertThat(otherRing.code()).isEqualTo(ExitCode.KEYS);
        assertThat(otherPlace.code()).isEqualTo(ExitCode.INTEGRITY);
        assertThat(otherPlace.err()).contains("decrypted with these keys", "not WAL");
        assertThat(cut.code()).isEqualTo(ExitCode.INTEGRITY);
        assertThat(noName.code()).isEqualTo(ExitCode.USAGE);
        assertThat(taken.code()).isEqualTo(ExitCode.REFUSED);
        assertThat(place.names()).containsExactly(SEGMENT, "closed", "cut", "keyring.per", "other.per", "pg_tde");
    }
}
