package io.tidemark.pipeline.keys.kmip;

import io.tidemark.kmip.client.KmipHost;
import io.tidemark.kmip.testing.Dialect;
import io.tidemark.kmip.testing.Pki;
import io.tidemark.kmip.testing.ScriptedKmipServer;
import io.tidemark.kmip.testing.ScriptedKms;
import io.tidemark.kmip.testing.ServerTls;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.keys.kmip.KmipServerSettings.Waits;
import io.tidemark.pipeline.postgres.wire.EventLoops;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import reactor.core.scheduler.Schedulers;

/** A scripted key server, and providers with alice's certificate. */
final class Kms implements AutoCloseable {
    static final String ALICE = "alice";
    private static final Duration LONG = Duration.ofSeconds(30);

    final Pki pki;
    final ScriptedKms keys;
    final ScriptedKmipServer server;
    final List<Event> events = Collections.synchronizedList(new ArrayList<>());
    private final KmipClients servers;

    Kms(Path directory, Dialect dialect, EventLoops loops) {
        this(directory, dialect, loops, ServerTls.good());
    }

    Kms(Path directory, Dialect dialect, EventLoops loops, ServerTls tls) {
        this.pki = Pki.in(directory);
        this.keys = new ScriptedKms(dialect);
        this.server = ScriptedKmipServer.start(pki, tls, keys);
        this.servers = new KmipClients(() -> loops, Schedulers.boundedElastic(), new SecureRandom(), Map.of());
    }

    KmipKeyProvider provider() {
        return provider(settings("client-alice"));
    }

    KmipKeyProvider provider(KmipServerSettings settings) {
        return new KmipKeyProvider(settings, servers, Schedulers.parallel(), new SecureRandom(), events::add);
    }

    /** @param client whose certificate and key to use, for example {@code client-alice} */
    KmipServerSettings settings(String client) {
        return settings(client + ".crt", client + ".key", LONG);
    }

    KmipServerSettings settings(String certificate, String key, Duration whole) {
        return new KmipServerSettings(
                "under-test",
                List.of(new KmipHost("localhost", server.port())),
                pki.file(certificate),
                pki.file(key),
                null,
                pki.file("ca.crt"),
                null,
                List.of(),
                new Waits(LONG, LONG, whole));
    }

    @Override
    public void close() {
        servers.close();
        server.close();
    }
}
