package io.tidemark.pipeline.check.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.check.Probing;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.pipeline.maintenance.init.RepositoryFixture;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ForwardingStore;
import io.tidemark.sinks.LifecycleRule;
import io.tidemark.sinks.LifecycleRule.Effect;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;

final class LifecycleProbeTest {
    private final RepositoryFixture fixture = new RepositoryFixture();

    private List<Finding> findings(Flux<LifecycleRule> rules) {
        return Probing.findings(
                "lifecycle", new LifecycleProbe(Checked.inBucket(fixture, new Ruled(fixture, rules), null)));
    }

    @Test
    void aRuleThatDeletes_isAWarningThatNamesIt() {
        Flux<LifecycleRule> rules = Flux.just(new LifecycleRule("tidy up", Effect.DELETED, "", Duration.ofDays(30)));

        assertThat(findings(rules)).singleElement().satisfies(finding -> {
            assertThat(finding.verdict()).isEqualTo(Verdict.WARN);
            assertThat(finding.text()).contains("\"tidy up\" deletes objects after 30 days");
        });
    }

    @Test
    void aRuleThatArchives_isAWarningThatSaysWhatARestoreWouldMeet() {
        Flux<LifecycleRule> rules = Flux.just(new LifecycleRule("", Effect.ARCHIVED, "1/wal/", null));

        assertThat(findings(rules)).singleElement().satisfies(finding -> {
            assertThat(finding.verdict()).isEqualTo(Verdict.WARN);
            assertThat(finding.text()).contains("a lifecycle rule for 1/wal/", "at a date", "thawed");
            assertThat(finding.hint()).contains("GLACIER_IR");
        });
    }

    @Test
    void archiveTiersForUnreadObjects_areAWarningWithTheCommandThatRemovesThem() {
        Flux<LifecycleRule> rules =
                Flux.just(new LifecycleRule("cheap", Effect.ARCHIVED_IF_UNREAD, "", Duration.ofDays(90)));

        assertThat(findings(rules)).singleElement().satisfies(finding -> {
            assertThat(finding.verdict()).isEqualTo(Verdict.WARN);
            assertThat(finding.text()).contains("Intelligent-Tiering configuration \"cheap\"", "after 90 days");
            assertThat(finding.hint()).contains("delete-bucket-intelligent-tiering-configuration --id 'cheap'");
        });
    }

    @Test
    void rulesForObjectsThatCanBeMadeAgain_areOk() {
        Flux<LifecycleRule> rules =
                Flux.just(new LifecycleRule("checks", Effect.DELETED, "index/check/", Duration.ofDays(1)));

        assertThat(findings(rules))
                .singleElement()
                .satisfies(finding -> assertThat(finding.verdict()).isEqualTo(Verdict.OK));
    }

    @Test
    void rulesThatCannotBeRead_areReportedAsUnknown() {
        Flux<LifecycleRule> refused =
                Flux.error(new AccessRefused("GetLifecycleConfiguration s3://b: 403 AccessDenied", null));

        assertThat(findings(refused)).singleElement().satisfies(finding -> {
            assertThat(finding.verdict()).isEqualTo(Verdict.SKIPPED);
            assertThat(finding.text()).contains("not known", "AccessDenied");
            assertThat(finding.hint()).contains("s3:GetLifecycleConfiguration");
        });
    }

    @Test
    void aDirectory_hasNoRules() {
        assertThat(Probing.findings("lifecycle", new LifecycleProbe(Checked.of(fixture))))
                .isEmpty();
    }

    /** A store with lifecycle rules. */
    private static final class Ruled extends ForwardingStore {
        private final Flux<LifecycleRule> rules;

        Ruled(RepositoryFixture fixture, Flux<LifecycleRule> rules) {
            super(fixture.store);
            this.rules = rules;
        }

        @Override
        public Flux<LifecycleRule> lifecycle() {
            return rules;
        }
    }
}
