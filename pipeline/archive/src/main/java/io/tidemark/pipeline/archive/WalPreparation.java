package io.tidemark.pipeline.archive;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.archive.request.PushSettings;
import io.tidemark.pipeline.archive.standby.UnfinishedMarks;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.keys.tde.Captures;
import io.tidemark.pipeline.postgres.WalProtection;
import io.tidemark.pipeline.postgres.wal.SegmentCheck.Extent;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.repository.catalog.layout.CaptureName;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.catalog.segments.WalState;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.pipeline.repository.stage.ContentDigest;
import io.tidemark.pipeline.repository.stage.WalCipherStage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Turns an offered file into the form in which repositories store it, and decides which checks it has to pass. */
final class WalPreparation {
    /** Limit for history and label files, which have a few hundred bytes. */
    private static final int MAX_TEXT_BYTES = TimelineHistory.MAX_BYTES;

    /**
     * PostgreSQL ends each line with a line break. So if the file ends with digits of a WAL position, the rest of that position
     * may be missing.
     */
    private static final Pattern CUT_IN_POSITION = Pattern.compile("[0-9]\\s+[0-9A-Fa-f]+/[0-9A-Fa-f]+\\z");

    private static final String COPY =
            "recovery chooses timelines by this file: copy it from the pg_wal of another server of the cluster";

    private final Origin origin;
    private final ServerKeys server;
    private final Node node;
    private final String tool;
    private final Clock clock;
    private final Compress compress;
    private final Scheduler files;
    private final EventLog events;
    private final SegmentFlow segments;

    /** @param files scheduler for reading pg_tde's key files again */
    WalPreparation(
            Origin origin,
            ServerKeys server,
            PushSettings settings,
            Clock clock,
            Compress compress,
            Scheduler files,
            EventLog events) {
        this.origin = origin;
        this.server = server;
        this.node = new Node(settings.node());
        this.tool = settings.tool();
        this.clock = clock;
        this.compress = compress;
        this.files = files;
        this.events = events;
        this.segments = new SegmentFlow(origin.system(), origin.postgres(), tool, clock, compress, events);
    }

    /**
     * Prepares a file. Reads only small files now, and refuses what they show to be wrong. The segment itself is read when a
     * repository stores it. Blocks.
     *
     * @param keys lent, until the last repository is done; {@link SegmentKeys#none} for a file that is no segment
     */
    PreparedFile of(OfferedFile file, SegmentKeys keys) {
        WalFileName name = file.name();
        LocalHistories histories = LocalHistories.beside(file.path());
        Optional<WalSegmentName> segment = name.segment();
        TimelineHistory known = histories.orNone(name.timeline());
        LeftTimeline left = LeftTimeline.of(origin, histories, known, files);
        if (segment.isPresent()) {
            return segment(
                            new OfferedSegment(file, keys, histories.of(name.timeline()), left),
                            segment.get(),
                            extent(name))
                    .onTimeline(ownHistory(file, left));
        }
        SealedBody body = name instanceof WalFileName.BackupHistory label ? backupHistory(file, label) : history(file);
        return new PreparedFile(
                name, null, () -> file.beginning(MAX_TEXT_BYTES), body, left, null, ownHistory(file, left));
    }

    private HistoryFirst.@Nullable Own ownHistory(OfferedFile offered, LeftTimeline left) {
        WalFileName name = new WalFileName.History(offered.name().timeline());
        Path path = offered.path().resolveSibling(name.toString());
        if (name.equals(offered.name()) || !Files.isRegularFile(path)) {
            return null;
        }
        OfferedFile file = OfferedFile.at(path, files);
        return refusal(file) != null
                ? null
                : new HistoryFirst.Own(
                        new PreparedFile(name, null, file::bytes, text(file, Facts.HISTORY), left, null, null),
                        LocalHistories.text(path));
    }

    /** Refuses a segment of the wrong size, before any repository or key server is asked. */
    static void requireWholeSegment(OfferedFile file, Origin origin) {
        if (file.name().segment().isPresent()
                && file.sizeBytes() != origin.segmentSize().bytes()) {
            throw new IntegrityFailed(
                    file.path() + " has " + file.sizeBytes() + " bytes, but a segment of this cluster has "
                            + origin.segmentSize().bytes());
        }
    }

