package io.tidemark.sinks.s3;

import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.proxy.HttpProxy;
import io.tidemark.sinks.upload.PartMemory;
import io.tidemark.sinks.upload.Upload;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;
import reactor.util.retry.Retry;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.client.config.SdkAdvancedAsyncClientOption;
import software.amazon.awssdk.http.Protocol;
import software.amazon.awssdk.http.async.SdkAsyncHttpClient;
import software.amazon.awssdk.http.nio.netty.NettyNioAsyncHttpClient;
import software.amazon.awssdk.http.nio.netty.SdkEventLoopGroup;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3AsyncClient;
import software.amazon.awssdk.services.s3.S3AsyncClientBuilder;
import software.amazon.awssdk.services.s3.S3Configuration;
import software.amazon.awssdk.utils.ThreadFactoryBuilder;

/**
 * A client for one bucket, with its connections, event loops and credentials. Opening it reads the trusted certificates, but
 * sends nothing. Any thread may use it.
 */
public final class S3Connection implements AutoCloseable {
    private static final int LOOPS = 2;
    private static final int CONNECTIONS = 256;
    private static final int WAITING_FOR_A_CONNECTION = 10_000;
    private static final Duration NOTHING_MOVES = Duration.ofSeconds(30);
    private static final Duration CONNECTING = Duration.ofSeconds(10);

    private final S3Settings settings;
    private final CredentialSource credentials;
    private final SdkEventLoopGroup loops;
    private final SdkAsyncHttpClient http;
    private final S3AsyncClient client;
    private final Tools tools;
    private final SigningRegion region;
    private final Set<Upload.Form> unconditional = ConcurrentHashMap.newKeySet();
    private final AtomicReference<SortedListing.Order> order;

    /** For the time limits of requests. The SDK's own threads would outlive {@link #close} until the limit of a cancelled request has passed. */
    private final ScheduledExecutorService timer;

    /**
     * What a connection needs from the process.
     *
     * @param memory for the parts of uploads; connections may share it
     * @param files runs what may block: reading credentials, resolving host names
     * @param partRetry decides how a part of a multipart upload is sent again; called once for each part
     * @param clock for locks, and to compare with the store's clock
     * @param certificates reads the file of {@link S3Settings#trust()}, or throws an error for the user
     * @param shortLived says which objects are soon deleted. They get the standard class in place of a configured one, which may be billed for weeks
     * @param proxy null to connect as the SDK does by itself
     * @param random for the names of claims; any thread may use it. Only {@link WriteOptions.Condition#CLAIM} needs it
     */
    public record Tools(
            PartMemory memory,
            Scheduler files,
            Supplier<Retry> partRetry,
            Clock clock,
            Function<Path, List<X509Certificate>> certificates,
            Predicate<ObjectName> shortLived,
            @Nullable HttpProxy proxy,
            @Nullable Random random) {}

    private S3Connection(
            S3Settings settings,
            CredentialSource credentials,
            SdkEventLoopGroup loops,
            SdkAsyncHttpClient http,
            ScheduledExecutorService timer,
            Tools tools) {
        this.timer = timer;
        this.settings = settings;
        this.credentials = credentials;
        this.loops = loops;
        this.http = http;
        this.region = new SigningRegion(settings);
        this.client = client(
                settings, credentials, region, http, new AfterAnswer(loops.eventLoopGroup(), tools.files()), timer);
        this.tools = tools;
        this.order = new AtomicReference<>(
                settings.endpoint() == null ? SortedListing.Order.BYTES : SortedListing.Order.UNKNOWN);
    }

    /**
     * Opens a connection. Fails with {@link io.tidemark.sinks.StoreUnsuitable} if the trusted certificates cannot be read or if
     * no region is configured.
     */
    public static S3Connection open(S3Settings settings, S3Credentials credentials, Tools tools) {
        CredentialSource source = new CredentialSource(credentials, tools.proxy());
        SdkEventLoopGroup loops = SdkEventLoopGroup.builder()
                .numberOfThreads(LOOPS)
                .channelFactory(S3Channel::new)
                .build();
        HttpProxy proxy = tools.proxy();
        SdkAsyncHttpClient http = proxy == null
                ? http(settings, tools, loops).build()
                : ProxiedClient.of(proxy, () -> http(settings, tools, loops));
        try {
            ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(
                    LOOPS,
                    new ThreadFactoryBuilder().threadNamePrefix("s3-timer").build());
            timer.setRemoveOnCancelPolicy(true);
            return new S3Connection(settings, source, loops, http, timer, tools);
        } catch (RuntimeException e) {
            http.close();
            end(loops);
            throw S3Setup.refused(settings, e);
        }
    }

