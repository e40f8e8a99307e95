package io.tidemark.pipeline.base.hint;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class OwnCommandTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            restore --in-place --dry-run          | --backup | B     | tidemark restore --in-place --dry-run --backup B
            restore --backup A --to x             | --backup | B     | tidemark restore --to x --backup B
            restore --backup=A --to x;y           | --backup | B     | tidemark restore --to 'x;y' --backup B
            --set a=1 restore --set=b=2           | --set    | b=3   | tidemark --set a=1 restore --set b=3
            restore --key db=p:k --key p:k        | --key    | q:new | tidemark restore --key db=p:k --key q:new
            restore --yes --to x                  | --yes    |       | tidemark restore --to x --yes
            restore --set connection=password=abc | --backup | B     | add --backup B
            restore --primary pass%77ord=abc      | --backup | B     | add --backup B
            rehearse --server-setting a.token=abc | --backup | B     | add --backup B
            restore --principal-key=ring:new      | --yes    |       | tidemark restore --principal-key=ring:new --yes
            restore --set keys.recovery-key=/k    | --yes    |       | tidemark restore --set keys.recovery-key=/k --yes
            restore --set=s3.secret-key=env:KEY   | --yes    |       | tidemark restore --set=s3.secret-key=env:KEY --yes
            """)
    void offer_changesOnlyItsOption(String typed, String option, String value, String offered) {
        assertThat(new OwnCommand(List.of(typed.split(" ", -1))).offer(List.of(new OwnCommand.Option(option, value))))
                .isEqualTo(offered);
    }

    @Test
    void withoutValuesOf_removesEachUseOfTheOptions_inBothSpellings() {
        OwnCommand typed = new OwnCommand(
                List.of("extract", "--table", "a", "--yes", "--table=b=c", "--out", "x", "--time", "now"));

        assertThat(typed.withoutValuesOf("--table", "--out").words())
                .containsExactly("extract", "--yes", "--time", "now");
    }
}
