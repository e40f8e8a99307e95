package io.tidemark.pipeline.maintenance.verify;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.repository.catalog.damage.Damage;
import io.tidemark.pipeline.repository.catalog.damage.DamageRecords;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.sinks.StoreException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The damage of one system while {@code verify} runs. It begins with what the repository remembers. Each change is recorded at once,
 * so that a run that is killed loses no finding. If the repository refuses a record, the run goes on without records.
 */
final class Verdicts {
    private static final int MOST_UNCHECKED = 20;

    private final DamageRecords records;
    private final Clock clock;
    private final Map<CatalogName, Damage> known = new LinkedHashMap<>();
    private final List<RuntimeException> unchecked = new ArrayList<>();
    private @Nullable String notRecorded;

    Verdicts(DamageRecords records, Clock clock) {
        this.records = records;
        this.clock = clock;
        await(records.current()).forEach(damage -> known.put(damage.object(), damage));
    }

    void add(Unit.Result result) {
        Set<CatalogName> damaged = result.damage().stream().map(Damage::object).collect(Collectors.toSet());
        for (CatalogName sound : known.keySet().stream()
                .filter(result.judged())
                .filter(object -> !damaged.contains(object))
                .toList()) {
            known.remove(sound);
            record(() -> awaitDone(records.putSound(sound.objectName(), clock.instant())));
        }
        result.damage().forEach(this::add);
        result.unchecked().stream().limit(MOST_UNCHECKED - unchecked.size()).forEach(unchecked::add);
    }

    void add(Damage found) {
        Damage damage =
                found.kind() == Damage.Kind.MISSING ? found : found.withForms(await(records.forms(found.object())));
        Damage before = known.get(damage.object());
        if (before == null || !damage.isToldBy(before)) {
            known.put(damage.object(), damage);
            record(() -> awaitDone(records.put(damage)));
        }
    }

    /** Writes into the repository, unless it has refused that before. A full disk refuses too. */
    void record(Runnable writing) {
        try {
            if (notRecorded == null) {
                writing.run();
            }
        } catch (StoreException | TidemarkException refused) {
            notRecorded = SystemWords.of(refused);
        }
    }

    /** Leaves out the objects that were stored again. The time of the run may be up before it reads them once more. */
    void forgetRepaired() {
        known.values().removeIf(damage -> !await(records.isUnchanged(damage)));
    }

    /** Forgets what could not be judged, before everything that is not proven is read again. */
    void beginAgain() {
        unchecked.clear();
    }

    Collection<Damage> damage() {
        return List.copyOf(known.values());
    }

    List<RuntimeException> unchecked() {
        return List.copyOf(unchecked);
    }

    @Nullable
    String notRecorded() {
        return notRecorded;
    }
}
