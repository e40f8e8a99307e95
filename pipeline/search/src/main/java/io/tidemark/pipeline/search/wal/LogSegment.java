package io.tidemark.pipeline.search.wal;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static io.tidemark.sinks.InTurn.inTurn;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.WalEnd;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.postgres.wal.WalReader;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.Systems;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.segments.StoredSegments;
import io.tidemark.pipeline.repository.catalog.view.WalView;
import io.tidemark.pipeline.repository.stage.FileSource;
import io.tidemark.pipeline.repository.stage.SegmentRecords;
import io.tidemark.sinks.ObjectMissing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** One WAL segment, from a repository or from a file, whose records can be read. */
public final class LogSegment {
    private final WalSegmentName name;
    private final WalSegmentSize size;
    private final String where;
    private final Flux<ByteBuf> content;

    /** @param content the bytes of the segment and, if it exists, of the next one, in which the last record may end */
    private LogSegment(WalSegmentName name, WalSegmentSize size, String where, Flux<ByteBuf> content) {
        this.name = name;
        this.size = size;
        this.where = where;
        this.content = content;
    }

    /**
     * Returns the segment from a repository; empty if the repository does not have it. A repository can hold segments of
     * several clusters, for example after pg_upgrade. Then the newest cluster that has a segment of this name is used.
     *
     * @param wanted the cluster's system identifier; null to look in all clusters
     * @return a segment whose reading fails with {@link KeysFailed} if pg_tde still encrypts it and its key is not available
     */
    public static Optional<LogSegment> in(
            Repository repository, @Nullable SystemIdentifier wanted, WalSegmentName name) {
        return awaitOptional(Systems.of(repository.store())
                .filter(system -> wanted == null || system.equals(wanted))
                .transform(inTurn(system -> ofSystem(repository, system, name), 1))
                .takeLast(1)
                .next());
    }

    private static Mono<LogSegment> ofSystem(Repository repository, SystemIdentifier system, WalSegmentName name) {
        StoredSegments segments = WalView.archived(repository.objects(), system);
        return segments.find(name)
                .map(form -> form.facts().segmentSize(name.toString()))
                .map(size -> new LogSegment(
                        name,
                        size,
                        name + " of system " + system + " in " + repository,
                        segments.contentFrom(name, size)))
                .onErrorComplete(ObjectMissing.class);
    }

    /** Returns a segment from a file that PostgreSQL or archive-get wrote. The file must still have the name of its segment. */
    public static LogSegment ofFile(Path file, Scheduler files) {
        return await(Mono.fromCallable(() -> {
                    WalSegmentName name = name(file);
                    WalSegmentSize size = size(file);
                    if (!name.fits(size)) {
                        throw new UsageError(file + " has " + size.bytes()
                                + " bytes, and no segment of that size can have this name");
                    }
                    return new LogSegment(
                            name,
                            size,
                            file.toString(),
                            Flux.concat(Stream.concat(
                                            Stream.of(file),
                                            Stream.iterate(name.next(size), one -> one.next(size))
                                                    .map(one -> file.resolveSibling(one.toString()))
                                                    .takeWhile(Files::isRegularFile))
                                    .map(one -> new FileSource(one, files).bytes())
                                    .toList()));
                })
                .subscribeOn(files));
    }

    private static WalSegmentName name(Path file) {
        WalFileName found =
                WalFileName.parse(String.valueOf(file.getFileName())).orElse(null);
        if (found instanceof WalFileName.Segment whole) {
            return whole.name();
        }
        if (found instanceof WalFileName.Partial partial) {
            return partial.name();
        }
        throw new UsageError(
                file + " does not have the name of a WAL segment, which says where in the WAL its records are",
                "give the file its own name: 24 hexadecimal digits");
    }

    private static WalSegmentSize size(Path file) throws IOException {
        long bytes = Files.size(file);
        if (bytes > Integer.MAX_VALUE || !WalSegmentSize.isPossible((int) bytes)) {
            throw new UsageError(file + " has " + bytes + " bytes, but no WAL segment has that size");
        }
        return new WalSegmentSize((int) bytes);
    }

    /**
     * Reads all records that begin in the segment.
     *
     * @return where the records ended too early, and why; empty if all could be read
     */
    public Optional<WalEnd> read(Consumer<WalRecord> records) {
        TimelineHistory history = TimelineHistory.assumed(name.timeline());
        return awaitOptional(new SegmentRecords(name, size, history, WalReader.MAIN_DATA_BYTES).read(content, records));
    }

    /** Returns where the segment was found, for messages. */
    @Override
    public String toString() {
        return where;
    }
}
