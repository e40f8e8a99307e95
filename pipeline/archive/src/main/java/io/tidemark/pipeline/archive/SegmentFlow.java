package io.tidemark.pipeline.archive;

import com.google.gson.JsonPrimitive;
import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.NotInThisVersion;
import io.tidemark.pipeline.keys.tde.EncryptedSegment;
import io.tidemark.pipeline.keys.tde.replay.KeyChanges;
import io.tidemark.pipeline.postgres.wal.KnownPostgres;
import io.tidemark.pipeline.postgres.wal.SegmentCheck;
import io.tidemark.pipeline.postgres.wal.SegmentCheck.Extent;
import io.tidemark.pipeline.postgres.wal.SegmentReport;
import io.tidemark.pipeline.postgres.wal.SelectiveReading;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.log.LogInspector;
import io.tidemark.pipeline.repository.catalog.layout.CaptureName;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.log.LogFactsField;
import io.tidemark.pipeline.repository.catalog.log.SegmentEnding;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.catalog.segments.WalState;
import io.tidemark.pipeline.repository.catalog.server.ParameterChanges;
import io.tidemark.pipeline.repository.stage.Buffers;
import io.tidemark.pipeline.repository.stage.CheckWal;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.pipeline.repository.stage.ContentDigest;
import io.tidemark.pipeline.repository.stage.DigestStage;
import java.time.Clock;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Turns a WAL segment into the object that repositories store. The segment comes from pg_wal, or from an object that pg_tde still encrypts.
 * The results of its check become the object's metadata.
 */
final class SegmentFlow {
    private final SystemIdentifier system;
    private final int postgres;
    private final String tool;
    private final Clock clock;
    private final Compress compress;
    private final EventLog events;

    /**
     * A segment that is to be stored.
     *
     * @param node the server in whose pg_wal the segment was
     * @param capture name of the copy of pg_tde's key files that decrypted the segment; null if nothing in it was encrypted
     * @param asFound the object that the segment was decrypted from; null if it comes from pg_wal
     * @param modified when the server last wrote to its file; null if that is not known
     */
    record Segment(
            WalSegmentName name,
            Extent extent,
            Node node,
            @Nullable CaptureName capture,
            @Nullable EncryptedSegment asFound,
            @Nullable Instant modified) {}

    /** @param postgres major version of the server; 0 if it is not known */
    SegmentFlow(SystemIdentifier system, int postgres, String tool, Clock clock, Compress compress, EventLog events) {
        this.system = system;
        this.postgres = postgres;
        this.tool = tool;
        this.clock = clock;
        this.compress = compress;
        this.events = events;
    }

    /**
     * A segment in. Each repository runs these stages for itself while {@link RepositoryPush} puts the object, and again for each attempt.
     *
     * @param file as the server has written it, given; each subscription reads it anew
     * @param decrypt removes pg_tde's encryption, if there is any
     */
    SealedBody in(Segment segment, TimelineHistory history, Flux<ByteBuf> file, UnaryOperator<Flux<ByteBuf>> decrypt) {
        AtomicBoolean isReported = new AtomicBoolean();
        return SealedBody.of(attempt -> {
            LogInspector records = new LogInspector();
            CheckWal check = check(segment, history, records);
            DigestStage digest = new DigestStage();
            Mono<Facts> metadata = Mono.zip(check.report(), digest.digest(), (report, content) -> {
                if (!isReported.getAndSet(true)) {
                    reportUnusual(segment, report);
                }
                return inspected(facts(content, segment, report), segment, report, records);
            });
            return file.transform(decrypt)
                    .transform(check::apply)
                    .transform(digest::apply)
                    .transform(compress::apply)
                    .concatWith(attempt.metadata(required(metadata)))
                    .transform(attempt::encrypt);
        });
    }

    /** Reactor's {@code single()} would also fail if the put is cancelled while the facts are made. */
    private static Mono<Facts> required(Mono<Facts> facts) {
        return facts.switchIfEmpty(
                Mono.error(() -> new IllegalStateException("a segment has ended without its facts")));
    }

    private void reportUnusual(Segment segment, SegmentReport found) {
        found.badRecords()
                .forEach(lsn -> events.report(Event.of(ArchiveEvent.DAMAGED_RECORD)
                        .with("file", segment.name())
                        .with("lsn", lsn)));
        if (!found.tdeRecords().isEmpty()) {
            KeyChanges.of(found)
                    .firstUnknown()
                    .ifPresent(lsn -> events.report(Event.of(ArchiveEvent.UNKNOWN_TDE_RECORD)
                            .with("file", segment.name())
                            .with("lsn", lsn)));
        }
        if (found.isOfNewerServer()) {
            Lsn unread = found.unreadFrom();
            events.report(Event.of(ArchiveEvent.NEWER_SERVER)
                    .with("file", segment.name())
                    .with("postgres", found.postgresMajor())
                    .with("known", KnownPostgres.RANGE)
                    .with("records", unread == null ? "all read as before" : "not read from " + unread + " on"));
        }
    }

