package io.tidemark.pipeline.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.keys.GenerationMemory.Recollection;
import io.tidemark.pipeline.repository.catalog.AdmissionMemory;
import io.tidemark.pipeline.repository.catalog.CaptureMemory;
import io.tidemark.pipeline.repository.catalog.RepositoryMarker;
import io.tidemark.pipeline.repository.catalog.layout.CaptureName;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.sinks.local.FileOwner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.scheduler.Schedulers;

class MemoryDirectoryTest {
    private static final String CLUSTER = "3f0c9a52-7b1e-4c55-9d0e-2b6f0a1c8e77";

    @TempDir
    private Path parent;

    private final List<Event> events = new ArrayList<>();

    @Test
    void recall_nothingRememberedYet_isZeroWithoutAWarning() {
        assertThat(memory("state").recall(CLUSTER, "/a").block()).isEqualTo(Recollection.NOTHING);
        assertThat(events).isEmpty();
    }

    @Test
    void remember_aHigherOne_raisesIt() {
        GenerationMemory memory = memory("a/b/state");
        memory.remember(CLUSTER, "/a", 2).block();
        memory.remember(CLUSTER, "/a", 7).block();
        memory.remember(CLUSTER, "/a", 3).block();

        assertThat(memory.recall(CLUSTER, "/a").block()).isEqualTo(new Recollection(7, /* listedLately= */ true));
        assertThat(memory.recall(CLUSTER, "/b").block()).isEqualTo(Recollection.NOTHING);
        assertThat(memory.recall(CLUSTER.replace('3', '4'), "/a").block()).isEqualTo(Recollection.NOTHING);
        assertThat(events).isEmpty();
    }

    @Test
    void recall_listedADayAgoOrInTheFuture_asksForAListing() throws IOException {
        GenerationMemory memory = memory("state");
        for (Duration moved : List.of(Duration.ofHours(-24), Duration.ofHours(1))) {
            memory.remember(CLUSTER, "/a", 1).block();
            assertThat(memory.recall(CLUSTER, "/a").block()).isEqualTo(new Recollection(1, /* listedLately= */ true));

            setTime(parent.resolve("state"), Instant.now().plus(moved));

            assertThat(memory.recall(CLUSTER, "/a").block()).isEqualTo(new Recollection(1, /* listedLately= */ false));
        }
    }

    @Test
    void remember_theFirstGenerationIfNothingCanBeWritten_doesNotWarn() throws IOException {
        Files.writeString(parent.resolve("file"), "in the way");

        memory("file/state").remember(CLUSTER, "/a", 1).block();

        assertThat(events)
                .extracting(Event::kind)
                .contains(KeysEvent.SAVING_NOT_WRITTEN)
                .doesNotContain(KeysEvent.MEMORY_NOT_WRITTEN);
    }

    @Test
    void admission_isRememberedOnlyForItsRepositoryAndSystem() {
        AdmissionMemory memory = memory("state");
        SystemIdentifier system = SystemIdentifier.parse("7710995161739907409");
        assertThat(memory.knows(root('a'), system).block()).isFalse();

        memory.remember(root('a'), system).block();

        assertThat(memory.knows(root('a'), system).block()).isTrue();
        assertThat(memory.knows(root('b'), system).block()).isFalse();
        assertThat(memory.knows(root('a'), SystemIdentifier.parse("7710995161739907408"))
                        .block())
                .isFalse();
        assertThat(events).isEmpty();
    }

    @Test
    void capture_isRememberedOnlyForItsRepository_untilTheNextOneOfItsNode() throws IOException {
        CaptureMemory memory = memory("state");
        assertThat(memory.knows(root('a'), capture("db1", '1')).block()).isFalse();

        memory.remember(root('a'), capture("db1", '1')).block();
        memory.remember(root('a'), capture("db2", '1')).block();
        memory.remember(root('a'), capture("db1", '2')).block();

        assertThat(memory.knows(root('a'), capture("db1", '2')).block()).isTrue();
        assertThat(memory.knows(root('a'), capture("db1", '1')).block()).isFalse();
        assertThat(memory.knows(root('a'), capture("db2", '1')).block()).isTrue();
        assertThat(memory.knows(root('b'), capture("db1", '2')).block()).isFalse();
        try (Stream<Path> files = Files.list(parent.resolve("state"))) {
            assertThat(files).as("one for each node").hasSize(2);
        }
        assertThat(events).isEmpty();
    }

