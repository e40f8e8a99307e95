package io.tidemark.pipeline.keys;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.keyset.Generation;
import io.tidemark.crypto.keyset.Recipient;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.Detour;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.keys.GenerationReader.Invalid;
import io.tidemark.pipeline.keys.GenerationReader.Reading;
import io.tidemark.pipeline.keys.GenerationReader.Valid;
import io.tidemark.pipeline.repository.catalog.RepositoryMarker;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.sinks.ObjectStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Opens the sealing keyset of a repository. It lists {@code keys/} and takes the valid generation with the highest number: one
 * that a configured key opens, and whose commitment and root are right. Other generations are reported. Each subscription reads
 * the store again.
 *
 * <p>Source: {@code docs/FORMAT.md}, which says which generation is valid.
 */
public final class KeysetAccess {
    /** The highest number of names that are kept from a listing. With daily rotations this lasts for centuries. */
    private static final int MOST_NUMBERS = 100_000;

    private final List<Identity> identities;
    private final RootExpectation root;
    private final GenerationMemory memory;
    private final EventLog events;

    /**
     * @param identities tried in this order
     * @param events receives problems that do not stop the work
     */
    public KeysetAccess(List<Identity> identities, RootExpectation root, GenerationMemory memory, EventLog events) {
        this.identities = List.copyOf(identities);
        this.root = root;
        this.memory = memory;
        this.events = events;
    }

    /** Returns the same access with another expected root. */
    public KeysetAccess withRoot(RootExpectation expected) {
        return new KeysetAccess(identities, expected, memory, events);
    }

    GenerationReader reader(ObjectStore store, RepositoryMarker marker) {
        return new GenerationReader(store, marker, identities, root);
    }

    public KeysetSpares spares(ObjectStore store) {
        return new KeysetSpares(this, store, memory, events);
    }

    /** Returns the root that opened keysets must have. */
    public RootExpectation root() {
        return root;
    }

    /**
     * Opens the valid generation with the highest number. The subscriber closes it. Fails with {@link KeysFailed} if no
     * configured key opens a generation, with {@link IntegrityFailed} if there is none or all are damaged or of another
     * cluster, with {@link UsageError} if the root must be known and is not, and with a {@code StoreException}.
     */
    public Mono<OpenedKeyset> open(ObjectStore store, RepositoryMarker marker) {
        return open(store, marker, Mono.empty());
    }

    /**
     * @param listed the {@link #numbers} of a moment ago. Only a new listing says that a generation is missing, because {@code init} or a rotation
     *     may have ended since
     */
    Mono<OpenedKeyset> open(ObjectStore store, RepositoryMarker marker, Mono<List<Integer>> listed) {
        if (identities.isEmpty()) {
            return Mono.error(() -> new UsageError(
                    "no key is configured that could decrypt the keyset of " + store.location(),
                    "name a key file with keys.provider.<name>.file, or the recovery key with keys.recovery-key"));
        }
        GenerationReader reader = reader(store, marker);
        return memory.recall(marker.cluster(), store.location())
                .flatMap(known -> listed.filter(
                                numbers -> numbers.stream().anyMatch(number -> number >= known.highest()))
                        .switchIfEmpty(numbers(store))
                        .flatMap(numbers -> new Search(store, reader, numbers, known.highest()).run()))
                .doOnNext(opened -> tell(store, opened))
                .delayUntil(opened -> memory.remember(
                        marker.cluster(), store.location(), opened.generation().number()))
                .doOnDiscard(OpenedKeyset.class, OpenedKeyset::close);
    }

    /**
     * Opens the generation that this host used last, without a listing. This needs a listing in the last hours, and the next
     * number must be free, because a rotation would use it. Otherwise does the same as {@link #open}. For commands that run
     * once for each segment.
     */
    public Mono<OpenedKeyset> openRemembered(ObjectStore store, RepositoryMarker marker) {
        return memory.recall(marker.cluster(), store.location())
                .filter(GenerationMemory.Recollection::listedLately)
                .flatMap(known -> stillHighest(store, marker, known.highest()))
                .switchIfEmpty(Mono.defer(() -> open(store, marker)));
    }

