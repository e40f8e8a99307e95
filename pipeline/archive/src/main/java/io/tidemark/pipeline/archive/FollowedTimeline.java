package io.tidemark.pipeline.archive;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.archive.request.BranchPoints;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.postgres.pgwal.RestoredTimeline;
import io.tidemark.pipeline.postgres.startup.ServerConfiguration;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.TimelineHistory.Ancestor;
import java.io.IOException;
import java.nio.file.Path;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds out where the timeline that a server recovers to has left its ancestors. */
final class FollowedTimeline {
    private static final String SETTING = "recovery_target_timeline";

    private FollowedTimeline() {}

    /**
     * Reads the branch points from the history file in {@code pg_wal}. PostgreSQL puts it there before it asks for a segment. Source:
     * PostgreSQL 17, {@code readTimeLineHistory} (timeline.c). Blocks.
     *
     * <p>The timeline is that of {@link RestoredTimeline}. A number in {@code postgresql.auto.conf} wins, because somebody may have changed
     * it since. Without a number, the server may have gone on to any later timeline, so it gets all that one of those needs.
     *
     * @param asked the timeline of the file that the server asks for. Once the server is past the restored one, no history is read any more
     */
    static BranchPoints branchPoints(Origin origin, TimelineId asked) {
        return RestoredTimeline.in(origin.directory())
                .filter(restored -> asked.compareTo(restored) <= 0)
                .map(restored -> read(origin, restored))
                .orElse(BranchPoints.none());
    }

    private static BranchPoints read(Origin origin, TimelineId restored) {
        LocalHistories local = LocalHistories.in(origin.directory());
        String setting = setting(origin.directory().resolve("postgresql.auto.conf"));
        if (setting.matches("[1-9][0-9]{0,8}")) {
            TimelineId chosen = TimelineId.of(Long.parseLong(setting));
            return latestOf(chosen, local.sound(chosen).stream());
        }
        return setting.equals("latest")
                ? latestOf(restored, Stream.concat(local.sound(restored).stream(), local.after(restored).stream()))
                : BranchPoints.none();
    }

    private static BranchPoints latestOf(TimelineId followed, Stream<TimelineHistory> histories) {
        return new BranchPoints(
                followed,
                histories
                        .flatMap(history -> history.ancestors().stream())
                        .collect(Collectors.toMap(
                                Ancestor::timeline,
                                Ancestor::end,
                                BinaryOperator.maxBy(Lsn::compareTo),
                                TreeMap::new)));
    }

    private static String setting(Path file) {
        try {
            return ServerConfiguration.read(file).entries().stream()
                    .filter(entry -> entry.name().equals(SETTING))
                    .map(ServerConfiguration.Entry::value)
                    .reduce("latest", (earlier, later) -> later);
        } catch (IOException e) {
            throw new PostgresFailed("cannot read " + file + ": " + e.getMessage(), e);
        }
    }
}
