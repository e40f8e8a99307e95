package io.tidemark.pipeline.keys.kmip;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.kmip.KmipException.Attempt;
import io.tidemark.kmip.KmipException.TlsRefused;
import io.tidemark.kmip.KmipException.TlsRefused.Check;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class KmipFailureTest {
    private static Reason reason(Check check) {
        return KmipFailure.reason(new TlsRefused(new Attempt("Get", "kms:5696"), check, "no", "look", null));
    }

    @Test
    void aConnectionThatEndsBeforeTheFirstAnswer_meansUnreachable_notDenied() {
        assertThat(reason(Check.CLIENT_SUSPECTED)).isEqualTo(Reason.UNREACHABLE);
    }

    @ParameterizedTest
    @EnumSource(Check.class)
    void aRefusedCertificate_meansDeniedIfItIsOurs_andUntrustedOtherwise(Check check) {
        assertThat(reason(check))
                .isEqualTo(
                        check == Check.CLIENT_SUSPECTED
                                ? Reason.UNREACHABLE
                                : check.name().startsWith("CLIENT") ? Reason.DENIED : Reason.UNTRUSTED);
    }
}
