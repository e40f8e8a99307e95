package io.tidemark.it.history;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Records each commit that production has acknowledged. It knows nothing of Tidemark: contents come from the statements, and
 * numbers, times and positions from PostgreSQL. The commits form a tree, because a restore lets production go on from an earlier
 * one.
 */
final class CommitLedger {
    /**
     * An acknowledged commit.
     *
     * @param what the statement, or a description of it
     * @param time the time in its commit record
     * @param after a time after this commit and before the next one
     * @param lsn a position after this commit's record; all later records begin there or after it
     */
    record Commit(
            int number,
            @Nullable Commit parent,
            String what,
            long timeline,
            String xid,
            Instant time,
            Instant after,
            String lsn,
            Contents contents) {
        /** Returns this commit and all that led to it, newest first. */
        Stream<Commit> lineage() {
            return Stream.iterate(this, commit -> commit != null, Commit::parent);
        }

        boolean leadsTo(Commit later) {
            return later.lineage().anyMatch(commit -> commit.number == number);
        }

        @Override
        public String toString() {
            return "commit " + number + " (" + what + ", timeline " + timeline + ", " + time + ", " + lsn + ")";
        }
    }

    private final List<Commit> commits = new ArrayList<>();
    /** The last commit of production, from each time on. */
    private final TreeMap<Instant, Commit> heads = new TreeMap<>();
    /** The heads since all WAL was last known to be archived, with the head of that moment first. */
    private final List<Commit> sinceArchived = new ArrayList<>();

    private long archivedTimeline;

    /** Records the transaction that this session has just committed. */
    Commit record(Connection session, String what, Contents contents) throws SQLException {
        try (Statement statement = session.createStatement();
                ResultSet row = statement.executeQuery("""
                        SELECT xid::text, timestamp, clock_timestamp(), pg_current_wal_insert_lsn()::text
                        FROM pg_last_committed_xact()
                        """)) {
            row.next();
            Commit commit = new Commit(
                    commits.size() + 1,
                    commits.isEmpty() ? null : head(),
                    what,
                    timeline(session),
                    row.getString(1),
                    row.getObject(2, OffsetDateTime.class).toInstant(),
                    row.getObject(3, OffsetDateTime.class).toInstant(),
                    row.getString(4),
                    contents);
            commits.add(commit);
            goOnFrom(commit, commit.time());
            return commit;
        }
    }

    static long timeline(Connection session) throws SQLException {
        try (Statement statement = session.createStatement();
                ResultSet row = statement.executeQuery("SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8)")) {
            row.next();
            return Long.parseLong(row.getString(1), 16);
        }
    }

    /** Records that production has this commit as its last one from now on. */
    void goOnFrom(Commit commit, Instant now) {
        heads.put(now, commit);
        sinceArchived.add(commit);
    }

    /** Records that PostgreSQL has archived all its WAL. */
    void archived(long timeline) {
        sinceArchived.clear();
        sinceArchived.add(head());
        archivedTimeline = timeline;
    }

    Commit head() {
        return heads.lastEntry().getValue();
    }

    Contents contents() {
        return commits.isEmpty() ? Contents.EMPTY : head().contents();
    }

    /** Returns the last commit that production had at a time. */
    Optional<Commit> at(Instant time) {
        return Optional.ofNullable(heads.floorKey(time)).map(heads::get);
    }

    List<Commit> all() {
        return List.copyOf(commits);
    }

    /** Returns the commits that can be the last one in the archive. Only one can if everything is archived. */
    List<Commit> lastArchived() {
        return List.copyOf(sinceArchived);
    }

    /** Returns whether the archive has this commit for certain, on the way to {@link #archivedTimeline}. */
    boolean isArchived(Commit commit) {
        return commit.leadsTo(sinceArchived.get(0));
    }

    long archivedTimeline() {
        return archivedTimeline;
    }
}
