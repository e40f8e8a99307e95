package io.tidemark.it.history;

import io.tidemark.it.history.CommitLedger.Commit;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A recovery target, and what the ledger expects of it.
 *
 * @param words the options of {@code restore}
 * @param expected the restored server must have the contents of one of these commits
 * @param timeline what a user says with {@code --timeline} if the restore asks for it
 * @param promised whether the restore must succeed after {@code info} has said this, if nothing is out of order
 */
record Target(List<String> words, List<Commit> expected, long timeline, Predicate<Promises> promised) {
    /** The WAL that a restore has. */
    enum Wal {
        ARCHIVE,
        /** The archive, and what is in production's {@code pg_wal}. */
        ARCHIVE_AND_DIRECTORY
    }

    /** The end of the archive. */
    static Target latest(History history) {
        CommitLedger ledger = history.ledger();
        return new Target(List.of(), ledger.lastArchived(), ledger.archivedTimeline(), Target::hasWindow);
    }

    /** The last commit of production. */
    static Target head(History history, long timeline) {
        return new Target(List.of(), List.of(history.ledger().head()), timeline, Target::hasWindow);
    }

    static Target endOfBackup(History history, String label) {
        Commit last = history.backups().get(label);
        return new Target(
                List.of("--immediate", "--backup", label),
                List.of(last),
                last.timeline(),
                promises -> promises.keeps(label));
    }

    /** Returns the first and the last moment of each recovery window, and the end of each backup that is kept. */
    static List<Target> kept(History history, Promises promises) {
        long timeline = history.ledger().archivedTimeline();
        return Stream.concat(
                        promises.windows().stream()
                                .flatMap(window -> Stream.of(window.from(), window.until()))
                                .distinct()
                                .flatMap(time -> history.ledger().at(time).stream()
                                        .map(commit -> new Target(
                                                List.of("--time", time.toString()),
                                                List.of(commit),
                                                timeline,
                                                any -> true))),
                        history.backups().keySet().stream()
                                .filter(promises::keeps)
                                .map(label -> endOfBackup(history, label)))
                .toList();
    }

    /** Replays all WAL from the oldest backup that a window begins with, and so passes each moment that is kept. */
    static Optional<Target> throughAllWal(History history, Promises promises) {
        return history.backups().entrySet().stream()
                // A hold keeps a backup, but not the WAL after it.
                .filter(backup -> !history.holds().containsKey(backup.getKey()))
                .filter(backup -> promises.keeps(backup.getKey())
                        && backup.getValue().leadsTo(history.ledger().head()))
                .map(Map.Entry::getKey)
                .min(String::compareTo)
                .map(label -> {
                    Target latest = latest(history);
                    return new Target(
                            List.of("--backup", label), latest.expected(), latest.timeline(), latest.promised());
                });
    }

    private static boolean hasWindow(Promises promises) {
        return !promises.windows().isEmpty();
    }

    /** @param timeline the one that production is on */
    static Target drawn(History history, Promises promises, Wal wal, long timeline) {
        Draw draw = new Draw(history, wal, timeline);
        Optional<Target> target = switch (history.random().nextInt(wal == Wal.ARCHIVE ? 10 : 14)) {
            case 0, 1 -> Optional.of(draw.time());
            case 2 -> Optional.of(draw.transaction());
            case 3 -> Optional.of(draw.position());
            case 4 -> draw.restorePoint();
            case 5 -> draw.beforeDrop();
            case 6 -> Optional.of(draw.backup());
            case 7 -> draw.edgeOfWindow(promises);
            case 8 -> draw.justBeforeDropOfDatabase();
            default -> Optional.empty();
        };
        return target.orElseGet(() -> wal == Wal.ARCHIVE ? latest(history) : head(history, timeline));
    }

    /** Draws a target of each kind. */
    private record Draw(History history, Wal wal, long current) {
        private CommitLedger ledger() {
            return history.ledger();
        }

        /** Mostly a recent commit, because the end of the WAL is the hard part. It may be on an abandoned timeline. */
        private Commit commit() {
            List<Commit> all = ledger().all();
            int from = history.random().nextBoolean() ? Math.max(1, all.size() - 4) : 1;
            return history.oneOf(all.subList(from, all.size()));
        }

        private boolean isThere(Commit commit) {
            return wal == Wal.ARCHIVE ? ledger().isArchived(commit) : commit.leadsTo(ledger().head());
        }

