package io.tidemark.pipeline.archive.receive;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.SystemIdentification;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.Systems;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.StreamPiece;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.pieces.PieceNames;
import io.tidemark.pipeline.repository.catalog.sealed.PutReceipt;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.repository.catalog.segments.WalState;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import reactor.core.publisher.Flux;

/**
 * A server whose WAL may be streamed into the repositories.
 *
 * @param flushed how far its WAL went when it was asked
 * @param state whether pg_tde encrypts its WAL on disk. The stream is always plain
 */
record Primary(
        PostgresConnection connection,
        SystemIdentifier system,
        TimelineHistory history,
        Lsn flushed,
        WalSegmentSize size,
        WalState state) {
    private static final String UNKNOWN_SETTING = "42704";

    static boolean isStandby(PostgresConnection connection) {
        return "on".equals(connection.server().parameters().get("in_hot_standby"));
    }

    /** Looks at a server, and stores the history file of its timeline. Fails if its WAL does not belong into the repositories. */
    static Primary of(PostgresConnection connection, Targets targets, Receiver.Tools tools) {
        String where = connection.server().where();
        if (await(connection.show("archive_mode")).equals("off")) {
            throw new RefusedForSafety(
                    where + " has archive_mode = off, as a restored copy has",
                    "streaming adds to archive_command and does not replace it: switch archiving on first");
        }
        SystemIdentification found = await(connection.identifySystem());
        SystemIdentifier system = new SystemIdentifier(found.systemIdentifier());
        WalState state = encryption(connection, targets, system);
        targets.all()
                .forEach(repository -> awaitDone(Systems.requireAdmitted(
                        repository, system, connection.server().majorVersion())));
        targets.requireNewest(system, found.timeline(), where);
        Primary primary = new Primary(
                connection,
                system,
                history(connection, system, found.timeline(), targets, tools),
                found.flushed(),
                segmentSize(connection),
                state);
        primary.requireNotSetBack(targets);
        return primary;
    }

    /** The rows of encrypted tables are plain in the stream, also if the WAL itself is not encrypted. */
    private static WalState encryption(PostgresConnection connection, Targets targets, SystemIdentifier system) {
        // A question for this setting alone would leave an error in the log of a server without pg_tde.
        Optional<String> setting = await(connection.query("SHOW ALL")).rows().stream()
                .filter(row -> "pg_tde.wal_encrypt".equals(row.text(0)))
                .map(row -> String.valueOf(row.text(1)))
                .findFirst();
        if (connection.isReadableOnTheWay()
                && (setting.isPresent() || (hasKeyFiles(targets, system) && isSetButNotLoaded(connection)))) {
            throw new RefusedForSafety(
                    connection.server().where() + " has pg_tde, and would send its WAL unencrypted over the network",
                    "connect with TLS (sslmode=verify-full), or through the server's Unix socket");
        }
        return setting.equals(Optional.of("on")) ? WalState.OPENED : WalState.PLAIN;
    }

    private static boolean hasKeyFiles(Targets targets, SystemIdentifier system) {
        return targets.all().stream()
                .anyMatch(repository -> await(repository
                        .objects()
                        .names(ObjectNames.capturePrefix(system))
                        .hasElements()));
    }

    /** SHOW ALL hides the settings of an extension that is not loaded. The older WAL of such a server may still have rows of encrypted tables. */
    private static boolean isSetButNotLoaded(PostgresConnection connection) {
        return await(connection
                .show("pg_tde.wal_encrypt")
                .onErrorComplete(why -> why instanceof PostgresFailed refused
                        && refused.sqlState().filter(UNKNOWN_SETTING::equals).isPresent())
                .hasElement());
    }

    private static WalSegmentSize segmentSize(PostgresConnection connection) {
        String shown = await(connection.show("wal_segment_size"));
        Matcher size = Pattern.compile("([0-9]{1,4})(MB|GB)").matcher(shown);
        long bytes =
                size.matches() ? Long.parseLong(size.group(1)) << (size.group(2).equals("GB") ? 30 : 20) : 0;
        if (!WalSegmentSize.isPossible(bytes)) {
            throw new PostgresFailed(connection.server().where() + " shows a wal_segment_size of \"" + shown + "\"");
        }
        return new WalSegmentSize((int) bytes);
    }

    /** No restore finds the pieces of a timeline without its history file, and the server may be lost before it has archived that. */
    private static TimelineHistory history(
            PostgresConnection connection,
            SystemIdentifier system,
            TimelineId timeline,
            Targets targets,
            Receiver.Tools tools) {
        if (timeline.equals(TimelineId.FIRST)) {
            return TimelineHistory.none(timeline);
        }
        ByteBuffer content = await(connection.timelineHistory(timeline)).content();
        SealedBody body = StoredHistory.body(
                timeline, content, new Node("receiver"), tools.clock(), tools.tool(), tools.compress());
        if (targets.put(ObjectNames.history(system, timeline), body).stream()
                .anyMatch(PutReceipt.Conflict.class::isInstance)) {
            throw new IntegrityFailed(
                    "the archive has another timeline " + timeline.number() + " than "
                            + connection.server().where() + ": two servers were promoted to the same timeline",
                    StoredHistory.NEW_NUMBER);
        }
        return StoredHistory.parse(timeline, content);
    }

    /**
     * Returns the start of the first segment, from this one on, that may be streamed. If a repository has another timeline under the number of an
     * ancestor, pieces of that ancestor would pass as the other one's. archive-push keeps its segments as conflicting WAL.
     */
    Lsn afterNamesakes(Lsn segmentStart, Targets targets) {
        Lsn first = segmentStart;
        for (TimelineHistory.Ancestor ancestor : history.ancestors()) {
            Lsn end = ancestor.end().alignedDown(size.bytes());
            if (first.isBefore(end) && hasNamesake(ancestor.timeline(), targets)) {
                first = end;
            }
        }
        return first;
    }

    private boolean hasNamesake(TimelineId ancestor, Targets targets) {
        if (ancestor.equals(TimelineId.FIRST)) {
            return false;
        }
        ByteBuffer file = await(connection.timelineHistory(history.timeline())).content();
        return history.textOf(ancestor, StandardCharsets.ISO_8859_1.decode(file).toString())
                .filter(own -> targets.all().stream()
                        .anyMatch(repository -> await(StoredHistory.differs(repository.objects(), system, ancestor, own)
                                .defaultIfEmpty(false))))
                .isPresent();
    }

    /** The server is asked after the repositories, because it goes on meanwhile. */
    private void requireNotSetBack(Targets targets) {
        TimelineId timeline = history.timeline();
        String before = ObjectNames.segment(
                        system, WalSegmentName.of(timeline, flushed, size).previous(size))
                .value();
        Lsn stored = Lsn.INVALID;
        for (Repository repository : targets.all()) {
            Flux<Lsn> archived = repository
                    .objects()
                    .names(ObjectNames.walPrefix(system, timeline), before)
                    .mapNotNull(name -> ObjectNames.parse(name).orElse(null))
                    .ofType(CatalogName.Segment.class)
                    .filter(name -> name.segment().fits(size))
                    .map(name -> name.segment().end(size));
            Flux<Lsn> streamed = new PieceNames(repository.store(), system)
                    .pieces(timeline, flushed.alignedDown(size.bytes()))
                    .map(StreamPiece::end);
            stored = await(archived.concatWith(streamed).reduce(stored, BinaryOperator.maxBy(Lsn::compareTo)));
        }
        Lsn now = await(connection.identifySystem()).flushed();
        if (now.isBefore(stored)) {
            throw setBack("its WAL ends at " + now + ", and that in the repository at " + stored);
        }
    }

    IntegrityFailed setBack(String sign) {
        return new IntegrityFailed(
                where() + " was set back, or another server writes timeline "
                        + history.timeline().number() + " too: " + sign,
                "the server that is production needs a timeline of its own; docs/recover/branches.md says how");
    }

    String where() {
        return connection.server().where();
    }

    /** Returns the segment that a recovery along this server's timelines reads for a position. */
    WalSegmentName segmentAt(Lsn position) {
        return TimelinePath.of(history).segmentAt(position, size);
    }
}
