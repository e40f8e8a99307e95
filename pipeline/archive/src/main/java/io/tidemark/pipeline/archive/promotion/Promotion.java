package io.tidemark.pipeline.archive.promotion;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static io.tidemark.pipeline.base.control.Await.sequential;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.archive.Origin;
import io.tidemark.pipeline.archive.WalFetcher;
import io.tidemark.pipeline.archive.WalOperations;
import io.tidemark.pipeline.archive.standby.Lack;
import io.tidemark.pipeline.archive.standby.PinnedRepositories;
import io.tidemark.pipeline.archive.standby.StandbyConfiguration;
import io.tidemark.pipeline.archive.standby.StandbyOptions;
import io.tidemark.pipeline.archive.standby.StandbyOptions.WithoutArchive;
import io.tidemark.pipeline.archive.standby.StandbyState;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.failure.Busy;
import io.tidemark.pipeline.base.failure.DeadlinePassed;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.hint.Message;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.PromotionFiles;
import io.tidemark.pipeline.postgres.UnfinishedRestore;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.sinks.local.FileOwner;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import reactor.core.publisher.Mono;

/** Lets the standby on this host replay the last commit of the required repositories, and then promotes it. A refusal leaves a running standby. */
public final class Promotion {
    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(500);
    private static final Duration BETWEEN_WAKES = Duration.ofSeconds(2);
    private static final int SEGMENTS_TO_COUNT = 64;

    private final Site site;
    private final ClusterSettings cluster;
    private final Order order;
    private final Consumer<String> progress;
    private final Path directory;
    private final PromotionFiles files;
    private final WalFetcher archive;
    private final Mono<PostgresConnection> sessions;

    /** @param timeout how long replay may stand still, and how long the promotion itself may take */
    public record Order(WithoutArchive withoutArchive, boolean isForced, boolean onlyPrepares, Duration timeout) {}

    /**
     * @param promoted whether the server is a primary now
     * @param replayed the end of its replay
     * @param givenUp a sentence for each repository that has more, or may have
     */
    public record Result(
            boolean promoted, String replayed, @Message List<String> givenUp) {}

    /** @param progress gets sentences for people */
    public Promotion(Site site, ClusterSettings cluster, Order order, Consumer<String> progress) {
        Origin origin = Origin.of(cluster);
        WalOperations operations = new WalOperations(site, cluster);
        this.site = site;
        this.cluster = cluster;
        this.order = order;
        this.progress = progress;
        this.directory = origin.directory();
        this.files = new PromotionFiles(directory);
        this.archive = operations
                .fetcher(origin, List.of())
                .forStandby(new StandbyOptions(
                        StandbyOptions.Caller.PERSON, order.withoutArchive(), Mono.empty(), operations.marks()));
        this.sessions = WalOperations.ownServer(site, directory, cluster.connection());
    }

