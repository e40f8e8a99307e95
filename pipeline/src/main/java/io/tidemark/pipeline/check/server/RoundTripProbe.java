package io.tidemark.pipeline.check.server;

import static io.tidemark.sinks.InTurn.inTurn;
import static java.util.Objects.requireNonNullElse;

import io.netty.buffer.ByteBuf;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.SystemIdentifier;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Grant;
import io.tidemark.pipeline.check.probe.Known;
import io.tidemark.pipeline.check.probe.Mode;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ServerState;
import io.tidemark.pipeline.check.store.CheckedRepository;
import io.tidemark.pipeline.failure.FailureKind;
import io.tidemark.pipeline.postgres.ArchiverState;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.SessionMode;
import io.tidemark.pipeline.postgres.pgwal.WaitingWal;
import io.tidemark.pipeline.wal.WalFileName;
import io.tidemark.sinks.ObjectName;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Tests archiving with a real segment. The probe creates a restore point with a random name, switches the WAL segment, waits
 * until each repository has it, reads it back, and looks for the name in it. This proves that the WAL of this server, and not
 * of another one, arrives in these repositories and can be opened.
 *
 * <p>Each switch adds a segment of 16 MiB to pg_wal. So the probe does not switch if WAL cannot leave pg_wal, or if the last
 * archived file already proves that archiving works.
 */
public final class RoundTripProbe implements Probe.Independent {
    private static final String NAME = "round trip";
    private static final Duration PAUSE = Duration.ofMillis(200);
    /** After so many failures the archiver itself waits for a minute. Source: PostgreSQL 17, pgarch.c, NUM_ARCHIVE_RETRIES. */
    private static final int ARCHIVER_RETRIES = 3;

    /** How often the probe looks before it decides that a waiting file is stuck. */
    private static final int LOOKS = 6;

    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(500);

    private static final Set<Grant> NEEDED = EnumSet.of(Grant.SWITCH_WAL, Grant.CREATE_RESTORE_POINT);

    private final ServerAccess access;
    private final Mono<ServerState> server;
    private final List<CheckedRepository> repositories;
    private final Circumstances circumstances;
    private final Mode mode;
    private final Duration patience;
    private final Clock clock;
    private final SecureRandom random;
    private final Scheduler timer;

    /**
     * Facts that decide whether a switch is needed.
     *
     * @param waiting WAL that waits for the archiver, read again at each subscription; empty or failing if it is not known
     * @param changed when Tidemark's own settings last changed
     */
    public record Circumstances(Mono<WaitingWal> waiting, Mono<Instant> changed) {}

