package io.tidemark.pipeline.postgres.wal.heap;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.MadeNames;
import io.tidemark.pipeline.postgres.wal.MadeWal;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.WalReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests with records that are made here. Scenarios of the module {@code it} test the records of real servers. */
final class CatalogChangesTest {
    private final MadeWal wal = MadeWal.ofDefaults();
    private final MadeNames names = new MadeNames(wal);

    @Test
    void newObjects_areFoundWithTheirNames() {
        names.database(740, 16401, "crm");
        names.schema(741, 5, 16390, "shop");
        names.relation(742, 5, 16393, 16390, "Odd \"Name\" für alles", 'p');

        assertThat(changes())
                .containsExactly(
                        new CatalogChange(NamingCatalog.DATABASE, 0, new CatalogRow(16401, "crm", null)),
                        new CatalogChange(NamingCatalog.SCHEMA, 5, new CatalogRow(16390, "shop", null)),
                        relation(16393, "Odd \"Name\" für alles", RelationKind.PARTITIONED_TABLE, 16393));
    }

    @Test
    void updateWithOnlyTheDifferences_isCompletedFromIndexEntries_alsoBesideAnotherTransaction() {
        names.relation(742, 5, 16393, 16390, "orders", 'r');
        names.changed(743, 5, 16393, 16390, "orders_old", 16393);
        names.changed(744, 5, 16393, 16390, "orders_old", 16410);

        assertThat(changes())
                .containsExactly(
                        relation(16393, "orders", RelationKind.TABLE, 16393),
                        relation(16393, "orders_old", RelationKind.OTHER, 16393),
                        relation(16393, "orders_old", RelationKind.OTHER, 16410));
    }

    @Test
    void anyOtherRecord_isIgnored() {
        wal.record(10, 0x00, 745, new byte[3]);
        wal.record(11, 0x00, 745, new byte[2]);
        wal.commit(745, java.time.Instant.EPOCH);

        assertThat(changes()).isEmpty();
    }

    private static CatalogChange relation(long oid, String name, RelationKind kind, long file) {
        return new CatalogChange(
                NamingCatalog.RELATION, 5, new CatalogRow(oid, name, new CatalogRow.Relation(16390, kind, 0, file, 0)));
    }

    private List<CatalogChange> changes() {
        CatalogChanges changes = new CatalogChanges();
        List<CatalogChange> found = new ArrayList<>();
        WalReader reader = new WalReader(
                WalSegmentName.of(TimelineId.FIRST, wal.start(), WalSegmentSize.MIN),
                TimelineHistory.assumed(TimelineId.FIRST),
                record -> changes.of(record).ifPresent(found::add));
        reader.feed(ByteBuffer.wrap(wal.bytes()));
        return found;
    }
}
