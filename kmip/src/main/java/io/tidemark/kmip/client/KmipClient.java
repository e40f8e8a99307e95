package io.tidemark.kmip.client;

import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.Ticker;
import io.tidemark.kmip.KmipException;
import io.tidemark.kmip.KmipException.Attempt;
import io.tidemark.kmip.KmipException.TimedOut;
import io.tidemark.kmip.message.ProtocolVersion;
import io.tidemark.kmip.message.RequestPayload;
import io.tidemark.kmip.message.operation.DiscoverVersions;
import io.tidemark.kmip.tls.KmipTls;
import io.tidemark.kmip.tls.TlsSource;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.Context;

/**
 * Sends requests to a key service, which may have several hosts. Usable from any thread. Many clients can share event loops and
 * scheduler, and none starts a thread of its own.
 *
 * <p>Every {@code Mono} of this class sends its request anew for each subscriber and emits one value on an event loop, which
 * must not be blocked. It fails only with {@link KmipException}. If an answer holds a key, its receiver closes it. After a
 * cancel the client wipes the answer itself, and keeps the connection.
 */
public final class KmipClient implements AutoCloseable {
    private static final DiscoverVersions ALL_VERSIONS = new DiscoverVersions(List.of());

    private final KmipSettings settings;
    private final CurrentTls tls;
    private final Dialer dialer;
    private final List<Host> hosts;
    private final Failover failover;
    private final Ticker ticker;
    private final Scheduler timers;

    /**
     * @param loops lent: run the connections, by NIO or epoll
     * @param tasks lent: resolves names, reads files and checks certificates, which blocks for a moment
     * @param jitter spreads the attempts of many clients
     */
    public KmipClient(
            KmipSettings settings, TlsSource tls, EventLoopGroup loops, Scheduler tasks, RandomGenerator jitter) {
        this.settings = settings;
        this.ticker = loops.next().ticker();
        // Not on the scheduler for tasks: there a timer could wait behind work that blocks.
        this.timers = Schedulers.fromExecutorService(loops);
        this.tls = new CurrentTls(tls, ticker, timers);
        this.dialer = new Dialer(settings, loops, tasks);
        this.hosts = settings.hosts().stream()
                .map(address -> new Host(
                        address,
                        new Pool(address, settings.pool(), dialer, this.tls, loops),
                        new Breaker(ticker, jitter),
                        timers,
                        () -> Deadline.in(settings.requestTimeout(), ticker)))
                .toList();
        this.failover = new Failover(hosts, timers);
    }

    /**
     * Gives an operation a deadline of its own, if that is earlier than the one in the settings: {@code
     * ask(…).contextWrite(within(…))}.
     */
    public static Function<Context, Context> within(Duration deadline) {
        KmipSettings.requirePositive("deadline", deadline);
        return context -> context.put(Deadline.class, deadline);
    }

    /**
     * Returns the answer. The request is sent in KMIP 1.4 if the server has it, and in a newer version only if the operation
     * needs one.
     */
    public <A> Mono<A> ask(RequestPayload<A> payload) {
        return anywhere(
                payload.operation().toString(),
                Repeating.of(payload.operation()),
                (host, deadline) -> host.ask(payload, deadline));
    }

    /** Returns the answer to a request in exactly this version. */
    public <A> Mono<A> ask(RequestPayload<A> payload, ProtocolVersion version) {
        return anywhere(
                payload.operation().toString(),
                Repeating.of(payload.operation()),
                (host, deadline) -> host.ask(payload, version, deadline));
    }

    /** Returns the version in which most requests are sent. Each server is asked once for its versions. */
    public Mono<ProtocolVersion> version() {
        return anywhere(
                ALL_VERSIONS.operation().toString(),
                Repeating.HARMLESS,
                (host, deadline) -> host.versions(deadline).map(Versions::usual));
    }

    private <A> Mono<A> anywhere(String operation, Repeating repeating, BiFunction<Host, Deadline, Mono<A>> asking) {
        return Mono.deferContextual(context -> {
            Duration own = context.<Duration>getOrEmpty(Deadline.class).orElse(settings.deadline());
            Deadline deadline = Deadline.in(settings.deadline(), ticker).orIn(own);
            return tls.get(attempt(operation), deadline)
                    .flatMap(now -> failover.ask(operation, repeating, deadline, host -> asking.apply(host, deadline)));
        });
    }

    private Attempt attempt(String operation) {
        return new Attempt(
                operation, settings.hosts().stream().map(KmipHost::toString).collect(Collectors.joining(", ")));
    }

    /**
     * Opens a new connection to a host and returns what it showed, for diagnosis. The host need not be in the settings. Nothing
     * is tried again.
     */
    public Mono<HostReport> examine(KmipHost host) {
        return Mono.defer(() -> {
                    Attempt attempt = new Attempt("connect", host.toString());
                    Deadline deadline = Deadline.in(settings.deadline(), ticker);
                    return tls.get(attempt, deadline)
                            .flatMap(now -> examined(host, now)
                                    .timeout(
                                            Mono.delay(Duration.ofNanos(deadline.nanosLeft()), timers),
                                            Mono.error(() -> unexamined(attempt))));
                })
                .onErrorMap(NoAnswer.class, NoAnswer::failure);
    }

    private Mono<HostReport> examined(KmipHost host, KmipTls now) {
        return Mono.usingWhen(
                dialer.dial(host, now, Connection.Owner.NOBODY),
                dialed -> examined(host, now, dialed),
                dialed -> Mono.fromRunnable(() -> dialed.connection().close("the examination has ended")));
    }

    private TimedOut unexamined(Attempt attempt) {
        return new TimedOut(
                attempt,
                "did not finish within " + settings.deadline().toMillis() + " ms",
                "check that the server is healthy, and that this machine resolves its name");
    }

    private Mono<HostReport> examined(KmipHost host, KmipTls now, Dialer.Dialed dialed) {
        return Mono.defer(() -> {
            long begun = ticker.nanoTime();
            Attempt attempt = new Attempt(ALL_VERSIONS.operation().toString(), host.toString());
            Deadline deadline = Deadline.in(settings.requestTimeout(), ticker);
            return Exchange.of(
                            new Exchange.Question<>(ALL_VERSIONS, Versions.PREFERRED, attempt, deadline),
                            dialed.connection())
                    .onErrorReturn(Versions::isDenied, List.of())
                    .map(versions -> report(host, now, dialed, begun, versions));
        });
    }

    private HostReport report(
            KmipHost host, KmipTls now, Dialer.Dialed dialed, long begun, List<ProtocolVersion> versions) {
        return new HostReport(
                host,
                dialed.address().getHostAddress(),
                dialed.steps().resolve(),
                dialed.steps().connect(),
                dialed.steps().handshake(),
                Duration.ofNanos(ticker.nanoTime() - begun),
                dialed.handler().engine().getSession().getProtocol(),
                dialed.handler().engine().getSession().getCipherSuite(),
                KmipTls.serverCertificates(dialed.handler()),
                now.clientCertificate().orElse(null),
                versions);
    }

    /** Closes all connections. Open requests fail as unreachable. */
    @Override
    public void close() {
        hosts.forEach(Host::close);
    }
}
