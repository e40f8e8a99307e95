package io.tidemark.pipeline.backup.source;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.backup.request.BackupSettings;
import io.tidemark.pipeline.backup.request.TargetSet;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.PutReceipt;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.repository.stage.Compress;
import java.nio.ByteBuffer;
import java.time.Clock;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Stores history files of timelines in the repositories of a backup, which cannot be restored without them. PostgreSQL offers
 * each history file for archiving only once, at the promotion, and the archiver may have missed it or may not have existed yet.
 */
final class HistoryFiles {
    private final SystemIdentifier system;
    private final Node node;
    private final BackupSettings settings;
    private final Clock clock;
    private final Compress compress;

    HistoryFiles(SystemIdentifier system, Node node, BackupSettings settings, Clock clock, Scheduler cpu) {
        this.system = system;
        this.node = node;
        this.settings = settings;
        this.clock = clock;
        this.compress = new Compress(settings.level(), cpu);
    }

    /**
     * Stores a history file in every repository.
     *
     * @param where the server or directory that has the file, for messages
     * @return fails with {@link IntegrityFailed} if the file is not valid, or if a repository has another one
     */
    Mono<Void> put(TargetSet targets, TimelineId timeline, ByteBuffer content, String where) {
        return Mono.defer(() -> {
            SealedBody body = StoredHistory.body(timeline, content, node, clock, settings.tool(), compress);
            return targets.put(ObjectNames.history(system, timeline), body, receipt -> requireSame(receipt, where));
        });
    }

    private static Mono<Void> requireSame(PutReceipt receipt, String where) {
        return receipt instanceof PutReceipt.Conflict
                ? Mono.error(new IntegrityFailed(
                        receipt.name() + " has a different history than " + where
                                + " does: two servers were promoted to the same timeline",
                        StoredHistory.NEW_NUMBER))
                : Mono.empty();
    }
}
