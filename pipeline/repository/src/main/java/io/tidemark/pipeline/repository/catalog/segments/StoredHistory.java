package io.tidemark.pipeline.repository.catalog.segments;

import static io.tidemark.sinks.InTurn.inTurn;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.SecondObject;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The history file of a timeline. Every command reads such files from a repository through this class, so that all of them find the file that is
 * stored beside a corrupt object.
 *
 * @param begun when the file was archived, which is soon after the promotion; null if that is not known, as for the first timeline, which has no file
 */
public record StoredHistory(
        TimelineHistory history, @Nullable Instant begun) {

    /** In the metadata of conflicting WAL from another timeline of the same number: the SHA-256 of that timeline's history file. */
    public static final String OF_RIVAL = "historySha256";

    /** What a user can do about a server whose timeline has the number of another one. */
    public static final String NEW_NUMBER =
            "if this server's rows are the right ones, give it a new timeline: stop it, create standby.signal in its data directory, start it"
                    + " with restore_command and primary_conninfo empty, SELECT pg_catalog.pg_promote(), and run `tidemark backup`. If that number is taken"
                    + " too, promote it once more. To refresh a copy that has backups of its own, use restore --become (docs/recover/copies.md)";

    /** Reads the history of a timeline. Fails with {@link ObjectMissing}, {@link ForeignObject} or {@link IntegrityFailed} if it cannot be used. */
    public static Mono<StoredHistory> read(SealedObjects objects, SystemIdentifier system, TimelineId timeline) {
        return SecondObject.readWithFallback(
                objects, ObjectNames.history(system, timeline), name -> in(objects, name, timeline));
    }

    /** Does the same, but a timeline without a history file counts as one whose ancestors are not known. */
    public static Mono<TimelineHistory> orNone(SealedObjects objects, SystemIdentifier system, TimelineId timeline) {
        TimelineHistory none = TimelineHistory.none(timeline);
        return timeline.equals(TimelineId.FIRST)
                ? Mono.just(none)
                : read(objects, system, timeline).map(StoredHistory::history).onErrorReturn(ObjectMissing.class, none);
    }

    /**
     * Emits whether the repository has another history file under this number than a server has. Two servers may leave a timeline at the
     * same position, so the reasons in the files count too. Empty if the repository has no file that can be read.
     *
     * @param own the server's file as Latin-1. It may be cut off within its last reason
     */
    public static Mono<Boolean> differs(
            SealedObjects objects, SystemIdentifier system, TimelineId timeline, String own) {
        return SecondObject.readWithFallback(
                        objects,
                        ObjectNames.history(system, timeline),
                        name -> objects.smallFile(name, TimelineHistory.MAX_BYTES, facts -> {}))
                .map(stored -> !parse(timeline, stored).equals(TimelineHistory.parse(timeline, own))
                        || !StandardCharsets.ISO_8859_1
                                .decode(stored)
                                .toString()
                                .startsWith(own))
                .onErrorComplete(Unreadable::isDamagedOrMissing);
    }

    /** Emits whether a timeline began with the promotion of a server that had no recovery target. Source: PostgreSQL 15 to 19, {@code getRecoveryStopReason}. */
    public static Mono<Boolean> beganWithoutTarget(
            SealedObjects objects, SystemIdentifier system, TimelineId timeline) {
        return SecondObject.readWithFallback(
                        objects,
                        ObjectNames.history(system, timeline),
                        name -> objects.smallFile(name, TimelineHistory.MAX_BYTES, facts -> {}))
                .map(text -> StandardCharsets.ISO_8859_1
                        .decode(text)
                        .toString()
                        .strip()
                        .endsWith("\tno recovery target specified"))
                .onErrorReturn(Unreadable::isDamagedOrMissing, false);
    }

    /** Reads the history in exactly this object, which may be a second object or conflicting WAL. */
    public static Mono<StoredHistory> in(SealedObjects objects, ObjectName name, TimelineId timeline) {
        return Mono.defer(() -> {
            AtomicReference<Facts> facts = new AtomicReference<>();
            return objects.smallFile(name, TimelineHistory.MAX_BYTES, facts::set)
                    .map(text -> new StoredHistory(
                            parse(timeline, text),
                            requireNonNull(facts.get())
                                    .text("written")
                                    .map(UtcTime::parse)
                                    .orElse(null)));
        });
    }

    /**
     * @param content the bytes of a history file, lent. The lines that count are ASCII
     * @throws IntegrityFailed if they are not the history of this timeline
     */
    public static TimelineHistory parse(TimelineId timeline, ByteBuffer content) {
        try {
            return TimelineHistory.parse(
                    timeline,
                    StandardCharsets.ISO_8859_1.decode(content.duplicate()).toString());
        } catch (IllegalArgumentException e) {
            throw new IntegrityFailed(timeline + ".history: " + e.getMessage(), e);
        }
    }

    /** Returns the timeline from which this one branched off; empty for the first timeline. */
    public Optional<TimelineHistory.Ancestor> parent() {
        return history.ancestors().stream().reduce((older, newer) -> newer);
    }

    /**
     * Emits the timelines that have a history file or segments, ascending. Each costs one request.
     *
     * @param after null for all timelines
     */
    public static Flux<TimelineId> timelinesAfter(
            SealedObjects objects, SystemIdentifier system, @Nullable TimelineId after) {
        return next(objects, system, after).expand(timeline -> next(objects, system, timeline));
    }

    /** Emits the histories of the later timelines. One that cannot be read is left out. */
    public static Flux<TimelineHistory> allAfter(SealedObjects objects, SystemIdentifier system, TimelineId after) {
        return timelinesAfter(objects, system, after)
                .transform(inTurn(
                        later -> orNone(objects, system, later).onErrorComplete(Unreadable::isAboutOneObject), 1));
    }

    /** Emits the history files of the later timelines, and their second objects. It lists no segments. */
    public static Flux<ObjectName> objectsAfter(SealedObjects objects, SystemIdentifier system, TimelineId after) {
        return timelinesAfter(objects, system, after)
                .transform(inTurn(
                        later ->
                                objects.names(ObjectNames.history(system, later).value()),
                        1))
                .filter(name -> ObjectNames.parse(name).isPresent());
    }

    private static Mono<TimelineId> next(SealedObjects objects, SystemIdentifier system, @Nullable TimelineId after) {
        String wal = ObjectNames.walPrefix(system);
        // '0' sorts after the '.' of a timeline's history file and the '/' of its directory.
        return objects.names(wal, after == null ? "" : wal + after + "0")
                .mapNotNull(name ->
                        ObjectNames.parse(name).map(CatalogName::original).orElse(null))
                .mapNotNull(name -> name instanceof CatalogName.History history
                        ? history.timeline()
                        : Optional.ofNullable(name.walSegment())
                                .map(WalSegmentName::timeline)
                                .orElse(null))
                .next();
    }

    /** Returns the body with which a history file from a server is stored. Fails as {@link #parse} does. */
    public static SealedBody body(
            TimelineId timeline, ByteBuffer content, Node node, Clock clock, String tool, Compress compress) {
        parse(timeline, content);
        return SealedBody.ofBytes(
                content,
                digest -> Facts.of(Facts.HISTORY, digest, clock.instant(), tool)
                        .with("node", node.toString())
                        .with("timeline", timeline.number()),
                compress);
    }
}
