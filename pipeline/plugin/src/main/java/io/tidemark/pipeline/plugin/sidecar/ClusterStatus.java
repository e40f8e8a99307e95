package io.tidemark.pipeline.plugin.sidecar;

import static io.tidemark.pipeline.base.control.Await.awaitDone;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.pipeline.plugin.cluster.ClusterObject;
import io.tidemark.pipeline.plugin.cluster.JsonPath;
import io.tidemark.pipeline.plugin.cluster.PodRole;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryWindow;
import io.tidemark.pipeline.runtime.cluster.ChangeMark;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Keeps Tidemark's conditions in the status of the Cluster. The protocol's own call for that comes only while the Cluster is healthy, and the operator
 * removes its answer in each round. So the sidecar changes the status itself. The methods block.
 */
final class ClusterStatus {
    private static final String PROTECTED = "TidemarkProtected";
    private static final String PROMOTION = "TidemarkPromotion";
    private static final String NOT_PROTECTED = "NotProtected";
    private static final Duration TICK = Duration.ofSeconds(3);
    private static final int TICKS_OF_A_QUIET_ROUND = 5;

    private final Instance instance;
    private final KubernetesApi api;
    private final PromotionRule rule;
    private final Function<Throwable, String> words;
    private String lastCause = "";

    private record Condition(String status, String reason, String message) {}

    ClusterStatus(Instance instance, KubernetesApi api, PromotionRule rule, Function<Throwable, String> words) {
        this.instance = instance;
        this.api = api;
        this.rule = rule;
        this.words = words;
    }

    /** Runs until its thread is interrupted. */
    Instance keep() {
        int failures = 0;
        for (long tick = 0; ; tick++) {
            awaitDone(Mono.delay(TICK, instance.site().files()));
            try {
                if (tick % TICKS_OF_A_QUIET_ROUND == 0 || rule.waiting().isPresent()) {
                    update(api.cluster());
                    failures = 0;
                }
            } catch (TidemarkException failure) {
                // A single conflict with the operator's own change is usual.
                if (++failures == TICKS_OF_A_QUIET_ROUND) {
                    instance.log().accept("the Cluster's status is not up to date: " + failure.getMessage());
                }
            }
        }
    }

    /** Each condition has one writer, so that two instances do not take turns. */
    private void update(ClusterObject cluster) {
        PodRole role = instance.roleIn(cluster);
        JsonObject before = new JsonObject();
        for (String field : List.of("conditions", "firstRecoverabilityPoint", "lastSuccessfulBackup")) {
            before.add(field, cluster.json().at("status." + field).element());
        }
        JsonObject status = before.deepCopy();
        if (role.isTargetPrimary()) {
            set(status, PROMOTION, rule.waiting().map(why -> promotion(role, why)));
        }
        if (!cluster.archives()) {
            set(status, PROTECTED, Optional.empty());
        } else if (role.isCurrentPrimary()) {
            Condition protection = protection(cluster);
            set(status, PROTECTED, Optional.of(protection));
            hurryDaemon(cluster, protection);
            Protection.of(instance).flatMap(Protection::best).ifPresent(window -> {
                status.addProperty("firstRecoverabilityPoint", first(window));
                status.addProperty("lastSuccessfulBackup", seconds(window.lastBackup()));
            });
        }
        if (!status.equals(before)) {
            api.changeStatus(cluster, status);
        }
    }

    /**
     * The daemon reads a bucket only every few minutes. It should do so at once after a backup, which a standby may have taken, and each minute while
     * it has an alarm: a demoted Cluster has a gap for some seconds.
     */
    private void hurryDaemon(ClusterObject cluster, Condition protection) {
        Instant now = instance.site().clock().instant();
        String seen = cluster.json().list("status.conditions").stream()
                        .filter(one -> one.text("type").equals("LastBackupSucceeded"))
                        .map(one -> one.element().toString())
                        .collect(Collectors.joining())
                + (protection.reason().equals(NOT_PROTECTED) ? now.truncatedTo(ChronoUnit.MINUTES) : "");
        if (!seen.equals(lastCause)) {
            lastCause = seen;
            awaitDone(instance.with(service -> ChangeMark.of(service.site(), Instance.cluster(service.site()))
                            .set(now))
                    .onErrorComplete(UsageError.class));
        }
    }

    private static Condition promotion(PodRole role, String why) {
        return new Condition(
                "False",
                "WaitsForTheArchive",
                "the promotion of " + role.pod() + " waits, because the archive may have commits that it lacks: " + why
                        + "\nHINT: it goes on when the store can be read. To go on without an unreadable store, give the plugin in spec.plugins"
                        + " the parameter promotion: availability");
    }

    private Condition protection(ClusterObject cluster) {
        try {
            cluster.requireNoMistake();
            awaitDone(instance.with(service -> {}));
        } catch (TidemarkException mistake) {
            return new Condition("False", "Mistake", words.apply(mistake));
        }
        Protection known = Protection.of(instance).orElse(null);
        if (known == null) {
            return new Condition("Unknown", "NotReadYet", "no repository has been read yet");
        }
        // The texts of findings have ages in them, and each change of the status makes the operator work.
        String findings = known.findings().stream()
                .map(one -> "; " + one.name())
                .distinct()
                .collect(Collectors.joining());
        String window = known.best()
                .map(best -> "can be restored from " + first(best) + " to " + seconds(best.until())
                        + "; the last backup ended " + seconds(best.lastBackup()))
                .orElse("nothing is known that can be restored");
        boolean fails =
                known.best().isEmpty() || known.findings().stream().anyMatch(one -> one.verdict() == Verdict.FAIL);
        return new Condition(
                fails ? "False" : "True",
                fails ? NOT_PROTECTED : "Protected",
                window
                        + (findings.isEmpty()
                                ? ""
                                : "\nFindings: " + findings.substring(2)
                                        + ". In the primary's container tidemark, `tidemark check` says more"));
    }

    private static String first(RecoveryWindow window) {
        return seconds(RecoveryWindow.firstSecond(
                Objects.requireNonNull(window.from()), Objects.requireNonNull(window.until())));
    }

    private static String seconds(@Nullable Instant time) {
        return HostTime.seconds(Objects.requireNonNull(time));
    }

    /** Sets a condition in its place, or removes it. */
    private void set(JsonObject status, String type, Optional<Condition> wanted) {
        JsonArray all = status.get("conditions") instanceof JsonArray some ? some : new JsonArray();
        JsonObject found = all.asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(one -> new JsonPath(one).text("type").equals(type))
                .findFirst()
                .orElseGet(JsonObject::new);
        if (wanted.isEmpty()) {
            all.remove(found);
            return;
        }
        if (!all.contains(found)) {
            all.add(found);
        }
        if (!new JsonPath(found).text("status").equals(wanted.get().status())) {
            found.addProperty(
                    "lastTransitionTime", seconds(instance.site().clock().instant()));
        }
        found.addProperty("type", type);
        found.addProperty("status", wanted.get().status());
        found.addProperty("reason", wanted.get().reason());
        found.addProperty("message", wanted.get().message());
        status.add("conditions", all);
    }
}
