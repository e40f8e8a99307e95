package io.tidemark.pipeline.check.server;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.within;
import static java.util.Objects.requireNonNullElse;

import io.netty.buffer.ByteBuf;
import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Grant;
import io.tidemark.pipeline.check.probe.Mode;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.check.probe.ServerState;
import io.tidemark.pipeline.check.store.CheckedRepository;
import io.tidemark.pipeline.postgres.ArchiverState;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.SessionMode;
import io.tidemark.pipeline.postgres.pgwal.WaitingWal;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.sinks.ObjectName;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Tests archiving with a real segment. The probe creates a restore point with a random name, switches the WAL segment, waits
 * until each repository has it, reads it back, and looks for the name in it. This proves that the WAL of this server, and not
 * of another one, arrives in these repositories and can be opened.
 *
 * <p>Each switch adds a segment of 16 MiB to pg_wal. So the probe does not switch if WAL cannot leave pg_wal, or if the last
 * archived file already proves that archiving works.
 *
 * @param waiting WAL that waits for the archiver, read again at each subscription; empty or failing if it is not known
 * @param changed when Tidemark's own settings last changed
 * @param patience for everything
 */
public record RoundTripProbe(
        ServerAccess access,
        Mono<ServerState> server,
        List<CheckedRepository> repositories,
        Mono<WaitingWal> waiting,
        Mono<Instant> changed,
        Mode mode,
        Duration patience,
        Clock clock,
        SecureRandom random,
        Scheduler timer)
        implements Probe {
    public static final String NAME = "round trip";
    private static final Duration PAUSE = Duration.ofMillis(200);
    /** After so many failures the archiver itself waits for a minute. Source: PostgreSQL 17, pgarch.c, NUM_ARCHIVE_RETRIES. */
    private static final int ARCHIVER_RETRIES = 3;

    /** How often the probe looks before it decides that a waiting file is stuck. */
    private static final int LOOKS = 6;

    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(500);

    private static final Set<Grant> NEEDED = EnumSet.of(Grant.SWITCH_WAL, Grant.CREATE_RESTORE_POINT);

    @Override
    public void examine(ProbeReport report) {
        Instant end = clock.instant().plus(patience);
        report.withServer(
                server,
                state -> reasonAgainst(state, mode)
                        .ifPresentOrElse(
                                report::add,
                                () -> access.with(
                                        SessionMode.SQL, connection -> prove(report, state, connection, end))));
    }

    private void prove(ProbeReport report, ServerState state, PostgresConnection connection, Instant end) {
        Instant loaded = requireNonNullElse(
                await(connection.query("SELECT extract(epoch FROM pg_catalog.pg_conf_load_time()) AS loaded"))
                        .single()
                        .epoch("loaded"),
                Instant.MAX);
        Optional<LastArchived> last = LastArchived.of(
                state, Probe.known(changed).filter(loaded::isBefore).orElse(loaded));
        if (last.isPresent()) {
            repositories.forEach(repository -> last.get().lookUp(report, repository));
        } else {
            waits(settled(), state).ifPresentOrElse(report::add, () -> switchSegment(report, state, connection, end));
        }
    }

    /** Returns the WAL that still waits after a working archiver would have stored it. */
    private Optional<WaitingWal> settled() {
        Optional<WaitingWal> queue = Probe.known(waiting);
        for (int look = 0; look < LOOKS && queue.isPresent() && queue.get().files() > 0; look++) {
            awaitDone(Mono.delay(BETWEEN_LOOKS, timer));
            queue = Probe.known(waiting);
        }
        return queue;
    }

    /**
     * Returns the reason not to switch if files already wait. A new segment would be archived after them, and prove nothing
     * until then.
     */
    static Optional<Finding> waits(Optional<WaitingWal> waiting, ServerState state) {
        return waiting.filter(queue -> queue.files() > 0)
                .flatMap(queue -> skipped(
                        "no segment was switched: "
                                + queue.words(state.archiver().now()),
                        "check again when these are archived"));
    }

    /** Returns why no segment can be switched; empty if one can. */
    static Optional<Finding> reasonAgainst(ServerState state, Mode mode) {
        if (state.isStandby()) {
            return skipped("a standby cannot switch WAL segments", "run check on the primary");
        }
        if (!"on".equals(state.setting("archive_mode").orElse(""))
                && !"always".equals(state.setting("archive_mode").orElse(""))) {
            return skipped("archive_mode is off", "turn it on, restart the server, and check again");
        }
        Set<Grant> lacking = EnumSet.copyOf(NEEDED);
        lacking.removeIf(state::may);
        if (!lacking.isEmpty()) {
            return skipped(
                    "the role may not set a restore point and switch the WAL segment",
                    RoleSql.missing(state.role(), state.database(), lacking));
        }
        if (state.systemIdentifier() == null) {
            return skipped("the server does not report its system identifier", "run check as a role with pg_monitor");
        }
        if (state.archiver().isFailing()) {
            return skipped(
                    "no segment was switched: archiving fails, and pg_wal would only grow",
                    "check again when archiving works; the \"archiver\" line says what is wrong");
        }
        return mode == Mode.DRY_RUN
                ? Optional.of(Finding.skipped(
                        NAME, "would set a restore point, switch the WAL segment and wait for it in every repository"))
                : Optional.empty();
    }

    private static Optional<Finding> skipped(String why, String hint) {
        return Optional.of(Finding.skipped(NAME, why, hint));
    }

    private void switchSegment(ProbeReport report, ServerState state, PostgresConnection connection, Instant end) {
        byte[] id = new byte[8];
        random.nextBytes(id);
        ArchiverState before = await(ArchiverState.read(connection));
        RestorePoint point = RestorePoint.set(
                connection, LogFacts.POINT_OF_CHECK + HexFormat.of().formatHex(id), state);
        awaitDone(connection.query("SELECT pg_catalog.pg_switch_wal()"));

        SystemIdentifier system = new SystemIdentifier(Objects.requireNonNull(state.systemIdentifier()));
        AtomicReference<ArchiverState> last = new AtomicReference<>(before);
        Duration left = Duration.between(clock.instant(), end);
        List<CheckedRepository> missing = within(
                left.compareTo(PAUSE) > 0 ? left : PAUSE,
                () -> {
                    while (true) {
                        List<CheckedRepository> still = missing(system, point);
                        ArchiverState archiver = await(ArchiverState.read(connection));
                        last.set(archiver);
                        if (still.isEmpty() || givesUp(archiver, before)) {
                            return still;
                        }
                        awaitDone(Mono.delay(PAUSE, timer));
                    }
                },
                () -> missing(system, point));
        for (CheckedRepository repository : repositories) {
            if (missing.contains(repository)) {
                report.add(repository.weighed(notArrived(point, repository, requireNonNullElse(last.get(), before))));
            } else {
                repository.examine(report, (weighing, opened) -> readBack(weighing, opened, system, point));
            }
        }
    }

    /**
     * Returns whether the archiver has failed so often that it waits for a minute. Then the segment will not arrive in time.
     */
    private static boolean givesUp(ArchiverState now, ArchiverState before) {
        return now.isFailing() && now.failedCount() - before.failedCount() >= ARCHIVER_RETRIES;
    }

    /** Returns the repositories in which the segment was not found, for whatever reason. */
    private List<CheckedRepository> missing(SystemIdentifier system, RestorePoint point) {
        WalFileName file = new WalFileName.Segment(point.segment());
        return repositories.stream()
                .filter(repository -> !StoredFile.isIn(repository.root().store(), system, file))
                .toList();
    }

    private Finding notArrived(RestorePoint point, CheckedRepository repository, ArchiverState last) {
        return Finding.failed(
                NAME,
                last.isFailing() ? FailureKind.POSTGRES : FailureKind.DEADLINE,
                "WAL segment " + point.segment() + ", just switched, did not arrive in " + repository + "; "
                        + last.words(),
                last.isFailing()
                        ? "the server's log has the output of archive_command"
                        : "does archive_command use this repository? Is the archiver behind? To wait longer: --timeout");
    }

    /** @param point the restore point that the segment must contain */
    static void readBack(ProbeReport report, Repository repository, SystemIdentifier system, RestorePoint point) {
        ObjectName name = StoredFile.find(repository.store(), system, new WalFileName.Segment(point.segment()))
                .orElse(null);
        if (name == null) {
            return;
        }
        String came = "WAL segment " + point.segment() + ", just switched, arrived in repository \"" + repository.name()
                + "\"";
        if (StoredFile.isAsFound(name)) {
            // Another probe reports that the segment must be converted.
            awaitDone(repository.objects().facts(name));
            report.ok(
                    came
                            + " and can be read; it is still encrypted by pg_tde, so check could not look for its restore point");
            return;
        }
        ByteSearch search = new ByteSearch(point.name().getBytes(StandardCharsets.US_ASCII));
        awaitDone(repository
                .objects()
                .file(name, point.size().bytes(), anyFacts -> {})
                .doOnNext(buffer -> lookInto(search, buffer)));
        if (search.isFound()) {
            report.ok(came + ", can be decrypted, and has our restore point in it");
        } else {
            report.fail(
                    FailureKind.INTEGRITY,
                    "WAL segment " + point.segment() + " in repository \"" + repository.name()
                            + "\" is from another server: it does not have the restore point that this server has just written",
                    "two servers of one system archive into the same repository: find out which one should, and promote the other"
                            + " one to a timeline of its own");
        }
    }

    private static void lookInto(ByteSearch search, ByteBuf buffer) {
        try {
            search.feed(buffer);
        } finally {
            buffer.release();
        }
    }
}
