package io.tidemark.sinks.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.StoreUnsuitable;
import io.tidemark.sinks.testing.s3.S3Fault;
import io.tidemark.sinks.testing.s3.ScriptedS3;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Flux;
import reactor.test.StepVerifier;

/** The SDK reads the property {@code aws.region} as it reads {@code AWS_REGION}. */
final class SigningRegionTest {

    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final String VARIABLE = "aws.region";
    private static final ObjectName NAME = ObjectName.of("a");
    private static final S3Fault GARAGE = S3Fault.any()
            .demandsRegion(
                    "garage",
                    400,
                    "AuthorizationHeaderMalformed",
                    "<Message>unexpected scope: 20261127/us-east-1/s3/aws4_request</Message><Region>garage</Region>");

    private Scripted scripted;

    private S3Store playing(@Nullable String configured, S3Fault... faults) {
        scripted = new Scripted(
                WriteOptions.PLAIN,
                S3Settings.Payer.OWNER,
                ScriptedS3.BUCKET,
                ScriptedS3::endpoint,
                configured,
                faults);
        return scripted.store();
    }

    @AfterEach
    void strike() {
        System.clearProperty(VARIABLE);
        scripted.close();
    }

    @ParameterizedTest
    @CsvSource({"400, AuthorizationHeaderMalformed", "403, SignatureDoesNotMatch"})
    void regionOfTheEnvironment_isUsedIfTheStoreRefusesTheUsualOne(int status, String code) {
        System.setProperty(VARIABLE, "fr-par");
        S3Store store = playing(null, S3Fault.any().demandsRegion("fr-par", status, code, ""));

        assertThat(put(store)).isEqualTo(PutOutcome.CREATED);
        assertThat(put(store)).isEqualTo(PutOutcome.PRESENT);

        assertThat(scripted.server.requests()).hasSize(3);
    }

    @Test
    void strayRegionOfTheEnvironment_changesNothing() {
        System.setProperty(VARIABLE, "eu-west-3");
        S3Store store =
                playing(null, S3Fault.any().demandsRegion("us-east-1", 400, "AuthorizationHeaderMalformed", ""));

        assertThat(put(store)).isEqualTo(PutOutcome.CREATED);

        assertThat(scripted.server.requests()).hasSize(1);
    }

    @Test
    void strayRegion_isNotKeptAfterARefusalWithAnotherCause() {
        System.setProperty(VARIABLE, "eu-west-3");
        S3Store store = playing(null, S3Fault.any().answers(403, "SignatureDoesNotMatch"));
        assertThatThrownBy(() -> put(store)).isInstanceOf(AccessRefused.class);
        scripted.server.play();
        scripted.server.forgetRequests();

        assertThat(put(store)).isEqualTo(PutOutcome.CREATED);

        assertThat(scripted.server.requests().get(0).header("authorization")).contains("/us-east-1/");
    }

    @Test
    void regionThatTheStoreNames_isUsed_alsoByManyHeadsAtOnce() {
        S3Store store = playing(null, GARAGE);
        scripted.server.plant("p/prod/a", new byte[1]);

        assertThat(Flux.range(0, 8).flatMap(any -> store.stat(NAME)).count().block(PATIENCE))
                .isEqualTo(8);
    }

    @Test
    void regionThatTheStoreNames_isUsedByAFirstGet() {
        S3Store store = playing(null, GARAGE);

        StepVerifier.create(store.get(NAME)).expectError(ObjectMissing.class).verify(PATIENCE);
    }

    @Test
    void configuredRegion_stays_andTheHintNamesTheRightOne() {
        S3Store store = playing("eu-west-3", GARAGE);

        assertThatThrownBy(() -> put(store))
                .isInstanceOf(StoreUnsuitable.class)
                .hasMessageContaining("the bucket is in region garage, but the configured region is eu-west-3");
    }

    @Test
    void storeThatNamesNoRegion_leadsToTheSetting() {
        S3Store store = playing(null, S3Fault.any().answers(400, "AuthorizationHeaderMalformed"));

        assertThatThrownBy(() -> put(store))
                .hasMessageContaining("s3.region")
                .hasMessageContaining("--region")
                .message()
                .doesNotContain("unknown");
    }

    private static @Nullable PutOutcome put(S3Store store) {
        return store.putIfAbsent(NAME, ObjectBody.of(new byte[1])).block(PATIENCE);
    }
}
