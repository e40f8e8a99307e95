package io.tidemark.pipeline.backup.source;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.backup.request.BackupTarget;
import io.tidemark.pipeline.base.failure.ForeignObject;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.rmgr.MainData;
import io.tidemark.pipeline.postgres.wal.rmgr.XlogData;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.sinks.ObjectMissing;
import reactor.core.publisher.Mono;

/**
 * Checks that the WAL which a repository holds for a backup was written by the server that was backed up. A name does not prove
 * that: a server that was set back in time writes segments whose names exist already, and archiving refuses them.
 */
final class WalOwnership {
    private static final int MAIN_DATA_BYTES = 64;

    private final WalOfBackup lastSegment;
    private final WalSegmentName last;
    private final Lsn start;
    private final Lsn stop;

    /**
     * @param last the segment in which the backup ends
     * @param start where the backup began
     * @param stop end of the backup's last record
     */
    WalOwnership(SystemIdentifier system, WalSegmentSize size, WalSegmentName last, Lsn start, Lsn stop) {
        this.lastSegment = new WalOfBackup(system, size, new WalArrival.Span(last, last), stop, MAIN_DATA_BYTES);
        this.last = last;
        this.start = start;
        this.stop = stop;
    }

    /** What the records before the stop show. */
    private final class Seen {
        private boolean any;
        private boolean end;

        private void take(WalRecord record) {
            any = true;
            end |= record.end().equals(stop)
                    && MainData.of(record) instanceof XlogData.BackupEnd ending
                    && ending.start().equals(start);
        }

        /**
         * Whether another server wrote the segment. If it has no record before the stop, the record that ends the backup began
         * in the segment before, and nothing can be said.
         */
        private boolean isAnothers() {
            return any && !end;
        }
    }

    /** Fails with {@link IntegrityFailed} if the WAL comes from another server. */
    Mono<Void> requireIn(BackupTarget target) {
        return Mono.defer(() -> {
                    Seen seen = new Seen();
                    return lastSegment
                            .from(target, seen::take, () -> true)
                            .map(reachesStop -> reachesStop && seen.isAnothers());
                })
                // Nothing can be said of a segment that cannot be read now.
                .onErrorReturn(
                        why -> why instanceof ForeignObject
                                || why instanceof ObjectMissing
                                || why instanceof KeysFailed,
                        false)
                .flatMap(anothers -> anothers ? Mono.error(refused(target)) : Mono.empty());
    }

    private IntegrityFailed refused(BackupTarget target) {
        return new IntegrityFailed(
                "WAL segment " + last + " in repository \"" + target.name()
                        + "\" was not written by the server that was backed up: the backup could not be restored with it",
                "this server was set back in time, for example by a snapshot of its machine, or another one archives the same timeline."
                        + " Its own WAL is refused until it is promoted to a new timeline; `tidemark check` says more");
    }
}
