package io.tidemark.pipeline.plugin.sidecar;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.sequential;
import static io.tidemark.sinks.SideBySide.sideBySide;

import io.tidemark.pipeline.archive.Origin;
import io.tidemark.pipeline.archive.WalOperations;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.plugin.cluster.PodRole;
import io.tidemark.pipeline.postgres.PromotionFiles;
import io.tidemark.pipeline.runtime.Occasion;
import io.tidemark.pipeline.runtime.Site;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Decides whether a promotion waits for a store that cannot be read. It does not if the standby has every commit anyway, or if the Cluster puts
 * availability first. See docs/decisions/0009-promotions.md. The methods block.
 */
final class PromotionRule {
    private static final Duration LOOK_AGAIN = Duration.ofSeconds(1);
    private static final Duration FOR_THE_STORE = Duration.ofSeconds(3);
    private static final int MOST_STORES = 16;
    private static final Duration BRIEFLY = Duration.ofSeconds(1);

    /** A promotion asks for several files in a row. */
    private static final Duration OUTAGE_COUNTS = Duration.ofSeconds(20);

    private static final Launcher.Ended EXCUSED = new Launcher.Ended(1, "", "the promotion does not wait");
    private static final Duration FOR_THE_SERVER = Duration.ofSeconds(15);

    private final Instance instance;
    private final KubernetesApi api;
    private final PromotionFiles files;
    private volatile String lastSaid = "";
    private volatile Instant lastExcuse = Instant.EPOCH;

    /** One run of {@code archive-get}. */
    interface Fetching {
        Launcher.Ended run(Consumer<String> log) throws IOException;
    }

    PromotionRule(Instance instance, KubernetesApi api) {
        this.instance = instance;
        this.api = api;
        this.files = new PromotionFiles(instance.data());
    }

    /** Returns why a promotion waits now; empty if none does. */
    Optional<String> waiting() {
        return files.waiting()
                .filter(wait -> wait.stage() != PromotionFiles.Stage.POSSIBLE)
                .map(wait -> lastSaid);
    }

    /** Runs {@code archive-get}, and answers "absent" in its place if it need not be waited for. */
    Launcher.Ended during(PodRole role, Fetching fetching) {
        Launcher.Ended ended = await(Mono.firstWithSignal(
                sequential(() -> fetching.run(line -> {
                    lastSaid = line;
                    instance.log().accept(line);
                })),
                sequential(() -> untilExcused(role))));
        if (ended.equals(EXCUSED)) {
            awaitDone(Mono.fromCallable(() -> {
                files.endWait();
                return files;
            }));
        }
        return ended;
    }

    /** A store that is only slow is waited for. {@code archive-get} takes longer to find that one cannot be read, so a slow call gets a probe beside it. */
    private Launcher.Ended untilExcused(PodRole first) {
        PodRole role = first;
        while (true) {
            awaitDone(Mono.delay(LOOK_AGAIN, instance.site().files()));
            Optional<PromotionFiles.Wait> wait = files.waiting();
            if (wait.isPresent() || Files.exists(instance.data().resolve("promote"))) {
                role = api.clusterThatStays().map(instance::roleIn).orElse(role);
            }
            boolean isUnreadable = role.isToBePromoted()
                    && (wait.isPresent()
                            ? !wait.get().reach().isValid()
                            : !role.followsTheSource() && isEveryStoreAway());
            Optional<String> excuse = isUnreadable ? excuse(role) : Optional.empty();
            if (excuse.isPresent()) {
                lastExcuse = instance.site().clock().instant();
                instance.log().accept("the promotion does not wait for the archive, because " + excuse.get());
                return EXCUSED;
            }
        }
    }

    private boolean isEveryStoreAway() {
        Duration limit =
                instance.site().clock().instant().isBefore(lastExcuse.plus(OUTAGE_COUNTS)) ? BRIEFLY : FOR_THE_STORE;
        AtomicBoolean answers = new AtomicBoolean();
        awaitDone(instance.daemon()
                .with(service -> Flux.fromIterable(service.configuration().repositories(List.of()))
                        .transform(sideBySide(
                                one -> Mono.defer(() -> service.site().hasMarker(Instance.cluster(service.site()), one))
                                        .subscribeOn(instance.site().files())
                                        .onErrorComplete(Exception.class),
                                MOST_STORES))
                        .next()
                        .doOnNext(any -> answers.set(true))
                        .then())
                .timeout(limit, instance.site().files())
                .onErrorComplete(Exception.class));
        return !answers.get();
    }

    private Optional<String> excuse(PodRole role) {
        if (role.wasSynchronous()) {
            return Optional.of("this standby was synchronous");
        }
        if (role.putsAvailabilityFirst()) {
            return Optional.of("the Cluster puts availability first. Commits that only the archive has are left out");
        }
        return hasShutdownCheckpoint()
                ? Optional.of("this standby has the shutdown checkpoint of its primary")
                : Optional.empty();
    }

    /** The daemon may still have pg_tde's key in an outage of the KMS. But the question needs no Secret. */
    private boolean hasShutdownCheckpoint() {
        AtomicBoolean has = new AtomicBoolean();
        Function<Site, Mono<Void>> asking = site -> Mono.defer(() -> new WalOperations(site, Instance.cluster(site))
                        .hasShutdownCheckpoint(Origin.find(instance.data(), instance.data())))
                .doOnNext(has::set)
                .then();
        awaitDone(instance.daemon()
                .with(service -> asking.apply(service.site()))
                .onErrorResume(UsageError.class, noSecret -> Mono.using(this::withoutSecret, asking, Site::close))
                .timeout(FOR_THE_SERVER, instance.site().files())
                .onErrorComplete(Exception.class));
        return has.get();
    }

    private Site withoutSecret() {
        Site site = instance.site();
        return site.forFile(
                ConfigurationReader.read("/dev/null", List.of(), instance.environment(), instance.data()),
                Occasion.COMMAND,
                site.events());
    }
}
