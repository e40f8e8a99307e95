package io.tidemark.pipeline.backup.source;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitCleanUp;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitEach;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static io.tidemark.pipeline.base.control.Together.together;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.backup.request.BackupEvent;
import io.tidemark.pipeline.backup.request.BackupParts;
import io.tidemark.pipeline.backup.request.BackupPlan;
import io.tidemark.pipeline.backup.request.BackupResult;
import io.tidemark.pipeline.backup.request.BackupTarget;
import io.tidemark.pipeline.backup.request.TargetSet;
import io.tidemark.pipeline.backup.run.BackedUpCluster;
import io.tidemark.pipeline.backup.run.BackupRun;
import io.tidemark.pipeline.backup.run.ClusterGuard;
import io.tidemark.pipeline.backup.run.ClusterSource;
import io.tidemark.pipeline.backup.run.EarlierLost;
import io.tidemark.pipeline.backup.run.EncryptionDetector;
import io.tidemark.pipeline.backup.run.Piece;
import io.tidemark.pipeline.backup.run.TornPages;
import io.tidemark.pipeline.backup.tde.TdeSummary;
import io.tidemark.pipeline.base.config.BackupDefaults;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.failure.DeadlinePassed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.postgres.BaseBackupCommand;
import io.tidemark.pipeline.postgres.BaseBackupCommand.CheckpointMode;
import io.tidemark.pipeline.postgres.BaseBackupCommand.ManifestChecksums;
import io.tidemark.pipeline.postgres.ConnectionSettings;
import io.tidemark.pipeline.postgres.PostgresClient;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.stage.Spill;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Backs up a running server: connects to it, and gives it to {@link BackupRun#take} as a {@link ClusterSource}. */
public final class OnlineBackup {
    private static final Duration TO_CLOSE = Duration.ofSeconds(2);

    /**
     * What the caller asks for.
     *
     * @param checkpoint whether the server writes the checkpoint at once, or spreads it over time
     * @param maxRateKiB how many KiB a second the server may send, 32 to 1 048 576; null for no limit
     * @param archiveTimeout how long the backup waits while no further WAL segment arrives in a repository
     * @param timeline the timeline that the server must be on, even if the repositories hold a later one; null to refuse a server
     *     that a later timeline has left behind
     * @param reading whether Tidemark may read the server's files itself
     */
    public record Request(
            CheckpointMode checkpoint,
            @Nullable Integer maxRateKiB,
            Duration archiveTimeout,
            @Nullable TimelineId timeline,
            BackupDefaults.Reading reading,
            BackupDefaults.Changes changes) {}

    /**
     * What a backup would do.
     *
     * @param databaseBytes approximate size of the databases that the role may connect to
     * @param encryption what is known of pg_tde's keys
     * @param reading how the data would be read
     * @param notIncluded the configuration files that the backup would not have
     */
    public record Plan(
            OnlineServer server,
            long databaseBytes,
            TdeSummary encryption,
            BackupResult.Reading reading,
            List<String> notIncluded) {}

    /**
     * Where the server's files are.
     *
     * @param node name of the server's data directory in the repositories
     * @param dataDirectory path of the data directory on this machine; null if only the server can read it
     * @param keyFiles the same path if pg_tde's key files can be read there; otherwise null
     * @param listed further files and directories on the server's host that the user wants in the backup
     */
    public record Site(
            Node node,
            @Nullable Path dataDirectory,
            @Nullable Path keyFiles,
            List<Path> listed) {}

    private final BackupParts parts;
    private final Function<OnlineServer, Site> site;
    private final Mono<ServerSession> server;
    private final Request online;

    /** @param site finds the server's data directory; may block */
    public OnlineBackup(
            BackupParts parts,
            Function<OnlineServer, Site> site,
            PostgresClient client,
            ConnectionSettings connection,
            Request online) {
        this(parts, site, ConnectedSession.open(client, connection, parts.files()), online);
    }

    /** @param server opens the connections, once for each subscription */
    OnlineBackup(BackupParts parts, Function<OnlineServer, Site> site, Mono<ServerSession> server, Request online) {
        this.parts = parts;
        this.site = site;
        this.server = server;
        this.online = online;
    }

    /** Returns what a backup would do. Changes nothing on the server or in the repositories. */
    public Plan plan() {
        ServerSession session = await(server);
        try {
            Site found = site.apply(requireArchiving(session.server()));
            BackupResult.Reading way = reading(session, found);
            long bytes = await(session.databaseBytes());
            FoundConfiguration configuration = OnlineConfiguration.of(session, found.dataDirectory(), found.listed());
            TdeSummary encryption = encryption(session, found, configuration);
            List<String> notIncluded = session.server().notIncluded(configuration);
            return new Plan(session.server(), bytes, encryption, way, notIncluded);
        } finally {
            close(session);
        }
    }

    private TdeSummary encryption(ServerSession session, Site found, FoundConfiguration configuration) {
        try (OnlineKeys keys = keys(session, found)) {
            awaitDone(keys.look());
            OnlineConfiguration.requireKept(parts.settings(), keys, configuration);
            return keys.summary();
        }
    }

    private BackupResult.Reading reading(ServerSession session, Site found) {
        return await(
                ReadingChoice.of(session, found.dataDirectory(), online.reading(), online.maxRateKiB(), parts.files()));
    }

    /**
     * Backs the server up.
     *
     * @param admit checks, before anything is written, that the repositories may hold backups of this server's system
     * @return the backup, after it and its WAL are durable in every required repository. Fails with {@code PostgresFailed}
     *     (connection lost, privilege missing, server promoted), {@code IntegrityFailed} (the data differ from the server's
     *     manifest), {@code DeadlinePassed} (WAL does not arrive), {@code KeysFailed} (a file is encrypted and has no key), or
     *     the error of a repository. A failed or cancelled backup has no manifest; {@code repair} removes its packs, unless the
     *     next backup continues with them. The server ends its side too
     */
    public BackupResult run(Function<OnlineServer, Mono<Void>> admit) {
        try {
            return attempt(admit);
        } catch (EarlierLost lost) {
            parts.events().report(Event.of(BackupEvent.PARENT_LOST).with("why", SystemWords.of(lost)));
            return new OnlineBackup(parts.forFull(), site, server, online).run(admit);
        }
    }

    private BackupResult attempt(Function<OnlineServer, Mono<Void>> admit) {
        Instant began = parts.clock().instant();
        ServerSession session = await(server);
        try {
            Site found = site.apply(requireArchiving(session.server()));
            BackupResult.Reading way = reading(session, found);
            try (CurrentBackup backup = new CurrentBackup(session, found, way, admit)) {
                return backup.run.take(backup, began);
            }
        } catch (IOException e) {
            throw Spill.failure(e);
        } finally {
            close(session);
        }
    }

    private static void close(ServerSession session) {
        try {
            awaitCleanUp(TO_CLOSE, session.close());
        } catch (DeadlinePassed silent) {
            // The server ends its side when the connection is gone.
        }
    }

    private static OnlineServer requireArchiving(OnlineServer server) {
        server.neverArchives().ifPresent(why -> {
            throw new RefusedForSafety(
                    server.where() + " archives nothing (" + why + "): a backup without its WAL cannot be restored",
                    "set archive_mode and archive_command (`tidemark check` says how) and restart the server");
        });
        return server;
    }

    private OnlineKeys keys(ServerSession session, Site site) {
        return new OnlineKeys(parts, session, site.node(), site.keyFiles());
    }

    /** One backup while it runs, with everything that has to be closed after it. */
    private final class CurrentBackup implements ClusterSource, AutoCloseable {
        private final ServerSession session;
        private final OnlineServer server;
        private final Node node;
        private final BackupResult.Reading way;
        private final OnlineKeys keys;
        private final BackupRun run;
        private final ServerManifest manifest;
        private final OnlineReading reading;
        private final SummarizedReading summaries;
        private final ServerPieces pieces;
        private final LastWalOfStandby lastWal;
        private final FoundConfiguration configuration;
        private final Function<OnlineServer, Mono<Void>> admit;
        private @Nullable Instant startTime;

        CurrentBackup(
                ServerSession session, Site site, BackupResult.Reading way, Function<OnlineServer, Mono<Void>> admit) {
            this.configuration = OnlineConfiguration.of(session, site.dataDirectory(), site.listed());
            this.admit = admit;
            this.session = session;
            this.server = session.server();
            this.node = site.node();
            this.way = way;
            this.keys = keys(session, site);
            int pageBytes = server.shape().blockSize();
            EncryptionDetector detector =
                    new EncryptionDetector(keys.seen(), pageBytes, server.segmentSize(), keys, parts.events());
            Path files = site.dataDirectory();
            Path read = way.way() == BackupResult.Way.FILES ? files : null;
            ClusterGuard guard =
                    new ClusterGuard(read, server.postgres(), server.shape(), keys.seen(), server::encryptsWal);
            this.run = new BackupRun(parts, parts.newLabel(), server.system(), node, detector, guard, pageBytes);
            this.manifest = new ServerManifest(parts.settings(), parts.random());
            this.reading = new OnlineReading(server, run.slots(), parts.clock(), manifest);
            this.lastWal = new LastWalOfStandby(parts, session, keys.seen(), files);
            this.summaries = new SummarizedReading(parts, run, server, node, online.changes());
            this.pieces = read != null
                    ? new FilePieces(parts, run, session, reading, manifest, node, read, online.checkpoint(), summaries)
                    : new StreamedPieces(parts, run.label(), session, reading, this::command);
        }

        private BaseBackupCommand command() {
            return new BaseBackupCommand(
                    "tidemark " + run.label(),
                    online.checkpoint(),
                    online.maxRateKiB(),
                    ManifestChecksums.CRC32C,
                    keys.verification());
        }

        /** A primary writes a checkpoint for the backup. A standby uses its last checkpoint, which may be old. */
        @Override
        public Optional<WalSegmentName> firstWal() {
            return server.origin() == BackupOrigin.PRIMARY
                    ? Optional.of(WalSegmentName.of(server.timeline(), server.position(), server.segmentSize()))
                    : Optional.empty();
        }

        @Override
        public BackedUpCluster cluster() {
            return server.currentCluster();
        }

        @Override
        public Mono<Void> checks() {
            ServerTimeline timeline = new ServerTimeline(session, node, parts.settings(), parts.clock(), parts.cpu());
            return together(admit.apply(server), timeline.requireCurrent(run.targets(), online.timeline()))
                    .then(Mono.defer(() -> timeline.putHistory(run.targets())))
                    .then(Mono.defer(keys::look));
        }

        @Override
        public Mono<Void> keyFiles() {
            return keys.storeIn(run.targets());
        }

        @Override
        public Flux<Piece> pieces() {
            OnlineConfiguration.requireKept(parts.settings(), keys, configuration);
            // The key files must be stored before this time, because `keys audit` compares the two times.
            Instant now = await(session.now());
            startTime = now;
            return Flux.concat(
                    pieces.pieces(),
                    Flux.defer(() -> lastWal.pieces(reading, run)),
                    Flux.defer(() -> configuration.pieces(server.shape(), now, run.slots())));
        }

        @Override
        public End end() {
            awaitDone(keys.after());
            awaitEach(keys.goneMaps(), map -> reading.torn().forget(map));
            Header header = lastWal.into(OnlineFinalCheck.header(
                    keys, run.label(), node, reading, requireNonNull(startTime), await(session.now())));
            awaitWal(header);
            return new End(
                    new OnlineFinalCheck(header, reading, manifest, keys.seen(), configuration.stored() != null),
                    warnings(),
                    summaries.report(way));
        }

        @Override
        public void published() {
            pieces.requireFoundHereToo();
        }

        /**
         * Waits for the WAL between the backup's start and stop. Leaves out optional repositories that do not get it in time.
         */
        private void awaitWal(Header header) {
            WalSegmentName first = reading.wal().first();
            WalSegmentName own = header.ownWal();
            if (first.equals(own)) {
                return;
            }
            WalArrival.Span span =
                    own == null ? reading.wal() : new WalArrival.Span(first, own.previous(server.segmentSize()));
            WalArrival arrival = new WalArrival(
                    server.system(),
                    server.segmentSize(),
                    online.archiveTimeout(),
                    parts.clock(),
                    parts.cpu(),
                    parts.events());
            TargetSet targets = run.targets();
            awaitOptional(arrival.await(targets.remaining(), span, session::archiver, run.keepIntent()))
                    .ifPresent(late -> late.forEach(target ->
                            targets.drop(target, new DeadlinePassed("the backup's WAL did not arrive in time"))));
            SoundRecords sound = new SoundRecords(header, span);
            awaitDone(together(
                    run.readAhead(header, arrival.lastListed(targets.remaining().get(0))),
                    targets.require(target ->
                            together(requireOwnWal(target), sound.requireIn(target, arrival.lastListed(target))))));
            judgeTornPages();
        }

        /**
         * Checks that the WAL in a repository was written by this server. That cannot be checked for a standby, which
         * writes no record when a backup ends.
         */
        private Mono<Void> requireOwnWal(BackupTarget target) {
            if (server.origin() == BackupOrigin.STANDBY) {
                return Mono.empty();
            }
            WalOwnership own = new WalOwnership(
                    server.system(),
                    server.segmentSize(),
                    reading.wal().last(),
                    reading.begun().start(),
                    reading.ended().stop());
            return own.requireIn(target);
        }

        /**
         * Finds out which pages were read while the server was writing them. Reads the WAL only if there are such pages,
         * because a long backup has much of it.
         */
        private void judgeTornPages() {
            TornPages torn = reading.torn();
            if (torn.isEmpty()) {
                return;
            }
            WalOfBackup wal = new WalOfBackup(
                    server.system(),
                    server.segmentSize(),
                    reading.wal(),
                    reading.ended().stop(),
                    TornPages.MAIN_DATA_BYTES);
            if (awaitOptional(wal.read(run.targets().remaining(), torn::replay, torn::isUndecided, run.keepIntent()))
                    .orElse(false)) {
                torn.walEnded();
            }
        }

        private List<String> warnings() {
            List<String> warnings = new ArrayList<>(server.notIncluded(configuration));
            warnings.addAll(reading.notices());
            return warnings.subList(0, Math.min(warnings.size(), BackupPlan.MAX_WARNINGS));
        }

        @Override
        public void close() throws IOException {
            reading.close();
            manifest.close();
            run.close();
            keys.close();
        }
    }
}
