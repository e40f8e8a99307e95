package io.tidemark.sinks.s3;

import io.tidemark.sinks.InvalidName;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoreUnsuitable;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;

/** Finds in the pages of ListObjectVersions the version that each key had at one time. Each page gives a new object. */
record VersionListing(
        List<Version> settled,
        @Nullable Version open,
        @Nullable ListObjectVersionsResponse page) {

    /** Before the first page. */
    static final VersionListing START = new VersionListing(List.of(), null, null);

    /**
     * A version or a delete marker.
     *
     * @param id null for a delete marker
     */
    record Version(ObjectName name, @Nullable String id, long sizeBytes, Instant made, boolean isLatest) {

        /**
         * Amazon S3 gives times in whole seconds, and versions and delete markers come in two lists. Of two from the same second, the one
         * that is current counts, and otherwise the object. Among objects, the listing has the newer one first.
         */
        private Version newer(Version listedLater) {
            int order = Comparator.comparing(Version::made)
                    .thenComparing(Version::isLatest)
                    .thenComparing(version -> version.id() != null)
                    .compare(this, listedLater);
            return order >= 0 ? this : listedLater;
        }
    }

    /**
     * Takes the next page. Its last key stays open, because the next page may have more versions of it.
     *
     * @param root the first characters of every key
     * @throws StoreUnsuitable if the keys are not sorted
     */
    VersionListing next(ListObjectVersionsResponse next, String root, Instant time) {
        TreeMap<String, Version> found = new TreeMap<>();
        if (open != null) {
            found.put(open.name().value(), open);
        }
        Stream.concat(
                        next.versions().stream()
                                .flatMap(one -> name(root, one.key())
                                        .map(name -> new Version(
                                                name,
                                                Objects.requireNonNullElse(one.versionId(), "null"),
                                                one.size(),
                                                one.lastModified(),
                                                Boolean.TRUE.equals(one.isLatest())))),
                        next.deleteMarkers().stream()
                                .flatMap(one -> name(root, one.key())
                                        .map(name -> new Version(
                                                name,
                                                null,
                                                0,
                                                one.lastModified(),
                                                Boolean.TRUE.equals(one.isLatest())))))
                .filter(version -> !version.made().isAfter(time))
                .forEach(version -> found.merge(version.name().value(), version, Version::newer));
        if (open != null && !found.firstKey().equals(open.name().value())) {
            throw new StoreUnsuitable(
                    "ListObjectVersions: key " + root + found.firstKey() + " came after " + root + open.name()
                            + "\nHINT: this store does not sort its versions, so it cannot be read as it was",
                    null);
        }
        Version last = Boolean.TRUE.equals(next.isTruncated()) && !found.isEmpty()
                ? found.pollLastEntry().getValue()
                : null;
        return new VersionListing(
                found.values().stream().filter(version -> version.id() != null).toList(), last, next);
    }

    static Stream<ObjectName> name(String root, String key) {
        try {
            return Stream.of(ObjectName.of(key.substring(root.length())));
        } catch (InvalidName notOurs) {
            return Stream.empty();
        }
    }
}