    /** @param patience for everything, from the subscription on */
    public RoundTripProbe(
            ServerAccess access,
            Mono<ServerState> server,
            List<CheckedRepository> repositories,
            Circumstances circumstances,
            Mode mode,
            Duration patience,
            Clock clock,
            SecureRandom random,
            Scheduler timer) {
        this.access = access;
        this.server = server;
        this.repositories = List.copyOf(repositories);
        this.circumstances = circumstances;
        this.mode = mode;
        this.patience = patience;
        this.clock = clock;
        this.random = random;
        this.timer = timer;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Flux<Finding> findings() {
        return Flux.defer(() -> {
            Instant end = clock.instant().plus(patience);
            return Known.ofAnother(server)
                    .flatMapMany(state -> state.map(known -> of(known, end))
                            .orElseGet(() -> Flux.just(Finding.skipped(NAME, "no connection to the server"))));
        });
    }

    private Flux<Finding> of(ServerState state, Instant end) {
        Optional<Finding> reason = reasonAgainst(state, mode);
        return reason.isPresent()
                ? Flux.just(reason.get())
                : Flux.usingWhen(
                        access.connect(SessionMode.SQL),
                        connection -> Mono.zip(configured(connection), Known.ofAnother(circumstances.changed()))
                                .flatMapMany(known -> LastArchived.of(state, latest(known.getT1(), known.getT2()))
                                        .map(this::proven)
                                        .orElseGet(() -> triedUnlessSomeWait(state, connection, end))),
                        PostgresConnection::close);
    }

    private Flux<Finding> proven(LastArchived last) {
        return Flux.fromIterable(repositories).transform(inTurn(repository -> last.in(NAME, repository), 1));
    }

    private Flux<Finding> triedUnlessSomeWait(ServerState state, PostgresConnection connection, Instant end) {
        return settled()
                .flatMapMany(
                        queue -> waits(queue, state).map(Flux::just).orElseGet(() -> tried(state, connection, end)));
    }

    /** Returns the WAL that still waits after a working archiver would have stored it. */
    private Mono<Optional<WaitingWal>> settled() {
        return Known.ofAnother(circumstances.waiting())
                .filter(queue -> queue.isEmpty() || queue.get().files() == 0)
                .repeatWhenEmpty(LOOKS, again -> again.delayElements(BETWEEN_LOOKS, timer))
                .onErrorResume(IllegalStateException.class, stillThere -> Known.ofAnother(circumstances.waiting()));
    }

    /** Returns when the server last read its settings. */
    private static Mono<Instant> configured(PostgresConnection connection) {
        return connection
                .query("SELECT extract(epoch FROM pg_catalog.pg_conf_load_time()) AS loaded")
                .map(result -> requireNonNullElse(result.single().epoch("loaded"), Instant.MAX));
    }

    private static Instant latest(Instant loaded, Optional<Instant> changed) {
        return changed.filter(loaded::isBefore).orElse(loaded);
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
            return skipped("the server does not tell its system identifier", "run check as a role with pg_monitor");
        }
        if (state.archiver().isFailing()) {
            return skipped(
                    "no segment was switched: archiving fails, and pg_wal would only grow",
                    "check again when archiving works; the line of the archiver says what is wrong");
        }
        return mode == Mode.DRY_RUN
                ? Optional.of(Finding.skipped(
                        NAME, "would set a restore point, switch the WAL segment and wait for it in every repository"))
                : Optional.empty();
    }

    private static Optional<Finding> skipped(String why, String hint) {
        return Optional.of(Finding.skipped(NAME, why, hint));
    }

    private Flux<Finding> tried(ServerState state, PostgresConnection connection, Instant end) {
        String point = "tidemark-check-" + hex(8);
        return ArchiverState.read(connection)
                .flatMap(before -> RestorePoint.set(connection, point, state)
                        .flatMap(set -> connection
                                .query("SELECT pg_catalog.pg_switch_wal()")
                                .thenReturn(new Trip(before, set))))
                .flatMapMany(trip -> awaited(state, connection, trip, end));
    }

    private Flux<Finding> awaited(ServerState state, PostgresConnection connection, Trip trip, Instant end) {
        SystemIdentifier system = new SystemIdentifier(Objects.requireNonNull(state.systemIdentifier()));
        WalFileName file = new WalFileName.Segment(trip.point().segment());
        AtomicReference<ArchiverState> last = new AtomicReference<>(trip.before());
        return missing(system, file)
                .flatMap(missing -> ArchiverState.read(connection).map(archiver -> {
                    last.set(archiver);
                    return new Look(missing, archiver);
                }))
                .filter(look -> look.missing().isEmpty() || givesUp(look.archiver(), trip.before()))
                .repeatWhenEmpty(Integer.MAX_VALUE, again -> again.delayElements(PAUSE, timer))
                .map(Look::missing)
                .timeout(left(end), timer)
                .onErrorResume(TimeoutException.class, late -> missing(system, file))
                .flatMapMany(missing -> Flux.fromIterable(repositories)
                        .transform(inTurn(
                                repository -> missing.contains(repository.name())
                                        ? Flux.just(repository.weighed(notArrived(
                                                trip, repository, requireNonNullElse(last.get(), trip.before()))))
                                        : repository.findings(NAME, opened -> readBack(opened, system, trip.point())),
                                1)));
    }

