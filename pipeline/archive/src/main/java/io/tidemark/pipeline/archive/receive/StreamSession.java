package io.tidemark.pipeline.archive.receive;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitBatches;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.sequential;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.config.ReceiveRules;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.ReplicationSlot;
import io.tidemark.pipeline.postgres.SynchronousStandbys;
import io.tidemark.pipeline.postgres.WalStream;
import io.tidemark.sinks.StoreException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Streams from one primary until the connection ends, a repository fails, or the server turns out to be stale. One use. */
final class StreamSession {
    private static final String WAL_REMOVED = "58P01";
    /** The answer of PostgreSQL 18 and later for an invalidated slot, whatever the reason. Such a slot may still show a position. */
    private static final String SLOT_INVALIDATED = "55000";

    /** A message has up to 128 KiB. As many wait in memory, and after that the server waits. */
    private static final int MESSAGES_AHEAD = 64;

    private static final Duration PING_EVERY = Duration.ofSeconds(5);

    private final Primary primary;
    private final Targets targets;
    private final StandbyWatch standbys;
    private final ReceiveRules rules;
    private final Receiver.Tools tools;
    private final StartSearch search;
    private final List<PieceSweep> sweeps;
    private boolean hasBegun;
    private long nextPiece;
    private long nextPing;
    private boolean hasRenewedSlot;
    /** The positions that the server was told last. */
    private Lsn flushed = Lsn.INVALID;

    private Lsn applied = Lsn.INVALID;

    StreamSession(Primary primary, Targets targets, StandbyWatch standbys, ReceiveRules rules, Receiver.Tools tools) {
        this.primary = primary;
        this.targets = targets;
        this.standbys = standbys;
        this.rules = rules;
        this.tools = tools;
        this.search = new StartSearch(primary, targets);
        this.sweeps = targets.all().stream()
                .map(repository -> new PieceSweep(repository, primary.system(), primary.size(), tools.events()))
                .toList();
        this.nextPiece = nanos();
        this.nextPing = nextPiece;
    }

    /** Whether the server has sent WAL, or has said that it has no more. */
    boolean hasBegun() {
        return hasBegun;
    }

    /** Ends only by a failure. */
    void run() {
        Lsn next = search.firstLacking(slotPosition());
        lookAtCommits();
        while (true) {
            try (PieceWriter writer = new PieceWriter(primary, targets, tools, search.in(next))) {
                // The search may have taken long. Servers before PostgreSQL 18 would stream from a slot that was
                // invalidated meanwhile.
                var unused = slotPosition();
                Lsn end = stream(primary.segmentAt(next).timeline(), writer);
                tools.heartbeat().nextStepWithin(Heartbeat.WHILE_CONNECTING);
                next = search.firstLackingFrom(end);
            }
        }
    }

    private Lsn slotPosition() {
        PostgresConnection connection = primary.connection();
        Optional<ReplicationSlot> slot = await(connection.readReplicationSlot(rules.slot()));
        if (slot.map(ReplicationSlot::restart).isEmpty()) {
            if (slot.isPresent()) {
                renewSlot();
            } else {
                awaitDone(connection.createReplicationSlot(rules.slot()));
                tools.events().report(event(ReceiveEvent.SLOT_CREATED));
            }
            slot = await(connection.readReplicationSlot(rules.slot()));
        }
        return slot.map(ReplicationSlot::restart)
                .filter(primary.flushed()::isAfter)
                .orElse(primary.flushed());
    }

    private void renewSlot() {
        awaitDone(primary.connection().dropReplicationSlot(rules.slot()));
        awaitDone(primary.connection().createReplicationSlot(rules.slot()));
        hasRenewedSlot = true;
        tools.events().report(event(ReceiveEvent.SLOT_LOST));
    }

    private void lookAtCommits() {
        SynchronousStandbys setting =
                SynchronousStandbys.parse(await(primary.connection().show("synchronous_standby_names")));
        if (rules.commits() == ReceiveRules.Commits.WAIT && !setting.demands(rules.slot())) {
            tools.events().report(event(ReceiveEvent.NOT_SYNCHRONOUS));
        }
        standbys.begin(setting);
    }

    /** Streams one timeline, and returns the start of the segment to go on with. */
    private Lsn stream(TimelineId timeline, PieceWriter writer) {
        int segmentBytes = primary.size().bytes();
        // The segment in which the server has left the timeline is streamed as a part of the next timeline.
        Lsn end = primary.history()
                .endOf(timeline)
                .map(left -> left.alignedDown(segmentBytes))
                .orElse(null);
        WalStream stream = primary.connection().stream(rules.slot(), timeline, writer.received());
        try {
            awaitBatches(
                    stream.messages().takeUntilOther(watch()),
                    MESSAGES_AHEAD,
                    () -> untilDue(writer),
                    messages -> take(messages, end, stream, writer));
        } catch (PostgresFailed ended) {
            // These may be the last commits of a server that is lost.
            writer.store();
            Lsn segment = writer.stored().alignedDown(segmentBytes);
            if (ended.sqlState().filter(SLOT_INVALIDATED::equals).isPresent() && !hasRenewedSlot) {
                renewSlot();
                return segment;
            }
            if (ended.sqlState().filter(WAL_REMOVED::equals).isEmpty()
                    || !segment.isBefore(primary.flushed().alignedDown(segmentBytes))) {
                throw ended;
            }
            tools.events().report(event(ReceiveEvent.WAL_REMOVED).with("segment", primary.segmentAt(segment)));
            return segment.plus(segmentBytes);
        }
        writer.finishPiece();
        if (end == null || writer.stored().isBefore(end)) {
            throw new PostgresFailed(primary.where() + " has ended the stream at " + writer.received());
        }
        return end;
    }

