package io.tidemark.pipeline.backup.run;

import static io.tidemark.sinks.InTurn.inTurn;
import static io.tidemark.sinks.SideBySide.sideBySide;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.backup.request.BackupParts;
import io.tidemark.pipeline.backup.request.BackupSettings;
import io.tidemark.pipeline.backup.request.TargetSet;
import io.tidemark.pipeline.repository.catalog.expiry.Intent;
import io.tidemark.pipeline.repository.catalog.expiry.RunningBackups;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.sinks.ObjectName;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Stores this backup's intent, a small object that says "this backup is running", in every repository: before the first pack,
 * and again from time to time.
 */
final class Intents {
    /** Age at which an intent is renewed, at the next pack or while the backup waits for WAL. */
    static final Duration RENEWAL = Duration.ofMinutes(30);

    /** How often a running backup shows that its process lives. */
    static final Duration HEARTBEAT = Duration.ofMinutes(2);

    /** After this time without an intent, other nodes may begin a backup. One heartbeat may be lost, and clocks may differ by a minute. */
    private static final Duration CLAIM = Duration.ofMinutes(6);

    /** A backup that has stored nothing for this long may hang, so it stops claiming the cluster. */
    private static final Duration STALLED = Duration.ofHours(1);

    /** How long a failed backup tries to tell the repositories that it has ended. */
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private static final int AT_ONCE = 8;

    private final TargetSet targets;
    private final SystemIdentifier system;
    private final BackupLabel label;
    private final Node node;
    private final String tool;
    private final Clock clock;
    private final Compress compress;
    private final Scheduler cpu;
    // Guarded by this object, because heartbeats come from a timer.
    private @Nullable Intent last;
    private boolean withdrawn;

    // Used by one thread at a time, because finished uploads are taken one after the other.

    private @Nullable BackupLabel parent;
    private List<BackupLabel> uses = List.of();
    private @Nullable WalSegmentName first;
    private final BackupRace race;

    private Instant renewal = Instant.MIN;

    Intents(
            TargetSet targets,
            SystemIdentifier system,
            BackupLabel label,
            Node node,
            BackupSettings settings,
            Clock clock,
            Scheduler cpu,
            BackupRace race) {
        this.targets = targets;
        this.system = system;
        this.label = label;
        this.node = node;
        this.tool = settings.tool();
        this.clock = clock;
        this.compress = new Compress(settings.level(), cpu);
        this.cpu = cpu;
        this.race = race;
    }

    /** Stores an intent that names the backups that this one refers to. Only the next {@link #keep} shows whether another backup has begun too. */
    Mono<Void> announce(EarlierPages earlier) {
        return Mono.defer(() -> {
            parent = earlier.parent();
            uses = earlier.interrupted();
            return store(clock.instant());
        });
    }

    /**
     * Names the oldest WAL that this backup needs. Called before the first intent.
     *
     * @param segment no restore of this backup reads WAL before it; null if that is not known yet
     */
    void needFrom(@Nullable WalSegmentName segment) {
        first = segment;
    }

    /** Stores an intent if there is none yet, or if the last one is old. Fails if this backup has to give way to another. */
    Mono<Void> keep() {
        return Mono.defer(() -> {
            Instant now = clock.instant();
            return now.isBefore(renewal) ? race.requireFirst() : store(now).then(race.requireFirst());
        });
    }

    private Mono<Void> store(Instant now) {
        return (isFirst() ? race.requireNobody() : Mono.<Void>empty()).then(Mono.defer(() -> renewed(now)));
    }

    private synchronized boolean isFirst() {
        return last == null;
    }

    /**
     * Repeats the last intent, so that its claim does not lapse. Its deadline stays: only progress moves the time at which others may
     * delete what this backup has stored. Errors are ignored, because the next pack meets them too.
     */
    Mono<Void> heartbeat() {
        return Mono.defer(this::repeated);
    }

    private synchronized Mono<Void> repeated() {
        Instant now = clock.instant();
        Intent said = last;
        if (said == null
                || withdrawn
                || said.deadline().minus(Intent.LIFETIME).plus(STALLED).isBefore(now)) {
            return Mono.empty();
        }
        Intent again = said.renewed(said.deadline());
        last = again;
        return Flux.fromIterable(targets.remaining())
                .transform(sideBySide(
                        target -> target.objects()
                                .put(name(again), body(again, now))
                                .timeout(Duration.ofNanos(HEARTBEAT.toNanos() / 2), cpu)
                                .onErrorComplete(),
                        AT_ONCE))
                .then();
    }

    private synchronized Mono<Void> renewed(Instant now) {
        if (withdrawn) {
            // Another step has failed, and this one has not yet noticed that it is cancelled.
            return Mono.empty();
        }
        renewal = now.plus(RENEWAL);
        Intent next = next(last == null ? 1 : last.number() + 1, last == null ? now : last.started(), now);
        last = next;
        return put(next, now);
    }

    /**
     * Tells the repositories that this backup has ended without a manifest, so that the next one need not wait. The next backup
     * continues with the packs that are stored already. Errors are ignored: the backup has failed and reports its own cause.
     */
    Mono<Void> withdraw() {
        return Mono.defer(() -> {
            Instant now = clock.instant();
            Intent end = ending(now);
            if (end == null) {
                return Mono.empty();
            }
            return Flux.fromIterable(targets.remaining())
                    .transform(inTurn(target -> target.objects()
                            .put(name(end), body(end, now))
                            .then()
                            .onErrorComplete()))
                    .then()
                    .timeout(PATIENCE, cpu)
                    .onErrorComplete();
        });
    }

    private synchronized @Nullable Intent ending(Instant now) {
        withdrawn = true;
        last = last == null ? null : last.renewed(now);
        return last;
    }

    private Intent next(int number, Instant started, Instant now) {
        BackupKind kind = parent == null ? BackupKind.FULL : BackupKind.INCREMENTAL;
        BackupParts.Claim claim = race.claim();
        return new Intent(label, number, kind, parent, node, started, now.plus(Intent.LIFETIME), claim.slot())
                .claimedBy(claim.id())
                .from(first)
                .using(uses);
    }

    private Mono<Void> put(Intent intent, Instant now) {
        return targets.put(name(intent), body(intent, now), TargetSet::requireOurs);
    }

    private ObjectName name(Intent intent) {
        return ObjectNames.intent(system, intent.label(), intent.number());
    }

    private SealedBody body(Intent intent, Instant now) {
        return SealedBody.ofBytes(
                ByteBuffer.wrap(intent.write()),
                digest -> Facts.of("intent", digest, now, tool)
                        .with("label", intent.label().value())
                        .with("number", intent.number())
                        .with(RunningBackups.CLAIM_SECONDS, CLAIM.toSeconds()),
                compress);
    }
}
