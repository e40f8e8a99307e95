package io.tidemark.sinks.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.sinks.StoreUnsuitable;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.s3.model.DeleteMarkerEntry;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.ObjectVersion;

final class VersionListingTest {

    private static final Instant TIME = Instant.ofEpochSecond(100);

    private static ObjectVersion version(String key, int second) {
        return ObjectVersion.builder()
                .key("root/" + key)
                .versionId(key + second)
                .size(1L)
                .lastModified(Instant.ofEpochSecond(second))
                .build();
    }

    private static DeleteMarkerEntry marker(String key, int second) {
        return DeleteMarkerEntry.builder()
                .key("root/" + key)
                .lastModified(Instant.ofEpochSecond(second))
                .build();
    }

    private static ListObjectVersionsResponse.Builder page(ObjectVersion... versions) {
        return ListObjectVersionsResponse.builder().versions(versions);
    }

    private static List<String> ids(ListObjectVersionsResponse.Builder... pages) {
        List<String> ids = new ArrayList<>();
        VersionListing listing = VersionListing.START;
        for (int i = 0; i < pages.length; i++) {
            listing = listing.next(pages[i].isTruncated(i + 1 < pages.length).build(), "root/", TIME);
            listing.settled().forEach(version -> ids.add(String.valueOf(version.id())));
        }
        return ids;
    }

    @Test
    void eachKey_hasTheVersionOfThatTime() {
        assertThat(ids(page(
                                version("again", 90),
                                version("again", 10),
                                version("deleted", 10),
                                version("expired", 10),
                                version("folder/", 10),
                                version("later", 101),
                                version("replaced", 150),
                                version("replaced", 100))
                        .deleteMarkers(marker("again", 50), marker("deleted", 101), marker("expired", 99))))
                .containsExactly("again90", "deleted10", "replaced100");
    }

    @Test
    void versionsOfOneKeyOnSeveralPages_giveOneAnswer() {
        assertThat(ids(
                        page(version("a", 50)),
                        page(version("a", 40)).deleteMarkers(marker("b", 60)),
                        page(version("b", 10), version("c", 300)),
                        page(version("c", 200)),
                        page(version("c", 5))))
                .containsExactly("a50", "c5");
    }

    @Test
    void withinOneSecond_theCurrentEntryCounts_andOtherwiseTheObject() {
        assertThat(ids(page(version("a", 50), version("b", 50))
                        .deleteMarkers(
                                marker("a", 50).toBuilder().isLatest(true).build(), marker("b", 200), marker("b", 50))))
                .containsExactly("b50");
    }

    @Test
    void unsortedPages_areRefused() {
        assertThatThrownBy(() -> ids(page(version("b", 1)), page(version("a", 1))))
                .isInstanceOf(StoreUnsuitable.class);
    }
}
