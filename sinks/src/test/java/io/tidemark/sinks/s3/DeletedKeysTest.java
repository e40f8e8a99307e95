package io.tidemark.sinks.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.StoredObject;
import io.tidemark.sinks.decorator.RetryPolicy;
import io.tidemark.sinks.decorator.RetryingStore;
import io.tidemark.sinks.testing.cloud.ScriptedHttp;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.test.scheduler.VirtualTimeScheduler;

/** A bucket with versions whose listings have many pages without a live key. Together they take longer than any time limit. */
final class DeletedKeysTest {
    private static final int PAGES = 40;
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final VirtualTimeScheduler time = VirtualTimeScheduler.create();
    private final AtomicInteger requests = new AtomicInteger();
    private final ScriptedHttp server = new ScriptedHttp(this::page);
    private final Scripted client =
            new Scripted(WriteOptions.PLAIN, S3Settings.Payer.OWNER, "bucket", unused -> server.endpoint());
    private volatile IntPredicate fails = request -> false;

    @AfterEach
    void stop() {
        client.close();
        server.close();
    }

    @Test
    void earlierState_isListedOnce() {
        ObjectStore store = retrying(client.store().asOf(Scripted.NOW));

        assertThat(names(store.list("stream/"))).containsExactly("stream/live");
        assertThat(names(store.list("stream/l", "stream/a"))).containsExactly("stream/live");
        assertThat(names(store.list("stream/", "stream/live"))).isEmpty();
        assertThat(requests).hasValue(PAGES);
    }

    @Test
    void pageThatFails_isTheOnlyOneThatIsAskedForAgain() {
        fails = request -> request % 15 == 0;
        for (ObjectStore store : List.of(client.store(), client.store().asOf(Scripted.NOW))) {
            requests.set(0);

            assertThat(names(retrying(store).list("stream/"))).containsExactly("stream/live");
            assertThat(requests).hasValue(PAGES + 2);
        }
    }

    @Test
    void pageThatNeverComes_endsTheListing() {
        fails = request -> request > 3;

        assertThatThrownBy(() -> names(retrying(client.store()).list("stream/")))
                .isInstanceOf(StoreUnavailable.class)
                .hasMessageContaining("gave up");
    }

    private ObjectStore retrying(ObjectStore store) {
        return new RetryingStore(
                store, RetryPolicy.within(Duration.ofMinutes(1)), () -> 0, time, (operation, why, pause) -> {});
    }

    private static List<String> names(Flux<StoredObject> listing) {
        return listing.map(found -> found.name().value()).collectList().block(LIMIT);
    }

    private ScriptedHttp.Reply page(ScriptedHttp.Call call) {
        time.advanceTimeBy(Duration.ofSeconds(3));
        if (fails.test(requests.incrementAndGet())) {
            return ScriptedHttp.Reply.of(500, "<Error><Code>InternalError</Code></Error>");
        }
        Matcher marker = Pattern.compile("dead([0-9]+)").matcher(call.uri().getQuery());
        int page = marker.find() ? Integer.parseInt(marker.group(1)) + 1 : 1;
        String made = "<VersionId>v</VersionId><LastModified>2026-01-01T00:00:00Z</LastModified>";
        String live = "<Key>p/prod/stream/live</Key><Size>1</Size>" + made;
        String content = page == PAGES
                ? "<IsTruncated>false</IsTruncated><Version>" + live + "</Version><Contents>" + live + "</Contents>"
                : """
    <IsTruncated>true</IsTruncated><NextKeyMarker>%1$s</NextKeyMarker><NextContinuationToken>%1$s</NextContinuationToken>
    <DeleteMarker><Key>%1$s</Key>%2$s</DeleteMarker>""".formatted("p/prod/stream/dead%03d".formatted(page), made);
        String root = call.parameter("list-type").isEmpty() ? "ListVersionsResult" : "ListBucketResult";
        return ScriptedHttp.Reply.of(200, "<" + root + ">" + content + "</" + root + ">")
                .with("x-amz-request-id", "1");
    }
}
