package io.tidemark.sinks.google;

import com.google.api.services.storage.model.Bucket;
import com.google.api.services.storage.model.Objects;
import com.google.api.services.storage.model.StorageObject;
import io.tidemark.sinks.ByteRange;
import io.tidemark.sinks.LifecycleRule;
import io.tidemark.sinks.LockRule;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.StoreUnsuitable;
import io.tidemark.sinks.answer.UnprovenAnswer;
import io.tidemark.sinks.cloud.CloudService;
import io.tidemark.sinks.cloud.CloudSettings;
import io.tidemark.sinks.cloud.CloudTools;
import io.tidemark.sinks.cloud.Http;
import io.tidemark.sinks.google.GoogleRequests.Reply;
import io.tidemark.sinks.upload.Upload;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The requests to one bucket of Google Cloud Storage. */
public final class GoogleBucket implements CloudService {
    private static final long PAGE = 1000;
    private static final int DELETED = 204;
    private static final int NOT_FOUND = 404;
    private static final long SECONDS_OF_A_DAY = 86_400;

    private final CloudSettings settings;
    private final CloudTools tools;
    private final GoogleRequests requests;

    public GoogleBucket(CloudSettings settings, CloudTools tools) {
        this.settings = settings;
        this.tools = tools;
        this.requests = new GoogleRequests(settings, tools);
    }

    @Override
    public Mono<Void> requireSuitable(String root) {
        return page(root, "", null, 1).then();
    }

    @Override
    public Mono<PutOutcome> put(String key, Upload.Object object) {
        return new GoogleUpload(requests, settings, key, tools.storageClass(settings, object.name()), tools.randomId())
                .run(object, tools);
    }

    @Override
    public Mono<Content> get(String key, @Nullable ByteRange range) {
        HttpRequest.Builder request = requests.request(
                storage -> storage.objects().get(settings.bucket(), key).setAlt("media"));
        if (range != null) {
            request.header("Range", "bytes=" + range.offset() + "-" + (range.end() - 1));
        }
        return requests.stream(request)
                .flatMap(answer -> answer.status() / 100 == 2
                        ? content(key, answer)
                        : GoogleRequests.reply(answer).flatMap(reply -> absent("get", key, reply)));
    }

    private Mono<Content> content(String key, Http.Answer answer) {
        return answer.provenBy(proof -> proof.hasContent().hasHeader("X-Goog-Generation"))
                .map(proven -> new Content(length(proven), proven.header("Content-Range"), proven.body()))
                .onErrorMap(UnprovenAnswer.class, unproven -> unproven.failureOf("get " + settings.where(key)));
    }

    private static long length(Http.Answer answer) {
        return answer.headers()
                .firstValueAsLong("Content-Length")
                .orElseGet(() -> answer.headers()
                        .firstValueAsLong("X-Goog-Stored-Content-Length")
                        .orElse(-1));
    }

    @Override
    public Mono<Entry> stat(String key) {
        return requests.send(requests.request(storage -> storage.objects().get(settings.bucket(), key)))
                .flatMap(reply -> reply.status() == NOT_FOUND
                        ? listedInstead(key, reply)
                        : Mono.just(entry(reply.asObject(key, "stat " + settings.where(key)))));
    }

    /** Emulators answer with another status than 204. Then a look at the object decides. */
    @Override
    public Mono<Void> delete(String key) {
        return requests.send(requests.request(storage -> storage.objects().delete(settings.bucket(), key))
                        .DELETE())
                .filter(reply -> reply.status() != DELETED)
                .flatMap(reply -> reply.status() / 100 == 2
                        ? stat(key).flatMap(still -> Mono.error(reply.failure("delete " + settings.where(key))))
                        : absent("delete", key, reply));
    }

    /** Completes empty if the answer means that the object is absent, and fails otherwise. */
    private <T> Mono<T> absent(String request, String key, Reply reply) {
        String what = request + " " + settings.where(key);
        return reply.status() == NOT_FOUND
                ? listedInstead(key, reply)
                        .flatMap(listed -> Mono.error(
                                new StoreUnavailable(what + ": the answer was 404, but the object is listed", null)))
                : Mono.error(reply.failure(what));
    }