    /**
     * Reads a segment on trial with these keys. Returns what is wrong with it; empty if it is the segment that its name says.
     * With wrong ranges, encrypted WAL comes out as noise.
     */
    Mono<IntegrityFailed> fault(OfferedFile file, SegmentKeys keys) {
        WalSegmentName name = file.name().segment().orElseThrow();
        Extent extent = extent(file.name());
        return Mono.fromCallable(() -> LocalHistories.beside(file.path()).of(name.timeline()))
                .subscribeOn(files)
                .flatMap(history -> {
                    SegmentFlow.Segment segment = new SegmentFlow.Segment(name, extent, node, null, null, null);
                    return segments.fault(
                            segment,
                            history,
                            Flux.defer(() -> found(file, keys)).transform(decryption(segment, history, keys)));
                });
    }

    /**
     * Reports a plain segment of a server that should have encrypted it, and emits the keys with which it is stored nevertheless. Empty for all other
     * files, also for WAL from before encryption was switched on.
     */
    Mono<SegmentKeys> unexpectedlyPlain(OfferedFile file, SegmentKeys keys) {
        if (!keys.files().hasKeys() || keys.doubt() != null) {
            return Mono.empty();
        }
        SegmentKeys plain = SegmentKeys.plain(keys.files(), null);
        return Mono.fromCallable(() -> keys.state() == WalState.PLAIN
                        ? WalProtection.of(origin.directory()) == WalProtection.PLAIN_BEFORE_RANGES
                        : WalProtection.contradicts(
                                WalRangeTable.locked(keys.files().walKeys().orElseThrow()),
                                file.path(),
                                file.name().segment().orElseThrow(),
                                origin.segmentSize(),
                                origin.system().value()))
                .subscribeOn(files)
                // The push reads the file next, and then says why it cannot.
                .onErrorComplete(IOException.class)
                .filter(isPlain -> isPlain)
                .filterWhen(any -> keys.state() == WalState.PLAIN
                        ? Mono.just(true)
                        : fault(file, plain).hasElement().map(isFaulty -> !isFaulty))
                .doOnNext(any ->
                        events.report(Event.of(ArchiveEvent.OFFERED_PLAIN).with("file", file.name())))
                .map(any -> plain);
    }

    /**
     * Emits whether this is a segment that archive-get gave to a standby before it was complete, and that still is not. The repositories have its pieces,
     * and it is not stored. The zeros at its end were not encrypted, so they show this without a key.
     */
    Mono<Boolean> isUnfinished(OfferedFile file, SegmentKeys keys) {
        return Mono.fromCallable(() -> file.name() instanceof WalFileName.Segment segment
                        && new UnfinishedMarks(origin.directory()).has(segment.name())
                        && PgWalReader.lengthWithoutZeros(file.path()) < file.sizeBytes())
                .subscribeOn(files)
                .filter(endsWithZeros -> endsWithZeros)
                .filterWhen(any -> keys.state() == WalState.AS_FOUND
                        ? Mono.just(true)
                        : fault(file, keys).hasElement())
                .doOnNext(
                        any -> events.report(Event.of(ArchiveEvent.NOT_FINISHED).with("file", file.name())))
                .hasElement();
    }

    /**
     * @param keys lent
     * @param own history of the segment's timeline
     */
    private record OfferedSegment(OfferedFile file, SegmentKeys keys, TimelineHistory own, LeftTimeline left) {}

    private static Extent extent(WalFileName name) {
        return name instanceof WalFileName.Partial ? Extent.PARTIAL : Extent.WHOLE;
    }

