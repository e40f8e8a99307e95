package io.tidemark.pipeline.maintenance.keyset;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.pipeline.catalog.ObjectNames;
import io.tidemark.pipeline.failure.RefusedForSafety;
import io.tidemark.pipeline.keys.GenerationStore;
import io.tidemark.pipeline.keys.KeysetAccess;
import io.tidemark.pipeline.keys.OpenedKeyset;
import java.util.Arrays;
import java.util.List;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Deletes old generations of the keyset, once every repository has the current one, byte for byte. After that, a key that can
 * open only an older generation no longer opens the repository. This does not help against somebody who has copied an old
 * generation: the keys in it open everything that was sealed with them.
 */
public final class KeysetPruning {
    private final KeysetAccess access;

    public KeysetPruning(KeysetAccess access) {
        this.access = access;
    }

    /** The generation that is kept, and those that are deleted or would be. */
    public record Pruned(int kept, List<Deletion> deletions) {
        public Pruned {
            deletions = List.copyOf(deletions);
        }
    }

    /** One generation in one repository. */
    public record Deletion(String repository, int generation) {}

    /**
     * Returns what would be deleted. All repositories must be reachable. Fails with {@link RefusedForSafety} if they do not all
     * have the same current generation, and with errors of keys and stores.
     */
    public Mono<Pruned> plan(List<KeyRoot> roots) {
        return Flux.fromIterable(roots)
                .transform(inTurn(this::look, 1))
                .collectList()
                .map(KeysetPruning::agreed)
                .flatMap(looks -> Flux.fromIterable(looks)
                        .transform(inTurn(
                                look -> access.numbers(look.root().store())
                                        .flatMapIterable(numbers -> numbers)
                                        .filter(number -> number < look.number())
                                        .map(number -> new Deletion(look.root().name(), number)),
                                1))
                        .collectList()
                        .map(deletions -> new Pruned(looks.get(0).number(), deletions)));
    }

    /** Deletes what {@link #plan} returns. Generations that are gone already are no error. */
    public Mono<Pruned> run(List<KeyRoot> roots) {
        return plan(roots)
                .flatMap(plan -> Flux.fromIterable(plan.deletions())
                        .transform(inTurn(deletion -> store(roots, deletion), 1))
                        .then(Mono.just(plan)));
    }

    private static Mono<Void> store(List<KeyRoot> roots, Deletion deletion) {
        return Flux.fromIterable(roots)
                .filter(root -> root.name().equals(deletion.repository()))
                .transform(inTurn(root -> root.store().delete(ObjectNames.generation(deletion.generation()))))
                .then();
    }

    private Mono<Look> look(KeyRoot root) {
        return root.marker()
                .flatMap(marker -> Mono.usingWhen(
                        access.open(root.store(), marker),
                        opened -> GenerationStore.bytes(
                                        root.store(), opened.generation().number())
                                .map(bytes -> look(root, opened, bytes)),
                        opened -> Mono.fromRunnable(opened::close)));
    }

    private static Look look(KeyRoot root, OpenedKeyset opened, byte[] bytes) {
        // This fails if this node has already used a higher generation here: the repository was then rolled back.
        opened.sealing();
        return new Look(root, opened.generation().number(), new Text(bytes));
    }

    private static List<Look> agreed(List<Look> looks) {
        Look first = looks.get(0);
        for (Look look : looks) {
            if (look.number() != first.number() || !look.text().isSame(first.text())) {
                throw new RefusedForSafety(
                        look.root().describe() + " has keyset generation " + look.number() + ", "
                                + first.root().describe() + " has " + first.number()
                                + (look.number() == first.number() ? " with other bytes" : "")
                                + ": nothing is pruned before all have the same",
                        "`tidemark keys rotate` completes a rotation that has not reached all; `tidemark keys status` "
                                + "says which is which");
            }
        }
        return looks;
    }

    private record Look(KeyRoot root, int number, Text text) {}

    /** The bytes of a generation, for comparison. */
    private static final class Text {
        private final byte[] bytes;

        Text(byte[] bytes) {
            this.bytes = bytes;
        }

        boolean isSame(Text other) {
            return Arrays.equals(bytes, other.bytes);
        }
    }
}
