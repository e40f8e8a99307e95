package io.tidemark.pipeline.cli.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.keyset.CheckValue;
import io.tidemark.pipeline.keys.tde.PrincipalKeyUse;
import io.tidemark.pipeline.repository.json.Json;
import org.junit.jupiter.api.Test;

final class AuditReportTest {
    @Test
    void principalKey_hasItsFieldsInOrder_andLeavesOutWhatIsNotKnown() {
        assertThat(json(new PrincipalKeyUse("kms", "kmip", "a<b", "17", new CheckValue("0123456789"))))
                .isEqualTo(
                        "{\"provider\":\"kms\",\"type\":\"kmip\",\"key\":\"a<b\",\"id\":\"17\",\"check\":\"0123456789\"}");
        assertThat(json(new PrincipalKeyUse("1", "", "a", null, null)))
                .isEqualTo("{\"provider\":\"1\",\"type\":\"\",\"key\":\"a\"}");
    }

    private static String json(PrincipalKeyUse key) {
        return Json.of(AuditReport.OfKey.of(key));
    }
}