    private PreparedFile segment(OfferedSegment offered, WalSegmentName name, Extent extent) {
        SegmentKeys keys = offered.keys();
        WalState state = keys.state();
        CaptureName capture = state == WalState.PLAIN ? null : Captures.nameOf(keys.files());
        SegmentFlow.Segment segment = new SegmentFlow.Segment(
                name, extent, node, capture, null, offered.file().modified());
        Supplier<Flux<ByteBuf>> found = () -> found(offered.file(), keys);
        WalFileName file = extent == Extent.WHOLE ? new WalFileName.Segment(name) : new WalFileName.Partial(name);
        if (state == WalState.AS_FOUND) {
            SealedBody body = segments.stillEncrypted(segment, origin.segmentSize(), found);
            return new PreparedFile(file, node, found, body, offered.left(), null, null);
        }
        UnaryOperator<Flux<ByteBuf>> decrypt =
                state == WalState.PLAIN ? UnaryOperator.identity() : decryption(segment, offered.own(), keys);
        return new PreparedFile(
                file,
                null,
                () -> Flux.defer(found).transform(decrypt),
                segments.in(segment, offered.own(), Flux.defer(found), decrypt),
                offered.left(),
                extent == Extent.WHOLE ? () -> segment(offered, name, Extent.PARTIAL) : null,
                null);
    }

    /** Returns the file's bytes. When they have been read, pg_tde/wal_keys must still be the file that the keys came from. */
    private Flux<ByteBuf> found(OfferedFile file, SegmentKeys keys) {
        return keys.files().hasKeys()
                ? file.bytes()
                        .concatWith(Mono.<ByteBuf>fromRunnable(() -> server.requireSameWalKeys(keys.files()))
                                .subscribeOn(files))
                : file.bytes();
    }

    private UnaryOperator<Flux<ByteBuf>> decryption(
            SegmentFlow.Segment segment, TimelineHistory history, SegmentKeys keys) {
        WalRangeTable ranges = keys.ranges();
        return found -> ranges == null
                ? found
                : new WalCipherStage(ranges, segment.name(), origin.segmentSize())
                        .decrypt(found, segment.extent(), history);
    }

    /**
     * A damaged history file is refused only when it would be stored: if the repository already has the history of this
     * timeline, archiving may go on.
     */
    private SealedBody history(OfferedFile file) {
        IntegrityFailed refusal = refusal(file);
        return refusal == null
                ? text(file, Facts.HISTORY)
                : SealedBody.ofFile(() -> Flux.error(refusal), digest -> facts(file, Facts.HISTORY, digest), compress);
    }

    private static @Nullable IntegrityFailed refusal(OfferedFile file) {
        try {
            TimelineHistory found =
                    LocalHistories.beside(file.path()).read(file.name().timeline());
            if (!found.ancestors().isEmpty()
                    && !CUT_IN_POSITION
                            .matcher(LocalHistories.text(file.path()))
                            .find()) {
                return null;
            }
            return new IntegrityFailed(
                    file.path() + " is incomplete: it names no timeline, or ends in the middle of a line", COPY);
        } catch (IntegrityFailed damaged) {
            return new IntegrityFailed(String.valueOf(damaged.getMessage()), COPY, damaged);
        }
    }

    /**
     * Stores the history file of a backup even if it is damaged. PostgreSQL writes it for people, and no recovery reads it. A
     * crash or a storage snapshot may leave it empty, and nobody can write it again. To refuse it would only stop archiving.
     * Of a file that is too long, only the beginning is stored.
     */
    private SealedBody backupHistory(OfferedFile file, WalFileName.BackupHistory name) {
        String text = file.sizeBytes() > MAX_TEXT_BYTES ? "" : LocalHistories.text(file.path());
        if (!text.startsWith("START WAL LOCATION: ") || !text.contains("(file " + name.name() + ")")) {
            events.report(Event.of(ArchiveEvent.DAMAGED_LABEL)
                    .with("file", file.name())
                    .with("bytes", file.sizeBytes()));
        }
        return text(file, Facts.BACKUP_HISTORY);
    }

    private SealedBody text(OfferedFile file, String kind) {
        return SealedBody.ofFile(() -> file.beginning(MAX_TEXT_BYTES), digest -> facts(file, kind, digest), compress);
    }

    private Facts facts(OfferedFile file, String kind, ContentDigest digest) {
        return Facts.of(kind, digest, clock.instant(), tool)
                .with("node", node.toString())
                .with("timeline", file.name().timeline().number());
    }
}
