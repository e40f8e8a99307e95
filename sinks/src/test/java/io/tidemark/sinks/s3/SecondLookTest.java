package io.tidemark.sinks.s3;

import static io.tidemark.sinks.testing.cloud.StoreUses.NAME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.Leftover;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.StoreUnsuitable;
import io.tidemark.sinks.testing.cloud.StoreUses;
import io.tidemark.sinks.testing.s3.S3Fault;
import io.tidemark.sinks.testing.s3.S3Operation;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Answers that differ from Amazon's usual ones, and what a second request makes of them. {@link S3AnswersTest} has those that must fail. */
@Tag("slow")
final class SecondLookTest {
    private static final String KEY = "p/prod/a";

    private final Scripted scripted = new Scripted(new WriteOptions(
            null,
            null,
            new WriteOptions.Lock(WriteOptions.Lock.Mode.COMPLIANCE, Duration.ofDays(30)),
            WriteOptions.Checksum.CRC32C,
            WriteOptions.Condition.IF_NONE_MATCH));
    private final S3Store store = scripted.store();
    private final StoreUses uses = new StoreUses(store);

    @AfterEach
    void close() {
        scripted.close();
    }

    @Test
    void deleteAbortAndLock_withAnotherStatus_countIfTheStoreShowsTheirResult() {
        uses.put();
        scripted.server.play(
                S3Fault.on(S3Operation.DELETE_OBJECT, S3Operation.ABORT_MULTIPART_UPLOAD)
                        .succeedsWith(200),
                S3Fault.on(S3Operation.PUT_OBJECT_RETENTION).succeedsWith(204),
                S3Fault.on(S3Operation.COMPLETE_MULTIPART_UPLOAD).answersBody(200, ""));

        store.retain(NAME, Scripted.NOW.plus(Duration.ofDays(40))).block();
        uses.delete();
        assertThatThrownBy(uses::putInParts).isInstanceOf(StoreUnavailable.class);
        Leftover upload = store.leftovers().single().block();
        store.discard(upload).block();

        assertThat(scripted.server.requests(S3Operation.PUT_OBJECT_RETENTION)).hasSize(1);
        assertThat(scripted.server.keys()).isEmpty();
        assertThat(scripted.server.uploads()).isEmpty();
    }

    @Test
    void notFound_forAKeyThatIsListedAfterAnEmptyPage_isAskedAgain() {
        scripted.server.plant(KEY, new byte[4]);
        scripted.server.play(
                S3Fault.on(S3Operation.HEAD_OBJECT).nth(1).answersBody(404, ""),
                S3Fault.on(S3Operation.LIST_OBJECTS_V2).nth(1).answersBody(200, """
                        <ListBucketResult><IsTruncated>true</IsTruncated>
                        <NextContinuationToken>p</NextContinuationToken></ListBucketResult>"""));

        assertThat(store.stat(NAME).block()).isNotNull();
    }

    @Test
    void completion_afterManyBlanks_counts() {
        scripted.server.play(
                S3Fault.on(S3Operation.COMPLETE_MULTIPART_UPLOAD)
                        .answersBody(
                                200,
                                "<?xml version=\"1.0\"?>" + " \n".repeat(50_000)
                                        + "<CompleteMultipartUploadResult xmlns=\"s3\"><ETag>1-1</ETag></CompleteMultipartUploadResult>"));

        uses.putInParts();
    }

    @Test
    void rangeThatIsIgnored_isNoDamage_andCountsIfItIsTheWholeObject() {
        scripted.server.plant(KEY, new byte[4]);
        scripted.server.play(S3Fault.on(S3Operation.GET_OBJECT).ignoresTheRange());

        assertThatThrownBy(uses::getRange).isInstanceOf(StoreUnavailable.class);
        assertThat(store.get(NAME, ByteRange.of(0, 4))
                        .map(bytes -> bytes.release())
                        .blockLast())
                .isTrue();
    }

    @Test
    void webPageThatIsNoXml_failsWithAHintAtTheEndpoint() {
        scripted.server.play(S3Fault.any().answersBody(200, "<!doctype html><html><body>Sign in<br></body></html>"));

        assertThatThrownBy(uses::list)
                .isInstanceOf(StoreUnavailable.class)
                .hasMessageContaining("is a web page")
                .hasMessageContaining("check the repository's endpoint");
    }

    @Test
    void listingInPlaceOfTheRules_meansThatTheStoreDoesNotShowThem() {
        scripted.server.play(S3Fault.any()
                .answersBody(200, "<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>"));

        assertThatThrownBy(uses::lifecycle).isInstanceOf(StoreUnsuitable.class);
    }
}
