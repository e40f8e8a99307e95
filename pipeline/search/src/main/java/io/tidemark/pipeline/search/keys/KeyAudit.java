package io.tidemark.pipeline.search.keys;

import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.base.control.Await.sequential;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.keys.GenerationRecord;
import io.tidemark.pipeline.keys.KeysetAccess;
import io.tidemark.pipeline.keys.tde.CaptureReader;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.Systems;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoreException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Finds out which of pg_tde's principal keys the objects of a repository need. It reads captures completely, so that it is
 * certain that they open. The memory that it needs grows with the number of captures, backups and changes of keys, but not with
 * the number of segments or files.
 *
 * <p>If the store fails, the audit fails. If a single object cannot be read, the result names it as a doubt.
 * {@link #backup} returns a publisher, because its caller runs it beside other requests.
 */
public final class KeyAudit {
    /**
     * The most captures, stretches or changes. No cluster has so many, so a repository with more is refused before it fills the
     * memory.
     */
    private static final int MOST_ENTRIES = 100_000;

    private static final int MOST_AT_ONCE = 16;

    /** One run adds at most so many captures to the index, so that it ends in time. */
    private static final int MOST_INDEXED = 500;

    private static final int MOST_NOT_KNOWN = 20;

    /** The WAL that {@link #of} has read, by the capture with which it was archived. */
    private final Map<CatalogName.Capture, ProtectedData> archived = new ConcurrentHashMap<>();

    /**
     * Audits all manifests, and the facts of all WAL. For a system without captures, it reads only names, because such a system
     * has no keys of pg_tde.
     *
     * @param progress counts stored bytes of WAL
     */
    public List<AuditedSystem> of(Repository repository, Progress progress) {
        return systems(repository)
                .map(audit -> audit.hasCaptures() ? audit.whole(progress, this::note) : audit.namesOfWal())
                .toList();
    }

    /**
     * Audits the beginnings of manifests, and the facts of WAL that is stored as found. This is quick enough for an overview.
     * For a system without captures, it costs one listing.
     */
    public List<AuditedSystem> brief(Repository repository, List<Inventory> systems) {
        List<AuditedSystem> all = new ArrayList<>();
        for (Inventory system : systems) {
            SystemAudit audit = new SystemAudit(
                    repository,
                    system.system(),
                    new CaptureIndex(repository, system.system(), MOST_ENTRIES).captured());
            if (audit.hasCaptures()) {
                all.add(audit.brief(system));
            }
        }
        return all;
    }

    private void note(ObjectName object, Facts facts) {
        SystemIdentifier system = Systems.system(object).orElseThrow();
        WalSegmentName segment = requireNonNull(ObjectNames.walSegment(object));
        CaptureReader.named(system, facts)
                .ifPresent(capture -> archived.computeIfAbsent(capture, any -> new ProtectedData())
                        .add(new KeyHistory.Wal(system, segment, segment, 1)));
    }

    /** @param systems what {@link #of} has returned for this repository */
    public KeyHistory history(
            Repository repository, List<AuditedSystem> systems, KeysetAccess access, KeyStates states) {
        Queue<String> notKnown = new ArrayBlockingQueue<>(MOST_NOT_KNOWN);
        Consumer<String> noting = line -> {
            var unused = notKnown.offer(line);
        };
        KeysetHistory keyset = new KeysetHistory(repository, GenerationRecord.all(repository, access, noting), noting);
        return new KeyHistory(
                keyset.encryptionKeys(),
                keyset.recipients(states),
                systems.stream()
                        .flatMap(system -> new PrincipalKeyHistory(repository, system).read(archived, states).stream())
                        .toList(),
                List.copyOf(notKnown));
    }

    /** Adds new captures to the index from which {@link #brief} answers. Fails with the store's errors. */
    public void updateIndex(Repository repository, SystemIdentifier system, Instant now) {
        CaptureIndex.update(repository, system, MOST_INDEXED, now);
    }

    /** Audits one backup and the WAL that makes it consistent. Empty if the system has no keys of pg_tde. */
    public Mono<AuditedSystem> backup(Repository repository, BackupLabel label) {
        return sequential(() -> systems(repository)
                .filter(SystemAudit::hasCaptures)
                .flatMap(audit -> audit.backup(label).stream())
                .findFirst()
                .orElse(null));
    }

    /** The captures of each system are read when the stream reaches it. */
    private static Stream<SystemAudit> systems(Repository repository) {
        return awaitList(Systems.of(repository.store())).stream()
                .map(system -> new SystemAudit(repository, system, new CaptureReading(repository, system).all()));
    }

    /** Returns how many objects are read at once. */
    static int concurrency(Repository repository) {
        return Math.min(MOST_AT_ONCE, repository.store().capabilities().concurrency());
    }

    /** Returns the same elements, but fails if there are more than {@link #MOST_ENTRIES}. */
    static <T> Flux<T> bounded(Flux<T> all) {
        return all.index((number, one) -> {
            requireBounded(number);
            return one;
        });
    }

    static void requireBounded(long number) {
        if (number >= MOST_ENTRIES) {
            throw new IntegrityFailed("a repository with more than " + MOST_ENTRIES
                    + " captures of pg_tde, changes of its keys, or stretches of WAL under different ones");
        }
    }

    /**
     * Returns whether an error concerns only one object, not the whole store. Then the audit goes on, and reports the object.
     */
    static boolean isDamage(Throwable failure) {
        return failure instanceof StoreException store
                        && (store.kind() == StoreException.Kind.MISSING
                                || store.kind() == StoreException.Kind.INTEGRITY)
                || failure instanceof TidemarkException ours
                        && (ours.kind() == FailureKind.INTEGRITY || ours.kind() == FailureKind.NOT_IN_THIS_VERSION);
    }

    /** Returns the message for users. It names the object, because not every error does. */
    static String message(ObjectName name, Throwable damage) {
        String message = String.valueOf(damage.getMessage());
        return message.contains(name.value()) ? message : name + ": " + message;
    }

    /** Returns when the object was stored, from its facts. */
    static Instant written(ObjectName name, Facts facts) {
        try {
            return UtcTime.parse(facts.text("written").orElse(""));
        } catch (IllegalArgumentException refused) {
            throw new IntegrityFailed(name + " does not say when it was written", refused);
        }
    }
}
