package io.tidemark.sinks.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.StoreUnsuitable;
import io.tidemark.sinks.testing.s3.S3Fault;
import io.tidemark.sinks.testing.s3.S3Operation;
import io.tidemark.sinks.testing.s3.S3Request;
import io.tidemark.sinks.upload.Upload;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Many writers on stores without conditional writes. */
final class NameClaimTest {

    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final ObjectName NAME = ObjectName.of("1/wal/a");
    private static final String KEY = "p/prod/1/wal/a";
    private static final S3Fault.Requests WRITES = S3Fault.on(
                    S3Operation.PUT_OBJECT, S3Operation.COMPLETE_MULTIPART_UPLOAD)
            .keyHolds("wal/");

    private final Scripted scripted = new Scripted(
            new WriteOptions(null, null, null, WriteOptions.Checksum.CRC32C, WriteOptions.Condition.CLAIM),
            WRITES.ignoresTheCondition());
    private final S3Store store = scripted.store();

    @AfterEach
    void strike() {
        scripted.close();
    }

    @ParameterizedTest
    @EnumSource(Upload.Form.class)
    void secondPut_changesNothing_andLeavesNothing(Upload.Form form) {
        assertThat(put(form, 1).block(PATIENCE)).isEqualTo(PutOutcome.CREATED);
        assertThat(put(form, 2).block(PATIENCE)).isEqualTo(PutOutcome.PRESENT);

        assertThat(scripted.server.content(KEY)).containsExactly(1);
        assertThat(scripted.server.keys()).containsExactly(KEY);
        assertThat(scripted.server.uploads()).isEmpty();
        assertThat(writes()).singleElement().returns("*", request -> request.header("if-none-match"));
    }

    @ParameterizedTest
    @EnumSource(Upload.Form.class)
    void writerThatComesWhileAnotherOneWrites_stepsBack(Upload.Form form) throws Exception {
        CountDownLatch arrives = new CountDownLatch(1);
        scripted.server.play(WRITES.nth(1).waitsFor(arrives));
        CompletableFuture<PutOutcome> first = put(form, 1).toFuture();
        awaitAWrite();

        assertThatThrownBy(() -> put(form, 2).block(PATIENCE))
                .isInstanceOf(StoreUnavailable.class)
                .hasMessageContaining("another writer");
        arrives.countDown();

        assertThat(first.get()).isEqualTo(PutOutcome.CREATED);
        assertThat(writes()).hasSize(1);
        assertThat(scripted.server.keys()).containsExactly(KEY);
        assertThat(scripted.server.uploads()).isEmpty();
    }

    @Test
    void claimOfAKilledProcess_countsForAMinute_andIsThenDeleted() {
        String claim = "p/prod/index/check/claim-"
                + UUID.nameUUIDFromBytes(NAME.value().getBytes(StandardCharsets.US_ASCII)) + ".0";
        scripted.server.plant(claim, new byte[0]);
        assertThatThrownBy(() -> put(Upload.Form.WHOLE_IF_SHORT, 1).block(PATIENCE))
                .isInstanceOf(StoreUnavailable.class);

        scripted.server.age(claim, NameClaim.LIFETIME.plusSeconds(1));

        assertThat(put(Upload.Form.WHOLE_IF_SHORT, 1).block(PATIENCE)).isEqualTo(PutOutcome.CREATED);
        assertThat(scripted.server.keys()).containsExactly(KEY);
    }

    @ParameterizedTest
    @EnumSource(Upload.Form.class)
    void objectThatIsReplacedAtOnce_isNotReportedAsOurs(Upload.Form form) throws Exception {
        CountDownLatch replaced = new CountDownLatch(1);
        scripted.server.play(S3Fault.on(S3Operation.HEAD_OBJECT).waitsFor(replaced));
        CompletableFuture<PutOutcome> put = put(form, 1).toFuture();
        await(() -> !scripted.server.requests(S3Operation.HEAD_OBJECT).isEmpty());

        scripted.server.plant(KEY, new byte[] {2});
        replaced.countDown();

        assertThat(put.get()).isEqualTo(PutOutcome.PRESENT);
        assertThat(scripted.server.requests(S3Operation.ABORT_MULTIPART_UPLOAD)).isEmpty();
    }

    /** Ceph would delete the parts of the object. */
    @Test
    void refusedLookAfterTheWrite_abortsNoUpload() {
        scripted.server.play(S3Fault.on(S3Operation.HEAD_OBJECT).answers(403, "AccessDenied"));

        assertThatThrownBy(() -> put(Upload.Form.IN_PARTS, 1).block(PATIENCE)).isInstanceOf(StoreUnavailable.class);

        assertThat(scripted.server.requests(S3Operation.ABORT_MULTIPART_UPLOAD)).isEmpty();
    }

