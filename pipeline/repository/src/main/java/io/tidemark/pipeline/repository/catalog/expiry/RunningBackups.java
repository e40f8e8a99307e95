package io.tidemark.pipeline.repository.catalog.expiry;

import static io.tidemark.sinks.SideBySide.sideBySideInOrder;

import io.tidemark.pipeline.base.failure.ForeignObject;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Lists the backups of one system that say that they are running. */
public final class RunningBackups {
    private static final int MAX_INTENT = 1 << 20;
    private static final int AT_ONCE = 8;

    private final TreeMap<BackupLabel, Integer> intents = new TreeMap<>();
    private final Set<BackupLabel> ended = new HashSet<>();

    /** The field in an intent's metadata that says for how many seconds after it was written its claim holds. */
    public static final String CLAIM_SECONDS = "claimSeconds";

    /** Versions that do not write {@link #CLAIM_SECONDS} renew their intents only every half hour. */
    private static final Duration OLDER_CLAIMS = Duration.ofHours(1);

    /**
     * The last intent of a backup, as a sign of life.
     *
     * @param until when the backup counts as killed, unless it stores another intent. That lets other backups begin, and deletes nothing.
     */
    public record SignOfLife(Intent intent, Instant written, Instant until) {}

    private RunningBackups() {}

    /**
     * Returns the last intent of each backup that has no manifest and whose deadline has not passed. Backups that seem to be killed are left
     * out: they have been silent for too long, or since before a backup began that has ended. So are intents that cannot be read. Fails with
     * the store's errors.
     */
    public static Flux<SignOfLife> alive(SealedObjects objects, SystemIdentifier system, Instant now) {
        return alive(objects, system, now, any -> true);
    }

    /** Does the same for some labels. The intents of the others are not read. */
    public static Flux<SignOfLife> alive(
            SealedObjects objects, SystemIdentifier system, Instant now, Predicate<BackupLabel> wanted) {
        return objects.names(ObjectNames.backupPrefix(system))
                .collect(RunningBackups::new, RunningBackups::add)
                .flatMapMany(found -> Flux.fromIterable(found.unfinished(system, wanted))
                        .transform(sideBySideInOrder(name -> read(objects, name), AT_ONCE, 1))
                        .filter(sign -> sign.intent().deadline().isAfter(now)
                                && sign.until().isAfter(now))
                        .filter(sign -> found.ended.stream()
                                .noneMatch(later -> later.time().isAfter(sign.written())
                                        && !later.time().isAfter(now))));
    }

    private void add(ObjectName name) {
        CatalogName parsed = ObjectNames.parse(name).orElse(null);
        if (parsed instanceof CatalogName.Intent intent) {
            intents.merge(intent.label(), intent.number(), Math::max);
        } else if (parsed instanceof CatalogName.Manifest manifest) {
            ended.add(manifest.label());
        }
    }

    private List<ObjectName> unfinished(SystemIdentifier system, Predicate<BackupLabel> wanted) {
        return intents.entrySet().stream()
                .filter(entry -> !ended.contains(entry.getKey()) && wanted.test(entry.getKey()))
                .map(entry -> ObjectNames.intent(system, entry.getKey(), entry.getValue()))
                .toList();
    }

    private static Mono<SignOfLife> read(SealedObjects objects, ObjectName name) {
        return Mono.defer(() -> {
                    AtomicReference<Facts> facts = new AtomicReference<>();
                    return objects.smallFile(name, MAX_INTENT, facts::set).map(content -> {
                        byte[] bytes = new byte[content.remaining()];
                        content.get(bytes);
                        return sign(Intent.read(bytes), Objects.requireNonNull(facts.get()));
                    });
                })
                .onErrorResume(IllegalArgumentException.class, unreadable -> Mono.empty())
                .onErrorResume(RunningBackups::isOneObjects, unreadable -> Mono.empty());
    }

    private static SignOfLife sign(Intent intent, Facts facts) {
        Instant renewed = intent.deadline().minus(Intent.LIFETIME);
        long seconds = facts.whole(CLAIM_SECONDS).orElse(0);
        Instant written = seconds <= 0
                ? renewed
                : facts.text("written").map(UtcTime::parse).orElse(renewed);
        return new SignOfLife(
                intent,
                written,
                seconds <= 0
                        ? renewed.plus(OLDER_CLAIMS)
                        : written.plusSeconds(Math.min(seconds, OLDER_CLAIMS.toSeconds())));
    }

    private static boolean isOneObjects(Throwable error) {
        return error instanceof ForeignObject || error instanceof IntegrityFailed || error instanceof ObjectMissing;
    }
}
