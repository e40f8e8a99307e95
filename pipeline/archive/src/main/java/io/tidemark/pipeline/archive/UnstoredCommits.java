package io.tidemark.pipeline.archive;

import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static io.tidemark.pipeline.base.control.Await.sequential;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.postgres.pgwal.ArchiverProcess;
import io.tidemark.pipeline.postgres.pgwal.WalDirectory;
import io.tidemark.pipeline.postgres.wal.rmgr.EndRecord;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryWindow;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.repository.catalog.timeline.WalReach;
import io.tidemark.pipeline.repository.catalog.view.WalEnds;
import io.tidemark.pipeline.runtime.store.ConfiguredRepository;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import reactor.core.scheduler.Scheduler;

/** Finds the oldest commit in a primary's {@code pg_wal} that no repository could restore. For one look, on a thread that may wait. */
final class UnstoredCommits {
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final Origin origin;
    private final WalSegmentSize size;
    private final PgWalReader log;
    private final Scheduler files;
    private final TimelinePath path;

    UnstoredCommits(Origin origin, ServerKeys server, Scheduler files) {
        this.origin = origin;
        this.size = origin.segmentSize();
        this.files = files;
        this.log = new PgWalReader(origin, server, PATIENCE, files);
        this.path = log.path();
    }

    /** See {@link WalFetcher#oldestUnstored}. */
    Optional<Instant> oldest(Map<ConfiguredRepository, Optional<RecoveryWindow>> repositories) throws IOException {
        WalDirectory directory = WalDirectory.read(origin.directory());
        // If a repository does not answer, the server's marks say what it has got, unless WAL was given up.
        Optional<Lsn> done = Optional.ofNullable(directory.done())
                .filter(any -> directory.givenUp() == null && directory.archiver() != ArchiverProcess.MISSING);
        Lsn stored = repositories.entrySet().stream()
                .flatMap(one -> one.getValue().flatMap(window -> reached(one.getKey(), window)).or(() -> done).stream())
                .max(Lsn::compareTo)
                .orElseThrow(() -> new StoreFailed("no required repository says how much WAL it has"));
        if (log.has(path.segmentAt(stored, size))) {
            return firstCommitAfter(stored);
        }
        if (!stored.isBefore(log.control().redo())) {
            return Optional.empty();
        }
        // The server has removed that WAL. Its commits are later than the last one that can be restored.
        return Optional.of(repositories.values().stream()
                .flatMap(window -> window.map(RecoveryWindow::until).stream())
                .max(Instant::compareTo)
                .orElseThrow(() -> new StoreFailed("no required repository has a backup")));
    }

    /** Returns how far a repository leads now, because its window may be minutes old. Empty if it does not answer. */
    private Optional<Lsn> reached(ConfiguredRepository repository, RecoveryWindow window) {
        WalReach replay = window.replay();
        TimelinePath.Leg leg = replay == null
                ? null
                : path.leg(Objects.requireNonNullElse(replay.through(), replay.first())
                                .timeline())
                        .orElse(null);
        if (replay == null || leg == null || !window.system().equals(origin.system())) {
            return Optional.of(Lsn.INVALID);
        }
        Lsn known =
                Collections.min(List.of(replay.lastPosition(size), Objects.requireNonNullElse(leg.end(), LogSpan.END)));
        return window.gaps() > 0 || window.conflict() != null
                ? Optional.of(known)
                : awaitOptional(repository
                        .use(opened -> sequential(
                                () -> new WalEnds(opened.objects(), origin.system(), size).reach(path, known)))
                        .timeout(PATIENCE, files)
                        .onErrorComplete());
    }

    private Optional<Instant> firstCommitAfter(Lsn stored) {
        List<Instant> commits = new ArrayList<>();
        log.read(
                path,
                stored,
                record -> {
                    if (commits.isEmpty()) {
                        EndRecord.commit(record).ifPresent(commit -> commits.add(commit.time()));
                    }
                },
                () -> !commits.isEmpty());
        return commits.stream().findFirst();
    }
}
