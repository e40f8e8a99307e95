package io.tidemark.pipeline.check.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.tidemark.pipeline.check.Probing;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.pipeline.maintenance.init.RepositoryFixture;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ForwardingStore;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import java.net.URI;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

final class AbsenceProbeTest {
    private static final URI CEPH = URI.create("https://ceph.example.com");

    private final RepositoryFixture fixture = new RepositoryFixture();

    private Finding finding(@Nullable URI endpoint, UnaryOperator<Throwable> answer) {
        List<Finding> found = Probing.findings(
                "absence",
                new AbsenceProbe(
                        Mono.just(RepositoryFixture.SYSTEM),
                        Checked.inBucket(fixture, new Answering(fixture, answer), endpoint)));
        assertThat(found).hasSize(1);
        return found.get(0);
    }

    private static AccessRefused refused(Throwable missing) {
        return new AccessRefused("GetObject s3://b/prod/x: 403 AccessDenied\nHINT: none", missing);
    }

    @Test
    void storeThatReportsAbsence_isOk() {
        assertThat(finding(null, missing -> missing).verdict()).isEqualTo(Verdict.OK);
    }

    @Test
    void storeThatReportsAbsenceOnlyByAListing_isOk_andTheReportSaysSo() {
        Finding finding = finding(CEPH, missing -> new ObjectMissing("no such object", refused(missing)));

        assertThat(finding.verdict()).isEqualTo(Verdict.OK);
        assertThat(finding.text()).contains("by a listing", "access denied");
    }

    @Test
    void storeThatDeniesAccessToAbsentSegments_isAFailureWithThePermissionToGrant() {
        Finding amazon = finding(null, AbsenceProbeTest::refused);
        Finding ceph = finding(CEPH, AbsenceProbeTest::refused);

        assertThat(amazon.verdict()).isEqualTo(Verdict.FAIL);
        assertThat(amazon.text())
                .contains("a recovery would wait there forever", RepositoryFixture.SYSTEM + "/wal/FFFFFFFF/");
        assertThat(amazon.hint()).contains("s3:ListBucket on arn:aws:s3:::b", "deploy/policies/restore.json");
        assertThat(ceph.hint()).contains("s3:ListBucket on arn:aws:s3:::b", "Ceph", "s3:prefix");
    }

    @Test
    void aDirectory_isNotAsked() {
        assertThat(Probing.findings("absence", new AbsenceProbe(Mono.empty(), Checked.of(fixture))))
                .isEmpty();
    }

    /** A store that reports a missing object with another error. */
    private static final class Answering extends ForwardingStore {
        private final UnaryOperator<Throwable> answer;

        Answering(RepositoryFixture fixture, UnaryOperator<Throwable> answer) {
            super(fixture.store);
            this.answer = answer;
        }

        @Override
        public Flux<ByteBuf> get(ObjectName name) {
            return name.value().contains("/wal/")
                    ? super.get(name).onErrorMap(ObjectMissing.class, answer::apply)
                    : super.get(name);
        }
    }
}
