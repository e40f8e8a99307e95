package io.tidemark.pipeline.check.store;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.pipeline.catalog.Facts;
import io.tidemark.pipeline.catalog.ObjectNames;
import io.tidemark.pipeline.catalog.PutReceipt;
import io.tidemark.pipeline.catalog.Repository;
import io.tidemark.pipeline.catalog.SealedBody;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Mode;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.config.RepositoryPlace;
import io.tidemark.pipeline.failure.FailureKind;
import io.tidemark.pipeline.stage.Compress;
import io.tidemark.sinks.ConditionTrial;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.StoreException;
import io.tidemark.sinks.StoreUnsuitable;
import io.tidemark.sinks.StoredObject;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Tests whether the store does what archiving needs. Several writers put the same name at once. Then one object is put, put
 * again with other content (which the store must refuse), read back, listed and deleted. Test objects are sealed like all
 * others, and lie under {@code index/check/}, whose content may be deleted at any time. The time that the store gives to the
 * object is compared with this host's clock.
 */
public final class StoreProbe implements Probe.Independent {
    private static final String PLACE = "check/";
    private static final String PREFIX = "index/" + PLACE;
    private static final int CONTENT_BYTES = 100_000; // two sealed segments
    /** Objects older than this were left by a check that was killed. */
    private static final Duration OLD = Duration.ofDays(1);

    private static final Duration SKEW = Duration.ofSeconds(30);

    private final CheckedRepository checked;
    private final Mode mode;
    private final String tool;
    private final Clock clock;
    private final SecureRandom random;
    private final Scheduler cpu;

    /** @param tool Tidemark's name and version, stored with the object */
    public StoreProbe(
            CheckedRepository checked, Mode mode, String tool, Clock clock, SecureRandom random, Scheduler cpu) {
        this.checked = checked;
        this.mode = mode;
        this.tool = tool;
        this.clock = clock;
        this.random = random;
        this.cpu = cpu;
    }

    @Override
    public String name() {
        return "store";
    }

    @Override
    public Flux<Finding> findings() {
        return switch (mode) {
            case DRY_RUN ->
                Flux.just(Finding.skipped(
                        name(), checked + ": would put, put again, read, list and delete an object under " + PREFIX));
            case TRY -> checked.findings(name(), this::tried).concatWith(writers());
        };
    }

    /** Reminds the operator of the rule for a store without conditional writes. */
    private Flux<Finding> writers() {
        return checked.place() instanceof RepositoryPlace.Bucket bucket && bucket.singleWriter() != null
                ? Flux.just(Finding.warning(
                        name(),
                        checked + " does not keep writers from replacing each other's objects; only node "
                                + bucket.singleWriter() + " may write (s3.single-writer)",
                        "a store with conditional writes protects against a second server and a second process"))
                : Flux.empty();
    }

    /** Lets several writers put the same name at once, unless the store is known not to decide between them. */
    private Flux<Finding> raced(Repository repository) {
        return checked.place() instanceof RepositoryPlace.Bucket bucket && bucket.singleWriter() != null
                ? Flux.empty()
                : new ConditionTrial(repository.store())
                        .run(ObjectNames.index(PLACE + hex(16)))
                        .thenMany(Flux.<Finding>empty())
                        .onErrorResume(StoreUnsuitable.class, overwrites -> Flux.just(wrong(Finding.text(overwrites))));
    }

    private Flux<Finding> tried(Repository repository) {
        return raced(repository).switchIfEmpty(Flux.defer(() -> alone(repository)));
    }

    private Flux<Finding> alone(Repository repository) {
        ObjectName name = ObjectNames.index(PLACE + hex(16));
        byte[] content = new byte[CONTENT_BYTES];
        random.nextBytes(content);
        return Flux.usingWhen(
                Mono.just(name), made -> put(repository, made, content), made -> cleaned(repository, made));
    }

    private Flux<Finding> put(Repository repository, ObjectName name, byte[] content) {
        Instant before = clock.instant();
        return repository
                .objects()
                .put(name, body(content))
                .flatMapMany(receipt -> receipt instanceof PutReceipt.Stored stored
                        ? stored(repository, stored, before)
                        : Flux.just(wrong("its own put of " + name + " was answered with " + receipt)));
    }

