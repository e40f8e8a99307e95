package io.tidemark.sinks.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.Unpooled;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.LifecycleRule;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.StoreException;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.StoreUnsuitable;
import io.tidemark.sinks.testing.s3.S3Fault;
import io.tidemark.sinks.testing.s3.S3Operation;
import io.tidemark.sinks.testing.s3.S3Request;
import io.tidemark.sinks.upload.PartPlan;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Tests the less obvious answers that Amazon S3, Ceph and MinIO give according to their documentation. */
@Tag("slow")
final class OtherStoresTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final ObjectName NAME = ObjectName.of("1/wal/00000001/a");
    private static final String KEY = "p/prod/1/wal/00000001/a";
    private static final byte[] SMALL = "sealed".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] LONG = new byte[Scripted.PART + 1];
    private static final WriteOptions LOCKING = new WriteOptions(
            null,
            null,
            new WriteOptions.Lock(WriteOptions.Lock.Mode.GOVERNANCE, Duration.ofDays(30)),
            WriteOptions.Checksum.CRC32C,
            WriteOptions.Condition.IF_NONE_MATCH);

    private Scripted scripted;

    private S3Store playing(S3Fault... faults) {
        return playing(WriteOptions.PLAIN, faults);
    }

    private S3Store playing(WriteOptions write, S3Fault... faults) {
        scripted = new Scripted(write, faults);
        return scripted.store();
    }

    @AfterEach
    void strike() {
        scripted.close();
        assertThat(scripted.memory.free()).isEqualTo(PartPlan.GREATEST_PART);
    }

    @ParameterizedTest
    @CsvSource({
        "Invalid signature, the same key",
        "No such key: GK01, the same key",
        "Operation is not allowed for this key., s3:PutObject on"
    })
    void garageDeniesAccessAlsoForAWrongKey_andTheHintTellsWhich(String message, String hint) {
        S3Store store = playing(S3Fault.any()
                .answersBody(
                        403, "<Error><Code>AccessDenied</Code><Message>Forbidden: " + message + "</Message></Error>"));

        assertThatThrownBy(() -> store.putIfAbsent(NAME, ObjectBody.of(SMALL)).block(PATIENCE))
                .isInstanceOf(AccessRefused.class)
                .hasMessageContaining(hint);
    }

    // Locks.

    @Test
    void aRefusedPutWithALock_namesTheRightThatTheLockNeeds() {
        S3Store locking = playing(
                LOCKING,
                S3Fault.on(S3Operation.PUT_OBJECT, S3Operation.CREATE_MULTIPART_UPLOAD)
                        .answers(403, "AccessDenied"));

        for (byte[] content : new byte[][] {SMALL, LONG}) {
            assertThat(failure(put(locking, content)))
                    .isInstanceOf(AccessRefused.class)
                    .hasMessageContainingAll("s3:PutObject on s3://bucket/" + KEY, "s3:PutObjectRetention")
                    .message()
                    .doesNotContain("s3:ListBucket");
        }
    }

    @Test
    void aRefusedPutWithoutALock_doesNotSpeakOfLocks() {
        S3Store store = playing(S3Fault.on(S3Operation.PUT_OBJECT).answers(403, "AccessDenied"));

        assertThat(failure(put(store, SMALL))).message().doesNotContain("Retention");
    }

    /** MinIO before 2025 answers "MissingContentMD5" to any other checksum. */
    @Test
    void aLongerLock_isAskedForWithContentMd5() throws NoSuchAlgorithmException {
        S3Store store = playing(LOCKING);
        assertThat(put(store, SMALL).block(PATIENCE)).isEqualTo(PutOutcome.CREATED);

        store.retain(NAME, Scripted.NOW.plus(Duration.ofDays(40))).block(PATIENCE);

        assertThat(scripted.server.requests(S3Operation.PUT_OBJECT_RETENTION))
                .singleElement()
                .satisfies(request -> assertThat(Base64.getDecoder().decode(request.header("content-md5")))
                        .hasSize(MessageDigest.getInstance("MD5").getDigestLength()));
        assertThat(scripted.server.requests(S3Operation.PUT_OBJECT))
                .allSatisfy(request -> assertThat(request.headers()).doesNotContainKey("content-md5"));
    }

    // Errors that come from the configuration of the bucket.

    @ParameterizedTest
    @CsvSource({
        "InvalidRequest, Bucket is missing Object Lock Configuration, object-lock.retention",
        "InvalidRequest, Bucket is missing ObjectLockConfiguration, object-lock.retention",
        "InvalidRequest, Content-MD5 OR x-amz-checksum- HTTP header is required for Put Object requests with Object Lock"
                + " parameters, s3.checksum: crc32c",
        "MissingContentMD5, Missing required header for this request: Content-Md5., s3.checksum: crc32c",
        "InvalidStorageClass, The storage class you specified is not valid, s3.storage-class",
        "KMS.DisabledException, The key is disabled, s3.kms-key",
    })
    void aRejectedRequest_namesTheSetting_andIsNotTriedForMinutes(String code, String message, String setting) {
        S3Store store = playing(S3Fault.on(S3Operation.PUT_OBJECT)
                .answersBody(400, "<Error><Code>" + code + "</Code><Message>" + message + "</Message></Error>"));

        assertThat(failure(put(store, SMALL)))
                .isInstanceOf(StoreUnsuitable.class)
                .hasMessageContaining(setting);
    }

    @Test
    void aNewBucketThatIsNotKnownEverywhere_isAwayForATime_andOneOfAnotherRegionForGood() {
        S3Store store = playing(S3Fault.on(S3Operation.PUT_OBJECT).answers(307, "TemporaryRedirect"));
        assertThat(failure(put(store, SMALL)))
                .isInstanceOf(StoreUnavailable.class)
                .hasMessageContaining("made just now");

        scripted.server.play(S3Fault.on(S3Operation.PUT_OBJECT)
                .answers(307, "TemporaryRedirect", Map.of("x-amz-bucket-region", "us-west-2")));
        assertThat(failure(put(store, SMALL)))
                .isInstanceOf(StoreUnsuitable.class)
                .hasMessageContaining("us-west-2, but the configured region is eu-west-3");
    }

    @Test
    void aTemporaryKeyWithoutItsToken_isSaidToNeedOne() {
        S3Store store = playing(S3Fault.on(S3Operation.PUT_OBJECT).answers(403, "InvalidAccessKeyId"));
        scripted.keys.set(new S3Credentials.KeyPair("ASIATEMPORARY", "secret"));

        assertThat(failure(put(store, SMALL)))
                .isInstanceOf(AccessRefused.class)
                .hasMessageContainingAll("temporary", "session token", "AWS_SESSION_TOKEN");
    }

    // Conflicts.

    /**
     * The trial puts six short objects at once, then three in parts. Every writer is told once to try again, and so are the
     * later puts.
     */
    @Test
    void aTrialWhereEveryWriterMeetsAConflict_triesAgain() {
        S3Store store = playing(
                S3Fault.on(S3Operation.PUT_OBJECT).untilAfter(6).answers(409, "ConditionalRequestConflict"),
                S3Fault.on(S3Operation.PUT_OBJECT).nth(13).answers(409, "OperationAborted"),
                S3Fault.on(S3Operation.COMPLETE_MULTIPART_UPLOAD).untilAfter(3).answersOkWith("OperationAborted"));

        assertThat(store.tried(ObjectName.of("index/check/trial"), "set s3.single-writer")
                        .block(PATIENCE))
                .isSameAs(store);
        assertThat(scripted.server.keys()).isEmpty();
        assertThat(scripted.server.uploads()).isEmpty();
    }

    // Completing uploads in parts.

    @Test
    void aFailedConditionInA200_meansThatTheNameIsTaken() {
        S3Store store =
                playing(S3Fault.on(S3Operation.COMPLETE_MULTIPART_UPLOAD).answersOkWith("PreconditionFailed"));

        assertThat(put(store, LONG).block(PATIENCE)).isEqualTo(PutOutcome.PRESENT);
        assertThat(scripted.server.uploads()).isEmpty();
    }

    @Test
    void aConflictInA200_mayPass() {
        S3Store store = playing(
                S3Fault.on(S3Operation.COMPLETE_MULTIPART_UPLOAD).nth(1).answersOkWith("ConditionalRequestConflict"));

        assertThat(failure(put(store, LONG)).isTransient()).isTrue();
        assertThat(scripted.server.uploads()).isEmpty();
        assertThat(put(store, LONG).block(PATIENCE)).isEqualTo(PutOutcome.CREATED);
    }

    /** On Ceph, an abort would delete the parts of an object that the completion has made or is still making. */
    @Test
    void anUploadWhoseCompletionGotNoAnswer_isNotAborted() {
        S3Store store =
                playing(S3Fault.on(S3Operation.COMPLETE_MULTIPART_UPLOAD).nth(1).losesTheAnswer());

        assertThat(failure(put(store, LONG))).isInstanceOf(StoreUnavailable.class);

        assertThat(scripted.server.requests(S3Operation.ABORT_MULTIPART_UPLOAD)).isEmpty();
        assertThat(scripted.server.content(KEY)).isEqualTo(LONG);
    }

    @Test
    void anUploadWhoseCompletionOnlyAProxyAnswered_isLeftForRepair() {
        S3Store store = playing(S3Fault.on(S3Operation.COMPLETE_MULTIPART_UPLOAD)
                .nth(1)
                .answersBody(504, "<html>Gateway Timeout</html>"));

        assertThat(failure(put(store, LONG))).isInstanceOf(StoreUnavailable.class);

        assertThat(scripted.server.requests(S3Operation.ABORT_MULTIPART_UPLOAD)).isEmpty();
        assertThat(store.leftovers().collectList().block(PATIENCE)).hasSize(1);
    }

    /** Some stores still list an upload after its object was made. Aborting it would delete the parts of the object. */
    @Test
    void anUnfinishedUploadAsLongAsTheObjectOfItsName_isNoLeftover() {
        S3Store store = playing(S3Fault.on(S3Operation.COMPLETE_MULTIPART_UPLOAD)
                .nth(1)
                .answersBody(504, "<html>Gateway Timeout</html>"));
        assertThat(failure(put(store, LONG))).isInstanceOf(StoreUnavailable.class);
        assertThat(store.leftovers().collectList().block(PATIENCE)).hasSize(1);

        assertThat(put(store, LONG).block(PATIENCE)).isEqualTo(PutOutcome.CREATED);
        assertThat(store.leftovers().collectList().block(PATIENCE)).isEmpty();

        store.delete(NAME).block(PATIENCE);
        assertThat(put(store, SMALL).block(PATIENCE)).isEqualTo(PutOutcome.CREATED);
        assertThat(store.leftovers().collectList().block(PATIENCE)).hasSize(1);
    }

    @Test
    void anUploadWhoseCompletionFailed_isAbortedAfterALook() {
        S3Store store =
                playing(S3Fault.on(S3Operation.COMPLETE_MULTIPART_UPLOAD).nth(1).answers(500, "InternalError"));

        assertThat(failure(put(store, LONG))).isInstanceOf(StoreUnavailable.class);

        assertThat(scripted.server.requests())
                .extracting(S3Request::operation)
                .containsSubsequence(
                        S3Operation.COMPLETE_MULTIPART_UPLOAD,
                        S3Operation.HEAD_OBJECT,
                        S3Operation.ABORT_MULTIPART_UPLOAD);
        assertThat(scripted.server.uploads()).isEmpty();
    }

    // Missing objects.

    @Test
    void ifAbsentKeysAreForbidden_theListingShowsThatTheyAreAbsent() {
        S3Store store = playing(
                S3Fault.on(S3Operation.GET_OBJECT, S3Operation.HEAD_OBJECT).hidesAbsence());
        scripted.server.plant(KEY + "b", SMALL);

        assertThat(failure(store.get(NAME))).isInstanceOf(ObjectMissing.class).hasCauseInstanceOf(AccessRefused.class);
        assertThat(store.stat(NAME).blockOptional(PATIENCE)).isEmpty();
    }

    @Test
    void aForbiddenKeyThatIsListed_isForbidden() {
        S3Store store = playing(
                S3Fault.on(S3Operation.GET_OBJECT, S3Operation.HEAD_OBJECT).answers(403, "AccessDenied"));
        scripted.server.plant(KEY, SMALL);

        assertThat(failure(store.get(NAME))).isInstanceOf(AccessRefused.class);
        assertThat(failure(store.stat(NAME).flux())).isInstanceOf(AccessRefused.class);
    }

    // Archive tiers.

    @Test
    void anObjectInAnArchiveTier_comesWithTheCommandThatBringsItBack() {
        S3Store store = playing(S3Fault.on(S3Operation.GET_OBJECT).answersBody(403, """
                <Error><Code>InvalidObjectState</Code><Message>The operation is not valid for the object's access tier</Message>
                <StorageClass>INTELLIGENT_TIERING</StorageClass><AccessTier>ARCHIVE_ACCESS</AccessTier></Error>"""));
        scripted.server.plant(KEY, SMALL);

        assertThat(failure(store.get(NAME)))
                .isInstanceOf(AccessRefused.class)
                .hasMessageContainingAll(
                        "Intelligent-Tiering",
                        "aws s3api restore-object --bucket bucket --key '" + KEY + "' --restore-request '{}'");
    }

    @Test
    void archiveTiers_areAmongTheRulesOfTheBucket() {
        S3Store store = playing(
                new WriteOptions(
                        "INTELLIGENT_TIERING",
                        null,
                        null,
                        WriteOptions.Checksum.CRC32C,
                        WriteOptions.Condition.IF_NONE_MATCH),
                S3Fault.on(S3Operation.LIST_BUCKET_INTELLIGENT_TIERING_CONFIGURATIONS)
                        .answersBody(200, """
                <ListBucketIntelligentTieringConfigurationsResult><IsTruncated>false</IsTruncated>
                <IntelligentTieringConfiguration><Id>cheap</Id><Filter><Prefix>p/</Prefix></Filter><Status>Enabled</Status>
                <Tiering><Days>180</Days><AccessTier>DEEP_ARCHIVE_ACCESS</AccessTier></Tiering>
                <Tiering><Days>90</Days><AccessTier>ARCHIVE_ACCESS</AccessTier></Tiering></IntelligentTieringConfiguration>
                <IntelligentTieringConfiguration><Id>others</Id><Filter><Prefix>q/</Prefix></Filter><Status>Enabled</Status>
                <Tiering><Days>90</Days><AccessTier>ARCHIVE_ACCESS</AccessTier></Tiering></IntelligentTieringConfiguration>
                </ListBucketIntelligentTieringConfigurationsResult>"""));

        assertThat(store.lifecycle().collectList().block(PATIENCE))
                .containsExactly(
                        new LifecycleRule("cheap", LifecycleRule.Effect.ARCHIVED_IF_UNREAD, "", Duration.ofDays(90)));
    }

    // Listings.

    @Test
    void ifUploadsAreListedOnlyByKey_theyAreFoundByTheirKey() {
        S3Store store = playing(
                S3Fault.on(S3Operation.COMPLETE_MULTIPART_UPLOAD).answersBody(504, "<html>Gateway Timeout</html>"),
                S3Fault.on(S3Operation.LIST_MULTIPART_UPLOADS).takesThePrefixForAKey());
        assertThat(failure(put(store, LONG))).isInstanceOf(StoreUnavailable.class);

        assertThat(store.leftovers().collectList().block(PATIENCE)).isEmpty();
        assertThat(store.leftovers(NAME).flatMap(store::discard).then().block(PATIENCE))
                .isNull();

        assertThat(scripted.server.uploads()).isEmpty();
    }

    /** In the order of Java's strings, the second key would come before the first. */
    @Test
    void aListing_isInTheOrderOfUtf8() {
        S3Store store = playing();
        scripted.server.plant("p/prod/\uffe5 notes", SMALL);
        scripted.server.plant("p/prod/\ud83d\ude00 notes", SMALL);
        scripted.server.plant(KEY, SMALL);

        assertThat(store.list("").collectList().block(PATIENCE))
                .singleElement()
                .satisfies(object -> assertThat(object.name()).isEqualTo(NAME));
    }

    private static Mono<PutOutcome> put(S3Store store, byte[] content) {
        return store.putIfAbsent(NAME, ObjectBody.of(() -> Flux.just(Unpooled.wrappedBuffer(content))));
    }

    private static StoreException failure(Mono<PutOutcome> put) {
        return failure(put.flux());
    }

    private static StoreException failure(Flux<?> work) {
        return Objects.requireNonNull(work.then(Mono.<StoreException>empty())
                .onErrorResume(StoreException.class, Mono::just)
                .onErrorResume(gaveUp -> Mono.just((StoreException) Objects.requireNonNull(gaveUp.getCause())))
                .block(PATIENCE));
    }
}
