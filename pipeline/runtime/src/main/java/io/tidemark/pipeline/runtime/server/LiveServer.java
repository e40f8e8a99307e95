package io.tidemark.pipeline.runtime.server;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitCleanUp;
import static io.tidemark.pipeline.base.control.Await.within;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.postgres.ConnectionSettings;
import io.tidemark.pipeline.postgres.PostgresClient;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.QueryResult;
import io.tidemark.pipeline.postgres.SessionMode;
import io.tidemark.pipeline.postgres.TargetSessionAttributes;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;

/** Asks the cluster's server where its WAL ends, and lets it switch to a new segment. The methods block. */
public final class LiveServer {
    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final String NO_DATABASE = "3D000";

    /** Every role may ask this. The insert position also covers commits that did not wait for the disk. */
    private static final String POSITION = """
            SELECT system_identifier AS system, standby, last_archived_wal AS archived,
              pg_catalog.current_setting('archive_mode') AS mode, bytes_per_wal_segment AS size,
              CASE WHEN standby THEN greatest(pg_catalog.pg_last_wal_receive_lsn(), pg_catalog.pg_last_wal_replay_lsn())
                ELSE pg_catalog.pg_current_wal_insert_lsn() END AS lsn,
              CASE WHEN standby THEN pg_catalog.to_hex(greatest(timeline_id, min_recovery_end_timeline))
                ELSE pg_catalog.left(pg_catalog.pg_walfile_name(pg_catalog.pg_current_wal_lsn()), 8) END AS timeline
            FROM pg_catalog.pg_is_in_recovery() AS standby, pg_catalog.pg_stat_archiver, pg_catalog.pg_control_system(),
              pg_catalog.pg_control_init(), pg_catalog.pg_control_checkpoint(), pg_catalog.pg_control_recovery()""";

    /** The header of the first page of a segment. The insert position of a server that has just switched is after it. */
    private static final int FIRST_HEADER_BYTES = 40;

    private final PostgresClient client;
    private final Supplier<ConnectionSettings> settings;
    private final Whose whose;

    public enum Whose {
        /** The configuration names the connection. */
        CONFIGURED,
        /** libpq's defaults may lead to any server of this host, such as a restored copy. */
        DEFAULT
    }

    /** @param settings may read files, and may fail with a {@link TidemarkException} */
    public LiveServer(PostgresClient client, Supplier<ConnectionSettings> settings, Whose whose) {
        this.client = client;
        this.settings = settings;
        this.whose = whose;
    }

    /** Changes nothing on the server. */
    public ServerAnswer ask() {
        AtomicBoolean accepted = new AtomicBoolean();
        PostgresConnection session;
        try {
            session = connect(() -> accepted.set(true));
        } catch (TidemarkException failure) {
            return isThere(failure, accepted) ? silent(failure) : new ServerAnswer.Unreachable(words(failure));
        }
        try {
            ServerAnswer.Position position =
                    position(answered(session.query(POSITION)).single());
            return whose == Whose.DEFAULT && !position.archives()
                    ? new ServerAnswer.Unreachable(
                            "no connection is configured, and the server on this host does not archive")
                    : position;
        } catch (TidemarkException failure) {
            return silent(failure);
        } finally {
            awaitCleanUp(PATIENCE, session.close());
        }
    }

    private ServerAnswer silent(TidemarkException failure) {
        return whose == Whose.CONFIGURED
                ? new ServerAnswer.Silent(words(failure))
                : new ServerAnswer.Unreachable(words(failure));
    }

    /**
     * Returns whether a server has refused the session, or has accepted the connection and then hangs. A proxy without a server closes the
     * connection, so that the failure has an IOException at its root.
     */
    private static boolean isThere(TidemarkException failure, AtomicBoolean accepted) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return root instanceof PostgresFailed || (accepted.get() && !(root instanceof IOException));
    }

    private static String words(TidemarkException failure) {
        return String.valueOf(failure.getMessage()).lines().findFirst().orElse("");
    }

    /** Of several hosts, only the primary has all WAL and can switch its segment. */
    private PostgresConnection connect(Runnable accepted) {
        ConnectionSettings given = settings.get();
        return answered(
                given.hosts().size() == 1
                        ? connection(given, accepted)
                        : connection(given.withTargetSessionAttributes(TargetSessionAttributes.PRIMARY), accepted)
                                .onErrorResume(PostgresFailed.class, noPrimary -> connection(given, accepted)));
    }

    /** The accident may have dropped the database that the connection names. */
    private Mono<PostgresConnection> connection(ConnectionSettings known, Runnable accepted) {
        return client.connect(known, SessionMode.SQL, accepted)
                .onErrorResume(
                        why -> why instanceof PostgresFailed failed
                                && failed.sqlState().filter(NO_DATABASE::equals).isPresent(),
                        why -> client.connect(known.withDatabase("postgres"), SessionMode.SQL));
    }

    private static <T> T answered(Mono<T> request) {
        return within(PATIENCE, () -> await(request), () -> {
            throw new PostgresFailed("no answer came within " + PATIENCE.toSeconds() + " s", new TimeoutException());
        });
    }

    private static ServerAnswer.Position position(QueryResult.Row row) {
        WalSegmentSize size = new WalSegmentSize(Integer.parseInt(requireNonNull(row.text("size"))));
        Lsn lsn = Lsn.parse(requireNonNull(row.text("lsn")));
        Lsn start = lsn.alignedDown(size.bytes());
        String archived = row.text("archived");
        return new ServerAnswer.Position(
                new SystemIdentifier(Long.parseLong(requireNonNull(row.text("system")))),
                new WalLocation(
                        new TimelineId(Integer.parseUnsignedInt(requireNonNull(row.text("timeline")), 16)),
                        lsn.distanceFrom(start) <= FIRST_HEADER_BYTES ? start : lsn),
                size,
                "t".equals(row.text("standby")),
                !"off".equals(row.text("mode")),
                archived != null && WalSegmentName.isName(archived) ? WalSegmentName.parse(archived) : null);
    }

    /** Lets the server finish its segment, so that it is archived. Returns why that has failed; empty if it has not. */
    public Optional<String> switchSegment() {
        try {
            PostgresConnection session = connect(() -> {});
            try {
                answered(session.query("SELECT pg_catalog.pg_switch_wal()"));
            } finally {
                awaitCleanUp(PATIENCE, session.close());
            }
            return Optional.empty();
        } catch (TidemarkException failure) {
            return Optional.of(words(failure));
        }
    }
}