    private Flux<Finding> stored(Repository repository, PutReceipt.Stored stored, Instant before) {
        ObjectName name = stored.name();
        Instant after = clock.instant();
        return repository
                .store()
                .putIfAbsent(name, ObjectBody.of(new byte[] {1}))
                .flatMapMany(again -> again == PutOutcome.CREATED
                        ? Flux.just(wrong("it accepted a second put of one name: the store overwrites objects"))
                        : repository
                                .objects()
                                .verified(name)
                                .flatMapMany(facts ->
                                        facts.sha256().equals(stored.facts().sha256())
                                                ? listed(repository, name, before, after)
                                                : Flux.just(wrong("it gives back other content than it was given"))));
    }

    private Flux<Finding> listed(Repository repository, ObjectName name, Instant before, Instant after) {
        return repository
                .store()
                .list(name.value())
                .next()
                .flatMapMany(found -> deleted(repository, name).concatWithValues(clock(found, before, after)))
                .switchIfEmpty(Flux.just(
                        wrong("an object that was just put is not listed, so missing objects could not be noticed")));
    }

    private Flux<Finding> deleted(Repository repository, ObjectName name) {
        String where = repository.store().location();
        return repository
                .store()
                .delete(name)
                .thenMany(repository.store().stat(name))
                .map(still -> wrong("an object that was just deleted is still there"))
                .switchIfEmpty(Flux.just(Finding.ok(
                        name(),
                        checked + ": put, conditional put, get, list and delete in " + where + "; durable after "
                                + durability(repository))))
                .onErrorResume(
                        StoreException.class,
                        refused -> Flux.just(Finding.warning(
                                name(),
                                checked + ": put, conditional put, get and list work in " + where
                                        + ", delete does not: " + Finding.text(refused),
                                "archiving needs no delete; expire does, with these or other credentials. " + name
                                        + " is left and may be deleted")));
    }

    private static String durability(Repository repository) {
        return switch (repository.store().capabilities().durability()) {
            case PROCESS -> "nothing: it lives in memory";
            case FSYNC -> "fsync";
            case SERVICE -> "the service's answer";
        };
    }

    /** Compares the clocks. A store checks signatures and applies expiry rules by its own clock. */
    private Finding clock(StoredObject found, Instant before, Instant after) {
        Duration early = Duration.between(found.modified(), before);
        Duration late = Duration.between(after, found.modified());
        Duration off = early.compareTo(late) > 0 ? early : late;
        if (off.compareTo(SKEW) <= 0) {
            return Finding.ok("clock", checked + ": its clock agrees with this host's");
        }
        return Finding.warning(
                "clock",
                checked + ": its clock is " + off.toSeconds() + " s "
                        + (early.compareTo(late) > 0 ? "behind" : "ahead of") + " this host's",
                "synchronise both (chronyc tracking, timedatectl): requests of a skewed client are refused, and times in "
                        + "reports are wrong");
    }

    private Finding wrong(String what) {
        return Finding.failed(
                name(),
                FailureKind.STORE,
                checked + " cannot be a repository: " + what,
                "it must refuse to overwrite an object, and list a new object at once (docs/FORMAT.md)");
    }

    private SealedBody body(byte[] content) {
        return SealedBody.ofBytes(
                ByteBuffer.wrap(content),
                digest -> Facts.of("index", digest, clock.instant(), tool),
                new Compress(1, cpu));
    }

    /** Deletes the test object, and those that killed checks left long ago. If they cannot be deleted, the check goes on. */
    private Mono<Void> cleaned(Repository repository, ObjectName name) {
        Instant old = clock.instant().minus(OLD);
        return repository
                .store()
                .delete(name)
                .thenMany(repository.store().list(PREFIX))
                .filter(left -> left.modified().isBefore(old))
                .take(1000)
                .transform(inTurn(left -> repository.store().delete(left.name())))
                .then()
                .onErrorComplete();
    }

    private String hex(int bytes) {
        byte[] id = new byte[bytes];
        random.nextBytes(id);
        return HexFormat.of().formatHex(id);
    }
}
