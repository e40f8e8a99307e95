package io.tidemark.pipeline.maintenance.keyset;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitList;

import io.tidemark.crypto.keyset.Generation;
import io.tidemark.crypto.keyset.Recipient;
import io.tidemark.pipeline.keys.GenerationProblem;
import io.tidemark.pipeline.keys.GenerationStatus;
import io.tidemark.pipeline.keys.KeysetAccess;
import io.tidemark.pipeline.keys.OpenedKeyset;
import io.tidemark.pipeline.repository.catalog.RepositoryMarker;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The keyset of one repository, generation by generation.
 *
 * @param used the current generation; 0 if there is none
 * @param root of the keyset; null if no generation opens
 * @param openedBy the key that opened it; null if no generation opens
 * @param remembered the highest generation that this node has used here; 0 for none
 * @param generations all that could be read, ascending
 * @param problems generations higher than the current one, and why they are not used
 * @param failure why nothing is known about the repository; null if it could be read
 */
public record KeysetStatus(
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
    /** Only reads. A repository that fails gives a result with its failure. */
    public static KeysetStatus of(KeysetAccess access, KeyRoot root) {
        String uuid = null;
        List<GenerationStatus> generations = List.of();
        try {
            RepositoryMarker marker = root.marker();
            generations = awaitList(access.survey(root.store(), marker));
            uuid = marker.cluster();
            try (OpenedKeyset opened = await(access.open(root.store(), marker))) {
                return new KeysetStatus(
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
        } catch (RuntimeException failure) {
            return new KeysetStatus(
                    root.name(), root.store().location(), 0, uuid, null, null, 0, generations, List.of(), failure);
        }
    }

    /** Does the same, but asks for no key of an earlier generation if the newest one opens. */
    public static KeysetStatus ofNewest(KeysetAccess access, KeyRoot root) {
        try (OpenedKeyset opened = await(access.open(root.store(), root.marker()))) {
            Generation used = opened.generation();
            return opened.problems().isEmpty()
                    ? new KeysetStatus(
                            root.name(),
                            root.store().location(),
                            used.number(),
                            used.cluster(),
                            opened.derivations().rootHex(),
                            opened.identity().description(),
                            opened.remembered(),
                            List.of(new GenerationStatus(
                                    used.number(),
                                    used,
                                    opened.keyset().newestFirst().size(),
                                    null,
                                    used.recipients())),
                            List.of(),
                            null)
                    : of(access, root);
        } catch (RuntimeException failure) {
            return of(access, root);
        }
    }

    /** Returns the recipients of the current generation; empty if there is none. */
    public List<Recipient> recipients() {
        return generations.stream()
                .filter(status -> status.number() == used)
                .map(GenerationStatus::generation)
                .flatMap(generation -> generation == null ? Stream.empty() : generation.recipients().stream())
                .toList();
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
}