    /** Opens a generation that was read earlier; empty if this host has used a later one since, or if it is no longer valid. */
    Mono<OpenedKeyset> openAgain(ObjectStore store, RepositoryMarker marker, int number, ByteBuffer text) {
        return memory.recall(marker.cluster(), store.location())
                .filter(known -> known.highest() == number)
                .flatMap(known -> reader(store, marker).read(number, Mono.just(text)))
                .ofType(Valid.class)
                .map(valid -> new OpenedKeyset(valid, List.of(), number))
                .doOnDiscard(Valid.class, Valid::close)
                .doOnDiscard(OpenedKeyset.class, OpenedKeyset::close);
    }

    /** Empty if the remembered generation cannot be used. The caller then searches all generations and reports the cause. */
    private Mono<OpenedKeyset> stillHighest(ObjectStore store, RepositoryMarker marker, int number) {
        GenerationReader reader = reader(store, marker);
        return Mono.zip(
                        reader.read(number).ofType(Valid.class).onErrorComplete(),
                        GenerationStore.isFree(store, number + 1).filter(free -> free))
                .map(both -> new OpenedKeyset(both.getT1(), List.of(), number))
                .doOnNext(opened -> tell(store, opened))
                .doOnDiscard(Valid.class, Valid::close)
                .doOnDiscard(OpenedKeyset.class, OpenedKeyset::close);
    }

    /**
     * Returns the status of each generation in the repository, the lowest first, for {@code keys status}. At most {@code
     * GenerationSearch.REACH} generations are read. Fails as {@link #open}, but not because of a single generation.
     */
    public Flux<GenerationStatus> survey(ObjectStore store, RepositoryMarker marker) {
        GenerationReader reader = reader(store, marker);
        return numbers(store)
                .flatMapIterable(numbers -> numbers)
                .take(GenerationSearch.REACH)
                .transform(inTurn(
                        number -> reader.read(number).flatMap(reading -> status(reader, number, reading)), 1));
    }

    /** Returns the numbers of the generations that the repository lists, in ascending order. Other names are ignored. */
    public Mono<List<Integer>> numbers(ObjectStore store) {
        return store.list(ObjectNames.KEYS)
                .mapNotNull(object -> ObjectNames.parse(object.name()).orElse(null))
                .ofType(CatalogName.KeysetGeneration.class)
                .map(CatalogName.KeysetGeneration::number)
                .take(MOST_NUMBERS)
                .collectList();
    }

    private static Mono<GenerationStatus> status(GenerationReader reader, int number, Reading reading) {
        if (reading instanceof Valid valid) {
            int keys = valid.keyset().newestFirst().size();
            valid.close();
            return Mono.just(GenerationStatus.valid(valid.generation(), keys));
        }
        GenerationProblem problem = ((Invalid) reading).problem();
        Mono<List<Recipient>> named = problem.isForOtherKeys()
                ? reader.parsed(number).map(Generation::recipients).onErrorComplete(Detour.class)
                : Mono.empty();
        return named.defaultIfEmpty(List.of()).map(recipients -> GenerationStatus.invalid(number, problem, recipients));
    }

    private void tell(ObjectStore store, OpenedKeyset opened) {
        int number = opened.generation().number();
        if (root instanceof RootExpectation.Anything) {
            events.report(Event.of(KeysEvent.ROOT_NOT_CHECKED)
                    .with("repository", store.location())
                    .with("generation", number)
                    .with("root", opened.derivations().rootHex()));
        }
        for (GenerationProblem problem : opened.problems()) {
            events.report(Event.of(KeysEvent.GENERATION_REFUSED)
                    .with("repository", store.location())
                    .with("generation", problem.number())
                    .with("used", number)
                    .with("why", problem.what()));
        }
        if (opened.remembered() > number) {
            events.report(Event.of(KeysEvent.ROLLED_BACK)
                    .with("repository", store.location())
                    .with("generation", number)
                    .with("used-before", opened.remembered()));
        }
    }