    private Duration left(Instant end) {
        Duration left = Duration.between(clock.instant(), end);
        return left.compareTo(PAUSE) > 0 ? left : PAUSE;
    }

    /**
     * Returns whether the archiver has failed so often that it waits for a minute. Then the segment will not arrive in time.
     */
    private static boolean givesUp(ArchiverState now, ArchiverState before) {
        return now.isFailing() && now.failedCount() - before.failedCount() >= ARCHIVER_RETRIES;
    }

    /** Returns the names of the repositories in which the segment was not found, for whatever reason. */
    private Mono<Set<String>> missing(SystemIdentifier system, WalFileName file) {
        return Flux.fromIterable(repositories)
                .filterWhen(
                        repository -> StoredFile.find(repository.root().store(), system, file)
                                .hasElement()
                                .onErrorReturn(false)
                                .map(there -> !there),
                        1)
                .map(CheckedRepository::name)
                .collect(HashSet::new, Set::add);
    }

    private Finding notArrived(Trip trip, CheckedRepository repository, ArchiverState last) {
        return Finding.failed(
                NAME,
                last.isFailing() ? FailureKind.POSTGRES : FailureKind.DEADLINE,
                "WAL segment " + trip.point().segment() + ", just switched, did not come into " + repository + "; "
                        + last.words(),
                last.isFailing()
                        ? "the server's log has what archive_command said"
                        : "does archive_command use this repository? Is the archiver behind? To wait longer: --timeout");
    }

    /** @param point the restore point that the segment must contain */
    static Mono<Finding> readBack(Repository repository, SystemIdentifier system, RestorePoint point) {
        return StoredFile.find(repository.store(), system, new WalFileName.Segment(point.segment()))
                .flatMap(name -> StoredFile.isAsFound(name)
                        ? repository.objects().facts(name).thenReturn(encrypted(repository, point))
                        : found(repository, name, point));
    }

    /**
     * The content cannot be searched because it is still encrypted. Another probe reports that the segment must be converted.
     */
    private static Finding encrypted(Repository repository, RestorePoint point) {
        return Finding.ok(
                NAME,
                "WAL segment " + point.segment() + ", just switched, came into repository \"" + repository.name()
                        + "\" and opens; it is still encrypted by pg_tde, so check could not look for its restore point");
    }

    private static Mono<Finding> found(Repository repository, ObjectName name, RestorePoint point) {
        return Mono.defer(() -> {
            ByteSearch search = new ByteSearch(point.name().getBytes(StandardCharsets.US_ASCII));
            return repository
                    .objects()
                    .file(name, point.size().bytes(), anyFacts -> {})
                    .doOnNext(buffer -> lookInto(search, buffer))
                    .then(Mono.fromSupplier(
                            () -> search.isFound() ? arrived(repository, point) : another(repository, point)));
        });
    }

    private static void lookInto(ByteSearch search, ByteBuf buffer) {
        try {
            search.feed(buffer);
        } finally {
            buffer.release();
        }
    }

    private static Finding arrived(Repository repository, RestorePoint point) {
        return Finding.ok(
                NAME,
                "WAL segment " + point.segment() + ", just switched, came into repository \"" + repository.name()
                        + "\", opens, and has our restore point in it");
    }

    private static Finding another(Repository repository, RestorePoint point) {
        return Finding.failed(
                NAME,
                FailureKind.INTEGRITY,
                "WAL segment " + point.segment() + " in repository \"" + repository.name()
                        + "\" is from another server: it does not have the restore point that this server has just written",
                "two servers of one system archive into one repository: find out which one should, and promote the other"
                        + " one to a timeline of its own");
    }

    private String hex(int bytes) {
        byte[] id = new byte[bytes];
        random.nextBytes(id);
        return HexFormat.of().formatHex(id);
    }

    private record Trip(ArchiverState before, RestorePoint point) {}

    private record Look(Set<String> missing, ArchiverState archiver) {}
}
