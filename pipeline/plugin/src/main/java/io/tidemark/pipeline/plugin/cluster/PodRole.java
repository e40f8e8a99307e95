package io.tidemark.pipeline.plugin.cluster;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/** What one instance is in its Cluster, by the Cluster's status. */
public record PodRole(ClusterObject cluster, String pod) {
    /** In a replica cluster, this is the instance that follows the source. */
    public boolean isCurrentPrimary() {
        return pod.equals(cluster.json().text("status.currentPrimary"));
    }

    public boolean isTargetPrimary() {
        return pod.equals(cluster.json().text("status.targetPrimary"));
    }

    /**
     * Whether its WAL comes from another cluster. The Cluster is no replica any more when its promotion is requested, but the server still needs the
     * source's last WAL. At no other time does a current primary ask for WAL.
     */
    public boolean followsTheSource() {
        return isCurrentPrimary() || (cluster.isReplica() && isTargetPrimary());
    }

    /** Whether the operator wants this standby to take writes. */
    public boolean isToBePromoted() {
        return isTargetPrimary() && !cluster.isReplica();
    }

    public boolean putsAvailabilityFirst() {
        return cluster.parameters().get("promotion").equals(Optional.of("availability"));
    }

    /**
     * Whether synchronous replication has brought every confirmed commit to this standby. The operator promotes the most advanced of those that answer
     * it. So one of them must be among any set of standbys that has confirmed a commit.
     */
    public boolean wasSynchronous() {
        JsonPath json = cluster.json();
        JsonPath synchronous = json.at("spec.postgresql.synchronous");
        long confirming = synchronous.text("dataDurability").equals("preferred")
                ? 0
                : Math.max(synchronous.number("number"), json.number("spec.minSyncReplicas"));
        long standbys = json.number("spec.instances")
                - 1
                + synchronous.list("standbyNamesPre").size()
                + synchronous.list("standbyNamesPost").size();
        long answering = json.fields("status.instancesReportedState").entrySet().stream()
                .filter(one -> !one.getKey().equals(json.text("status.currentPrimary")))
                .filter(one -> one.getValue().number("timeLineID") > 0)
                .count();
        return !isCurrentPrimary() && confirming > 0 && answering + confirming > standbys;
    }

    /** Returns the segment with the shutdown checkpoint that the source has archived as a {@code .partial} file when it was demoted. */
    public Optional<String> segmentOfToken() {
        String token = cluster.json().text("spec.replica.promotionToken");
        return token.isEmpty() || token.equals(cluster.json().text("status.lastPromotionToken"))
                ? Optional.empty()
                : Optional.of(JsonPath.parse(new String(Base64.getDecoder().decode(token), StandardCharsets.UTF_8))
                        .text("redoWalFile"));
    }
}
