package io.tidemark.pipeline.repository.catalog.log;

import static io.tidemark.pipeline.base.control.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.segments.StoredSegments;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.testing.Backups;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.pipeline.repository.catalog.testing.Wal;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.ForwardingStore;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoredObject;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;

/** The plan of a restore gets the metadata of segments from the index, but only of objects that are still the same. */
final class ListedMetadataTest {
    private final TestRepository repository = new TestRepository();
    private final List<ObjectName> read = new CopyOnWriteArrayList<>();
    private final SealedObjects objects = repository.objects(new ForwardingStore(repository.store()) {
        @Override
        public Flux<ByteBuf> get(ObjectName name, ByteRange range) {
            return super.get(name, range).doOnSubscribe(any -> read.add(name));
        }
    });

    @BeforeEach
    void archive() {
        repository.wal(1, 1, 39);
        put(40, "opened");
        new IndexKeeper(new ArchivedLog(objects, Backups.SYSTEM, Wal.SIZE))
                .update(List.of(new LogSpan(Wal.segment(1, 1), Wal.segment(1, 40))), 1);
        read.clear();
    }

    private static ObjectName name(int number) {
        return ObjectNames.segment(Backups.SYSTEM, Wal.segment(1, number));
    }

    private void put(int number, String state) {
        repository.put(
                name(number),
                new byte[1],
                facts -> LogFactsField.into(facts.with("state", state), LogFacts.NONE),
                TestRepository.ARCHIVED);
    }

    private Facts facts(int number) {
        return await(new StoredSegments(objects, Backups.SYSTEM)
                        .with(new ListedMetadata(
                                objects,
                                Backups.SYSTEM,
                                new LogIndex(objects, Backups.SYSTEM),
                                ListedMetadata.Source.INDEX))
                        .find(Wal.segment(1, number)))
                .facts();
    }

    @Test
    void indexedSegment_isNotAsked_andHasItsOwnMetadata() {
        Facts indexed = facts(40);

        assertThat(read).isEmpty();
        assertThat(indexed.json()).isEqualTo(await(objects.facts(name(40))).json());
    }

    @Test
    void logsThatShareTheIndex_askTheStoreOnce() {
        List<String> asked = new CopyOnWriteArrayList<>();
        SealedObjects counted = repository.objects(new ForwardingStore(repository.store()) {
            @Override
            public Flux<ByteBuf> get(ObjectName name) {
                return super.get(name).doOnSubscribe(any -> asked.add("get " + name));
            }

            @Override
            public Flux<StoredObject> list(String prefix) {
                return super.list(prefix).doOnSubscribe(any -> asked.add("list " + prefix));
            }
        });
        ArchivedLog first = new ArchivedLog(counted, Backups.SYSTEM, Wal.SIZE);

        for (int number = 38; number <= 40; number++) {
            ArchivedLog log = new ArchivedLog(counted, Backups.SYSTEM, Wal.SIZE).withIndexOf(first);
            assertThat(await(log.indexedSegments().find(Wal.segment(1, number)))
                            .facts()
                            .json())
                    .isEqualTo(await(objects.facts(name(number))).json());
        }

        assertThat(asked).anyMatch(one -> one.startsWith("get ")).doesNotHaveDuplicates();
    }

    @Test
    void segmentThatIsNewOrWasReplaced_isAsked() {
        repository.store().uproot(name(40).value());
        put(40, "another one");
        put(41, "new");

        assertThat(facts(40).text("state")).contains("another one");
        assertThat(facts(41).text("state")).contains("new");
    }

    @Test
    void segmentThatIsGoneOrOverwritten_fails_whateverTheIndexSays() {
        repository.store().uproot(name(39).value());
        repository.store().uproot(name(40).value());
        repository.store().plant(name(40).value(), new byte[100]);

        assertThatThrownBy(() -> facts(39)).isInstanceOf(ObjectMissing.class);
        assertThatThrownBy(() -> facts(40)).matches(Unreadable::isDamaged);
    }
}