        private long timeline() {
            return wal == Wal.ARCHIVE ? ledger().archivedTimeline() : current;
        }

        private Predicate<Promises> promised(Commit commit) {
            boolean there = isThere(commit);
            return promises ->
                    there && (wal == Wal.ARCHIVE ? promises.covers(commit.time()) : promises.beginsBy(commit.time()));
        }

        Target time() {
            Commit commit = commit();
            // Only a later commit shows that nothing was committed up to a time after this one.
            boolean followed = commit.number() != ledger().head().number()
                    && history.random().nextBoolean();
            return new Target(
                    List.of("--time", (followed ? commit.after() : commit.time()).toString()),
                    List.of(commit),
                    isThere(commit) ? timeline() : commit.timeline(),
                    promised(commit).and(promises -> !followed || promises.covers(commit.after())));
        }

        Target transaction() {
            Commit commit = commit();
            return history.random().nextBoolean()
                    ? numbered(commit, commit, "--xid", commit.xid())
                    : numbered(commit, commit.parent(), "--xid", commit.xid(), "--exclusive");
        }

        Target position() {
            Commit commit = commit();
            Target target = numbered(commit, commit, "--lsn", commit.lsn(), "--exclusive");
            // PostgreSQL stops at a position only if a record follows it.
            return commit.number() == ledger().head().number() ? target.notPromised() : target;
        }

        /** Numbers mean other commits on other timelines, so a user names the timeline of an abandoned commit. */
        private Target numbered(Commit named, Commit expected, String... words) {
            return isThere(named)
                    ? new Target(
                            List.of(words),
                            List.of(expected),
                            timeline(),
                            promised(named).and(promised(expected)))
                    : new Target(
                            History.words(List.of(words), "--timeline", Long.toString(named.timeline())),
                            List.of(expected),
                            named.timeline(),
                            promises -> false);
        }

        private Optional<Commit> newest(String what) {
            return ledger().head()
                    .lineage()
                    .filter(commit -> commit.what().startsWith(what))
                    .findFirst();
        }

        private boolean isAllThere() {
            return wal == Wal.ARCHIVE_AND_DIRECTORY
                    || history.isHealthy() && ledger().lastArchived().size() == 1;
        }

        Optional<Target> restorePoint() {
            return newest(Writes.POINT).map(commit -> {
                Target target = new Target(
                        List.of("--name", commit.what().substring(Writes.POINT.length())),
                        List.of(commit.parent()),
                        timeline(),
                        promised(commit));
                return isAllThere() ? target : target.notPromised();
            });
        }

        /** The archive alone cannot show that a later drop is missing in it. */
        Optional<Target> beforeDrop() {
            boolean archived = ledger().lastArchived().size() == 1 && ledger().archivedTimeline() == current;
            return newest(Writes.DROP)
                    .filter(drop -> archived || wal == Wal.ARCHIVE_AND_DIRECTORY)
                    .map(drop -> new Target(
                            before(drop),
                            List.of(drop.parent()),
                            timeline(),
                            promised(drop.parent()).and(promises -> archived && promises.covers(drop.time()))));
        }

        /** A table may have been dropped twice, and then the user must say which drop is meant. */
        private List<String> before(CommitLedger.Commit drop) {
            return drop.parent().lineage().anyMatch(earlier -> earlier.what().equals(drop.what()))
                    ? List.of(
                            "--before",
                            drop.what(),
                            "--since",
                            drop.parent().time().toString(),
                            "--yes")
                    : List.of("--before", drop.what(), "--yes");
        }

        Optional<Target> justBeforeDropOfDatabase() {
            return newest("DROP DATABASE")
                    .map(drop -> new Target(
                            List.of("--time", drop.time().toString(), "--exclusive"),
                            List.of(drop.parent()),
                            timeline(),
                            promised(drop).and(promised(drop.parent()))));
        }

        Target backup() {
            return endOfBackup(
                    history, history.oneOf(history.backups().entrySet()).getKey());
        }

        Optional<Target> edgeOfWindow(Promises promises) {
            if (promises.windows().isEmpty()) {
                return Optional.empty();
            }
            Promises.Window window = history.oneOf(promises.windows());
            Instant time = history.random().nextBoolean() ? window.from() : window.until();
            return ledger().at(time)
                    .map(commit ->
                            new Target(List.of("--time", time.toString()), List.of(commit), timeline(), any -> true));
        }
    }

    Target notPromised() {
        return new Target(words, expected, timeline, promises -> false);
    }
}