    /** One search through the numbers of a listing, for one subscriber. */
    private static final class Search {
        private final ObjectStore store;
        private final GenerationReader reader;
        private final GenerationSearch order;
        private final int remembered;
        private final int offered;
        private final List<GenerationProblem> problems = new ArrayList<>();
        // Both are guarded by this object's lock: a cancel can come on any thread, and a generation may be opened after
        // it.
        private @Nullable Valid best;
        private boolean ended;

        Search(ObjectStore store, GenerationReader reader, List<Integer> numbers, int remembered) {
            this.store = store;
            this.reader = reader;
            this.order = new GenerationSearch(
                    numbers.stream().mapToInt(Integer::intValue).toArray(), remembered);
            this.remembered = remembered;
            this.offered = numbers.size();
        }

        Mono<OpenedKeyset> run() {
            return Mono.defer(this::step)
                    .repeat(() -> order.hasNext())
                    .then(Mono.fromCallable(this::result))
                    .doOnError(failure -> end())
                    .doOnCancel(this::end);
        }

        private Mono<Reading> step() {
            OptionalInt number = order.next();
            if (number.isEmpty()) {
                return Mono.empty();
            }
            return reader.read(number.getAsInt()).doOnNext(reading -> take(number.getAsInt(), reading));
        }

        private synchronized void take(int number, Reading reading) {
            if (reading instanceof Valid valid) {
                discard();
                best = valid;
                order.found(number);
                if (ended) {
                    discard();
                }
            } else if (reading instanceof Invalid invalid) {
                problems.add(invalid.problem());
            }
        }

        private synchronized OpenedKeyset result() {
            Valid found = best;
            if (found == null) {
                throw failure();
            }
            best = null;
            int number = found.generation().number();
            problems.removeIf(problem -> problem.number() < number);
            if (order.outOfReach() > 0) {
                problems.add(new GenerationProblem(
                        number + GenerationSearch.REACH + 1,
                        GenerationProblem.Kind.TOO_FAR,
                        order.outOfReach() + " generations are numbered more than " + GenerationSearch.REACH
                                + " above generation " + number + " and are not read"));
            }
            return new OpenedKeyset(found, problems, remembered);
        }

        private TidemarkException failure() {
            String where = "no keyset generation of " + store.location() + " can be used: ";
            if (offered == 0) {
                return new IntegrityFailed(
                        "no keyset generation is in keys/ of " + store.location(), KeysetSpares.PUT_BACK);
            }
            for (GenerationProblem problem : problems) {
                switch (problem.kind()) {
                    case ROOT_NOT_KNOWN -> {
                        return new UsageError(
                                where + problem,
                                "give the root from the recovery sheet with --root HEX or cluster.<name>.root; "
                                        + "--root unknown accepts any");
                    }
                    case OTHER_ROOT -> {
                        return new IntegrityFailed(
                                where + problem, "compare cluster.<name>.root with the recovery sheet");
                    }
                    case DAMAGED, OTHER_CLUSTER, NOT_A_RECIPIENT, OTHER_KEY, NOT_READABLE, TOO_FAR -> {}
                }
            }
            for (GenerationProblem problem : problems) {
                if (problem.kind() == GenerationProblem.Kind.OTHER_KEY
                        || problem.kind() == GenerationProblem.Kind.NOT_A_RECIPIENT) {
                    return new KeysFailed(
                            where + problem,
                            "is this the key file of the cluster? `tidemark keys status` lists all problems. If the newest generation was deleted, "
                                    + KeysetSpares.PUT_BACK);
                }
            }
            return new IntegrityFailed(
                    where
                            + (problems.isEmpty()
                                    ? "too many were tried"
                                    : problems.get(0).toString()),
                    "move a damaged generation out of keys/. Then " + KeysetSpares.PUT_BACK);
        }

        private synchronized void end() {
            ended = true;
            discard();
        }

        private synchronized void discard() {
            Valid unused = best;
            best = null;
            if (unused != null) {
                unused.close();
            }
        }
    }
}
