package io.tidemark.pipeline.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.stage.Buffers;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.testing.MemoryStore;
import io.tidemark.sinks.testing.RecordingStore;
import org.junit.jupiter.api.Test;

final class SmallObjectCacheTest {
    private static final ObjectName MANIFEST =
            ObjectNames.manifest(new SystemIdentifier(7), new BackupLabel("20261127T020000Z-3f0c9a"));

    private final MemoryStore memory = new MemoryStore();
    private final RecordingStore requests = new RecordingStore(memory);
    private final ObjectStore store = new SmallObjectCache(requests);

    @Test
    void object_isDownloadedOnce_andAgainAfterEachPut() {
        put(new byte[] {1, 2});
        assertThat(Buffers.bytes(store.get(MANIFEST, ByteRange.of(1, 1))).block())
                .containsExactly(2);
        assertThat(Buffers.bytes(store.get(MANIFEST)).block()).containsExactly(1, 2);
        assertThat(requests.taken()).hasSize(2);

        memory.plant(MANIFEST.value(), new byte[] {3});
        put(new byte[] {1, 2});

        assertThat(Buffers.bytes(store.get(MANIFEST)).block()).containsExactly(3);
    }

    @Test
    void objectThatTurnsOutToBeLarge_isReadFromTheStore() {
        memory.plant(MANIFEST.value(), new byte[1 << 20]);
        put(new byte[1]);

        assertThat(Buffers.bytes(store.get(MANIFEST)).block()).hasSize(1 << 20);
    }

    private void put(byte[] content) {
        assertThat(store.putIfAbsent(MANIFEST, ObjectBody.of(content)).block()).isNotNull();
    }
}
