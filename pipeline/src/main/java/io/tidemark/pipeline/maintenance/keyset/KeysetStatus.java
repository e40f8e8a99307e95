package io.tidemark.pipeline.maintenance.keyset;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.pipeline.keys.GenerationProblem;
import io.tidemark.pipeline.keys.GenerationStatus;
import io.tidemark.pipeline.keys.KeysetAccess;
import io.tidemark.pipeline.keys.OpenedKeyset;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Describes the keysets of a cluster's repositories, generation by generation. It only reads. */
public final class KeysetStatus {
    private final KeysetAccess access;

    public KeysetStatus(KeysetAccess access) {
        this.access = access;
    }

    /**
     * The state of one repository.
     *
     * @param used the current generation; 0 if there is none
     * @param root of the keyset; null if no generation opens
     * @param openedBy the key that opened it; null if no generation opens
     * @param remembered the highest generation that this node has used here; 0 for none
     * @param generations all that could be read, ascending
     * @param problems generations higher than the current one, and why they are not used
     * @param failure why nothing is known about the repository; null if it could be read
     */
    public record Root(
            String name,
            String location,
            int used,
            @Nullable String uuid,
            @Nullable String root,
            @Nullable String openedBy,
            int remembered,
            List<GenerationStatus> generations,
            List<GenerationProblem> problems,
            @Nullable Throwable failure) {
        public Root {
            generations = List.copyOf(generations);
            problems = List.copyOf(problems);
        }
    }

    /** Returns whether a generation has a serious problem. A lower generation that was made for other recipients is normal. */
    public static boolean isBad(GenerationStatus status) {
        GenerationProblem problem = status.problem();
        return problem != null
                && switch (problem.kind()) {
                    case DAMAGED, OTHER_CLUSTER, OTHER_ROOT, NOT_READABLE, TOO_FAR -> true;
                    case NOT_A_RECIPIENT, OTHER_KEY, ROOT_NOT_KNOWN -> false;
                };
    }

    /** Returns one result for each repository, in the given order. A repository that fails gives a result with its failure. */
    public Flux<Root> of(List<KeyRoot> roots) {
        return Flux.fromIterable(roots).transform(inTurn(this::of, 1));
    }

    private Mono<Root> of(KeyRoot root) {
        return root.marker()
                .flatMap(marker -> access.survey(root.store(), marker)
                        .collectList()
                        .flatMap(generations -> Mono.usingWhen(
                                        access.open(root.store(), marker),
                                        opened -> Mono.just(opened(root, marker.cluster(), opened, generations)),
                                        opened -> Mono.fromRunnable(opened::close))
                                .onErrorResume(
                                        failure -> Mono.just(failed(root, marker.cluster(), generations, failure)))))
                .onErrorResume(failure -> Mono.just(failed(root, null, List.of(), failure)));
    }

    private static Root opened(KeyRoot root, String uuid, OpenedKeyset opened, List<GenerationStatus> generations) {
        return new Root(
                root.name(),
                root.store().location(),
                opened.generation().number(),
                uuid,
                opened.derivations().rootHex(),
                opened.identity().description(),
                opened.remembered(),
                generations,
                opened.problems(),
                null);
    }

    private static Root failed(
            KeyRoot root, @Nullable String uuid, List<GenerationStatus> generations, Throwable failure) {
        return new Root(root.name(), root.store().location(), 0, uuid, null, null, 0, generations, List.of(), failure);
    }
}
