package io.tidemark.pipeline.daemon;

import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.daemon.DaemonSetup.Kind;
import io.tidemark.pipeline.daemon.protocol.CallOutcome;
import io.tidemark.pipeline.daemon.protocol.CallerOutput;
import io.tidemark.pipeline.daemon.protocol.DaemonClient;
import io.tidemark.pipeline.daemon.socket.Listener;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Scheduler;

/**
 * The daemon, from taking its lock to its end. It may be killed at any moment: PostgreSQL's commands then do the work
 * themselves.
 */
public final class Daemon {
    private static final Duration LOOK_AT_FILES = Duration.ofSeconds(5);
    private static final Duration QUIET = Duration.ofSeconds(30);
    private static final Duration TO_END = Duration.ofSeconds(3);
    /** A backup that hangs must not keep an old version, which starts no more jobs, for ever. */
    private static final Duration FOR_BACKUPS = Duration.ofHours(12);

    private static final String NOTIFY = "systemd-notify";

    private final DaemonSetup setup;
    private final DaemonWork work;
    private final Scheduler files;
    private final Scheduler timer;
    private final Clock clock;
    private final EventLog events;
    private final Systemd systemd;
    private final ConfigurationWatch configuration;
    private final ServedServers servers;
    private final Sinks.One<End> over = Sinks.one();
    private @Nullable Instant updateSeen;

    /**
     * @param failure makes the process end with an error, so that the service manager starts it again; null for a normal end
     */
    private record End(String why, @Nullable TidemarkException failure) {}

    /**
     * @param files threads for calls that block
     * @param timer for deadlines and pauses
     */
    public Daemon(DaemonSetup setup, DaemonWork work, Scheduler files, Scheduler timer, Clock clock, EventLog events) {
        this.setup = setup;
        this.work = work;
        this.files = files;
        this.timer = timer;
        this.clock = clock;
        this.events = events;
        // PostgreSQL passes the variables of its own systemd service on to its commands. A daemon started by such a
        // command must not use them.
        this.systemd = new Systemd(setup.kind() == Kind.SERVICE ? setup.environment() : Map.of(), NOTIFY, events);
        this.configuration = new ConfigurationWatch(setup, work, events, clock);
        this.servers = new ServedServers(clock);
    }

    /**
     * Answers calls until the daemon is told to end. Fails if the configuration cannot be used, if another daemon is running,
     * or if the socket cannot be created.
     */
    public Mono<Void> run() {
        return Mono.defer(() -> {
            OwnStatus self = new OwnStatus(
                    setup.kind(),
                    ProcessHandle.current().pid(),
                    clock.instant(),
                    setup.place().socket());
            return new TakeOver(setup, files, timer)
                    .lock(self.line())
                    .flatMap(lock -> Mono.using(() -> lock, held -> serve(self), DaemonLock::close));
        });
    }

    /** Ends the daemon normally, and logs the reason. */
    public void end(String why) {
        end(new End(why, null));
    }

    /**
     * Ends the daemon with exit code 8 after an update, so that the service manager starts the new version. A running backup may finish
     * first, if its files are still there. Blocks.
     */
    private synchronized void endForNewVersion(OwnInstallation installation) {
        if (!work.finishBackups() && installation.isUnchanged()) {
            if (updateSeen == null) {
                updateSeen = clock.instant();
                events.report(Event.of(DaemonEvent.UPDATE_WAITS));
            }
            if (clock.instant().isBefore(updateSeen.plus(FOR_BACKUPS))) {
                return;
            }
        }
        String why = "its program was changed after it had started";
        end(new End(why, new RefusedForSafety("the daemon ends: " + why, "start it again")));
    }

    /** If there are several reasons, the first one is reported. */
    private void end(End reason) {
        var unused = over.tryEmitValue(reason);
    }

    /**
     * Handles signals as services do: SIGTERM and SIGINT end the daemon normally, SIGHUP makes it read its configuration again.
     * This changes the whole process, so call it only in a process that does nothing else.
     */
    public void obeySignals() {
        // A shell starts its background jobs with SIGINT ignored, and nobody misses it there.
        Signals.handle("INT", () -> end("SIGINT"));
        boolean reloads = Signals.handle("HUP", this::readAgain);
        if (!Signals.handle("TERM", () -> end("SIGTERM")) || !reloads) {
            events.report(Event.of(DaemonEvent.NO_SIGNALS));
        }
    }

    /** Reads the configuration again. Blocks. */
    public void readAgain() {
        systemd.reading();
        configuration.readAgain("it was asked to");
        systemd.ready();
    }

    private Mono<Void> serve(OwnStatus self) {
        return Mono.fromCallable(() -> {
                    configuration.begin();
                    OwnInstallation installation = installation();
                    return new Serving(listen(self, installation), watch(installation));
                })
                .subscribeOn(files)
                .flatMap(this::untilEnd);
    }

    private record Serving(Listener listener, Disposable watches) {}

