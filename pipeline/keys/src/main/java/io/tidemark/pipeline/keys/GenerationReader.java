package io.tidemark.pipeline.keys;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.CryptoException;
import io.tidemark.crypto.KeyMismatch;
import io.tidemark.crypto.RootMismatch;
import io.tidemark.crypto.keyset.Generation;
import io.tidemark.crypto.keyset.KeysetDerivations;
import io.tidemark.crypto.keyset.SealingKeyset;
import io.tidemark.pipeline.base.failure.Detour;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.keys.GenerationProblem.Kind;
import io.tidemark.pipeline.repository.catalog.RepositoryMarker;
import io.tidemark.pipeline.repository.catalog.SmallObject;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.StoreException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Reads one generation of a repository and decides whether it is valid. */
final class GenerationReader {
    /** The highest size in bytes. Daily rotations for some years need less. */
    static final int MAX_BYTES = 1 << 20;

    private final ObjectStore store;
    private final RepositoryMarker marker;
    private final List<Identity> identities;
    private final RootExpectation root;

    GenerationReader(ObjectStore store, RepositoryMarker marker, List<Identity> identities, RootExpectation root) {
        this.store = store;
        this.marker = marker;
        this.identities = identities.stream().map(Identity::forOneSearch).toList();
        this.root = root;
    }

    /** The result for one generation. */
    sealed interface Reading permits Valid, Invalid {}

    /** The generation is valid: it opens and has the right root. The receiver closes it. */
    record Valid(
            ByteBuffer text,
            Generation generation,
            SealingKeyset keyset,
            KeysetDerivations derivations,
            Identity identity)
            implements Reading, AutoCloseable {
        @Override
        public void close() {
            derivations.close();
            keyset.close();
        }
    }

    /** The generation is not valid. */
    record Invalid(GenerationProblem problem) implements Reading {}

    /**
     * Returns the result for a generation. Fails only if nothing can be said about it: if the store does not answer, or if a
     * key is not available and no other key opens the generation.
     */
    Mono<Reading> read(int number) {
        return read(number, ObjectNames.generation(number));
    }

    /** Does the same for a copy under another name. */
    Mono<Reading> read(int number, ObjectName name) {
        return read(number, bytes(number, name));
    }

    Mono<Reading> read(int number, Mono<ByteBuffer> stored) {
        return stored.<Reading>flatMap(text -> open(text, parse(number, text.duplicate())))
                .onErrorResume(Refused.class, refused -> Mono.just(new Invalid(refused.problem)));
    }

    /**
     * Returns the generation without opening its keyset. Fails as {@link #read}, and with {@link Refused} if it does not belong
     * to this cluster.
     */
    Mono<Generation> parsed(int number) {
        return bytes(number, ObjectNames.generation(number)).map(text -> parse(number, text));
    }

    private Mono<ByteBuffer> bytes(int number, ObjectName name) {
        return SmallObject.read(store, name, MAX_BYTES)
                .onErrorMap(IntegrityFailed.class, long_ -> refuse(number, Kind.DAMAGED, message(long_)))
                .onErrorMap(
                        StoreException.class,
                        failure -> isAboutThisObject(failure)
                                ? refuse(number, Kind.NOT_READABLE, message(failure))
                                : failure);
    }

    private static boolean isAboutThisObject(StoreException failure) {
        return switch (failure.kind()) {
            case MISSING, REFUSED, INTEGRITY, UNSUITABLE, INVALID_NAME -> true;
            case UNAVAILABLE, FULL -> false;
        };
    }

    private Generation parse(int number, ByteBuffer text) {
        Generation generation;
        try {
            byte[] bytes = new byte[text.remaining()];
            text.get(bytes);
            generation = Generation.parse(bytes);
        } catch (CryptoException | IllegalArgumentException malformed) {
            throw refuse(number, Kind.DAMAGED, message(malformed));
        }
        if (!generation.cluster().equals(marker.cluster())) {
            throw refuse(
                    number,
                    Kind.OTHER_CLUSTER,
                    "it belongs to cluster " + generation.cluster() + ", this repository belongs to "
                            + marker.cluster());
        }
        if (generation.number() != number) {
            throw refuse(number, Kind.DAMAGED, "it says that it is generation " + generation.number());
        }
        return generation;
    }

    private Mono<Valid> open(ByteBuffer text, Generation generation) {
        List<Throwable> failures = new ArrayList<>();
        return Flux.fromIterable(identities)
                .transform(inTurn(
                        identity -> identity.open(generation)
                                .map(keyset -> checked(text, generation, keyset, identity))
                                .onErrorResume(failure -> {
                                    failures.add(failure);
                                    return Mono.empty();
                                }),
                        1))
                .next()
                .switchIfEmpty(Mono.defer(() -> Mono.error(verdict(generation.number(), failures))));
    }

    private Valid checked(ByteBuffer text, Generation generation, SealingKeyset keyset, Identity identity) {
        KeysetDerivations derivations = keyset.derive(marker.cluster());
        try {
            if (root instanceof RootExpectation.Exactly exactly) {
                derivations.requireRoot(exactly.hex());
            } else if (root instanceof RootExpectation.NotConfigured && identity.proof() == Identity.Proof.NONE) {
                throw refuse(
                        generation.number(),
                        Kind.ROOT_NOT_KNOWN,
                        "it can be decrypted with the " + identity.description()
                                + ", for which anybody could have made it, and no root is configured to verify it");
            }
            return new Valid(text, generation, keyset, derivations, identity);
        } catch (RuntimeException refused) {
            derivations.close();
            keyset.close();
            throw refused;
        }
    }

    /** Chooses the failure to report. A key that is not available comes before one that does not fit. */
    private static Throwable verdict(int number, List<Throwable> failures) {
        if (failures.isEmpty()) {
            return refuse(number, Kind.NOT_A_RECIPIENT, "none of its recipients is a key that is configured here");
        }
        for (Throwable failure : failures) {
            if (!(failure instanceof CryptoException) && !(failure instanceof Refused)) {
                return failure;
            }
        }
        for (Throwable failure : failures) {
            if (!(failure instanceof KeyMismatch)) {
                return failure instanceof Refused
                        ? failure
                        : refuse(
                                number,
                                failure instanceof RootMismatch ? Kind.OTHER_ROOT : Kind.DAMAGED,
                                message(failure));
            }
        }
        return refuse(number, Kind.OTHER_KEY, message(failures.get(0)));
    }

    private static Refused refuse(int number, Kind kind, String what) {
        return new Refused(new GenerationProblem(number, kind, what));
    }

    private static String message(Throwable failure) {
        String message = failure.getMessage();
        return message == null ? failure.getClass().getSimpleName() : message;
    }

    /** Carries a problem through a reactive chain. It does not leave this package. */
    static final class Refused extends Detour {
        private static final long serialVersionUID = 1L;

        final transient GenerationProblem problem;

        Refused(GenerationProblem problem) {
            super(problem.toString(), null);
            this.problem = problem;
        }
    }
}
