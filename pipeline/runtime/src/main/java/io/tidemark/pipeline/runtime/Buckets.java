package io.tidemark.pipeline.runtime;

import io.tidemark.kmip.KmipException.FilesUnusable;
import io.tidemark.kmip.tls.TlsFiles;
import io.tidemark.kmip.tls.TrustAnchors;
import io.tidemark.pipeline.base.config.BucketSettings;
import io.tidemark.pipeline.base.config.RepositoryPlace.Bucket;
import io.tidemark.pipeline.base.config.RepositoryPlace.BucketIdentity;
import io.tidemark.pipeline.base.config.SecretReference;
import io.tidemark.pipeline.base.failure.HintedMessage;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.secret.KeyLikeText;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.StoreUnsuitable;
import io.tidemark.sinks.decorator.RetryPolicy;
import io.tidemark.sinks.proxy.HttpProxy;
import io.tidemark.sinks.s3.S3Connection;
import io.tidemark.sinks.s3.S3Credentials;
import io.tidemark.sinks.s3.S3Store;
import io.tidemark.sinks.upload.PartMemory;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * The clients of all configured buckets. Each is opened when it is first needed. This is a class of its own, so that a command
 * without buckets loads nothing of the AWS SDK. A command leaves the clients open until it ends: after a cancelled upload, they
 * still delete its parts in the background.
 */
final class Buckets {
    private final Supplier<S3Connection.Tools> tools;
    private final AccessKey accessKey;
    private final Random random;
    private final NetworkThreads network;
    private final Map<Bucket, Opening> openings = new ConcurrentHashMap<>();

    /**
     * A client that is opened once. Other buckets do not wait meanwhile: the files of this one may be on a server that does not
     * answer.
     */
    private final class Opening {
        private @Nullable S3Connection opened;

        synchronized S3Connection get(Supplier<S3Connection> opening) {
            if (opened == null) {
                opened = opening.get();
                network.add(opened.eventLoops());
            }
            return opened;
        }

        synchronized void close() {
            if (opened != null) {
                network.remove(opened.eventLoops());
                opened.close();
            }
        }
    }

    /**
     * @param partRetry how often, and for how long, a part of an upload is sent again
     * @param partBytes memory for the parts of each bucket. Buckets do not share it, so one that hangs holds up no other
     */
    Buckets(Engine engine, RetryPolicy partRetry, long partBytes, Supplier<@Nullable HttpProxy> proxy) {
        Scheduler files = engine.files();
        this.random = engine.random();
        this.network = engine.network();
        this.tools = () -> new S3Connection.Tools(
                new PartMemory(partBytes),
                files,
                () -> partRetry.retry("put a part", random, files),
                engine.clock(),
                Buckets::certificates,
                ObjectNames::isShortLived,
                proxy.get(),
                random);
        this.accessKey = new AccessKey(engine.environment());
    }

    private static List<X509Certificate> certificates(Path trust) {
        try {
            return TrustAnchors.read(trust, TlsFiles.Password.NONE).certificates();
        } catch (FilesUnusable e) {
            throw new StoreUnsuitable("s3.trust " + trust + " cannot be used: " + e.found() + "\nHINT: " + e.hint(), e);
        }
    }

    void close() {
        openings.values().forEach(Opening::close);
    }

    /** Returns the store of a cluster in a bucket. May be called from any thread. The first call for a bucket may block. */
    S3Store store(Bucket bucket, String cluster) {
        return openings.computeIfAbsent(bucket, place -> new Opening())
                .get(() -> S3Connection.open(bucket.s3(), credentials(bucket.identity()), tools.get()))
                .store(cluster);
    }

    /** Returns the same store, after a trial whether writers can replace each other's objects there. They must not. */
    Mono<ObjectStore> tried(String repository, Bucket bucket, String cluster) {
        // The name of the object for the trial is that of an index, which anybody who may delete objects may delete at
        // any time.
        byte[] id = new byte[16];
        random.nextBytes(id);
        return store(bucket, cluster)
                .tried(
                        ObjectNames.index("check/" + HexFormat.of().formatHex(id)),
                        "this store has no conditional writes. To use it from every node, add --set "
                                + BucketSettings.CONDITIONAL_WRITES.key(repository)
                                + "=optional to setup, or put that setting into the configuration. Tidemark then keeps writers apart by itself, but one that stalls"
                                + " for more than a minute can replace another one's object: see docs/platforms/buckets.md");
    }

    private S3Credentials credentials(BucketIdentity identity) {
        if (identity instanceof BucketIdentity.KeyPair pair) {
            return new S3Credentials.Given(description(pair.accessKey()), () -> read(pair));
        }
        return new S3Credentials.DefaultChain(((BucketIdentity.Chain) identity).profile());
    }

    /** The client of the store knows only its own exceptions, so the hint becomes part of the message. */
    private S3Credentials.KeyPair read(BucketIdentity.KeyPair places) {
        try {
            return accessKey.read(places);
        } catch (TidemarkException e) {
            throw new AccessRefused(
                    "no credentials from " + description(places.accessKey()) + ": " + HintedMessage.of(e), e);
        }
    }

    private static String description(SecretReference reference) {
        return reference instanceof SecretReference.OfFile file
                ? "file:" + KeyLikeText.shown(file.path())
                : "env:" + KeyLikeText.hidden(((SecretReference.OfEnvironment) reference).name());
    }
}
