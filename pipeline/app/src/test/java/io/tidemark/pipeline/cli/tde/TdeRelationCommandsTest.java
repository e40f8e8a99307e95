package io.tidemark.pipeline.cli.tde;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.tde.TdeSet;
import io.tidemark.pipeline.cli.TestCommands.Ended;
import io.tidemark.pipeline.cli.command.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Decrypts relations that servers wrote. With wrong keys, without keys, or if pages are damaged, the command must say so and
 * write nothing.
 */
@Tag("slow")
final class TdeRelationCommandsTest {
    private static final int PAGE = 8192;

    @TempDir
    Path directory;

    static List<TdeSet> sets() {
        return TdeSet.all();
    }

    @ParameterizedTest
    @MethodSource("sets")
    void relations_ofAServer_openToTheirPages(TdeSet set) throws IOException {
        TdeWorkplace place = new TdeWorkplace(directory, set);
        for (String name : set.names("rel")) {
            place.put("base/5/" + name, set.file("rel/" + name));
            place.put("moved", set.file("rel/" + name));

            Ended inPlace = place.tde("decrypt-relation", "base/5/" + name, "--output", "one");
            Ended moved = place.tde("decrypt-relation", "moved", "--path", "base/5/" + name, "--output", "two");

            assertThat(inPlace.code()).as(inPlace.err()).isEqualTo(ExitCode.DONE);
            assertThat(moved.code()).as(moved.err()).isEqualTo(ExitCode.DONE);
            assertThat(Arrays.equals(place.get("one"), set.expected(name)))
                    .as(name)
                    .isTrue();
            assertThat(place.take("two")).isEqualTo(place.take("one"));
            assertThat(inPlace.err().contains("was plain already"))
                    .as(name)
                    .isEqualTo(Arrays.equals(set.file("rel/" + name), set.expected(name)));
        }
    }

    @ParameterizedTest
    @MethodSource("sets")
    void relation_withTheWrongKeyOrWithoutOne_isNamedAndNotWritten(TdeSet set) throws IOException {
        String name = encrypted(set);
        TdeWorkplace place = new TdeWorkplace(directory, set);
        place.put("file", set.file("rel/" + name));
        String other = name.startsWith("16435") ? "16436" : "16435";

        Ended others = place.tde("decrypt-relation", "file", "--path", "base/5/" + other, "--output", "out");
        Ended none = place.tde("decrypt-relation", "file", "--path", "base/5/999999", "--output", "out");
        Ended otherDatabase = place.tde("decrypt-relation", "file", "--path", "base/6/" + name, "--output", "out");
        Ended otherSegment =
                place.tde("decrypt-relation", "file", "--path", "base/5/" + name + ".1", "--output", "out");

        assertThat(others.code()).isEqualTo(ExitCode.INTEGRITY);
        assertThat(others.err()).contains("can be decrypted with the key of relation 1663/5/" + other, "--path");
        assertThat(none.code()).isEqualTo(ExitCode.KEYS);
        assertThat(none.err()).contains("no key for relation 1663/5/999999");
        assertThat(otherDatabase.code()).isEqualTo(ExitCode.KEYS);
        assertThat(otherSegment.code()).isEqualTo(ExitCode.INTEGRITY);
        assertThat(place.has("out")).isFalse();
    }

    private static String encrypted(TdeSet set) {
        return set.names("rel").stream()
                .filter(name -> !Arrays.equals(set.file("rel/" + name), set.expected(name)))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void plainPages_ofARelationThatHasAKey_areNamed() throws IOException {
        TdeSet set = TdeSet.bundled("aes256");
        TdeWorkplace place = new TdeWorkplace(directory, set);
        byte[] file = set.file("rel/16432");
        System.arraycopy(set.expected("16432"), PAGE, file, PAGE, PAGE);
        place.put("base/5/16432", file);

        Ended ended = place.tde("decrypt-relation", "base/5/16432", "--output", "out");

        assertThat(ended.code()).isEqualTo(ExitCode.INTEGRITY);
        assertThat(ended.err()).contains("plain pages, blocks 1,", "shared_preload_libraries");
        assertThat(place.has("out")).isFalse();
    }

    @Test
    void damagedFiles_areReportedByBlock_alsoOnStandardOutput() throws IOException {
        TdeSet set = TdeSet.bundled("aes256");
        TdeWorkplace place = new TdeWorkplace(directory, set);
        byte[] flipped = set.file("rel/16432");
        flipped[PAGE + 4000] ^= 4;
        place.put("base/5/16432", flipped);
        place.put("cut/base/5/16432", Arrays.copyOf(set.file("rel/16432"), PAGE + 100));

        Ended bad = place.tde("decrypt-relation", "base/5/16432");
        Ended cut = place.tde("decrypt-relation", "cut/base/5/16432");

        assertThat(bad.code()).isEqualTo(ExitCode.INTEGRITY);
        assertThat(bad.err()).contains("1 bad of 2 pages: blocks 1");
        assertThat(cut.err()).contains("ends within a page");
        assertThat(bad.out() + cut.out()).isEmpty();
    }
}
