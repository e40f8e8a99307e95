package io.tidemark.pipeline.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SynchronousStandbysTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', emptyValue = "", textBlock = """
            ''                          | false | false
            tidemark                    | true  | true
            "TideMark"                  | true  | true
            db2                         | false | false
            tidemark, db2               | true  | false
            *                           | true  | false
            FIRST 2 (db2, tidemark)     | true  | true
            2("a, b",tidemark)          | true  | true
            any 1 (db2, tidemark)       | true  | false
            ANY 2 (*, tidemark)         | true  | false
            FIRST 2 (a, b, tidemark)    | true  | false
            "tidemark, db2"             | false | false
            """)
    void receiver_isDemandedOnlyIfNoOtherStandbyCanConfirmInItsPlace(
            String setting, boolean isIncluded, boolean isDemanded) {
        SynchronousStandbys standbys = SynchronousStandbys.parse(setting);

        assertThat(standbys.includes("tidemark")).isEqualTo(isIncluded);
        assertThat(standbys.demands("tidemark")).isEqualTo(isDemanded);
    }
}
