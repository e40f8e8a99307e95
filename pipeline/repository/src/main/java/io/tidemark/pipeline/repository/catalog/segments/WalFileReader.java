package io.tidemark.pipeline.repository.catalog.segments;

import static io.tidemark.sinks.InTurn.inTurn;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.ForeignObject;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.postgres.wal.SegmentCheck.Extent;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.SegmentForm;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Reads one archived WAL file in any of its forms. Recovery, planning, searching and {@code verify} all use this
 * class, so they find the same files. It tries these forms, in this order:
 *
 * <ol>
 *   <li>the object with the file's own name;
 *   <li>a copy that was stored again beside a corrupt object;
 *   <li>objects that pg_tde still encrypts, unless the first one is corrupt: another node may have written other WAL;
 *   <li>streamed pieces, or the beginning of the segment in a {@code .partial} file, if the caller offers them.
 * </ol>
 *
 * <p>A partial segment never stands for a complete one. The methods fail with {@link ObjectMissing} only if the file is there in no form.
 *
 * @param use reads one form, and returns the buffers that the reader returns. If it fails because of the form, it is called with the next one
 * @param verified sees the metadata of an archived object that was read to its end
 */
public record WalFileReader(
        SealedObjects objects,
        SystemIdentifier system,
        WalSegmentSize size,
        WalFileName file,
        Proof proof,
        Function<Form, Flux<ByteBuf>> use,
        Consumer<Facts> verified) {
    /** What proves the content of an object. */
    public enum Proof {
        /** AES-GCM and the checksum of Zstandard. */
        SEAL,
        /** These two, and the digest in the object's metadata. */
        DIGEST
    }

    /**
     * @param content the file as PostgreSQL reads it, given. Each subscription reads it anew, and proves it only when it completes
     * @param passedOver the corrupt objects in whose place this one is read, with their failures
     */
    public record Form(ObjectName object, Flux<ByteBuf> content, Map<ObjectName, Throwable> passedOver) {}

    /**
     * @param own the object with the file's own name, or that of a chosen branch
     * @param others the result of {@link #others}, which is subscribed to only if that object cannot be used
     * @param instead emits what may stand for the segment after a failure; empty if nothing may
     */
    public Flux<ByteBuf> read(
            ObjectName own, Mono<List<ObjectName>> others, Function<Throwable, Mono<? extends Beginning>> instead) {
        return archived(own, others)
                .onErrorResume(
                        Unreadable::isDamagedOrWithoutKey,
                        why -> instead.apply(why)
                                .switchIfEmpty(Mono.error(why))
                                .flatMapMany(beginning -> use.apply(
                                                new Form(beginning.object(), beginning.content(objects), Map.of()))
                                        // The pieces are deleted when the segment has been archived.
                                        .onErrorResume(ObjectMissing.class, deleted -> archived(own, others(own)))));
    }

    /** Lists the other objects with the name of this one. */
    public Mono<List<ObjectName>> others(ObjectName own) {
        return Flux.defer(() -> objects.names(own.value() + ".")).collectList();
    }

    /** Reads exactly this object, which must not be encrypted by pg_tde. */
    public Flux<ByteBuf> readExactly(ObjectName name) {
        return from(name, Map.of());
    }

    /** Reads a {@code .partial} file. Fails if two servers have archived different ones. */
    public Flux<ByteBuf> readPartial() {
        WalSegmentName segment = file.segment().orElseThrow();
        return others(ObjectNames.segment(system, segment)).flatMapMany(names -> {
            String partial = ObjectNames.partialPrefix(system, segment);
            return onlyContent(
                            names,
                            partial,
                            count -> count + " different files " + file + " are in "
                                    + objects.store().location())
                    .switchIfEmpty(Mono.error(() -> new ObjectMissing(
                            file + " is not in " + objects.store().location(), null)))
                    .flatMapMany(this::readExactly)
                    .onErrorResume(ObjectMissing.class, why -> encrypted(names, Extent.PARTIAL, why));
        });
    }

    /** Reads one of the objects of a {@code .partial} file, which pg_tde may still encrypt. */
    Flux<ByteBuf> readPartialObject(CatalogName name) {
        return name.original() instanceof CatalogName.AsFound
                ? objects.names(name.objectName().value())
                        .collectList()
                        .flatMapMany(copies -> encrypted(
                                copies,
                                Extent.PARTIAL,
                                new ObjectMissing(name.objectName() + " is a complete segment", null)))
                : archived(name.objectName(), others(name.objectName()));
    }

    private Flux<ByteBuf> archived(ObjectName own, Mono<List<ObjectName>> others) {
        return from(own, Map.of())
                .onErrorResume(
                        Unreadable::isDamagedOrMissing, why -> others.flatMapMany(names -> beside(own, names, why)));
    }

    private Flux<ByteBuf> beside(ObjectName own, List<ObjectName> others, Throwable why) {
        String again = ObjectNames.againPrefix(own);
        if (why instanceof ObjectMissing
                && others.stream().noneMatch(name -> name.value().startsWith(again))) {
            return encrypted(others, Extent.WHOLE, why);
        }
        Throwable damage = why instanceof ObjectMissing
                ? new ForeignObject(own + " is gone, but it was damaged or forged before", null)
                : why;
        return onlyContent(
                        others,
                        again,
                        count -> own + " in " + objects.store().location() + " is damaged or forged, and " + count
                                + " different files are stored beside it")
                .switchIfEmpty(objects.met(own).then(Mono.error(damage)))
                .flatMapMany(copy -> from(copy, Map.of(own, damage)).onErrorMap(ObjectMissing.class, this::notAbsent));
    }

    /** Emits a sound one of the objects with this prefix; empty if there is none. Fails if they have several contents. */
    private Mono<ObjectName> onlyContent(List<ObjectName> names, String prefix, IntFunction<String> conflict) {
        return Flux.fromIterable(names)
                .filter(name -> name.value().startsWith(prefix))
                .transform(inTurn(
                        name -> objects.verified(name)
                                .map(facts -> Map.entry(facts.sha256(), name))
                                .onErrorComplete(Unreadable::isDamagedOrMissing),
                        1))
                .distinct(Map.Entry::getKey)
                .map(Map.Entry::getValue)
                .collectList()
                .flatMap(sound -> sound.size() > 1
                        ? Mono.error(new IntegrityFailed(conflict.apply(sound.size())))
                        : Flux.fromIterable(sound).next());
    }

    private Flux<ByteBuf> encrypted(List<ObjectName> names, Extent extent, Throwable ifNone) {
        return Flux.defer(() -> {
            Map<ObjectName, Throwable> corrupt = new LinkedHashMap<>();
            return encryptedForms(objects, names, extent, corrupt, ifNone)
                    .flatMapMany(forms -> objects.walDecryption()
                            .read(
                                    objects,
                                    forms,
                                    corrupt::put,
                                    (name, content) -> use.apply(new Form(name, content, corrupt)))
                            .onErrorMap(ObjectMissing.class, this::notAbsent));
        });
    }

    /**
     * Emits those of these objects that pg_tde still encrypts. Only their metadata tells a partial segment from a complete one.
     *
     * @param corrupt gets those whose metadata cannot be read. If no other is left, the first of these failures is reported
     */
    static Mono<List<SegmentForm>> encryptedForms(
            SealedObjects objects,
            List<ObjectName> names,
            Extent extent,
            Map<ObjectName, Throwable> corrupt,
            Throwable ifNone) {
        return Flux.fromIterable(names)
                .mapNotNull(name -> ObjectNames.parse(name).orElse(null))
                .filter(name -> name.original() instanceof CatalogName.AsFound)
                .transform(inTurn(
                        name -> objects.exactly()
                                .facts(name.objectName())
                                .map(facts -> new SegmentForm(name, facts))
                                .doOnError(Unreadable::isDamaged, why -> corrupt.put(name.objectName(), why))
                                .onErrorResume(
                                        Unreadable::isDamaged,
                                        why -> objects.met(name.objectName()).then(Mono.empty()))
                                .onErrorComplete(ObjectMissing.class),
                        1))
                .filter(form -> form.extent() == extent)
                .collectList()
                .filter(forms -> !forms.isEmpty())
                .switchIfEmpty(
                        Mono.error(() -> corrupt.values().stream().findFirst().orElse(ifNone)));
    }

    /** The file was listed, so a missing object must not pass for the end of the WAL. */
    private IntegrityFailed notAbsent(ObjectMissing why) {
        return new IntegrityFailed(file + " is archived, but cannot be read: " + why.getMessage(), why);
    }

    private Flux<ByteBuf> from(ObjectName name, Map<ObjectName, Throwable> passedOver) {
        long limit = file.segment().isPresent() ? size.bytes() : TimelineHistory.MAX_BYTES;
        return Flux.defer(() -> use.apply(new Form(
                name,
                (proof == Proof.DIGEST ? objects : objects.withoutDigests())
                        .exactly()
                        .file(name, limit, facts -> accept(name, facts)),
                passedOver)));
    }

    /**
     * Checks what the object says about itself. The seal has already proved that the object was stored under this name; this
     * checks that the server can use the file.
     */
    private void accept(ObjectName name, Facts facts) {
        if (facts.text("state").equals(Optional.of(WalState.AS_FOUND.toString()))) {
            throw new IntegrityFailed(name + " is still encrypted by pg_tde, but an object with this name must not be");
        }
        if (file.segment().isPresent() && facts.size() != size.bytes()) {
            throw new IntegrityFailed(
                    name + " holds " + facts.size() + " bytes, but a segment of this cluster has " + size.bytes());
        }
        if (facts.size() == 0) {
            throw new IntegrityFailed(name + " holds an empty file");
        }
        verified.accept(facts);
    }
}
