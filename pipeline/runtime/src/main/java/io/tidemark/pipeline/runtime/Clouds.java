package io.tidemark.pipeline.runtime;

import io.tidemark.kmip.KmipException.FilesUnusable;
import io.tidemark.kmip.tls.TlsFiles;
import io.tidemark.kmip.tls.TrustAnchors;
import io.tidemark.pipeline.base.config.RepositoryPlace;
import io.tidemark.pipeline.base.failure.HintedMessage;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ConditionTrial;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.StoreUnsuitable;
import io.tidemark.sinks.cloud.CloudConnection;
import io.tidemark.sinks.cloud.CloudTools;
import io.tidemark.sinks.cloud.HttpClients;
import io.tidemark.sinks.decorator.RetryPolicy;
import io.tidemark.sinks.proxy.HttpProxy;
import io.tidemark.sinks.upload.PartMemory;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * The clients of all configured repositories in Azure and Google Cloud. Each is opened when it is first needed. This is a class of its own,
 * so that other commands load nothing of them.
 */
final class Clouds {
    private final Engine engine;
    private final RetryPolicy partRetry;
    private final long partBytes;
    private final HttpClients clients = new HttpClients();
    private final Supplier<@Nullable HttpProxy> proxy;
    private final Map<RepositoryPlace.Cloud, AtomicReference<CloudConnection>> connections = new ConcurrentHashMap<>();

    /** @param partBytes memory for the parts of each repository */
    Clouds(Engine engine, RetryPolicy partRetry, long partBytes, Supplier<@Nullable HttpProxy> proxy) {
        this.proxy = proxy;
        this.engine = engine;
        this.partRetry = partRetry;
        this.partBytes = partBytes;
    }

    /** May be called from any thread. The first call for a place may block, but holds up no other place. */
    CloudConnection connection(RepositoryPlace.Cloud place) {
        AtomicReference<CloudConnection> opened = connections.computeIfAbsent(place, any -> new AtomicReference<>());
        synchronized (opened) {
            CloudConnection connection = opened.get();
            if (connection == null) {
                connection = new CloudConnection(
                        place.settings(),
                        new CloudTools(
                                new PartMemory(partBytes),
                                engine.files(),
                                () -> partRetry.retry("put a part", engine.random(), engine.files()),
                                engine.clock(),
                                engine.random(),
                                engine.environment(),
                                () -> secret(place),
                                trusted(place),
                                ObjectNames::isShortLived,
                                proxy.get(),
                                clients));
                opened.set(connection);
            }
            return connection;
        }
    }

    /** Completes if the place exists, and if a trial has shown that writers cannot replace each other's objects in this store of it. */
    Mono<Void> tried(RepositoryPlace.Cloud place, String cluster, ObjectStore store) {
        byte[] id = new byte[16];
        engine.random().nextBytes(id);
        return connection(place)
                .requireSuitable(cluster)
                .then(new ConditionTrial(store)
                        .run(ObjectNames.index("check/" + HexFormat.of().formatHex(id))));
    }

    /** The client of the store knows only its own exceptions, so the hint becomes part of the message. */
    private String secret(RepositoryPlace.Cloud place) {
        String setting = switch (place.settings().login()) {
            case ACCOUNT_KEY -> "azure.key";
            case SAS -> "azure.sas";
            default -> "gcs.credentials";
        };
        try {
            List<char[]> lines = Objects.requireNonNull(place.secret()).lines(setting, engine.environment());
            String text = lines.stream().map(String::new).collect(Collectors.joining("\n"));
            lines.forEach(line -> Arrays.fill(line, '\0'));
            return text;
        } catch (TidemarkException e) {
            throw new AccessRefused("no credentials: " + HintedMessage.of(e), e);
        }
    }

    private static List<X509Certificate> trusted(RepositoryPlace.Cloud place) {
        Path trust = place.trust();
        try {
            return trust == null
                    ? List.of()
                    : TrustAnchors.read(trust, TlsFiles.Password.NONE).certificates();
        } catch (FilesUnusable e) {
            throw new StoreUnsuitable(
                    place.settings().vendor().word() + ".trust " + trust + " cannot be used: " + e.found() + "\nHINT: "
                            + e.hint(),
                    e);
        }
    }

    void close() {
        clients.close();
    }
}
