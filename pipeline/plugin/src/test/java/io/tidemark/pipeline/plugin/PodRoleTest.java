package io.tidemark.pipeline.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.plugin.cluster.ClusterObject;
import io.tidemark.pipeline.plugin.cluster.PodRole;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PodRoleTest {
    private static PodRole role(String pod, String specification, String status) {
        return new PodRole(
                ClusterObject.parse(
                        "{'metadata': {'name': 'a'}, 'spec': {" + specification + "}, 'status': {" + status + "}}"),
                pod);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'number': 1                                 | 1 | true
            'number': 1                                 | 0 | false
            'number': 2                                 | 0 | true
            'number': 1, 'dataDurability': 'preferred'  | 1 | false
            'number': 1, 'standbyNamesPre': ['outside'] | 1 | false
            'number': 0                                 | 1 | false
            """)
    void standby_wasSynchronous_onlyIfNoSilentOneCanHaveMore(
            String synchronous, int timelineOfThird, boolean expected) {
        PodRole role = role(
                "a-2",
                "'instances': 3, 'postgresql': {'synchronous': {" + synchronous + "}}",
                "'currentPrimary': 'a-1', 'targetPrimary': 'a-2', 'instancesReportedState':"
                        + " {'a-1': {'timeLineID': 1}, 'a-2': {'timeLineID': 1}, 'a-3': {'timeLineID': "
                        + timelineOfThird + "}}");

        assertThat(role.wasSynchronous()).isEqualTo(expected);
    }

    @Test
    void promotedReplicaCluster_followsItsSourceToTheEnd_butNotInALaterFailover() {
        String promoted = "'instances': 2, 'minSyncReplicas': 1, 'replica': {'enabled': false}";
        PodRole first = role(
                "a-1",
                promoted,
                "'currentPrimary': 'a-1', 'targetPrimary': 'a-1', 'instancesReportedState': {'a-2': {'timeLineID': 1}}");

        assertThat(first.followsTheSource()).isTrue();
        assertThat(first.wasSynchronous()).isFalse();
        assertThat(role("a-2", promoted, "'currentPrimary': 'a-1', 'targetPrimary': 'a-2'")
                        .followsTheSource())
                .isFalse();
    }
}