    @Test
    void capture_thatCannotBeRemembered_doesNotStopTheWork() throws IOException {
        Files.writeString(parent.resolve("file"), "in the way");
        CaptureMemory memory = memory("file/state");

        memory.remember(root('a'), capture("db1", '1')).block();

        assertThat(memory.knows(root('a'), capture("db1", '1')).block()).isFalse();
        assertThat(events).extracting(Event::kind).containsExactly(KeysEvent.SAVING_NOT_WRITTEN);
    }

    @Test
    void outage_isRememberedForAMinuteOrUntilItEnds_onlyForItsNode() throws IOException {
        OutageMemory memory = memory("state");
        SystemIdentifier system = SystemIdentifier.parse("7710995161739907409");
        Node db1 = new Node("db1");
        assertThat(memory.isAway(system, db1).block()).isFalse();

        memory.wentAway(system, db1).block();
        assertThat(memory.isAway(system, db1).block()).isTrue();
        assertThat(memory.isAway(system, new Node("db2")).block()).isFalse();

        // Processes that wait only a short time in the meantime must not make the outage longer.
        Instant before =
                Instant.now().minusSeconds(OutageMemory.COUNTS_SECONDS / 2).truncatedTo(ChronoUnit.SECONDS);
        setTime(parent.resolve("state"), before);
        memory.wentAway(system, db1).block();
        assertThat(Files.getLastModifiedTime(parent.resolve("state/away." + system + ".db1"))
                        .toInstant())
                .isEqualTo(before);
        setTime(parent.resolve("state"), Instant.now().minusSeconds(OutageMemory.COUNTS_SECONDS));
        assertThat(memory.isAway(system, db1).block()).isFalse();

        memory.wentAway(system, db1).block();
        assertThat(memory.isAway(system, db1).block()).isTrue();
        memory.cameBack(system, db1).block();
        assertThat(memory.isAway(system, db1).block()).isFalse();
        assertThat(events).isEmpty();
    }

    /** A command of root may create such files, but the server's user has to replace and delete them. */
    @Test
    void whatRootRemembers_belongsToTheDirectorysOwner() throws IOException {
        assumeTrue(FileOwner.ofThisProcess() == 0, "only root gives files away");
        Files.setAttribute(parent, "unix:uid", 999);

        memory("state").remember(CLUSTER, "/a", 2).block();

        try (Stream<Path> all = Files.walk(parent)) {
            assertThat(all.toList())
                    .hasSize(3)
                    .allSatisfy(path ->
                            assertThat(Files.getAttribute(path, "unix:uid")).isEqualTo(999));
        }
    }

    private static CatalogName capture(String node, char digit) {
        return new CatalogName.Capture(
                SystemIdentifier.parse("7710995161739907409"),
                new Node(node + "-0a1b2c"),
                new CaptureName("20261218T030000Z-" + String.valueOf(digit).repeat(6)));
    }

    @Test
    void remember_ifNothingCanBeWritten_continuesWithAWarning() throws IOException {
        Files.writeString(parent.resolve("file"), "in the way");
        GenerationMemory memory = memory("file/state");

        memory.remember(CLUSTER, "/a", 2).block();

        assertThat(memory.recall(CLUSTER, "/a").block()).isEqualTo(Recollection.NOTHING);
        assertThat(events).extracting(Event::kind).contains(KeysEvent.MEMORY_NOT_WRITTEN);
    }

    private static RepositoryMarker root(char digit) {
        return RepositoryMarker.of(CLUSTER, String.valueOf(digit).repeat(32), Instant.EPOCH);
    }

    private static void setTime(Path directory, Instant time) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                Files.setLastModifiedTime(file, FileTime.from(time));
            }
        }
    }

    private MemoryDirectory memory(String directory) {
        return new MemoryDirectory(parent.resolve(directory), Schedulers.immediate(), events::add);
    }
}
