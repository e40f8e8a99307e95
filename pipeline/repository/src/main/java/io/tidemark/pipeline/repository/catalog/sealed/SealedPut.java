package io.tidemark.pipeline.repository.catalog.sealed;

import io.tidemark.crypto.AuthenticationFailed;
import io.tidemark.crypto.seal.SealHeader;
import io.tidemark.pipeline.repository.stage.SealStage;
import io.tidemark.sinks.DamagedObject;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.StoreException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;

/**
 * Stores one sealed object, for one subscription. It remembers the header of each attempt. So it recognises its own object if
 * the store's answer was lost, or if the name is already taken.
 */
final class SealedPut {
    private final SealedObjects objects;
    private final ObjectName name;
    private final SealedBody body;
    private final ObjectBody sealed;
    private final Set<SealHeader> attempts = ConcurrentHashMap.newKeySet();
    private final AtomicReference<Facts> made = new AtomicReference<>();

    SealedPut(SealedObjects objects, ObjectName name, SealedBody body, Supplier<SealStage> seals) {
        this.objects = objects;
        this.name = name;
        this.body = body;
        this.sealed = ObjectBody.of(() -> {
            SealStage seal = seals.get();
            attempts.add(seal.header());
            return body.sealed(seal, made::set);
        });
    }

    Mono<PutReceipt> run() {
        return put().onErrorResume(SealedPut::mayHaveArrived, this::afterLostAnswer);
    }

    private Mono<PutReceipt> put() {
        return objects.store()
                .putIfAbsent(name, sealed)
                .flatMap(outcome -> outcome == PutOutcome.CREATED ? stored() : whoseIsIt());
    }

    private static boolean mayHaveArrived(Throwable error) {
        return error instanceof StoreException store && store.isTransient();
    }

    /**
     * Checks whether the object has arrived although the store reported a failure. If it has, it is put again: a visible object
     * need not be durable yet, and only the store's answer promises that. Otherwise the failure is reported.
     */
    private Mono<PutReceipt> afterLostAnswer(Throwable lost) {
        return isOurs().onErrorMap(unreadable -> lost).flatMap(ours -> ours ? put() : Mono.error(lost));
    }

    private Mono<PutReceipt> whoseIsIt() {
        return isOurs().flatMap(ours -> ours ? stored() : compare());
    }

    private Mono<Boolean> isOurs() {
        return objects.exactly()
                .header(name)
                .map(attempts::contains)
                .onErrorReturn(AuthenticationFailed.class, false)
                .onErrorReturn(DamagedObject.class, false);
    }

    private Mono<PutReceipt> stored() {
        return ourFacts().map(facts -> new PutReceipt.Stored(name, facts));
    }

    /**
     * Compares the file with the object that has the name already, and reads that object as a whole. After success PostgreSQL
     * may delete its file, so damage in the stored object must be found now.
     */
    private Mono<PutReceipt> compare() {
        return ourFacts()
                .flatMap(ours -> objects.verified(name)
                        .map(theirs -> judge(ours, theirs))
                        .onErrorResume(
                                Unreadable::isDamaged,
                                why -> Mono.just(
                                        new PutReceipt.Foreign(name, ours, String.valueOf(why.getMessage())))));
    }

    private PutReceipt judge(Facts ours, Facts theirs) {
        return theirs.digest().equals(ours.digest())
                ? new PutReceipt.AlreadyStored(name, theirs)
                : new PutReceipt.Conflict(name, ours, theirs);
    }

    /**
     * Returns the facts of our file. If the store refused before an attempt had read the whole file, this reads it once more.
     */
    private Mono<Facts> ourFacts() {
        return Mono.defer(() -> {
            Facts known = made.get();
            return known != null ? Mono.just(known) : body.facts();
        });
    }
}
