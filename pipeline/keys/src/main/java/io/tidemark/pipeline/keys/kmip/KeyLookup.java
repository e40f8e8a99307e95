package io.tidemark.pipeline.keys.kmip;

import static io.tidemark.sinks.InTurn.inTurn;
import static io.tidemark.sinks.SideBySide.sideBySideInOrder;

import io.tidemark.kmip.UniqueIdentifier;
import io.tidemark.kmip.message.attribute.Attribute;
import io.tidemark.kmip.message.attribute.AttributeName;
import io.tidemark.kmip.message.attribute.Attributes;
import io.tidemark.kmip.message.attribute.CryptographicAlgorithm;
import io.tidemark.kmip.message.attribute.GetAttributes;
import io.tidemark.kmip.message.attribute.ObjectType;
import io.tidemark.kmip.message.attribute.State;
import io.tidemark.kmip.message.attribute.UsageMask;
import io.tidemark.kmip.message.operation.Locate;
import io.tidemark.kmip.ttlv.MalformedMessage;
import io.tidemark.kmip.ttlv.Tag;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import java.time.Instant;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Finds keys and their attributes for the commands below {@code kmip} and for checks. It never fetches a key. {@link KeySearch}
 * finds the keys that Tidemark uses.
 */
public final class KeyLookup {
    private static final int AT_ONCE = 4;

    private static final List<AttributeName> NAMES = Stream.of(
                    Tag.NAME,
                    Tag.OBJECT_TYPE,
                    Tag.STATE,
                    Tag.CRYPTOGRAPHIC_ALGORITHM,
                    Tag.CRYPTOGRAPHIC_LENGTH,
                    Tag.CRYPTOGRAPHIC_USAGE_MASK)
            .map(AttributeName::of)
            .toList();

    private final KmipService service;

    public KeyLookup(KmipService service) {
        this.service = service;
    }

    /**
     * What the server says about an object.
     *
     * @param names all names, with U+FFFD for bytes that are not valid UTF-8
     * @param type null if the server does not say it, or if the specification does not have it; the same is true for the fields
     *     below
     */
    public record Entry(
            UniqueIdentifier id,
            List<String> names,
            @Nullable ObjectType type,
            @Nullable State state,
            @Nullable CryptographicAlgorithm algorithm,
            @Nullable Integer bits,
            @Nullable UsageMask usage) {
        public Entry {
            names = List.copyOf(names);
        }

        static Entry of(UniqueIdentifier id, Attributes attributes) {
            OptionalInt bits = attributes.lengthBits();
            return new Entry(
                    id,
                    attributes.names(),
                    attributes.objectType().orElse(null),
                    attributes.state().orElse(null),
                    attributes.algorithm().orElse(null),
                    bits.isPresent() ? bits.getAsInt() : null,
                    attributes.usage().orElse(null));
        }
    }

    /**
     * The key that the user has chosen.
     *
     * @param id null if the user gave a name
     * @param name null if the user gave an identifier
     */
    public record Choice(
            @Nullable UniqueIdentifier id, @Nullable String name) {
        public Choice {
            if ((id == null) == (name == null)) {
                throw new IllegalArgumentException("either an identifier or a name");
            }
        }

        public static Choice byId(UniqueIdentifier id) {
            return new Choice(id, null);
        }

        public static Choice byName(String name) {
            return new Choice(null, name);
        }
    }

    /**
     * What to search for; null means any value.
     *
     * @param most the highest number of results, from 1 to 1000
     */
    public record Criteria(
            @Nullable String name,
            @Nullable State state,
            @Nullable ObjectType type,
            int most) {
        Attributes attributes() {
            Attributes all = Attributes.NONE;
            all = type == null ? all : all.with(Attribute.objectType(type));
            all = name == null ? all : all.with(Attribute.pgTdeName(name));
            return state == null ? all : all.with(Attribute.state(state));
        }
    }

    /** @param ours a description of the owner for whom the server was asked, because keys of other owners are not shown */
    public record Hits(List<Entry> entries, Completeness completeness, String ours) {
        /** Whether these may be all results. The server does not say it. */
        public enum Completeness {
            ALL,
            PERHAPS_MORE
        }

        public Hits {
            entries = List.copyOf(entries);
        }
    }

    /** Returns the objects in the order of the server, which means nothing. */
    public Mono<Hits> locate(Criteria criteria) {
        return service.ourName()
                .flatMap(ours -> found(criteria)
                        .flatMap(ids -> Flux.fromIterable(ids)
                                .transform(sideBySideInOrder(this::entry, AT_ONCE))
                                .collectList()
                                .map(entries -> new Hits(
                                        entries,
                                        ids.size() < criteria.most()
                                                ? Hits.Completeness.ALL
                                                : Hits.Completeness.PERHAPS_MORE,
                                        ours))));
    }

