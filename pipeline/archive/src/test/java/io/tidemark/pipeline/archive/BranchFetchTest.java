package io.tidemark.pipeline.archive;

import static io.tidemark.pipeline.archive.ArchiveBench.SEGMENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.archive.Answer.Absent;
import io.tidemark.pipeline.archive.Answer.Doubt;
import io.tidemark.pipeline.archive.Answer.Found;
import io.tidemark.pipeline.archive.Answer.InDoubt;
import io.tidemark.pipeline.archive.request.BranchPoints;
import io.tidemark.pipeline.archive.request.FetchRequest;
import io.tidemark.pipeline.archive.request.RecoveryRules;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.repository.catalog.segments.ChosenBranch;
import io.tidemark.sinks.testing.MemoryStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A restored server follows one of two branches of WAL whose files have the same names. archive-get never delivers a file of
 * the other branch.
 */
@Tag("slow")
final class BranchFetchTest {
    private static final String NEXT = "000000010000000000000010";

    private final MemoryStore store = new MemoryStore("memory:a");
    private final byte[] first = ArchiveBench.segment(SEGMENT, 1);
    private final byte[] rival = ArchiveBench.segment(SEGMENT, 2);
    private ArchiveBench bench;

    /** The first content is stored; the other one is refused, and kept as conflicting WAL. */
    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        bench = new ArchiveBench(directory.resolve("data")).required("a", store);
        bench.offer(SEGMENT, first);
        bench.push(SEGMENT).block();
        bench.offer(SEGMENT, rival);
        assertThatThrownBy(() -> bench.push(SEGMENT).block()).isInstanceOf(IntegrityFailed.class);
        bench.offer(NEXT, ArchiveBench.segment(NEXT, 3));
        bench.push(NEXT).block();
    }

    @AfterEach
    void close() {
        bench.close();
    }

    @Test
    void segmentOfTheChosenBranch_isDelivered_whetherItWasStoredFirstOrKeptAsARival() throws IOException {
        assertThat(fetch(SEGMENT, branch(rival, null))).isInstanceOf(Found.class);
        assertThat(bench.fetched()).isEqualTo(rival);

        assertThat(fetch(SEGMENT, branch(first, null))).isInstanceOf(Found.class);
        assertThat(bench.fetched()).isEqualTo(first);
    }

    @Test
    void segmentThatTheBranchHasLost_isDoubt_thoughAnotherOneHasItsName() {
        Answer answer = fetch(SEGMENT, branch(ArchiveBench.segment(SEGMENT, 4), null));

        assertThat(answer).isInstanceOfSatisfying(InDoubt.class, doubt -> {
            assertThat(doubt.doubt()).isEqualTo(Doubt.WRONG);
            assertThat(doubt.why()).hasMessageContaining("is not in repository \"a\"");
        });
        assertThat(bench.data.resolve("pg_wal/RECOVERYXLOG")).doesNotExist();
    }

    @Test
    void segmentBehindTheEndOfTheBranch_isAbsent_thoughAnotherBranchGoesOn() {
        assertThat(fetch(NEXT, branch(rival, SEGMENT))).isInstanceOf(Absent.class);
        assertThat(fetch(NEXT, branch(first, null))).isInstanceOf(Found.class);
    }

    @Test
    void branchInTheDataDirectory_isReadBack_andALostOrDamagedFileIsAnError() throws IOException {
        ChosenBranch branch = branch(rival, SEGMENT);
        Path file = bench.data.resolve(ChosenBranch.FILE);
        assertThat(ChosenBranch.in(bench.data)).isEqualTo(ChosenBranch.none());
        assertThatThrownBy(() -> ChosenBranch.at(file))
                .isInstanceOf(IntegrityFailed.class)
                .hasMessageContaining("is gone");

        Files.write(file, branch.content());
        assertThat(ChosenBranch.in(bench.data)).isEqualTo(branch);

        byte[] content = branch.content();
        for (int length = 0; length < content.length - 2; length++) {
            Files.write(file, Arrays.copyOf(content, length));
            assertThatThrownBy(() -> ChosenBranch.in(bench.data)).isInstanceOf(IntegrityFailed.class);
        }
    }

    private Answer fetch(String file, ChosenBranch branch) {
        return bench.fetcher()
                .fetch(new FetchRequest(
                        WalFileName.parse(file).orElseThrow(),
                        Path.of("pg_wal", "RECOVERYXLOG"),
                        new RecoveryRules(null, null, branch),
                        BranchPoints.none()))
                .blockOptional()
                .orElseThrow();
    }

    private static ChosenBranch branch(byte[] content, @Nullable String last) {
        TreeMap<String, String> contents = new TreeMap<>();
        contents.put(SEGMENT, sha256(content));
        return new ChosenBranch(contents, last == null ? null : WalSegmentName.parse(last));
    }

    private static String sha256(byte[] content) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
