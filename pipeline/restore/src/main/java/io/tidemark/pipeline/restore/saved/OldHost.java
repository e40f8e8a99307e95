package io.tidemark.pipeline.restore.saved;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.postgres.RunningServer;
import io.tidemark.pipeline.postgres.ServerSigns;
import io.tidemark.pipeline.postgres.UnfinishedRestore;
import io.tidemark.pipeline.postgres.pgwal.WaitingWal;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.text.TargetTime;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import io.tidemark.pipeline.runtime.cluster.DataDirectorySystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * {@code restore --take-over}: looks for signs of the old host before a server takes its place. Two primaries would split the
 * application's commits between them. An idle server leaves no sign, so the user has to confirm too.
 */
public record OldHost(RestorePlan plan) {
    /** A server that has archived so recently may only be between two segments. */
    private static final Duration RECENT = Duration.ofMinutes(10);

    /** Returns whether the directory has a restore whose recovery has not ended. Fails if a server runs there, unless its restore only has to be finished. */
    public static boolean wasInterrupted(Path directory) {
        if (Files.isReadable(directory) && RunningServer.runsIn(directory)) {
            if (Files.exists(directory.resolve(UnfinishedRestore.RECORD))) {
                return false;
            }
            throw new RefusedForSafety(
                    "a server runs in " + directory,
                    "if an interrupted --take-over has started it, its log says when the recovery has ended: go on with `tidemark setup --adopt`"
                            + " then. If it is the empty cluster of Debian's package: pg_dropcluster --stop VERSION main");
        }
        return Files.exists(directory.resolve("recovery.signal"))
                && Files.exists(directory.resolve("global/pg_control"));
    }

    /** Fails if a primary of this cluster runs on this host. Returns a sentence about the last sign of the old host. */
    public String signs(String cluster, Instant now) {
        try {
            for (Path other : ServerSigns.dataDirectories()) {
                if (isPrimaryOf(cluster, other)) {
                    throw new RefusedForSafety(
                            "a primary of this cluster runs on this host, in " + other,
                            "for a drill, use --start in place of --take-over");
                }
            }
        } catch (IOException e) {
            throw new UsageError("cannot look for running servers: " + SystemWords.of(e), e);
        }
        Instant last = Stream.of(
                        plan.draft().newest().archived(),
                        plan.draft().lastCommit(),
                        plan.draft().backup().stop().time())
                .filter(Objects::nonNull)
                .max(Comparator.naturalOrder())
                .orElseThrow();
        Duration silence = Duration.between(last, now);
        return "old host    its last sign in the repository is of "
                + TargetTime.print(last.truncatedTo(ChronoUnit.SECONDS), ZoneId.systemDefault()) + ", "
                + WaitingWal.time(silence.isNegative() ? Duration.ZERO : silence) + " ago"
                + (silence.compareTo(RECENT) < 0 ? ": IT MAY STILL BE RUNNING" : ". An idle server leaves no signs");
    }

    /** Production and its staging have the same system identifier, but archive under different names. */
    private boolean isPrimaryOf(String cluster, Path directory) throws IOException {
        if (!DataDirectorySystem.read(directory)
                .equals(Optional.of(plan.draft().system().system()))) {
            return false;
        }
        RestoredServer server = RestoredServer.in(directory);
        List<String> names = RestoredServer.archivesAs(directory);
        return !server.isCopy() && !server.isInRecovery() && (names.isEmpty() || names.contains(cluster));
    }

    /** Fails if WAL has arrived since the plan was made. The server would not have its commits, and their writer may still run. */
    public void requireStillSilent() {
        Inventory before = plan.draft().system().inventory();
        Inventory now = new Inventory(plan.source().objects(), before.system());
        if (!now.endsAs(before)) {
            throw new RefusedForSafety(
                    "WAL has arrived in the repository during the restore, so the old host or another node still runs."
                            + " The server in " + plan.directory() + " was not started",
                    "do not start it. Stop the other server for good, and run this command again");
        }
    }
}
