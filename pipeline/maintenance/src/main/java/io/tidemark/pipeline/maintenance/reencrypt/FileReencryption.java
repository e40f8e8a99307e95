package io.tidemark.pipeline.maintenance.reencrypt;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static io.tidemark.sinks.InTurn.inTurn;
import static io.tidemark.sinks.SideBySide.sideBySide;

import io.tidemark.crypto.keyset.NameDigest;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.damage.Damage;
import io.tidemark.pipeline.repository.catalog.damage.DamageRecords;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.SealedReading;
import io.tidemark.pipeline.repository.catalog.sealed.SecondObject;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.stage.Buffers;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoredObject;
import java.nio.charset.StandardCharsets;
import java.util.function.Predicate;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Re-encrypts the objects that keep their content and their metadata: all but packs and manifests. */
record FileReencryption(Pass pass) {
    private static final int MOST_AT_ONCE = 8;
    private static final int DIGEST_DIGITS = 16;
    private static final String STAND_IN = "This object was damaged before the repository was re-encrypted.\n";

    /** Copies those of the source's objects that the target does not have with the same content. */
    void run(Flux<StoredObject> listed) {
        int atOnce = Math.min(
                MOST_AT_ONCE,
                Math.min(
                        pass.from.store().capabilities().concurrency(),
                        pass.to.store().capabilities().concurrency()));
        awaitDone(listed.transform(sideBySide(
                object -> copy(object).doOnSuccess(done -> pass.progress.advance(object.sizeBytes())), atOnce, 1)));
    }

    /** A second object becomes the first one, because the target has no use for the corrupt one beside it. */
    private Mono<Void> copy(StoredObject listed) {
        CatalogName file = ObjectNames.parse(listed.name()).orElseThrow().original();
        ObjectName name = file.objectName();
        SealedObjects source = pass.from.objects();
        Mono<Void> copying = SecondObject.readWithFallback(
                        source, name, first -> source.read(first, exact -> copy(file, exact)))
                // An object that was deleted since the listing is no damage.
                .onErrorResume(
                        Unreadable::isDamagedOrMissing,
                        why -> source.store().stat(listed.name()).flatMap(there -> damaged(name, why)));
        return name.equals(listed.name())
                ? copying
                : source.store().stat(name).hasElement().flatMap(hasFirst -> hasFirst ? Mono.empty() : copying);
    }

    private Mono<Void> copy(CatalogName file, ObjectName exact) {
        SealedReading source = pass.from.objects().exactly();
        return source.facts(exact)
                .filterWhen(facts -> inTarget(file, facts).hasElement().map(isThere -> !isThere))
                .flatMap(facts -> newName(file, exact)
                        .flatMap(name ->
                                pass.put(name, SealedBody.ofContent(() -> source.checkedContent(exact), facts))))
                .then();
    }

    /** Emits the name under which the target has this content. */
    private Mono<ObjectName> inTarget(CatalogName file, Facts facts) {
        SealedObjects target = pass.to.objects().witnessedBy(SealedObjects.DamageWitness.NOBODY);
        return (hasDigest(file) ? target.names(withoutDigest(file)) : Flux.just(file.objectName()))
                .transform(inTurn(
                        name -> target.facts(name)
                                .filter(there -> there.digest().equals(facts.digest()))
                                .map(same -> name)
                                .onErrorComplete(Unreadable::isDamagedOrMissing),
                        1))
                .next();
    }

    private Mono<ObjectName> newName(CatalogName file, ObjectName exact) {
        if (!hasDigest(file)) {
            return Mono.just(file.objectName());
        }
        NameDigest before = pass.from.derivations().newNameDigest();
        NameDigest after = pass.to.derivations().newNameDigest();
        return Buffers.each(pass.from.objects().exactly().file(exact, Long.MAX_VALUE, any -> {}), bytes -> {
                    before.update(bytes.nioBuffer());
                    after.update(bytes.nioBuffer());
                })
                .then(Mono.fromSupplier(() -> {
                    if (!file.objectName().value().endsWith(before.first16Hex())) {
                        throw new IntegrityFailed("its content does not fit the digest in its name");
                    }
                    return ObjectName.of(withoutDigest(file) + after.first16Hex());
                }));
    }

    private static boolean hasDigest(CatalogName file) {
        return file instanceof CatalogName.Partial
                || file instanceof CatalogName.AsFound
                || file instanceof CatalogName.Rival;
    }

    private static String withoutDigest(CatalogName file) {
        String name = file.objectName().value();
        return name.substring(0, name.length() - DIGEST_DIGITS);
    }

    /** Accepted damage stays damage. If the last segment were simply left out, a recovery would take it for absent, and end too early. */
    private Mono<Void> damaged(ObjectName name, Throwable why) {
        pass.problems.add(name, why.getMessage());
        return pass.request.acceptsDamage()
                ? pass.to
                        .store()
                        .putIfAbsent(name, ObjectBody.of(STAND_IN.getBytes(StandardCharsets.UTF_8)))
                        .then(pass.to.objects().met(name))
                : Mono.empty();
    }

    /** Copies the findings that re-encryption does not change: missing WAL, and WAL that was archived with a fault. */
    void copyDamageRecords(SystemIdentifier system, Predicate<CatalogName> wanted) {
        DamageRecords target = new DamageRecords(pass.to.objects(), system);
        for (Damage damage : await(new DamageRecords(pass.from.objects(), system).current())) {
            CatalogName file = damage.object();
            if (damage.kind() == Damage.Kind.CORRUPT || !wanted.test(file)) {
                continue;
            }
            Mono<ObjectName> name = hasDigest(file)
                    ? pass.from
                            .objects()
                            .facts(damage.name())
                            .flatMap(facts -> inTarget(file, facts))
                            .onErrorComplete(Unreadable::isDamagedOrMissing)
                    : Mono.just(damage.name());
            awaitOptional(name)
                    .filter(there -> awaitOptional(target.of(there)).isEmpty())
                    .flatMap(ObjectNames::parse)
                    .ifPresent(
                            there -> awaitDone(target.put(Damage.of(there, damage.kind(), damage.why(), damage.found())
                                    .withSegments(damage.segments()))));
        }
    }
}