    /** Returns how long the server may be waited for. */
    private Duration untilDue(PieceWriter writer) {
        if (writer.hasPieceUnderWay()) {
            return Duration.ZERO;
        }
        long now = nanos();
        long own = Math.min(nextPing - now, writer.hasUnstored() ? nextPiece - now : Long.MAX_VALUE);
        return Duration.ofNanos(Math.min(own, standbys.untilDue(writer.received())));
    }

    private void take(List<WalStream.Message> messages, @Nullable Lsn end, WalStream stream, PieceWriter writer) {
        tools.heartbeat().nextStepWithin(Heartbeat.WHILE_STREAMING);
        Lsn before = writer.stored();
        boolean isAsked = false;
        for (WalStream.Message message : messages) {
            ByteBuffer wal = message.wal();
            writer.take(
                    end == null ? wal : wal.limit((int) Math.min(wal.limit(), end.distanceFrom(writer.received()))));
            isAsked |= message.wantsReply();
        }
        if (messages.isEmpty() || writer.received().equals(end)) {
            writer.finishPiece();
        }
        CommitRole role = standbys.role();
        if (standbys.untilDue(writer.received()) <= 0) {
            standbys.look(writer.received());
        }
        long now = nanos();
        boolean mayBeAwaited = role == CommitRole.CONFIRMS || standbys.role() == CommitRole.CONFIRMS;
        if (writer.hasUnstored() && (mayBeAwaited || isAsked || now - nextPiece >= 0)) {
            nextPiece = now + rules.interval().toNanos();
            writer.store();
        }
        noteFinishedSegments(before, writer.stored());
        if (writer.stored().isAfter(flushed)) {
            standbys.lookBeforeConfirming(writer.received());
        }
        confirm(stream, writer, isAsked || writer.stored().isAfter(before) || standbys.role() != role);
    }

    private void noteFinishedSegments(Lsn from, Lsn to) {
        int bytes = primary.size().bytes();
        for (Lsn start = from.alignedDown(bytes); start.isBefore(to.alignedDown(bytes)); start = start.plus(bytes)) {
            WalSegmentName segment = primary.segmentAt(start);
            sweeps.forEach(sweep -> sweep.finished(segment));
        }
    }

    /** Nothing is confirmed before the server has shown that the stored pieces are its own WAL. */
    private void confirm(WalStream stream, PieceWriter writer, boolean isWanted) {
        boolean isCompared = !writer.received().isBefore(writer.stored());
        Lsn durable = isCompared ? writer.stored() : Lsn.INVALID;
        boolean isPingDue = nanos() - nextPing >= 0;
        if (isPingDue) {
            nextPing = nanos() + PING_EVERY.toNanos();
        }
        boolean isDue = isPingDue || isWanted || isCompared && !hasBegun;
        if (standbys.role() == CommitRole.YIELDS) {
            confirmAside(stream, durable, isDue);
        } else if (isDue) {
            flushed = durable;
            applied = durable;
            if (isPingDue) {
                stream.ping(durable, tools.clock().instant());
            } else {
                stream.report(durable, tools.clock().instant());
            }
        }
        if (isCompared && stream.isCopying() && !hasBegun) {
            hasBegun = true;
            tools.heartbeat().resume();
            tools.events()
                    .report(event(ReceiveEvent.STREAMING)
                            .with("timeline", primary.history().timeline().number())
                            .with("from", writer.stored()));
        }
    }

    /** Advances the slot only over WAL that the other standbys have too, so that no commit returns because of the receiver. */
    private void confirmAside(WalStream stream, Lsn durable, boolean isDue) {
        Lsn allFlushed = Collections.min(List.of(durable, standbys.flushed()));
        Lsn allApplied = Collections.min(List.of(allFlushed, standbys.applied()));
        if (stream.isCopying()
                && (allFlushed.isAfter(flushed) || allFlushed.equals(flushed) && allApplied.isAfter(applied))) {
            flushed = allFlushed;
            applied = allApplied;
            stream.advanceAside(durable, flushed, applied, tools.clock().instant());
        } else if (isDue) {
            stream.pingAside(durable, tools.clock().instant());
        }
    }

    /** Fails when the repositories know of a promotion, and tidies them meanwhile. If a store fails here, the next piece shows that too. */
    private Mono<Void> watch() {
        PromotionWatch promotions =
                new PromotionWatch(targets, primary.system(), primary.history().timeline(), primary.where());
        return Mono.when(
                repeated(PromotionWatch.EVERY, promotions::look),
                repeated(PieceSweep.EVERY, () -> sweeps.forEach(PieceSweep::run)));
    }

    private Mono<Void> repeated(Duration pause, Runnable work) {
        return Mono.delay(pause, tools.timer())
                .then(sequential(Executors.callable(work)))
                .onErrorComplete(why -> why instanceof StoreException
                        || why instanceof TidemarkException && !(why instanceof RefusedForSafety))
                .repeat()
                .then();
    }

    /** This clock is never set. */
    private long nanos() {
        return tools.timer().now(TimeUnit.NANOSECONDS);
    }

    private Event event(EventKind kind) {
        return Event.of(kind).with("server", primary.where()).with("slot", rules.slot());
    }
}
