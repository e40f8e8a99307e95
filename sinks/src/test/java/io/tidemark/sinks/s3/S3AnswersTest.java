package io.tidemark.sinks.s3;

import static io.tidemark.sinks.testing.cloud.StoreUses.CONTENT;
import static io.tidemark.sinks.testing.cloud.StoreUses.NAME;

import io.tidemark.sinks.Leftover;
import io.tidemark.sinks.testing.cloud.AnswerContract;
import io.tidemark.sinks.testing.cloud.ScriptedHttp.Reply;
import io.tidemark.sinks.testing.cloud.StoreUses;
import io.tidemark.sinks.testing.s3.ScriptedS3;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import reactor.core.Exceptions;

/** The answers are those of the Amazon S3 API Reference. */
final class S3AnswersTest extends AnswerContract {
    private static final String KEY = "<Key>p/prod/a</Key>";
    private static final String MODIFIED = "<LastModified>2026-01-01T00:00:00Z</LastModified>";
    private static final String LAST_PAGE = "<IsTruncated>false</IsTruncated>";
    private static final Reply TAGGED = Reply.of(200, "").with("ETag", "\"1\"");

    private Scripted scripted;
    private S3Store store;
    private StoreUses uses;

    @AfterEach
    void close() {
        scripted.close();
    }

    @Override
    protected boolean leavesItOpen(Throwable failure) {
        return super.leavesItOpen(Exceptions.isRetryExhausted(failure) ? failure.getCause() : failure);
    }

    @Override
    protected List<Kind> kinds(URI endpoint) {
        WriteOptions write = new WriteOptions(
                "INTELLIGENT_TIERING",
                null,
                new WriteOptions.Lock(WriteOptions.Lock.Mode.GOVERNANCE, Duration.ofDays(30)),
                WriteOptions.Checksum.CRC32C,
                WriteOptions.Condition.IF_NONE_MATCH);
        scripted = new Scripted(write, S3Settings.Payer.OWNER, ScriptedS3.BUCKET, unused -> endpoint);
        store = scripted.store();
        uses = new StoreUses(store);
        return Stream.of(uploads(), changes(), listings(), rules(), reads())
                .flatMap(List::stream)
                .toList();
    }

    private List<Kind> uploads() {
        return List.of(
                new Kind("PutObject", "PUT [^?]*", TAGGED, List.of("ETag"), uses::put),
                new Kind(
                        "CreateMultipartUpload",
                        "POST .*\\?uploads",
                        xml("InitiateMultipartUploadResult", KEY + "<UploadId>u</UploadId>"),
                        List.of("<UploadId>u</UploadId>", "(?<=<UploadId>)u"),
                        uses::putInParts),
                new Kind("UploadPart", "PUT .*partNumber.*", TAGGED, List.of("ETag"), uses::putInParts),
                new Kind(
                        "CompleteMultipartUpload",
                        "POST .*uploadId.*",
                        xml("CompleteMultipartUploadResult", KEY + "<ETag>1-1</ETag>"),
                        List.of("<ETag>.*</ETag>", "1-1"),
                        uses::putInParts),
                new Kind(
                        "AbortMultipartUpload",
                        "DELETE .*uploadId.*",
                        Reply.of(204, ""),
                        List.of(),
                        () -> store.discard(new Leftover("p/prod/a\nu", "an upload", Scripted.NOW))
                                .block()));
    }

    private List<Kind> changes() {
        return List.of(
                new Kind("DeleteObject", "DELETE .*", Reply.of(204, ""), List.of(), uses::delete),
                new Kind(
                        "DeleteObjects",
                        "POST .*\\?delete",
                        xml("DeleteResult", ""),
                        List.of(),
                        () -> store.deleteAll(List.of(NAME)).block()),
                new Kind(
                        "PutObjectRetention",
                        "PUT .*\\?retention",
                        Reply.of(200, "").with("x-amz-request-id", "1"),
                        List.of("x-amz-request-id"),
                        () -> store.retain(NAME, Scripted.NOW).block()));
    }

    private List<Kind> listings() {
        String object = KEY + MODIFIED + "<Size>4</Size>";
        String more = "<IsTruncated>true</IsTruncated><NextContinuationToken>t</NextContinuationToken>";
        return List.of(
                new Kind(
                        "ListObjectsV2, last page",
                        "GET .*continuation-token=t.*",
                        xml("ListBucketResult", LAST_PAGE),
                        List.of(LAST_PAGE),
                        uses::list),
                new Kind(
                        "ListObjectsV2",
                        "GET .*list-type=2.*",
                        xml("ListBucketResult", more + "<Contents>" + object + "</Contents>"),
                        List.of(more, "<NextContinuationToken>.*Token>", KEY, MODIFIED, "<Size>4</Size>"),
                        uses::list),
                new Kind(
                        "ListObjectVersions",
                        "GET .*\\?versions.*",
                        xml("ListVersionsResult", LAST_PAGE + "<Version>" + object + "</Version>"),
                        List.of(LAST_PAGE, KEY, MODIFIED),
                        () -> store.asOf(Scripted.NOW).list("").then().block()),
                new Kind(
                        "ListMultipartUploads",
                        "GET .*\\?uploads.*",
                        xml(
                                "ListMultipartUploadsResult",
                                LAST_PAGE + "<Upload>" + KEY
                                        + "<UploadId>u</UploadId><Initiated>2026-01-01T00:00:00Z</Initiated></Upload>"),
                        List.of(LAST_PAGE, KEY, "<UploadId>u</UploadId>"),
                        () -> store.leftovers().then().block()),
                new Kind(
                        "ListParts",
                        "GET .*uploadId.*",
                        xml("ListPartsResult", LAST_PAGE + "<Part><PartNumber>1</PartNumber><Size>4</Size></Part>"),
                        List.of(LAST_PAGE, "<Size>4</Size>"),
                        () -> store.leftovers().then().block()));
    }

    private List<Kind> rules() {
        return List.of(
                new Kind(
                        "GetBucketLifecycleConfiguration",
                        "GET .*\\?lifecycle",
                        xml("LifecycleConfiguration", ""),
                        List.of(),
                        uses::lifecycle),
                new Kind(
                        "ListBucketIntelligentTieringConfigurations",
                        "GET .*\\?intelligent-tiering",
                        xml("ListBucketIntelligentTieringConfigurationsOutput", LAST_PAGE),
                        List.of(),
                        uses::lifecycle),
                new Kind(
                        "GetObjectLockConfiguration",
                        "GET .*\\?object-lock",
                        xml("ObjectLockConfiguration", "<ObjectLockEnabled>Enabled</ObjectLockEnabled>"),
                        List.of(),
                        () -> store.defaultLock(NAME).then().block()));
    }

    private List<Kind> reads() {
        return List.of(
                new Kind(
                        "GetObject of a range",
                        "GET .* range",
                        Reply.of(206, "bc").with("Last-Modified", TIME).with("Content-Range", "bytes 1-2/4"),
                        List.of("Content-Range"),
                        uses::getRange),
                new Kind(
                        "GetObject",
                        "GET .*",
                        Reply.of(200, CONTENT).with("Last-Modified", TIME),
                        List.of("Last-Modified"),
                        uses::get),
                new Kind(
                        "HeadObject",
                        "HEAD .*",
                        Reply.of(200, "")
                                .with("ETag", "\"1-1\"")
                                .with("Last-Modified", TIME)
                                .with("Content-Length", "4"),
                        List.of("Last-Modified", "Content-Length"),
                        uses::stat));
    }
}
