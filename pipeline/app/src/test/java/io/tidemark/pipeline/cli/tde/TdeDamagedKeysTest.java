package io.tidemark.pipeline.cli.tde;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.tde.TdeSet;
import io.tidemark.pipeline.cli.TestCommands.Ended;
import io.tidemark.pipeline.cli.command.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the commands with key files that were cut, or in which a bit was flipped. They must end with 4 or 5 and write nothing,
 * or write the right data because the damaged byte does not matter for it. pg_tde does not authenticate base IVs, starts of
 * ranges and the number of entries ({@code DamagedKeyFilesTest} in the module crypto lists the bytes). So the checks of the
 * decrypted data must find such damage.
 */
@Tag("slow")
final class TdeDamagedKeysTest {
    private static final long SEED = 20261218;
    private static final int EFFORT = Integer.getInteger("tidemark.effort", 1);
    private static final int HEADER = 320;

    @TempDir
    Path directory;

    static List<TdeSet> sets() {
        return TdeSet.all().subList(0, 4);
    }

    /** Runs a command with a damaged file. */
    private interface Attempt {
        Ended run();
    }

    @ParameterizedTest
    @MethodSource("sets")
    void wal_underDamagedKeys_isTheRightOneOrNone(TdeSet set) throws IOException {
        byte[] plain = TdeWorkplace.madeSegment();
        TdeWorkplace place = new TdeWorkplace(directory, set);
        place.put(TdeWorkplace.SEGMENT, plain);
        place.tde("encrypt-wal", TdeWorkplace.SEGMENT, "--output", "closed");

        everyDamage(
                place,
                "pg_tde/wal_keys",
                plain,
                () -> place.tde("decrypt-wal", "closed", "--name", TdeWorkplace.SEGMENT, "--output", "out"));
    }

    @ParameterizedTest
    @MethodSource("sets")
    void relations_underDamagedKeys_areTheRightOnesOrNone(TdeSet set) throws IOException {
        String name = set.names("rel").stream()
                .filter(file -> !Arrays.equals(set.file("rel/" + file), set.expected(file)))
                .findFirst()
                .orElseThrow();
        TdeWorkplace place = new TdeWorkplace(directory, set);
        place.put("base/5/" + name, set.file("rel/" + name));

        everyDamage(
                place,
                "pg_tde/5_keys",
                set.expected(name),
                () -> place.tde("decrypt-relation", "base/5/" + name, "--output", "out"));
    }

    private static void everyDamage(TdeWorkplace place, String file, byte[] right, Attempt attempt) throws IOException {
        byte[] whole = place.get(file);
        Random random = new Random(SEED);
        int refused = 0;
        for (int at = 0; at < whole.length; at += step(at, random)) {
            byte[] flipped = whole.clone();
            flipped[at] ^= (byte) (1 << random.nextInt(8));
            place.put(file, flipped);
            refused += refused(place, attempt.run(), right, "a flipped bit in byte " + at);
        }
        for (int length = 0; length < whole.length; length += 1 + random.nextInt(80 / EFFORT + 1)) {
            place.put(file, Arrays.copyOf(whole, length));
            refused += refused(place, attempt.run(), right, "cut to " + length + " bytes");
        }
        assertThat(refused).isGreaterThan(20);
    }

    /**
     * Returns the distance to the next byte that is damaged. Nearly every byte of the first entry is tested, because the data
     * was encrypted with its key, and a sample of the others.
     */
    private static int step(int at, Random random) {
        boolean first = at >= HEADER && at < HEADER + 104;
        return 1 + random.nextInt((first ? 2 : 40) / EFFORT + 1);
    }

    private static int refused(TdeWorkplace place, Ended ended, byte[] right, String damage) throws IOException {
        if (ended.code() == ExitCode.DONE) {
            assertThat(Arrays.equals(place.take("out"), right)).as(damage).isTrue();
            return 0;
        }
        assertThat(ended.code())
                .as(damage + ": " + ended.err())
                .isIn(ExitCode.INTEGRITY, ExitCode.KEYS, ExitCode.NOT_IN_THIS_VERSION);
        assertThat(place.has("out")).as(damage).isFalse();
        return 1;
    }
}