    @Test
    void completionWithAnEmptyETag_asCeph16SendsIt_hasMadeTheObject() {
        scripted.server.play(
                S3Fault.on(S3Operation.COMPLETE_MULTIPART_UPLOAD)
                        .answersBody(
                                200,
                                "<CompleteMultipartUploadResult><Location>http://ceph/bucket/" + KEY
                                        + "</Location><Bucket>bucket</Bucket><Key>" + KEY
                                        + "</Key><ETag></ETag></CompleteMultipartUploadResult>"),
                S3Fault.on(S3Operation.HEAD_OBJECT)
                        .answers(
                                200,
                                "OK",
                                Map.of("ETag", "\"0-1\"", "Last-Modified", "Fri, 27 Nov 2026 12:00:00 GMT")));

        assertThat(put(Upload.Form.IN_PARTS, 1).block(PATIENCE)).isEqualTo(PutOutcome.CREATED);
    }

    /** Backblaze B2 answers so. */
    @ParameterizedTest
    @EnumSource(Upload.Form.class)
    void conditionThatTheStoreRefuses_isSentOnlyOnce(Upload.Form form) {
        scripted.server.play(WRITES.nth(1).answers(501, "NotImplemented"));

        assertThat(put(form, 1).block(PATIENCE)).isEqualTo(PutOutcome.CREATED);
        store.delete(NAME).block(PATIENCE);
        assertThat(put(form, 2).block(PATIENCE)).isEqualTo(PutOutcome.CREATED);

        assertThat(writes())
                .extracting(request -> request.header("if-none-match"))
                .containsExactly("*", "", "");
    }

    @Test
    void storeThatRefusesTheCondition_isNeverWrittenWithoutItUnasked() {
        try (Scripted plain = new Scripted(
                WriteOptions.PLAIN, S3Fault.on(S3Operation.PUT_OBJECT).answers(501, "NotImplemented"))) {
            assertThatThrownBy(() -> plain.store().tried(NAME, "the advice").block(PATIENCE))
                    .isInstanceOfSatisfying(
                            StoreUnsuitable.class,
                            refusal ->
                                    assertThat(refusal.lacksConditionalWrites()).isTrue())
                    .hasMessageMatching(".* refuses a conditional write: 501 NotImplemented.*\nHINT: the advice");
            assertThat(plain.server.requests(S3Operation.PUT_OBJECT))
                    .allMatch(request -> request.header("if-none-match").equals("*"));
        }
    }

    @Test
    void storeThatDoesNotListTheClaim_isNotWritten() {
        scripted.server.play(S3Fault.on(S3Operation.LIST_OBJECTS_V2)
                .answersBody(200, "<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>"));

        assertThatThrownBy(() -> put(Upload.Form.WHOLE_IF_SHORT, 1).block(PATIENCE))
                .hasMessageContaining("is not listed");

        assertThat(scripted.server.keys()).isEmpty();
    }

    private Mono<PutOutcome> put(Upload.Form form, int content) {
        ObjectBody body = ObjectBody.of(new byte[] {(byte) content});
        return form == Upload.Form.IN_PARTS ? store.putInPartsIfAbsent(NAME, body) : store.putIfAbsent(NAME, body);
    }

    private List<S3Request> writes() {
        return scripted.server.requests().stream()
                .filter(request ->
                        request.key().equals(KEY) && WRITES.operations().contains(request.operation()))
                .toList();
    }

    private void awaitAWrite() {
        await(() -> !writes().isEmpty());
    }

    private static void await(BooleanSupplier condition) {
        var unused = Flux.interval(Duration.ofMillis(10))
                .onBackpressureDrop()
                .publishOn(Schedulers.boundedElastic())
                .filter(tick -> condition.getAsBoolean())
                .blockFirst(PATIENCE);
    }

    /** Backblaze B2 may go on listing a file that was hidden in the second of its upload, and some keys may not delete. */
    @ParameterizedTest
    @CsvSource({"204, NoContent", "403, AccessDenied"})
    void claimsThatStay_blockNeitherTheNextTry_norTheNextProcess(int status, String code) {
        S3Fault.Requests deletes = S3Fault.on(S3Operation.DELETE_OBJECT);
        scripted.server.play(
                status == 204 ? deletes.answersBody(status, "") : deletes.answers(status, code),
                WRITES.untilAfter(2).answers(503, "ServiceUnavailable"));

        for (int tries = 0; tries < 2; tries++) {
            assertThatThrownBy(() -> put(Upload.Form.WHOLE_IF_SHORT, 1).block(PATIENCE))
                    .hasMessageContaining("503");
        }

        assertThat(scripted.store()
                        .putIfAbsent(NAME, ObjectBody.of(new byte[] {1}))
                        .block(PATIENCE))
                .isEqualTo(PutOutcome.CREATED);
    }

    @Test
    void claimThatAnOutageHasLeft_doesNotBlockItsWriter() {
        scripted.server.play(
                S3Fault.on(S3Operation.DELETE_OBJECT).nth(1).answers(503, "ServiceUnavailable"),
                S3Fault.on(S3Operation.PUT_OBJECT).keyHolds(".ended").answers(503, "ServiceUnavailable"),
                WRITES.nth(1).answers(503, "ServiceUnavailable"));
        assertThatThrownBy(() -> put(Upload.Form.WHOLE_IF_SHORT, 1).block(PATIENCE))
                .hasMessageContaining("503");

        assertThat(put(Upload.Form.WHOLE_IF_SHORT, 1).block(PATIENCE)).isEqualTo(PutOutcome.CREATED);
    }
}
