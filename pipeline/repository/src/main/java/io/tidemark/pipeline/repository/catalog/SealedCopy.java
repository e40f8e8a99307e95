package io.tidemark.pipeline.repository.catalog;

import io.tidemark.crypto.AuthenticationFailed;
import io.tidemark.pipeline.base.failure.ForeignObject;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.PutReceipt;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.sinks.DamagedObject;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.StoredObject;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;

/**
 * Copies sealed objects from one repository of a cluster into another without sealing them again. That works because a seal is
 * bound to the cluster and the object's name, not to the repository. Each object is opened and checked while it is copied, and
 * looked up in the target afterwards.
 */
public final class SealedCopy {
    private final Repository from;
    private final Repository to;
    private final Supplier<Mono<Void>> generations;

    /**
     * @param generations copies the source's keyset generations into the target. This happens before any object that needs a
     *     newer generation is copied.
     */
    public SealedCopy(Repository from, Repository to, Supplier<Mono<Void>> generations) {
        this.from = from;
        this.to = to;
        this.generations = generations;
    }

    /**
     * Copies one object, unless the target has an object of that name.
     *
     * @param listed the object as the source lists it
     * @return what happened; fails with the errors of the stores
     */
    public Mono<CopyReceipt> of(StoredObject listed) {
        return Mono.defer(() -> {
            int generation = from.keyring().generation();
            return attempt(listed)
                    .onErrorResume(
                            ForeignObject.class,
                            foreign -> from.keyring()
                                    .refresh()
                                    .flatMap(fresh -> from.keyring().generation() == generation
                                            ? Mono.error(foreign)
                                            : generations.get().then(Mono.defer(() -> attempt(listed)))))
                    .onErrorResume(Unreadable::isDamaged, why -> fromSecondObject(listed.name(), why))
                    .onErrorResume(
                            Unreadable::isDamagedOrMissing,
                            why -> from.objects().met(listed.name()).thenReturn(unfit(listed, why)));
        });
    }

    private Mono<CopyReceipt> fromSecondObject(ObjectName name, Throwable why) {
        return from.objects().seconds().find(name, why).then(sealedAnew(from.objects(), to.objects(), name));
    }

    /**
     * Stores the content of an object in another repository, sealed anew. So a second object can be the source, and the target gets
     * a second object if its own is corrupt.
     */
    public static Mono<CopyReceipt> sealedAnew(SealedObjects from, SealedObjects to, ObjectName name) {
        return from.read(name, from::verified)
                .flatMap(facts -> to.putOrBeside(name, SealedBody.ofContent(() -> from.content(name), facts)))
                .flatMap(receipt -> receipt instanceof PutReceipt.Stored || receipt instanceof PutReceipt.AlreadyStored
                        ? to.store()
                                .stat(receipt.name())
                                .<CopyReceipt>map(there -> receipt instanceof PutReceipt.Stored
                                        ? new CopyReceipt.Copied(name, there.sizeBytes())
                                        : new CopyReceipt.Present(name))
                        : Mono.empty())
                .defaultIfEmpty(
                        new CopyReceipt.Conflict(name, to.store().location() + " has something else under this name"));
    }

    private Mono<CopyReceipt> attempt(StoredObject listed) {
        ObjectName name = listed.name();
        ObjectBody body = ObjectBody.of(
                () -> from.objects().exactly().sealedBytes(name, from.keyset().newestFirst()), listed.sizeBytes());
        return to.store()
                .putIfAbsent(name, body)
                .flatMap(outcome -> outcome == PutOutcome.CREATED ? lookedUp(listed) : compared(name));
    }

    /**
     * Checks that the target has the object. Its answer is not enough: some stores answer with HTTP status 200 and an error in
     * the body.
     */
    private Mono<CopyReceipt> lookedUp(StoredObject listed) {
        return to.store()
                .stat(listed.name())
                .filter(found -> found.sizeBytes() == listed.sizeBytes())
                .<CopyReceipt>map(found -> new CopyReceipt.Copied(listed.name(), found.sizeBytes()))
                .switchIfEmpty(Mono.error(() -> new StoreFailed(to + " reported that it stored " + listed.name()
                        + ", but does not have it, or with a different length")));
    }

    private Mono<CopyReceipt> compared(ObjectName name) {
        return Mono.zip(
                        from.objects().exactly().header(name),
                        to.objects().exactly().header(name))
                .map(headers -> headers.getT1().equals(headers.getT2()))
                .onErrorReturn(AuthenticationFailed.class, false)
                .onErrorReturn(DamagedObject.class, false)
                .flatMap(same -> same ? Mono.just(new CopyReceipt.Present(name)) : comparedWhole(name));
    }

    private Mono<CopyReceipt> comparedWhole(ObjectName name) {
        return from.objects()
                .verified(name)
                .flatMap(ours -> to.objects()
                        .read(name, to.objects()::verified)
                        .<CopyReceipt>map(theirs -> theirs.digest().equals(ours.digest())
                                ? new CopyReceipt.Present(name)
                                : conflict(name, ours, theirs))
                        .onErrorResume(
                                Unreadable::isDamagedOrMissing,
                                why -> Mono.just(new CopyReceipt.Conflict(
                                        name, to + " has something else under this name: " + why.getMessage()))));
    }

    private CopyReceipt conflict(ObjectName name, Facts ours, Facts theirs) {
        return new CopyReceipt.Conflict(
                name, "sha256 " + ours.sha256() + " in " + from + ", " + theirs.sha256() + " in " + to);
    }

    private CopyReceipt unfit(StoredObject listed, Throwable why) {
        return new CopyReceipt.Unfit(listed.name(), from + ": " + why.getMessage());
    }
}