    /** Returns what is wrong with the plaintext, given: also a single damaged record. Empty if it is the segment. */
    Mono<IntegrityFailed> fault(Segment segment, TimelineHistory history, Flux<ByteBuf> plaintext) {
        CheckWal check = check(segment, history, null);
        return Buffers.drained(check.apply(plaintext))
                .then(check.report())
                .flatMap(found -> Mono.justOrEmpty(found.badRecords().stream().findFirst()))
                .map(lsn -> new IntegrityFailed("the record at " + lsn + " is damaged"))
                .onErrorResume(IntegrityFailed.class, Mono::just)
                // An unknown magic number may be noise.
                .onErrorResume(
                        NotInThisVersion.class,
                        unknown -> Mono.just(new IntegrityFailed(String.valueOf(unknown.getMessage()), unknown)));
    }

    private CheckWal check(Segment segment, TimelineHistory history, @Nullable SelectiveReading reading) {
        return new CheckWal(
                SegmentCheck.ofServer(segment.name(), segment.extent(), system.value(), history, postgres, reading));
    }

    private Facts facts(ContentDigest digest, Segment segment, SegmentReport found) {
        EncryptedSegment asFound = segment.asFound();
        // A restore concludes from this time which commits a segment can contain. So a conversion keeps the time of
        // archiving.
        Instant archived = asFound == null ? clock.instant() : asFound.archived();
        Facts facts = Facts.of(Facts.WAL, digest, archived, tool)
                .with("node", segment.node().toString())
                .with("postgres", found.postgresMajor())
                .with("timeline", segment.name().timeline().number())
                .with("start", found.start().toString())
                .with("end", found.end().toString())
                .with("segmentSize", found.segmentSize().bytes());
        CaptureName capture = segment.capture();
        facts = capture == null
                ? facts.with("state", WalState.PLAIN.toString())
                : facts.with("state", WalState.OPENED.toString()).with("tdeCapture", capture.toString());
        facts = asFound == null
                ? facts
                : facts.with("asFound", asFound.objectName().value());
        // Without these facts, a reader that knows the records looks for itself.
        facts = found.unreadFrom() == null ? ParameterChanges.into(KeyChanges.into(facts, found), found) : facts;
        return segment.extent() == Extent.PARTIAL ? partial(facts) : facts;
    }

    /**
     * Adds what the inspection of the records has found. For a newer server nothing is added, since its records may mean
     * something else.
     */
    private Facts inspected(Facts facts, Segment segment, SegmentReport found, LogInspector inspector) {
        if (found.isOfNewerServer()) {
            return facts.with("inspected", 0);
        }
        Facts all = LogFactsField.into(facts, inspector.facts(found));
        Instant modified = segment.modified();
        if (!inspector.isSwitched()) {
            return segment.extent() == Extent.WHOLE ? SegmentEnding.full(all) : all;
        }
        return modified != null && modified.isBefore(clock.instant()) ? SegmentEnding.switched(all, modified) : all;
    }

    /**
     * Makes the sealed form of a segment that is stored as it was found. It cannot be read yet, so the facts say only its name,
     * its server and which key files decrypt it.
     */
    SealedBody stillEncrypted(Segment segment, WalSegmentSize size, Supplier<Flux<ByteBuf>> found) {
        CaptureName capture = segment.capture();
        if (capture == null) {
            throw new IllegalArgumentException(
                    "a segment that is still encrypted by pg_tde without a capture of its keys");
        }
        return SealedBody.ofFile(
                found,
                digest -> {
                    Facts facts = Facts.of(Facts.WAL, digest, clock.instant(), tool)
                            .with("node", segment.node().toString())
                            .with("timeline", segment.name().timeline().number())
                            .with("start", segment.name().start(size).toString())
                            .with("end", segment.name().end(size).toString())
                            .with("segmentSize", size.bytes())
                            .with("state", WalState.AS_FOUND.toString())
                            .with("tdeCapture", capture.toString())
                            .with("inspected", 0);
                    return segment.extent() == Extent.PARTIAL ? partial(facts) : facts;
                },
                compress);
    }

    private static Facts partial(Facts facts) {
        return facts.with("partial", new JsonPrimitive(Boolean.TRUE));
    }
}
