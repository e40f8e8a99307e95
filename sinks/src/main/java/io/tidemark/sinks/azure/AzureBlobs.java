package io.tidemark.sinks.azure;

import com.azure.core.http.HttpPipelineBuilder;
import com.azure.core.http.rest.PagedFlux;
import com.azure.core.http.rest.PagedResponse;
import com.azure.storage.blob.BlobContainerAsyncClient;
import com.azure.storage.blob.BlobContainerClientBuilder;
import com.azure.storage.blob.BlobServiceVersion;
import com.azure.storage.blob.models.AccessTier;
import com.azure.storage.blob.models.BlobItem;
import com.azure.storage.blob.models.BlobRange;
import com.azure.storage.blob.models.DownloadRetryOptions;
import com.azure.storage.blob.models.ListBlobsOptions;
import com.azure.storage.blob.specialized.BlockBlobAsyncClient;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.LifecycleRule;
import io.tidemark.sinks.LockRule;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.StoreException;
import io.tidemark.sinks.StoreUnsuitable;
import io.tidemark.sinks.answer.UnprovenAnswer;
import io.tidemark.sinks.cloud.CloudService;
import io.tidemark.sinks.cloud.CloudSettings;
import io.tidemark.sinks.cloud.CloudTools;
import io.tidemark.sinks.upload.PartPlan;
import io.tidemark.sinks.upload.Upload;
import java.time.Instant;
import java.util.Comparator;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The requests to one container of Azure Blob Storage. The SDK's pipeline has no policies here, so it repeats nothing. */
public final class AzureBlobs implements CloudService {
    /** The SDK's default is the newest version, which some regions do not have yet. */
    private static final BlobServiceVersion VERSION = BlobServiceVersion.V2023_11_03;
    /** The service allows 5000. The SDK reads a page as a whole, and the daemon has little memory. */
    private static final int PAGE = 1000;
    /** Answers to a put that may hide the fact that the name is taken. */
    private static final Set<String> PERHAPS_TAKEN = Set.of(
            "InvalidBlockList",
            "BlobImmutableDueToPolicy",
            "BlobImmutableDueToLegalHold",
            "UnauthorizedBlobOverwrite",
            "BlobArchived");

    private final CloudSettings settings;
    private final CloudTools tools;
    private final BlobContainerAsyncClient container;

    public AzureBlobs(CloudSettings settings, CloudTools tools) {
        this.settings = settings;
        this.tools = tools;
        this.container = new BlobContainerClientBuilder()
                .endpoint(AzureTransport.PLACEHOLDER)
                .containerName(settings.bucket())
                .serviceVersion(VERSION)
                .pipeline(new HttpPipelineBuilder()
                        .httpClient(new AzureTransport(settings, tools))
                        .build())
                .buildAsyncClient();
    }

    @Override
    public Mono<Void> requireSuitable(String root) {
        // Some identities may not ask for the kind of account. Then the order of a later listing shows it.
        return page(root, null, 1)
                .then(Mono.defer(container::getAccountInfo).onErrorComplete())
                .filter(account -> account.isHierarchicalNamespaceEnabled())
                .flatMap(account -> Mono.error(new StoreUnsuitable(
                        "storage account " + settings.account() + " has a hierarchical namespace (Data Lake"
                                + " Storage), whose listings are sorted in another way and contain directories\nHINT: use an account without it",
                        null)));
    }

    @Override
    public Mono<PutOutcome> put(String key, Upload.Object object) {
        String named = tools.storageClass(settings, object.name());
        AccessTier tier = named == null ? null : AccessTier.fromString(named);
        AzureUpload requests = new AzureUpload(blob(key), settings.where(key), tier, tools.randomId(), tools.files());
        return Upload.of(requests, object, new PartPlan(settings.partBytes()), tools.memory(), tools.partRetry())
                .onErrorResume(
                        error -> error instanceof StoreException
                                && error.getCause() != null
                                && PERHAPS_TAKEN.contains(AzureFailure.code(error.getCause())),
                        error -> stat(key).map(there -> PutOutcome.PRESENT).switchIfEmpty(Mono.error(error)));
    }

