package io.tidemark.pipeline.repository.catalog.damage;

import static io.tidemark.sinks.InTurn.inTurn;
import static io.tidemark.sinks.SideBySide.sideBySideInOrder;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.failure.Busy;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.ProofName;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.SmallDocuments;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.text.JsonFields;
import io.tidemark.pipeline.repository.catalog.text.JsonLines;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ObjectName;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * The records below {@code damage/} of one system. Each says what was found about one object: a {@link Damage}, or that the object
 * is sound again. The highest number that opens counts, so no clock decides.
 */
public record DamageRecords(SealedObjects objects, SystemIdentifier system) {
    private static final int AT_ONCE = 8;
    private static final int MOST_TRIES = 5;
    private static final String SOUND = "sound";

    /** Returns the damage that no record has superseded, and whose file nobody has stored again since. */
    public Mono<List<Damage>> current() {
        return current(ProofName.OfDamage.prefix(system));
    }

    /** Does the same for one object. */
    public Mono<Damage> of(ObjectName object) {
        return current(ProofName.OfDamage.prefix(system, object))
                .flatMapIterable(all -> all)
                .filter(damage -> damage.name().equals(object))
                .next();
    }

    private Mono<List<Damage>> current(String prefix) {
        return names(prefix)
                .bufferUntilChanged(ProofName.OfDamage::object)
                .transform(sideBySideInOrder(names -> last(names).filterWhen(this::isUnchanged), AT_ONCE, 1))
                .collectList();
    }

    /** Returns the names of all records. */
    public Flux<ProofName.OfDamage> names() {
        return names(ProofName.OfDamage.prefix(system));
    }

    private Flux<ProofName.OfDamage> names(String prefix) {
        return objects.names(prefix)
                .mapNotNull(name -> ObjectNames.parse(name).orElse(null))
                .ofType(ProofName.OfDamage.class);
    }

    /** A record that does not open is passed over, because anybody may have put it there. */
    private Mono<Damage> last(List<ProofName.OfDamage> ascending) {
        return Flux.range(1, ascending.size())
                .map(back -> ascending.get(ascending.size() - back))
                .transform(inTurn(
                        name -> SmallDocuments.read(objects, name.objectName(), line -> read(name, line))
                                .onErrorComplete(
                                        why -> Unreadable.isAboutOneObject(why) || why instanceof AccessRefused),
                        1))
                .next()
                .flatMap(Mono::justOrEmpty);
    }

    /** Whether nobody has stored the file again. A gap in the WAL is gone only if all its segments are back, which an inventory sees. */
    public Mono<Boolean> isUnchanged(Damage damage) {
        return damage.object() instanceof CatalogName.Segment && damage.kind() == Damage.Kind.MISSING
                ? Mono.just(Boolean.TRUE)
                : forms(damage.object()).map(forms -> forms <= damage.forms());
    }

    /** Returns how many objects hold a file, second objects included. */
    public Mono<Integer> forms(CatalogName object) {
        return objects.names(object.objectName().value())
                .filter(name -> ObjectNames.parse(name)
                        .filter(parsed -> parsed.original().equals(object))
                        .isPresent())
                .count()
                .map(Long::intValue);
    }

    /** Completes when the record is durable. */
    public Mono<Void> put(Damage damage) {
        return put(damage.name(), damage.found(), out -> {
            out.name("state").value(damage.kind().toString());
            out.name("why").value(damage.why());
            out.name("forms").value(damage.forms());
            out.name("spared").beginArray();
            for (BackupLabel label : damage.spared()) {
                out.value(label.value());
            }
            out.endArray();
            out.name("segments").beginArray();
            for (LogSpan span : damage.segments()) {
                out.beginObject()
                        .name("first")
                        .value(span.first().toString())
                        .name("last")
                        .value(span.last().toString())
                        .endObject();
            }
            out.endArray();
        });
    }

    /** Supersedes all records about an object. */
    public Mono<Void> putSound(ObjectName object, Instant found) {
        return put(object, found, out -> out.name("state").value(SOUND));
    }

    private Mono<Void> put(ObjectName object, Instant found, JsonLines.Content fields) {
        byte[] line = JsonLines.line(out -> {
            out.name("format").value(1);
            out.name("object").value(object.value());
            out.name("found").value(UtcTime.format(found));
            fields.writeTo(out);
        });
        return names(ProofName.OfDamage.prefix(system, object))
                .filter(name -> name.object().equals(object))
                .map(ProofName.OfDamage::number)
                .reduce(0, Math::max)
                .flatMap(last -> SmallDocuments.put(
                        objects, new ProofName.OfDamage(system, object, last + 1).objectName(), "damage", line, found))
                .repeat(MOST_TRIES - 1)
                .any(stored -> stored)
                .flatMap(stored -> stored
                        ? Mono.empty()
                        : Mono.error(
                                new Busy("other processes are recording findings about " + object + " right now")));
    }

    /** Returns the damage; empty if the record says that the object is sound. Later versions may add fields. */
    private static Optional<Damage> read(ProofName.OfDamage name, byte[] line) {
        JsonFields fields = JsonFields.parse("file", ByteBuffer.wrap(line));
        fields.whole("format", 1, 1);
        if (fields.text("state").equals(SOUND)) {
            return Optional.empty();
        }
        return Optional.of(new Damage(
                ObjectNames.parse(name.object())
                        .orElseThrow(() -> new IllegalArgumentException("not the name of an object: " + name.object())),
                fields.word("state", Damage.Kind.class),
                fields.text("why"),
                fields.time("found"),
                fields.integer("forms", 0, Integer.MAX_VALUE),
                fields.texts("spared", BackupLabel::new),
                fields.objects("segments").stream()
                        .map(span -> new LogSpan(
                                span.parsed("first", WalSegmentName::parse),
                                span.parsed("last", WalSegmentName::parse)))
                        .toList()));
    }
}