    /**
     * Returns a store for the keys that begin with the configured prefix, {@code root} and a slash.
     *
     * @param root the cluster's name
     */
    public S3Store store(String root) {
        S3Requests requests = new S3Requests(
                client,
                settings,
                settings.prefix() + root + "/",
                new S3Failure(settings, credentials, region, tools.clock(), tools.proxy()),
                tools,
                timer);
        return new S3Store(
                requests.puts(unconditional),
                new BucketRequests(client, settings.bucket(), requests),
                new SortedListing(requests.listing(), requests.root(), order),
                settings,
                tools);
    }

    /** Returns the event loops of this connection, the same object at each call. The caller must not end them. */
    public Iterable<? extends Executor> eventLoops() {
        return loops.eventLoopGroup();
    }

    /** Closes connections and event loops. Running requests fail. */
    @Override
    public void close() {
        client.close();
        http.close();
        end(loops);
        timer.shutdownNow();
        credentials.close();
    }

    /**
     * Does not wait. Requests that are ending pass tasks from one loop to the other, so each loop takes tasks for a moment
     * longer. Netty would log a warning for each task that is refused.
     */
    private static void end(SdkEventLoopGroup loops) {
        var unused = loops.eventLoopGroup().shutdownGracefully(500, 2000, TimeUnit.MILLISECONDS);
    }

    private static S3AsyncClient client(
            S3Settings settings,
            CredentialSource source,
            SigningRegion region,
            SdkAsyncHttpClient http,
            Executor completions,
            ScheduledExecutorService timer) {
        S3AsyncClientBuilder builder = S3AsyncClient.builder()
                .credentialsProvider(source)
                .putAuthScheme(new PlainHttpSigner(region::current))
                .httpClient(http)
                .forcePathStyle(settings.addressing() == S3Settings.Addressing.PATH)
                .multipartEnabled(false)
                // Tidemark sends its own checksums in headers. The SDK would send them as trailers, which many other
                // stores refuse.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .serviceConfiguration(S3Configuration.builder()
                        .chunkedEncodingEnabled(false)
                        .expectContinueEnabled(false)
                        .build())
                .overrideConfiguration(override -> override.retryStrategy(AwsRetryStrategy.doNotRetry())
                        .scheduledExecutorService(timer)
                        .addExecutionInterceptor(new S3Proof()))
                .asyncConfiguration(async ->
                        async.advancedOption(SdkAdvancedAsyncClientOption.FUTURE_COMPLETION_EXECUTOR, completions));
        if (settings.endpoint() != null) {
            builder.endpointOverride(settings.endpoint());
        }
        if (settings.region() != null) {
            builder.region(Region.of(settings.region()));
        } else if (settings.endpoint() != null) {
            builder.region(Region.of(SigningRegion.USUAL));
        }
        return builder.build();
    }

    private static NettyNioAsyncHttpClient.Builder http(S3Settings settings, Tools tools, SdkEventLoopGroup loops) {
        NettyNioAsyncHttpClient.Builder builder = NettyNioAsyncHttpClient.builder()
                .eventLoopGroup(loops)
                .protocol(Protocol.HTTP1_1)
                .maxConcurrency(CONNECTIONS)
                .maxPendingConnectionAcquires(WAITING_FOR_A_CONNECTION)
                .connectionAcquisitionTimeout(NOTHING_MOVES)
                .connectionTimeout(CONNECTING)
                .tlsNegotiationTimeout(CONNECTING)
                .readTimeout(NOTHING_MOVES)
                .writeTimeout(NOTHING_MOVES);
        if (settings.trust() != null) {
            builder.tlsTrustManagersProvider(
                    S3Setup.trusting(tools.certificates().apply(settings.trust())));
        }
        return builder;
    }
}