    @Override
    public Mono<Content> get(String key, @Nullable ByteRange range) {
        BlobRange part = range == null ? null : new BlobRange(range.offset(), range.length());
        return orAbsent(
                "Get Blob",
                key,
                blob(key)
                        .downloadStreamWithResponse(
                                part,
                                new DownloadRetryOptions().setMaxRetryRequests(0),
                                null,
                                /* getRangeContentMd5= */ false)
                        .map(answer -> new Content(
                                Objects.requireNonNullElse(
                                        answer.getDeserializedHeaders().getContentLength(), -1L),
                                answer.getDeserializedHeaders().getContentRange(),
                                answer.getValue())));
    }

    @Override
    public Mono<Entry> stat(String key) {
        return orAbsent(
                "Get Blob Properties",
                key,
                blob(key)
                        .getProperties()
                        .map(found -> new Entry(
                                key,
                                found.getBlobSize(),
                                found.getLastModified().toInstant())));
    }

    /** This version of the service cannot begin a listing at a name. */
    @Override
    public boolean listsFromAnyName() {
        return false;
    }

    @Override
    public Mono<Page> list(String prefix, String from, @Nullable String token) {
        return page(prefix, token, PAGE);
    }

    /** The SDK returns the blobs of a page before its directories. */
    @Override
    public Mono<Page> listLevel(String prefix, @Nullable String token) {
        return page(prefix, () -> {
                    PagedFlux<BlobItem> level = container.listBlobsByHierarchy(
                            "/", new ListBlobsOptions().setPrefix(prefix).setMaxResultsPerPage(PAGE));
                    return token == null ? level.byPage() : level.byPage(token);
                })
                .map(page -> new Page(
                        page.entries().stream()
                                .sorted(Comparator.comparing(Entry::key))
                                .toList(),
                        page.next()));
    }

    private Mono<Page> page(String prefix, @Nullable String token, int most) {
        return page(
                prefix,
                () -> container
                        .listBlobs(new ListBlobsOptions().setPrefix(prefix).setMaxResultsPerPage(most), token)
                        .byPage());
    }

    private Mono<Page> page(String prefix, Supplier<Flux<PagedResponse<BlobItem>>> pages) {
        return Mono.defer(() -> Mono.fromDirect(pages.get().take(1)))
                .switchIfEmpty(Mono.error(() -> new UnprovenAnswer(200, "has no page")))
                .map(page ->
                        new Page(page.getValue().stream().map(AzureBlobs::entry).toList(), page.getContinuationToken()))
                .onErrorMap(error -> AzureFailure.of("List Blobs " + settings.where(prefix), error));
    }

    private static Entry entry(BlobItem item) {
        if (item.getName() == null) {
            throw new UnprovenAnswer(200, "lists a blob without its name");
        }
        if (Boolean.TRUE.equals(item.isPrefix())) {
            return new Entry(item.getName(), 0, Instant.EPOCH);
        }
        return new Entry(
                item.getName(),
                item.getProperties().getContentLength(),
                item.getProperties().getLastModified().toInstant());
    }

    @Override
    public Mono<Void> delete(String key) {
        return orAbsent("Delete Blob", key, blob(key).delete());
    }

    @Override
    public Flux<LifecycleRule> lifecycle(String root) {
        return Flux.error(notShown());
    }

    @Override
    public Mono<LockRule> defaultLock() {
        return Mono.error(notShown());
    }

    private static StoreUnsuitable notShown() {
        return new StoreUnsuitable("Azure shows this only through its management API", null);
    }

    private BlockBlobAsyncClient blob(String key) {
        return container.getBlobAsyncClient(key).getBlockBlobAsyncClient();
    }

    private <T> Mono<T> orAbsent(String request, String key, Mono<T> answer) {
        return answer.onErrorResume(error -> AzureFailure.isAbsence(error)
                ? Mono.empty()
                : Mono.error(AzureFailure.of(request + " " + settings.where(key), error)));
    }
}
