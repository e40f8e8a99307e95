package io.tidemark.sinks.s3;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class SdkWordsTest {
    @Test
    void aRefusalOfTheTokenService_keepsOnlyItsReason() {
        assertThat(SdkWords.of(
                        "Not authorized (Service: Sts, Status Code: 403, Request ID: 1f-2e) (SDK Attempt Count: 1)"))
                .isEqualTo("Not authorized");
    }

    @Test
    void diagnosticsAlone_becomeASentence() {
        assertThat(SdkWords.of("(Service: S3, Status Code: 503, Request ID: null)"))
                .isEqualTo("no reason was given");
    }
}