    /** A missing bucket and a proxy answer 404 too. Unless the answer names the object, a listing must show that it is absent. Its first pages may be empty. */
    private Mono<Entry> listedInstead(String key, Reply notFound) {
        return notFound.message().startsWith("No such object: ")
                ? Mono.empty()
                : page(key, "", null, 1)
                        .expand(page -> page.entries().isEmpty() && !page.isLast()
                                ? page(key, "", page.next(), 1)
                                : Mono.empty())
                        .flatMapIterable(Page::entries)
                        .filter(entry -> entry.key().equals(key))
                        .next();
    }

    @Override
    public Mono<Page> list(String prefix, String from, @Nullable String token) {
        return page(prefix, from, token, PAGE);
    }

    private Mono<Page> page(String prefix, String from, @Nullable String token, long most) {
        return Mono.defer(() -> requests.send(requests.request(storage -> storage.objects()
                        .list(settings.bucket())
                        .setPrefix(prefix)
                        .setStartOffset(from.isEmpty() ? null : from)
                        .setPageToken(token)
                        .setMaxResults(most)
                        .setFields("kind,nextPageToken,items(name,size,timeCreated)"))))
                .map(reply -> reply.as(Objects.class, "storage#objects", "list " + settings.where(prefix)))
                .map(page -> new Page(
                        all(page.getItems()).stream().map(GoogleBucket::entry).toList(), page.getNextPageToken()));
    }

    private static Entry entry(StorageObject object) {
        if (object.getName() == null || object.getTimeCreated() == null) {
            throw new StoreUnsuitable("the service describes an object without its name or time", null);
        }
        return new Entry(
                object.getName(),
                object.getSize() == null ? 0 : object.getSize().longValue(),
                Instant.ofEpochMilli(object.getTimeCreated().getValue()));
    }

    /** Objects of every storage class can be read at once, so only the rules that delete matter. */
    @Override
    public Flux<LifecycleRule> lifecycle(String root) {
        return bucket().filter(bucket -> bucket.getLifecycle() != null)
                .flatMapIterable(bucket -> all(bucket.getLifecycle().getRule()))
                .filter(rule -> rule.getAction() != null
                        && "Delete".equals(rule.getAction().getType())
                        && rule.getCondition() != null)
                .map(Bucket.Lifecycle.Rule::getCondition)
                .filter(when -> !Boolean.FALSE.equals(when.getIsLive())
                        && (when.getNumNewerVersions() == null || when.getNumNewerVersions() == 0)
                        && when.getDaysSinceNoncurrentTime() == null
                        && when.getNoncurrentTimeBefore() == null)
                .concatMapIterable(when -> (all(when.getMatchesPrefix()).isEmpty()
                                ? List.of("")
                                : when.getMatchesPrefix())
                        .stream()
                                .filter(prefix -> prefix.startsWith(root) || root.startsWith(prefix))
                                .map(prefix -> new LifecycleRule(
                                        "",
                                        LifecycleRule.Effect.DELETED,
                                        prefix.startsWith(root) ? prefix.substring(root.length()) : "",
                                        when.getAge() == null ? null : Duration.ofDays(when.getAge())))
                                .toList());
    }

    @Override
    public Mono<LockRule> defaultLock() {
        return bucket().mapNotNull(Bucket::getRetentionPolicy)
                .filter(policy -> policy.getRetentionPeriod() != null)
                .map(policy -> new LockRule(
                        Boolean.TRUE.equals(policy.getIsLocked()) ? "compliance" : "governance",
                        policy.getRetentionPeriod() / SECONDS_OF_A_DAY));
    }

    private Mono<Bucket> bucket() {
        return requests.send(requests.request(storage -> storage.buckets().get(settings.bucket())))
                .map(reply -> reply.as(Bucket.class, "storage#bucket", "read the settings of " + settings.where("")));
    }

    private static <T> List<T> all(@Nullable List<T> some) {
        return some == null ? List.of() : some;
    }
}
