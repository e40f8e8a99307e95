package io.tidemark.pipeline.backup.run;

import io.tidemark.pipeline.backup.request.BackupParts;
import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.base.failure.Busy;
import io.tidemark.pipeline.repository.catalog.expiry.Intent;
import io.tidemark.pipeline.repository.catalog.expiry.RunningBackups;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.function.Predicate;
import reactor.core.publisher.Mono;

/**
 * Ensures that a cluster has one backup at a time, even if two hosts start one. A backup looks for the intents of others before
 * it stores its own. Two backups that start at the same moment see none, so each looks again after it has stored its intent,
 * and the one with the smaller label continues. Storing an intent takes time, so both look once more a minute later.
 */
final class BackupRace {
    /** After this time, a backup that started at the same moment has stored its intent. */
    private static final Duration AGAIN = Duration.ofMinutes(1);

    private final SealedObjects objects;
    private final SystemIdentifier system;
    private final BackupLabel label;
    private final BackupParts.Claim claim;
    private final Clock clock;
    // Used by one thread at a time, like {@link Intents}.
    private Instant next = Instant.MIN;
    private int looks;

    BackupRace(
            SealedObjects objects, SystemIdentifier system, BackupLabel label, BackupParts.Claim claim, Clock clock) {
        this.objects = objects;
        this.system = system;
        this.label = label;
        this.claim = claim;
        this.clock = clock;
    }

    BackupParts.Claim claim() {
        return claim;
    }

    /** Called before the first intent. Fails with {@link Busy} if another backup is running. */
    Mono<Void> requireNobody() {
        return requireNone(other -> true);
    }

    /** Called after each intent. Fails with {@link Busy} if this backup has to give way. */
    Mono<Void> requireFirst() {
        return Mono.defer(() -> {
            Instant now = clock.instant();
            if (looks == 2 || now.isBefore(next)) {
                return Mono.empty();
            }
            looks++;
            next = now.plus(AGAIN);
            return requireNone(other -> other.compareTo(label) < 0);
        });
    }

    private Mono<Void> requireNone(Predicate<BackupLabel> counts) {
        return Mono.defer(() -> {
            if (claim.rivals() == BackupParts.Rivals.IGNORED) {
                return Mono.empty();
            }
            Instant now = clock.instant();
            return RunningBackups.alive(objects, system, now, counts)
                    .filter(other -> isRival(other.intent()))
                    .collectList()
                    .flatMap(others -> others.isEmpty() ? Mono.empty() : Mono.error(busy(others.get(0))));
        });
    }

    /**
     * An intent with our own claim comes from a process that was killed, because this process holds its lock now. Copies of
     * backups have no claim.
     */
    private boolean isRival(Intent other) {
        return other.claim() != null
                && !other.claim().equals(claim.id())
                && !other.label().equals(label);
    }

    private static Busy busy(RunningBackups.SignOfLife sign) {
        Intent other = sign.intent();
        return new Busy(
                "another backup of this cluster is running: node " + other.node() + " takes " + other.label()
                        + " since " + HostTime.exact(other.started()),
                "wait until it has ended. If it was killed, it counts as ended from " + HostTime.exact(sign.until())
                        + " on; --force begins at once");
    }
}