    /** @param lastStep runs when the standby has all commits, just before it may be promoted. It refuses by throwing */
    public Result run(Runnable lastStep) {
        try (ReplayControl server = new ReplayControl(directory, sessions, progress)) {
            // Patroni may run its script for a server that is promoted already.
            if (order.onlyPrepares() && !server.isInRecovery()) {
                return result(server, List.of());
            }
            requireAStandby(server);
            try (FileChannel lock =
                    FileChannel.open(files.lockFile(), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                if (!PromotionFiles.lock(lock)) {
                    throw new Busy("another promote is running for " + directory, "wait for its end");
                }
                // A store that is away costs its time limit only once.
                Lsn replayed = server.state().replayed();
                var first = await(Mono.zip(
                        sequential(this::requireArchiveInUse), sequential(() -> archive.lacksAfter(replayed, 1))));
                List<Lack> givenUp = prepare(server, first.getT2());
                lastStep.run();
                server.putBack();
                // Patroni does not take back a request that waits, even after another node has become the leader.
                if (order.onlyPrepares()
                        ? StandbyConfiguration.isUnderPatroni(directory)
                        : order.isForced() || !givenUp.isEmpty()) {
                    Files.write(directory.resolve(PromotionFiles.GO_ON), new byte[0]);
                }
                if (!order.onlyPrepares()) {
                    promote(server);
                    givenUp = lostAfterAll(server, givenUp);
                }
                return result(
                        server,
                        Stream.concat(first.getT1().stream(), givenUp.stream()).toList());
            }
        } catch (IOException e) {
            throw new PostgresFailed(
                    "cannot promote the server on " + directory + ": " + SystemWords.of(e),
                    "read the server's log, and check that its disk has room",
                    e);
        }
    }

    private void requireAStandby(ReplayControl server) throws IOException {
        if (!Files.getAttribute(directory, "unix:uid").equals(FileOwner.ofThisProcess())) {
            String owner = Files.getOwner(directory).getName();
            throw new UsageError(
                    directory + " belongs to " + owner,
                    "run this command as that user; root puts this before it: runuser -u " + ShellWord.of(owner)
                            + " --");
        }
        if (!server.isInRecovery()) {
            throw new RefusedForSafety(
                    "the server on " + directory + " is a primary already",
                    Files.exists(directory.resolve(UnfinishedRestore.ONLINE_RECORD))
                            ? ShownCommand.of("promote", "--finish") + " runs the corrections that it still needs"
                            : "run this command on the standby's host");
        }
        // To lift the pause at a target would promote the server.
        if (Files.notExists(directory.resolve("standby.signal"))
                || new StandbyConfiguration(directory).hasRecoveryTarget()) {
            throw new RefusedForSafety(
                    "the server on " + directory + " has a recovery target, or is not a standby",
                    "let its recovery end; if it has paused at its target, SELECT pg_wal_replay_resume(); promotes it");
        }
    }

    /** Refuses a standby that was forgotten when the repositories changed. Returns what {@code --force} gives up then. */
    private List<Lack> requireArchiveInUse() throws IOException {
        PinnedRepositories pinned = new StandbyConfiguration(directory).pinned();
        List<String> unknown = pinned.unknownIn(site.configuration());
        if (!unknown.isEmpty() && !order.isForced()) {
            throw new RefusedForSafety(pinned.problem(unknown), pinned.remedy());
        }
        Optional<String> notice = awaitOptional(archive.notice());
        if (notice.isPresent() && !order.isForced()) {
            throw new RefusedForSafety(
                    "the standby is not promoted, because its configuration does not lead to the last commits: "
                            + notice.get(),
                    "give this host the present configuration of cluster " + cluster.name()
                            + ", and run this command again. " + ShownCommand.of("promote", "--force")
                            + " gives the later commits up");
        }
        return notice.map(Lack::unknown).stream().toList();
    }

    /** Returns what the options allow to give up. */
    private List<Lack> prepare(ReplayControl server, List<Lack> found) throws IOException {
        Optional<PromotionFiles.Wait> waiting = files.waiting();
        boolean hasReplayEnded = waiting.filter(wait -> wait.stage() == PromotionFiles.Stage.AFTER_REPLAY)
                .isPresent();
        List<Lack> lacks = found;
        Lsn seen = Collections.max(List.of(
                Lack.reach(lacks), waiting.map(PromotionFiles.Wait::reach).orElse(Lsn.INVALID)));
        if (Lack.reach(lacks).isValid()) {
            if (!hasReplayEnded) {
                progress.accept("the standby must replay more: " + Lack.words(lacks));
                lacks = lift(server) ? catchUp(server, Lack.reach(lacks)) : lacks;
            }
            lacks = Lack.reach(lacks).isValid() ? lacks(server, SEGMENTS_TO_COUNT) : lacks;
        }
        String way = hasReplayEnded
                ? "restart the standby, because an earlier promotion has ended its replay"
                : "stop the old primary, and read in the standby's log why it gets or replays no WAL";
        StandbyState state = server.state();
        boolean isBehind = !lacks.isEmpty() && state.replayed().isBefore(seen);
        List<Lack> elsewhere = archive.lacksElsewhere(state, lacks);
        if (Lack.reach(elsewhere).isValid()) {
            way = "promote a standby of that timeline, or restore this one with --delta --standby";
        }
        lacks = Stream.concat(lacks.stream(), elsewhere.stream()).toList();
        isBehind |= Lack.reach(lacks).isValid();
        if (lacks.isEmpty() || order.isForced() || (!isBehind && order.withoutArchive() == WithoutArchive.GO_ON)) {
            return lacks;
        }
        throw new RefusedForSafety(
                "the standby is not promoted, because that could lose commits: " + Lack.words(lacks),
                (Lack.reach(lacks).isValid() ? way : "bring the repository back") + ". "
                        + ShownCommand.of("promote", "--force") + " gives these commits up");
    }

    /** Returns whether pause and delay are lifted. Only {@code --force} goes on if they are not. */
    private boolean lift(ReplayControl server) throws IOException {
        try {
            server.liftPauseAndDelay();
            return true;
        } catch (PostgresFailed refused) {
            if (!order.isForced()) {
                throw refused;
            }
            progress.accept("this role cannot lift the pause or the delay");
            return false;
        }
    }

    /** Compares once more, because the promotion itself replays WAL, and because an old primary may have archived more meanwhile. */
    private List<Lack> lostAfterAll(ReplayControl server, List<Lack> givenUp) {
        List<Lack> lacks = lacks(server, SEGMENTS_TO_COUNT);
        if (!order.isForced() && lacks.stream().anyMatch(lack -> lack.latest() != null)) {
            throw new IntegrityFailed(
                    "the standby is promoted, but " + Lack.words(lacks),
                    "stop the old primary, which has gone on writing. `tidemark check` names the restore that has these commits");
        }
        // Commits that were counted before have been counted again, unless they are on another timeline.
        boolean isRecounted = lacks.stream().allMatch(Lack::isSeen);
        return Stream.concat(
                        lacks.stream().filter(lack -> lack.latest() != null || (lack.isSeen() && order.isForced())),
                        givenUp.stream()
                                .filter(lack -> !isRecounted
                                        || !lack.isSeen()
                                        || lack.reach().equals(LogSpan.END)))
                .distinct()
                .toList();
    }

    private List<Lack> lacks(ReplayControl server, int segmentsToCount) {
        return archive.lacksAfter(server.state().replayed(), segmentsToCount);
    }

    /** Progress after the first known end of the archive gains no time, because a primary that still writes would never let this end. */
    private List<Lack> catchUp(ReplayControl server, Lsn reach) throws IOException {
        Lsn replayed = server.state().replayed();
        Lsn compared = replayed;
        Lsn newest = reach;
        Instant moved = now();
        Instant woken = moved;
        while (now().isBefore(moved.plus(order.timeout()))) {
            pause();
            StandbyState state = server.state();
            Lsn next = state.replayed();
            boolean standsStill = next.equals(replayed);
            if (!next.equals(compared) && (standsStill || !next.isBefore(reach))) {
                compared = next;
                List<Lack> left = archive.lacksAfter(next, 1);
                newest = Collections.max(List.of(newest, Lack.reach(left)));
                if (left.isEmpty() || (!Lack.reach(left).isValid() && !next.isBefore(reach))) {
                    return left;
                }
            }
            if (!standsStill) {
                moved = replayed.isBefore(reach) ? now() : moved;
                woken = now();
                replayed = next;
            } else if (now().isAfter(woken.plus(BETWEEN_WAKES))
                    && state.received().isBefore(newest)) {
                server.wake();
                woken = now();
            }
        }
        return lacks(server, 1);
    }

    private void promote(ReplayControl server) throws IOException {
        server.requestPromotion();
        Instant end = now().plus(Collections.max(List.of(order.timeout(), Duration.ofMinutes(1))));
        while (server.isInRecovery()) {
            if (now().isAfter(end)) {
                throw new DeadlinePassed(
                        "the server has the request, but is not a primary yet. It can become one at any time",
                        "its log says why it waits. A restart cancels the request, and "
                                + ShownCommand.of("promote", "--force") + " ends a wait for the archive");
            }
            pause();
        }
        // A server that had an earlier request leaves the file of this one.
        for (Path left :
                List.of(directory.resolve("promote"), directory.resolve(PromotionFiles.GO_ON), files.lockFile())) {
            Files.deleteIfExists(left);
        }
    }

    private static Result result(ReplayControl server, List<Lack> givenUp) {
        return new Result(
                !server.isInRecovery(),
                server.state().replayed().toString(),
                givenUp.stream().map(Lack::words).toList());
    }

    private void pause() {
        awaitDone(Mono.delay(BETWEEN_LOOKS, site.files()));
    }

    private Instant now() {
        return site.clock().instant();
    }
}