    /**
     * The specification shows destroyed keys only if the search includes destroyed objects. Some servers ignore that and look
     * only at the state.
     */
    private Mono<List<UniqueIdentifier>> found(Criteria criteria) {
        Mono<List<UniqueIdentifier>> usual = service.ask(new Locate(criteria.attributes(), criteria.most(), 0, null));
        return criteria.state() != State.DESTROYED && criteria.state() != State.DESTROYED_COMPROMISED
                ? usual
                : usual.flatMap(ids -> ids.isEmpty()
                        ? service.ask(new Locate(criteria.attributes(), criteria.most(), 0, Locate.Storage.DESTROYED))
                                .onErrorResume(
                                        KeysFailed.class,
                                        failure -> failure.isTransient() ? Mono.error(failure) : Mono.just(ids))
                        : Mono.just(ids));
    }

    /** Returns the key that the user has chosen. Fails if there is none, or if several have the name. */
    public Mono<Entry> one(Choice choice) {
        UniqueIdentifier id = choice.id();
        String name = choice.name();
        return id != null ? entry(id) : named(name == null ? "" : name);
    }

    private Mono<Entry> named(String name) {
        return ids(name).flatMap(ids -> switch (ids.size()) {
            case 0 ->
                hidden(name)
                        .<Entry>flatMap(hidden -> Mono.error(hidden.failure(null)))
                        .switchIfEmpty(Mono.defer(
                                () -> service.ourName().flatMap(ours -> Mono.error(absent(name, ours)))));
            case 1 -> entry(ids.get(0)).doOnNext(entry -> requireName(entry, name));
            default -> Mono.error(ambiguous(name, ids));
        });
    }

    /** Searches by name and type only, because pg_tde never activates its keys. */
    public Mono<List<UniqueIdentifier>> ids(String name) {
        return service.ask(Locate.pgTdeKey(name));
    }

    /** Returns an archived or destroyed key, which {@link #ids} does not show; empty if there is none. */
    public Mono<HiddenKey> hidden(String name) {
        return HiddenKey.find(name, service::ask);
    }

    /** Returns the same as {@link #ids}, but all results and not only the first ones. */
    public Mono<List<UniqueIdentifier>> all(String name) {
        return service.ask(Locate.pgTdeKey(name).further());
    }

    public Mono<Entry> entry(UniqueIdentifier id) {
        return service.ask(new GetAttributes(id, NAMES))
                .map(attributes -> Entry.of(id, attributes))
                .onErrorMap(MalformedMessage.class, KmipFailure::keysFailed);
    }

    /** Returns the dangers for this key; none if the server does not tell its attributes. */
    public Mono<Set<KeyRisk>> risks(UniqueIdentifier id, Instant now) {
        return service.ask(new GetAttributes(id, List.of()))
                .flatMap(attributes -> isNamedTwice(attributes).map(twice -> {
                    Set<KeyRisk> risks = KeyRisk.among(attributes, now);
                    if (twice) {
                        risks.add(KeyRisk.NAMESAKES);
                    }
                    return risks;
                }))
                .onErrorReturn(KeysFailed.class, Set.of());
    }

    private Mono<Boolean> isNamedTwice(Attributes attributes) {
        return Flux.fromIterable(attributes.names())
                .transform(inTurn(this::ids, 1))
                .any(ids -> ids.size() > 1)
                .onErrorReturn(KeysFailed.class, false);
    }

    private KeysFailed absent(String name, String ours) {
        return new KeysFailed(
                Reason.ABSENT,
                "no key is named \"" + name + "\" at provider " + service.provider() + " for " + ours,
                "names must match exactly, and servers do not show a key of another owner: see "
                        + "`tidemark kmip locate`",
                null);
    }

    private static KeysFailed ambiguous(String name, List<UniqueIdentifier> ids) {
        return new KeysFailed(
                Reason.AMBIGUOUS,
                (ids.size() < Locate.MOST ? "" : "at least ") + ids.size() + " keys are named \"" + name + "\": "
                        + String.join(
                                ", ",
                                ids.stream().map(UniqueIdentifier::toString).toList()),
                "select one by its identifier; `tidemark kmip locate --name NAME` shows them",
                null);
    }

    /**
     * Refuses a key whose name the server does not confirm. Otherwise a server with a faulty search could make us destroy
     * another key.
     */
    private static void requireName(Entry entry, String name) {
        if (!entry.names().contains(Attribute.pgTdeNameAsRead(name))) {
            throw new KeysFailed(
                    Reason.WRONG,
                    "the server found " + entry.id() + " for the name \"" + name + "\", and says that its names are "
                            + entry.names(),
                    null,
                    null);
        }
    }
}
