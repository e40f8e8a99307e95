package io.tidemark.pipeline.maintenance.reencrypt;

import static io.tidemark.pipeline.control.Await.await;
import static io.tidemark.pipeline.control.Await.awaitOptional;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.expiry.RemovalMarks;
import io.tidemark.pipeline.catalog.holdings.Inventory;
import io.tidemark.pipeline.catalog.layout.ObjectNames;
import io.tidemark.pipeline.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.catalog.sealed.Unreadable;
import io.tidemark.pipeline.catalog.segments.StreamedSegments;
import io.tidemark.pipeline.failure.IntegrityFailed;
import io.tidemark.pipeline.failure.KeysFailed;
import io.tidemark.pipeline.failure.RefusedForSafety;
import io.tidemark.pipeline.failure.StoreFailed;
import io.tidemark.pipeline.hint.ShownCommand;
import io.tidemark.sinks.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import reactor.core.publisher.Mono;

/** Compares the source with the other repositories of the old configuration, which the user is going to delete too. */
public final class OtherSources {
    private OtherSources() {}

    /**
     * Returns a sentence for each repository that keeps more history than the source, or cannot be read. The user accepts that by naming the source.
     *
     * @throws RefusedForSafety if the user has not
     */
    static List<String> compare(Repository source, Map<String, Mono<Repository>> others, ReencryptionRequest request) {
        List<String> differences = new ArrayList<>();
        others.forEach((name, opening) -> {
            try (Repository other = await(opening)) {
                Inventory.all(other).stream()
                        .flatMap(system -> keptLonger(source, system).stream())
                        .findFirst()
                        .ifPresent(what -> differences.add(other + " keeps history that has expired in \""
                                + source.name() + "\", such as " + what));
            } catch (StoreException | StoreFailed | KeysFailed | IntegrityFailed failure) {
                differences.add("repository \"" + name + "\" could not be compared: " + failure.getMessage());
            }
        });
        if (!differences.isEmpty() && request.from() == null) {
            throw new RefusedForSafety(
                    differences.get(0),
                    "name the repository with the longest history with --from. Only that one is re-encrypted");
        }
        return differences;
    }

    private static Optional<String> keptLonger(Repository source, Inventory theirs) {
        Inventory ours = new Inventory(source, theirs.system());
        RemovalMarks removals = RemovalMarks.of(source.objects(), ours.system());
        return Stream.concat(
                        theirs.keptBackups().stream()
                                .map(ManifestLine.Header::label)
                                .filter(label -> !await(removals.exists(label)))
                                .map(label -> "backup " + label),
                        kept(theirs)
                                .filter(segment -> !ours.segments().contains(segment)
                                        && ours.expiredWal().rangeOf(segment) != null)
                                .map(segment -> "WAL " + segment))
                .findFirst();
    }

    /** Refuses a source that lacks what {@code copy} would bring it. That is certain only while nothing is written. */
    public static void requireNotBehind(Repository source, Map<String, Mono<Repository>> others) {
        for (Mono<Repository> opening : others.values()) {
            // compare() reports one that does not open.
            try (Repository other = awaitOptional(opening.onErrorComplete(Unreadable::isFromRepository))
                    .orElse(null)) {
                if (other != null) {
                    Inventory.all(other).stream()
                            .flatMap(system -> lacking(source, system))
                            .findFirst()
                            .ifPresent(what -> {
                                throw new RefusedForSafety(
                                        source + " lacks " + what + ", which " + other + " has",
                                        "run " + ShownCommand.of("copy", "--to", source.name(), "--from", other.name())
                                                + ", and then this command again");
                            });
                }
            }
        }
    }

    private static Stream<String> lacking(Repository source, Inventory theirs) {
        Inventory ours = new Inventory(source, theirs.system());
        RemovalMarks removals = RemovalMarks.of(source.objects(), ours.system());
        Set<WalSegmentName> streamed = streamed(ours);
        return Stream.of(
                        theirs.keptBackups().stream()
                                .map(ManifestLine.Header::label)
                                .filter(label -> !ours.manifests().containsKey(label) && await(removals.exists(label)))
                                .map(label -> "backup " + label),
                        theirs.histories().stream()
                                .filter(timeline -> !ours.histories().contains(timeline))
                                .map(timeline -> timeline + ".history"),
                        Stream.concat(
                                        kept(theirs),
                                        streamed(theirs).stream()
                                                .filter(segment -> !streamed.contains(segment)
                                                        && theirs.expiredWal().rangeOf(segment) == null))
                                .filter(segment -> !ours.segments().contains(segment)
                                        && ours.expiredWal().rangeOf(segment) == null)
                                .map(segment -> "WAL " + segment))
                .flatMap(some -> some);
    }

    private static Stream<WalSegmentName> kept(Inventory system) {
        return Optional.ofNullable(system.segmentSize()).stream()
                .flatMap(system.segments()::names)
                .filter(segment -> system.expiredWal().rangeOf(segment) == null);
    }

    private static Set<WalSegmentName> streamed(Inventory system) {
        WalSegmentSize size = system.segmentSize();
        return size == null
                ? Set.of()
                : await(system.objects()
                        .names(ObjectNames.streamPrefix(system.system()))
                        .mapNotNull(StreamedSegments::pieceOf)
                        .map(piece -> piece.segment(size))
                        .collect(Collectors.toSet()));
    }
}
