package io.tidemark.pipeline.keys.kmip;

import io.tidemark.kmip.KmipException;
import io.tidemark.kmip.client.KmipClient;
import io.tidemark.kmip.client.KmipSettings;
import io.tidemark.kmip.tls.TlsOptions;
import io.tidemark.kmip.tls.TlsSource;
import io.tidemark.pipeline.keys.provider.TimeLimit;
import io.tidemark.pipeline.keys.server.ServerResources;
import io.tidemark.pipeline.postgres.wire.EventLoops;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** Creates the KMIP clients of this process when they are first needed, and closes them together. Usable from any thread. */
public final class KmipClients implements ServerResources.Owner {
    private final Supplier<EventLoops> loops;
    private final Scheduler files;
    private final SecureRandom jitter;
    private final Map<String, String> environment;
    private final List<KmipClient> made = new ArrayList<>();
    private boolean closed;

    /**
     * @param loops called when the first connection is made
     * @param files reads files, resolves names and checks certificates
     * @param environment for passwords
     */
    public KmipClients(
            Supplier<EventLoops> loops, Scheduler files, SecureRandom jitter, Map<String, String> environment) {
        this.loops = loops;
        this.files = files;
        this.jitter = jitter;
        this.environment = Map.copyOf(environment);
    }

    static KmipClients of(ServerResources resources) {
        return resources
                .shared()
                .get(
                        KmipClients.class,
                        () -> new KmipClients(
                                resources.loops(), resources.files(), resources.random(), resources.environment()));
    }

    /** Returns the settings and files for TLS with this server. */
    public TlsSource tls(KmipServerSettings settings) {
        TlsOptions options = TlsOptions.STANDARD.withCiphers(settings.ciphers());
        String serverName = settings.serverName();
        return new TlsSource(
                new ClientFiles(settings, environment).tls(),
                serverName == null ? options : options.withServerName(serverName),
                files);
    }

    /**
     * Checks that other users cannot read the private key and its password. Blocks.
     *
     * @throws io.tidemark.pipeline.base.failure.UsageError if they can
     */
    public void requirePrivate(KmipServerSettings settings) {
        new ClientFiles(settings, environment).requirePrivate();
    }

    /** Limits the time for work that reads the provider's files, because a file system may hang. */
    public <T> Mono<T> inTime(KmipServerSettings settings, Mono<T> reading) {
        Duration time = settings.waits().whole();
        // This does not use the scheduler for files, because its threads may hang.
        return Mono.defer(() -> new TimeLimit(
                                time, Schedulers.fromExecutorService(loops.get().group()))
                        .on(reading))
                .onErrorMap(
                        TimeoutException.class,
                        late -> new KmipException.TimedOut(
                                new KmipException.Attempt("read", settings.certificate() + " and its key"),
                                "no answer within " + time.toMillis() + " ms",
                                "check whether the file system that they are on answers"));
    }

    /** Returns a new client, which is closed together with this object. */
    public synchronized KmipClient client(KmipServerSettings settings, TlsSource tls) {
        KmipClient client = new KmipClient(settings(settings), tls, loops.get().group(), files, jitter);
        made.add(client);
        if (closed) {
            client.close();
        }
        return client;
    }

    /** Does one piece of work with a client of its own, and then closes and forgets that client. */
    <T> Mono<T> briefly(KmipServerSettings settings, TlsSource tls, Function<KmipClient, Mono<T>> work) {
        return Mono.using(() -> client(settings, tls), work, this::release);
    }

    private synchronized void release(KmipClient client) {
        made.remove(client);
        client.close();
    }

    /** Returns how many clients are kept. */
    synchronized int count() {
        return made.size();
    }

    private static KmipSettings settings(KmipServerSettings settings) {
        return KmipSettings.of(settings.hosts())
                .withConnectTimeout(settings.waits().connect())
                .withRequestTimeout(settings.waits().request())
                .withDeadline(settings.waits().whole());
    }

    /** Returns access to the server of this provider. Makes no connection yet. */
    KmipAccess access(KmipServerSettings settings) {
        TlsSource tls = tls(settings);
        return new KmipAccess(
                settings, new ClientFiles(settings, environment), tls, once(() -> client(settings, tls)), files);
    }

    private static Supplier<KmipClient> once(Supplier<KmipClient> making) {
        return new Supplier<>() {
            private @Nullable KmipClient client;

            @Override
            public synchronized KmipClient get() {
                KmipClient known = client;
                if (known == null) {
                    known = making.get();
                    client = known;
                }
                return known;
            }
        };
    }

    /** Closes all connections. Open requests fail. */
    @Override
    public synchronized void close() {
        closed = true;
        made.forEach(KmipClient::close);
    }
}
