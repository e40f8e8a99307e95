package io.tidemark.pipeline.repository.catalog.branch;

import io.tidemark.pipeline.repository.catalog.layout.BranchName;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.text.JsonFields;
import io.tidemark.pipeline.repository.catalog.text.JsonLines;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A person's decision which branch of one timeline's conflicting WAL is production.
 *
 * @param covered the file of each conflicting object that existed then, so a file with two of them occurs twice. A further object opens the conflict again
 * @param written when the person has decided
 */
public record KeptBranch(int number, BranchName branch, List<String> covered, Instant written) {

    public KeptBranch {
        covered = List.copyOf(covered);
    }

    /** @throws IllegalArgumentException for anything that no version writes. Later versions may add fields */
    public static KeptBranch parse(int number, Instant written, byte[] line) {
        JsonFields fields = JsonFields.parse("file", ByteBuffer.wrap(line));
        fields.whole("format", 1, 1);
        return new KeptBranch(
                number,
                new BranchName(fields.text("file"), fields.text("sha256")),
                fields.texts("covered", file -> file),
                written);
    }

    /** Whether a backup from before this decision may belong to only one of the branches. */
    public boolean disputes(Header backup) {
        return backup.start().time().isBefore(written)
                && Conflict.disputes(
                        Stream.concat(Stream.of(branch.file()), covered.stream())
                                .min(Comparator.naturalOrder())
                                .orElseThrow(),
                        backup);
    }

    /** Returns the content of the object of a decision. */
    public static byte[] line(BranchName branch, List<String> covered) {
        return JsonLines.line(out -> {
            out.name("format").value(1);
            out.name("file").value(branch.file());
            out.name("sha256").value(branch.digest());
            out.name("covered").beginArray();
            for (String file : covered) {
                out.value(file);
            }
            out.endArray();
        });
    }
}
