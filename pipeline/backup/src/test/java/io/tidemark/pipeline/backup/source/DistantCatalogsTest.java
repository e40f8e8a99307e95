package io.tidemark.pipeline.backup.source;

import static io.tidemark.pipeline.base.control.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.postgres.wal.heap.CatalogChange;
import io.tidemark.pipeline.postgres.wal.heap.NamingCatalog;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.search.names.BackupNames;
import io.tidemark.sinks.testing.MemoryStore;
import io.tidemark.sinks.testing.RecordingStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Mono;

/** Each backup with pg_tde reads its system catalogs back. With a distant bucket, these requests must not wait for each other. */
@Tag("slow")
final class DistantCatalogsTest {
    private static final int MAP_MAGIC = 0x592717;
    private static final int PG_CLASS = 1259;
    private static final int PAGES_IN_CHUNK = 128;
    /** The store counts a request until the next one has begun, so requests in a row count as two. */
    private static final int IN_A_ROW = 2;

    private final MemoryStore near = new MemoryStore();
    private final RecordingStore store =
            new RecordingStore(near, Mono.delay(Duration.ofMillis(20)).then());
    private BackupBench bench;

    @BeforeEach
    void open(@TempDir Path scratch) throws IOException {
        bench = new BackupBench(scratch);
    }

    @AfterEach
    void close() {
        bench.close();
    }

    /** Each database has its {@code pg_class} in another file, as after VACUUM FULL, so that the manifest is read again meanwhile. */
    @Test
    void databases_areReadSideBySide_andKeepTheirOrder() throws IOException {
        List<Long> databases = LongStream.range(20_000, 20_008).boxed().toList();
        for (long database : databases) {
            database(database, (int) database + 10_000, PAGES_IN_CHUNK);
        }

        List<CatalogChange> names = names();

        assertThat(names).extracting(CatalogChange::database).isEqualTo(databases);
        assertThat(names).allMatch(one -> one.row().relation().file() == one.database() + 10_000);
        assertThat(store.mostAtOnce()).isGreaterThan(IN_A_ROW);
    }

    @Test
    void chunksOfOneCatalog_areReadSideBySide() throws IOException {
        database(20_000, PG_CLASS, 8 * PAGES_IN_CHUNK);

        assertThat(names()).hasSize(1);
        assertThat(store.mostAtOnce()).isGreaterThan(IN_A_ROW);
    }

    private void database(long oid, int fileOfPgClass, int pages) throws IOException {
        ByteBuffer map = ByteBuffer.allocate(512).order(ByteOrder.LITTLE_ENDIAN);
        map.putInt(MAP_MAGIC).putInt(1).putInt(PG_CLASS).putInt(fileOfPgClass);
        bench.cluster.write("base/" + oid + "/" + NamingCatalog.MAP, map.array());
        bench.cluster.relation("base/" + oid + "/" + fileOfPgClass, 0, pages);
    }

    private List<CatalogChange> names() {
        Shelf shelf = bench.shelf("local", near, Requirement.REQUIRED);
        Header backup = bench.run().header();
        SealedObjects distant = shelf.repository(store, bench.cpu()).objects();
        List<CatalogChange> all = await(new BackupNames(distant, shelf.system, backup, bench.cpu()).read());
        // The shared catalog that each test cluster has comes last.
        assertThat(all.get(all.size() - 1).database()).isZero();
        return all.subList(0, all.size() - 1);
    }
}
