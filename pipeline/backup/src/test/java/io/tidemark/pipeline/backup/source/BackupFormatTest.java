package io.tidemark.pipeline.backup.source;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.keyset.PageDigests;
import io.tidemark.pipeline.backup.request.BackupResult;
import io.tidemark.pipeline.base.failure.NotInThisVersion;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.manifest.BackupFormat;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.manifest.Layout;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups before and after a change of {@code backup.format}. */
@Tag("slow")
final class BackupFormatTest {
    private static final String TABLE = "base/5/20000";
    private static final int PAGES = 256;

    private BackupBench bench;
    private Shelf shelf;

    @BeforeEach
    void open(@TempDir Path scratch) throws IOException {
        bench = new BackupBench(scratch);
        shelf = bench.shelf();
        bench.cluster.relation(TABLE, 0, PAGES);
    }

    @AfterEach
    void close() {
        bench.close();
    }

    @Test
    void secondFormat_buildsOnTheFirst_andStoresOnlyWhatHasChanged() throws IOException {
        BackupLabel first = run(BackupFormat.FIRST).header().label();
        for (int round = 0; round < 2; round++) {
            changePage(7 + round);

            BackupResult next = run(BackupFormat.SECOND);

            BackupLabel label = next.header().label();
            assertThat(next.header().backup()).isEqualTo(BackupKind.INCREMENTAL);
            assertThat(shelf.manifestFacts(label).format()).isEqualTo(2);
            assertThat(requireNonNull(layout(label).pages()).kind()).isEqualTo(PageDigests.Kind.GMAC);
            assertThat(layout(label).chunks())
                    .as("the chunks of the first backup, and one page of each round")
                    .containsAll(layout(first).chunks())
                    .hasSize(layout(first).chunks().size() + round + 1);
            assertThat(Arrays.mismatch(
                            shelf.content(label, shelf.file(label, TABLE)),
                            Files.readAllBytes(bench.cluster.path(TABLE))))
                    .isEqualTo(-1);
        }
        assertThat(shelf.manifestFacts(first).format()).isOne();
    }

    @Test
    void firstFormat_neverBuildsOnTheSecond() {
        run(BackupFormat.SECOND);

        BackupResult back = run(BackupFormat.FIRST);

        assertThat(back.header().parent()).isNull();
        assertThat(back.whyFull()).contains("it has format 2, and backup.format is 1");
        assertThat(requireNonNull(layout(back.header().label()).pages()).kind()).isEqualTo(PageDigests.Kind.HMAC);
    }

    @Test
    void manifestOfALaterFormat_isRefusedByItsNumber() {
        Facts third =
                shelf.manifestFacts(run(BackupFormat.SECOND).header().label()).ofFormat(3);

        assertThatThrownBy(() -> Facts.parse("the manifest", third.toJson()))
                .isInstanceOf(NotInThisVersion.class)
                .hasMessageContaining("format 3");
    }

    private BackupResult run(BackupFormat format) {
        bench.settings = bench.settings.in(format);
        return bench.run();
    }

    private Layout layout(BackupLabel label) {
        return EncryptedCluster.layout(shelf, label, shelf.file(label, TABLE));
    }

    private void changePage(int page) throws IOException {
        byte[] before = Files.readAllBytes(bench.cluster.path(TABLE));
        bench.cluster.relation(TABLE, 0, PAGES);
        System.arraycopy(
                Files.readAllBytes(bench.cluster.path(TABLE)),
                page * FakeCluster.PAGE,
                before,
                page * FakeCluster.PAGE,
                FakeCluster.PAGE);
        bench.cluster.write(TABLE, before);
    }
}
