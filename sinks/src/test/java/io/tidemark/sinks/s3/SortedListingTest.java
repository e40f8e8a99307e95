package io.tidemark.sinks.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoreUnsuitable;
import io.tidemark.sinks.StoredObject;
import io.tidemark.sinks.testing.s3.S3Fault;
import io.tidemark.sinks.testing.s3.S3Operation;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Listings of a store that goes directory by directory, and does not say so. */
final class SortedListingTest {

    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final List<String> NAMES = List.of(
            "1/tde-keys/db1/a",
            "1/tde/db1/a",
            "1/wal/00000001/0A",
            "1/wal/00000002.history",
            "1/wal/00000002/0B",
            "keys/1.json");

    private final Scripted scripted = new Scripted(WriteOptions.PLAIN);

    @AfterEach
    void strike() {
        scripted.close();
    }

    @Test
    void onePage_isSorted() {
        scripted.server.listDirectoryByDirectory();
        plant(NAMES);

        assertThat(names("", "")).isEqualTo(NAMES);
    }

    @Test
    void nameThatTheStoreListsPagesTooLate_comesInItsPlace() {
        scripted.server.listDirectoryByDirectory();
        List<String> all = withManySegments();
        plant(all);

        assertThat(scripted.store().list("1/wal/00000002").blockFirst(PATIENCE))
                .returns(ObjectName.of("1/wal/00000002.history"), StoredObject::name);
        assertThat(names("1/wal/", "")).isEqualTo(all.subList(2, all.size() - 1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "1/tde", "1/tde-keys/db1/a", "1/wal/00000002", "1/wal/00000002.history", "10", "z"})
    void listingAfterAName_leavesNothingOut(String after) {
        scripted.server.listDirectoryByDirectory();
        plant(NAMES);

        assertThat(names("", after))
                .isEqualTo(
                        NAMES.stream().filter(name -> name.compareTo(after) > 0).toList());
    }

    @Test
    void storeThatSorts_isAskedAboutItsOrderOnce() {
        List<String> all = withManySegments();
        plant(all);

        assertThat(names("", "")).isEqualTo(all);
        assertThat(names("", "")).isEqualTo(all);

        assertThat(scripted.server.requests()).hasSize(2 + 1 + 2);
    }

    @Test
    void storeThatListsInAThirdOrder_isAnError() {
        scripted.server.play(S3Fault.on(S3Operation.LIST_OBJECTS_V2).answersBody(200, page("b", "a")));

        assertThatThrownBy(() -> names("", ""))
                .isInstanceOf(StoreUnsuitable.class)
                .hasMessageContaining("does not sort");
    }

    @Test
    void trial_acceptsBothOrders_andLeavesNothing() {
        scripted.server.listDirectoryByDirectory();

        assertThat(scripted.store()
                        .tried(ObjectName.of("index/check/trial"), "set s3.single-writer")
                        .block(PATIENCE))
                .isNotNull();

        assertThat(scripted.server.keys()).isEmpty();
    }

    @Test
    void trial_refusesAStoreWhoseListingsLackObjects() {
        scripted.server.play(S3Fault.on(S3Operation.LIST_OBJECTS_V2).answersBody(200, page()));

        assertThatThrownBy(() -> scripted.store()
                        .tried(ObjectName.of("index/check/trial"), "set s3.single-writer")
                        .block(PATIENCE))
                .isInstanceOf(StoreUnsuitable.class)
                .hasMessageContaining("does not list");
        assertThat(scripted.server.keys()).isEmpty();
    }

    private static String page(String... names) {
        return Stream.of(names)
                .map(name -> "<Contents><Key>p/prod/" + name
                        + "</Key><LastModified>2026-01-01T00:00:00Z</LastModified><Size>1</Size></Contents>")
                .collect(Collectors.joining(
                        "", "<ListBucketResult><IsTruncated>false</IsTruncated>", "</ListBucketResult>"));
    }

    private static List<String> withManySegments() {
        return Stream.concat(NAMES.stream(), IntStream.range(1000, 2100).mapToObj(at -> "1/wal/00000002/" + at))
                .sorted()
                .toList();
    }

    private void plant(List<String> names) {
        names.forEach(name -> scripted.server.plant("p/prod/" + name, new byte[1]));
    }

    private List<String> names(String prefix, String after) {
        return scripted.store()
                .list(prefix, after)
                .map(object -> object.name().value())
                .toStream()
                .toList();
    }
}
