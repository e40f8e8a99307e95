package io.tidemark.pipeline.search.find;

import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.rmgr.EndRecord;
import java.time.Instant;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Collects from records the commits that are nearest to a time. For use by one thread. */
final class NearestCommits implements Consumer<WalRecord> {
    private final Instant time;
    private final int most;
    private final ArchivedPath path;
    private final TreeSet<LogEvent> before = new TreeSet<>(LogEvent.BY_TIME);
    private final TreeSet<LogEvent> after = new TreeSet<>(LogEvent.BY_TIME);

    /**
     * @param most how many commits to keep on each side. A commit at exactly this time counts as before it, because a restore
     *     to the time includes that commit.
     */
    NearestCommits(Instant time, int most, ArchivedPath path) {
        this.time = time;
        this.most = most;
        this.path = path;
    }

    @Override
    public void accept(WalRecord record) {
        EndRecord.commit(record)
                .ifPresent(commit -> add(new LogEvent(
                        LogEvent.Kind.COMMIT, path.at(commit.lsn()), commit.xid(), commit.time(), List.of(), null)));
    }

    private void add(LogEvent commit) {
        if (commit.time().isAfter(time)) {
            after.add(commit);
            if (after.size() > most) {
                after.pollLast();
            }
        } else {
            before.add(commit);
            if (before.size() > most) {
                before.pollFirst();
            }
        }
    }

    boolean isFullBefore() {
        return before.size() >= most;
    }

    boolean isFullAfter() {
        return after.size() >= most;
    }

    /** Returns the nearest commits of several paths together. */
    static List<LogEvent> of(List<NearestCommits> paths, int most) {
        TreeSet<LogEvent> before = new TreeSet<>(LogEvent.BY_TIME);
        TreeSet<LogEvent> after = new TreeSet<>(LogEvent.BY_TIME);
        paths.forEach(near -> {
            before.addAll(near.before);
            after.addAll(near.after);
        });
        return Stream.concat(
                        before.stream().skip(Math.max(0, before.size() - most)),
                        after.stream().limit(most))
                .toList();
    }
}
