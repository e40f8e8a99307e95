package io.tidemark.pipeline.cli.daemon;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.daemon.DaemonSetup.Kind;
import io.tidemark.pipeline.daemon.DaemonWork;
import io.tidemark.pipeline.daemon.StatusReport;
import io.tidemark.pipeline.daemon.metrics.HostMetrics;
import io.tidemark.pipeline.daemon.metrics.HostMetrics.Range;
import io.tidemark.pipeline.daemon.metrics.MetricsPort;
import io.tidemark.pipeline.daemon.metrics.Standing;
import io.tidemark.pipeline.daemon.notify.Notifications;
import io.tidemark.pipeline.daemon.protocol.Call;
import io.tidemark.pipeline.daemon.protocol.CallOutcome;
import io.tidemark.pipeline.daemon.protocol.CallerOutput;
import io.tidemark.pipeline.daemon.schedule.ScheduledJobs;
import io.tidemark.pipeline.daemon.service.CorrectionWatcher;
import io.tidemark.pipeline.daemon.service.InForce;
import io.tidemark.pipeline.daemon.service.KeysAhead;
import io.tidemark.pipeline.daemon.service.OtherServices;
import io.tidemark.pipeline.daemon.service.Receivers;
import io.tidemark.pipeline.daemon.service.Service;
import io.tidemark.pipeline.daemon.service.Summarizers;
import io.tidemark.pipeline.runtime.Engine;
import io.tidemark.pipeline.runtime.Occasion;
import io.tidemark.pipeline.runtime.Site;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * The work of the daemon under the valid configuration: it answers calls, counts for the metrics, takes scheduled backups, and streams WAL.
 */
final class ServedWork implements DaemonWork {
    /** The daemon has three seconds to end, and a job is killed after two. */
    private static final Duration FOR_JOBS = Duration.ofMillis(2500);

    private final Site daemon;
    private final RecentWarnings events;
    private final FileNotes notes;
    private final OtherServices others;
    private final HostMetrics metrics;
    private final Disposable looking;
    /** Null for a daemon in the background, which opens no port. */
    private final @Nullable MetricsPort port;
    /** Null for a daemon in the background, which ends when nobody needs it. */
    private final @Nullable ScheduledJobs schedules;

    /** Stays empty for a daemon in the background, because its slot would keep WAL after it has ended. */
    private final Disposable.Swap receivers = Disposables.swap();

    /** Is given no configuration by a daemon in the background, which watches no repository. */
    private final Notifications notifications;

    private final Disposable.Swap keysAhead = Disposables.swap();
    private final Disposable.Swap afterRestores = Disposables.swap();

    private volatile @Nullable Served served;

    private final Sinks.One<InForce<Service>> configured = Sinks.one();

    private record Served(InForce<Service> service, ServedCalls calls) {}

    /** @param backup the command that takes a scheduled backup */
    ServedWork(Kind kind, Site daemon, List<String> backup) {
        this.daemon = daemon;
        Engine engine = daemon.engine();
        this.events = new RecentWarnings(daemon.events(), engine.clock());
        this.notes = new FileNotes(events);
        // The metrics are those of the daemon's own clusters, so these services do not count.
        this.others = new OtherServices(
                other -> withKeysInMemory(daemon.forFile(other, Occasion.SERVICE, notes)), engine.files());
        this.metrics = new HostMetrics(
                kind == Kind.SERVICE ? Range.EVERYTHING : Range.THIS_HOST, engine.clock(), engine.files());
        this.looking = metrics.start(engine.files());
        this.notifications = new Notifications(metrics::now, events);
        this.port = kind == Kind.SERVICE ? new MetricsPort(metrics, events, engine.files()) : null;
        this.schedules =
                kind == Kind.SERVICE ? new ScheduledJobs(engine, backup, metrics::now, metrics.counting(notes)) : null;
        if (schedules != null) {
            metrics.tell(schedules);
        }
    }

    @Override
    public void configure(EffectiveConfiguration configuration) {
        Service next =
                new Service(withKeysInMemory(daemon.with(configuration, Occasion.SERVICE, metrics.counting(notes))));
        metrics.watch(next.site());
        if (port != null) {
            port.moveTo(configuration.configuration().daemon().metrics());
        }
        if (schedules != null) {
            schedules.follow(
                    next.site(),
                    configuration.file()); // The old receivers end first, because each slot serves one connection.
            receivers.update(Disposables.disposed());
            receivers.update(Receivers.start(next.site()));
            notifications.follow(next.site());
        }
        keysAhead.update(KeysAhead.start(next.site()));
        afterRestores.update(
                Disposables.composite(Summarizers.watch(next.site()), CorrectionWatcher.watch(next.site())));
        Served now = served;
        if (now == null) {
            InForce<Service> first = new InForce<>(next);
            served = new Served(first, new ServedCalls(first, others, notes, daemon.files()));
            configured.emitValue(first, Sinks.EmitFailureHandler.FAIL_FAST);
        } else {
            now.service().replace(next);
        }
    }

    /** A change of the configuration during an outage of the key server must not cost the keys. */
    private Site withKeysInMemory(Site next) {
        Served now = served;
        if (now != null) {
            next.keys().takeOver(now.service().now().site().keys());
        }
        return next;
    }

    @Override
    public boolean holdsKeyOfServer() {
        Served now = served;
        return now != null && now.service().now().site().keys().holdsKeyOfServer();
    }

    @Override
    public void configurationRefused() {
        metrics.configurationRefused();
    }

    @Override
    public List<StatusReport> reports() {
        return List.of(
                metrics,
                events,
                () -> KeysAhead.status(
                        requireNonNull(served).service().now().site().keys()));
    }

    @Override
    public Mono<CallOutcome> handle(Call call, CallerOutput output) {
        Served now = served;
        return now == null
                ? Mono.just(new CallOutcome.Declined("the daemon has no configuration yet"))
                : now.calls().handle(call, output);
    }

    Standing standing() {
        return metrics.now();
    }

    /** Works with the service that is in force, as soon as there is one. */
    Mono<Void> with(Function<Service, Mono<Void>> work) {
        return configured.asMono().flatMap(service -> service.use(work));
    }

    @Override
    public boolean finishBackups() {
        return schedules == null || schedules.finishBackups();
    }

    @Override
    public Mono<Void> end() {
        looking.dispose();
        keysAhead.dispose();
        afterRestores.dispose();
        if (port != null) {
            port.dispose();
        }
        // Commits may wait for the receivers, so these work while jobs and notifications end.
        return notifications
                .end()
                .and(schedules == null ? Mono.empty() : schedules.end())
                .timeout(FOR_JOBS, daemon.files())
                .onErrorComplete()
                .then(Mono.<Void>fromRunnable(this::endServices).subscribeOn(daemon.files()));
    }

    private void endServices() {
        receivers.dispose();
        Served now = served;
        if (now != null) {
            now.service().dispose();
            others.dispose();
        }
    }
}