    private OwnInstallation installation() {
        try {
            return OwnInstallation.in(setup.libraries());
        } catch (IOException e) {
            throw new StoreFailed("cannot look at the program's own files in " + setup.libraries() + ": " + e, e);
        }
    }

    private Listener listen(OwnStatus self, OwnInstallation installation) {
        CallCount count = new CallCount();
        List<StatusReport> reports = new ArrayList<>(List.<StatusReport>of(() -> self, configuration, () -> count));
        reports.addAll(work.reports());
        Reception reception = new Reception(
                setup.kind(),
                installation,
                work,
                reports,
                servers,
                count,
                this::end,
                () -> endForNewVersion(installation));
        return Listener.open(setup.place(), reception, files, timer);
    }

    private Mono<Void> untilEnd(Serving serving) {
        events.report(Event.of(DaemonEvent.READY).with("socket", setup.place().socket()));
        Mono<End> end = Mono.firstWithSignal(
                over.asMono()
                        .delayUntil(reason -> Mono.fromRunnable(() -> prepareNextStart(reason))
                                .subscribeOn(files)
                                .timeout(TO_END, timer)
                                .onErrorComplete()),
                serving.listener().ended().thenReturn(new End("its socket cannot be reached", null)));
        return Mono.fromRunnable(systemd::ready)
                .subscribeOn(files)
                .then(end)
                .flatMap(reason -> {
                    serving.watches().dispose();
                    events.report(Event.of(DaemonEvent.ENDING).with("why", reason.why()));
                    serving.listener().end("the daemon ends: " + reason.why());
                    return Mono.whenDelayError(
                                    serving.listener().ended(),
                                    work.end(),
                                    Mono.fromRunnable(systemd::ending).subscribeOn(files))
                            .timeout(TO_END, timer)
                            .onErrorComplete()
                            .then(reason.failure() == null ? Mono.<Void>empty() : Mono.<Void>error(reason.failure()));
                })
                .doFinally(signal -> {
                    serving.watches().dispose();
                    serving.listener().end("the daemon ends");
                });
    }

    /**
     * Commands pause between two starts only because a daemon may fail each time. This one has not failed. But if systemd starts a new
     * version now, a daemon in the background would only delay it.
     */
    private void prepareNextStart(End reason) {
        try {
            Files.deleteIfExists(setup.place().lastStart());
            if (reason.failure() != null && systemd.isListening()) {
                Files.createFile(setup.place().lastStart());
            }
        } catch (IOException stays) {
            // The next daemon starts a minute after this one.
        }
    }

    /** Starts the regular checks. Each one runs by itself, so that a file system that hangs stops only one of them. */
    private Disposable watch(OwnInstallation installation) {
        Disposable.Composite watches = Disposables.composite();
        watches.add(each(LOOK_AT_FILES, configuration::look));
        watches.add(each(LOOK_AT_FILES, this::rest));
        watches.add(each(LOOK_AT_FILES, () -> giveWay(installation)));
        if (setup.kind() == Kind.BACKGROUND) {
            watches.add(each(LOOK_AT_FILES, () -> endIf(servers.whyNotNeeded(idle()))));
        }
        Duration aliveEvery = systemd.aliveEvery();
        if (!aliveEvery.isZero()) {
            watches.add(each(aliveEvery, this::tellAlive));
        }
        return watches;
    }

    /** The key server may be away when the next segment comes, so a daemon that has the key stays as long as its server runs. Blocks. */
    private Duration idle() {
        return work.holdsKeyOfServer() && servers.isAnyRunning(configuration.dataDirectories())
                ? ChronoUnit.FOREVER.getDuration()
                : configuration.rules().idle();
    }

    private Disposable each(Duration often, Runnable look) {
        return Mono.delay(often, timer)
                .publishOn(files)
                .doOnNext(tick -> look.run())
                .onErrorComplete()
                .repeat()
                .subscribe();
    }

    /**
     * Returns unused memory when the daemon has nothing to do. Otherwise Java keeps the memory to which its heap has grown, and
     * the server needs it more.
     */
    private void rest() {
        if (servers.beginsToRest(QUIET)) {
            System.gc();
        }
    }

    /** Ends the daemon after an upgrade, even if nobody calls it: scheduled backups must be taken by the installed version. */
    private synchronized void giveWay(OwnInstallation installation) {
        if (updateSeen != null || installation.isReplaced()) {
            endForNewVersion(installation);
        }
    }

    private void endIf(@Nullable String why) {
        if (why != null) {
            end(why);
        }
    }

    /**
     * Tells systemd that the daemon works, after it has answered a call through its own socket. If it does not answer, systemd
     * restarts it.
     */
    private void tellAlive() {
        try {
            Optional<CallOutcome> answer =
                    DaemonClient.ask(setup.place(), List.of(Reception.DAEMON, Reception.PING), CallerOutput.nobody());
            if (answer.filter(CallOutcome.Ended.class::isInstance).isPresent()) {
                systemd.alive();
            }
        } catch (TidemarkException doesNotAnswer) {
            // Without a message, systemd restarts the daemon.
        }
    }
}
