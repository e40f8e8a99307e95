package io.tidemark.sinks.testing.cloud;

import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.LifecycleRule;
import io.tidemark.sinks.LockRule;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.cloud.CloudService;
import io.tidemark.sinks.cloud.CloudService.Content;
import io.tidemark.sinks.cloud.CloudSettings;
import io.tidemark.sinks.cloud.CloudStore;
import io.tidemark.sinks.upload.Upload;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A bucket of names without content, which counts its requests. Each page of a listing is one request. */
public final class CountingBucket implements CloudService {
    private static final String ROOT = "prod/";
    private static final int PAGE = 1000;

    public final NavigableSet<String> names = new ConcurrentSkipListSet<>();
    public final AtomicInteger requests = new AtomicInteger();
    private final CloudSettings.Vendor vendor;
    private volatile boolean isLocked;

    /** @param vendor Azure cannot begin a listing at a name. Google Cloud can, as S3 does */
    public CountingBucket(CloudSettings.Vendor vendor) {
        this.vendor = vendor;
    }

    public ObjectStore store() {
        return new CloudStore(
                this,
                new CloudSettings(
                        CloudSettings.Vendor.AZURE,
                        "account",
                        "bucket",
                        "",
                        null,
                        null,
                        CloudSettings.Login.ACCOUNT_KEY,
                        null,
                        null,
                        CloudClient.PART_BYTES),
                ROOT);
    }

    /** Refuses all deletions from now on. */
    public void lock() {
        isLocked = true;
    }

    @Override
    public boolean listsFromAnyName() {
        return vendor != CloudSettings.Vendor.AZURE;
    }

    @Override
    public Mono<Page> list(String prefix, String from, @Nullable String token) {
        String first = listsFromAnyName() && from.compareTo(prefix) > 0 ? from : prefix;
        return counted(() -> page(name(prefix), token == null ? name(first) : token, /* byDirectory= */ false));
    }

    @Override
    public Mono<Page> listLevel(String prefix, @Nullable String token) {
        return counted(() -> page(name(prefix), token == null ? name(prefix) : token, /* byDirectory= */ true));
    }

    private Page page(String prefix, String from, boolean byDirectory) {
        List<Entry> entries = new ArrayList<>();
        String name = names.ceiling(from);
        while (name != null && name.startsWith(prefix)) {
            if (entries.size() == PAGE) {
                return new Page(entries, name);
            }
            int slash = byDirectory ? name.indexOf('/', prefix.length()) : -1;
            String shown = slash < 0 ? name : name.substring(0, slash + 1);
            entries.add(new Entry(ROOT + shown, 1, Instant.EPOCH));
            name = names.higher(slash < 0 ? name : shown + "~");
        }
        return new Page(entries, null);
    }

    @Override
    public Mono<Entry> stat(String key) {
        return counted(() -> names.contains(name(key)) ? new Entry(key, 1, Instant.EPOCH) : null);
    }

    @Override
    public Mono<Content> get(String key, @Nullable ByteRange range) {
        return stat(key).map(found -> new Content(1, null, Flux.just(ByteBuffer.allocate(1))));
    }

    @Override
    public Mono<PutOutcome> put(String key, Upload.Object object) {
        return counted(() -> names.add(name(key)) ? PutOutcome.CREATED : PutOutcome.PRESENT);
    }

    @Override
    public Mono<Void> delete(String key) {
        return counted(() -> {
                    if (isLocked) {
                        throw new AccessRefused(key + " is locked", null);
                    }
                    return names.remove(name(key));
                })
                .then();
    }

    @Override
    public Mono<Void> requireSuitable(String root) {
        return Mono.empty();
    }

    @Override
    public Flux<LifecycleRule> lifecycle(String root) {
        return Flux.empty();
    }

    @Override
    public Mono<LockRule> defaultLock() {
        return Mono.empty();
    }

    private <T> Mono<T> counted(Supplier<T> answer) {
        return Mono.fromSupplier(() -> {
            requests.incrementAndGet();
            return answer.get();
        });
    }

    private static String name(String key) {
        return key.substring(ROOT.length());
    }
}
