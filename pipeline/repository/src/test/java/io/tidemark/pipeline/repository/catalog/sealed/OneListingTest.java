package io.tidemark.pipeline.repository.catalog.sealed;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.testing.MemoryStore;
import io.tidemark.sinks.testing.RecordingStore;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class OneListingTest {
    private final MemoryStore memory = new MemoryStore();
    private final RecordingStore requests = new RecordingStore(memory);
    private final ObjectStore listed = new OneListing(requests, "a/");

    OneListingTest() {
        List.of("a/1/x", "a/1/y", "a/2", "b/1").forEach(name -> memory.plant(name, new byte[1]));
    }

    @Test
    void completeListing_answersForTheNamesBelowItsPrefix() {
        names("a/");

        assertThat(names("a/1")).containsExactly("a/1/x", "a/1/y");
        assertThat(listed.stat(ObjectName.of("a/2")).block()).isNotNull();
        assertThat(listed.stat(ObjectName.of("a/3")).block()).isNull();
        assertThat(names("b/")).containsExactly("b/1");
        assertThat(requests.taken()).containsExactly("LIST a/", "HEAD a/3", "LIST b/");
    }

    @Test
    void cancelledListing_answersNothing() {
        assertThat(listed.list("a/").take(1).blockLast()).isNotNull();

        assertThat(names("a/2")).containsExactly("a/2");
    }

    @Test
    void longListing_isNotCutOff() {
        IntStream.range(0, OneListing.MOST_OBJECTS).forEach(i -> memory.plant("a/0/" + i, new byte[1]));
        names("a/");

        assertThat(names("a/2")).containsExactly("a/2");
    }

    @Test
    void afterAChange_theStoreIsAsked() {
        names("a/");
        listed.delete(ObjectName.of("a/2")).block();

        assertThat(names("a/2")).isEmpty();
    }

    private List<String> names(String prefix) {
        return listed.list(prefix)
                .map(object -> object.name().value())
                .toStream()
                .toList();
    }
}
