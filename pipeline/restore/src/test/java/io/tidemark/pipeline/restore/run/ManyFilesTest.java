package io.tidemark.pipeline.restore.run;

import static io.tidemark.pipeline.base.control.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.pack.PackReader;
import io.tidemark.pipeline.repository.catalog.pack.ReadingTurns;
import io.tidemark.pipeline.repository.catalog.testing.Backups;
import io.tidemark.pipeline.repository.catalog.testing.TestBackup;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.pipeline.restore.files.PackOrder;
import io.tidemark.pipeline.restore.files.RangeReading;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.testing.RecordingStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;

/** How many requests a restore sends for many small files. */
@Tag("slow")
final class ManyFilesTest {
    private static final int FILES = 100_000;

    @Test
    void smallFiles_thatWerePackedInAnotherOrderThanTheManifests_shareTheirRequests() {
        ManifestLine.Header header =
                Backups.header("20261127T020000Z-0a1b2c", 1, "0/3000028", "0/30000A0", "2026-11-27T02:00:00Z");
        TestBackup backup = TestBackup.ofDirectory(header);
        Random random = new Random(38);
        List<Integer> numbers =
                new ArrayList<>(IntStream.range(0, FILES).boxed().toList());
        Collections.shuffle(numbers, random);
        byte[] content = new byte[300];
        random.nextBytes(content);
        byte[] frame = TestRepository.frame(content);
        // Only the places count here, so one chunk stands for the content and the layout of a file.
        numbers.forEach(number -> backup.add(
                backup.stored("base/5/" + (20_000 + number), content.length, backup.chunk(frame, content.length))));
        TestRepository repository = new TestRepository();
        backup.store(repository);
        RecordingStore store = new RecordingStore(repository.store());
        ObjectName pack = ObjectNames.pack(repository.system(), header.label(), 1);
        long length = await(store.stat(pack)).sizeBytes();
        PackReader reader = new PackReader(repository.objects(store), new ReadingTurns(8));
        Flux<ManifestLine.StoredFile> files =
                Flux.fromIterable(backup.entries().values()).ofType(ManifestLine.StoredFile.class);

        long read = await(PackOrder.of(files, new RangeReading(8 << 20, 8))
                .mapNotNull(ManifestLine.StoredFile::layout)
                .flatMap(chunk -> reader.read(pack, ByteRange.of(chunk.offset(), chunk.storedLength()), length), 16)
                .count());

        assertThat(read).isGreaterThanOrEqualTo(FILES);
        assertThat(store.ranges().size()).isLessThan(FILES / 300);
        repository.keyring().close();
    }
}
