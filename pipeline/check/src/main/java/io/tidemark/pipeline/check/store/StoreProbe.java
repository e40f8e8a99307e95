package io.tidemark.pipeline.check.store;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.pipeline.base.config.BucketSettings;
import io.tidemark.pipeline.base.config.Concern;
import io.tidemark.pipeline.base.config.RepositoryPlace;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Mode;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.pipeline.maintenance.change.MarkWriter;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.sealed.PutReceipt;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.sinks.ConditionTrial;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.StoreException;
import io.tidemark.sinks.StoreUnsuitable;
import io.tidemark.sinks.StoredObject;
import io.tidemark.sinks.s3.WriteOptions.Condition;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Tests whether the store does what archiving needs. Several writers put the same name at once. Then one object is put, put
 * again with other content (which the store must refuse), read back, listed and deleted. Test objects are sealed like all
 * others, and lie under {@code index/check/}, whose content may be deleted at any time. The time that the store gives to the
 * object is compared with this host's clock.
 *
 * @param tool Tidemark's name and version, stored with the object
 */
public record StoreProbe(
        CheckedRepository checked, Mode mode, String tool, Clock clock, SecureRandom random, Scheduler cpu)
        implements Probe {
    private static final String PLACE = "check/";
    private static final String PREFIX = "index/" + PLACE;
    private static final int CONTENT_BYTES = 100_000; // two sealed segments
    /** Objects older than this were left by a check that was killed. */
    private static final Duration OLD = Duration.ofDays(1);

    private static final Duration SKEW = Duration.ofSeconds(30);

    @Override
    public void examine(ProbeReport report) {
        if (mode == Mode.DRY_RUN) {
            report.skip(checked + ": would put, put again, read, list and delete an object under " + PREFIX);
            return;
        }
        checked.examine(
                report.changing(one -> one.needsAPerson()
                                && (one.verdict() == Verdict.FAIL || checked.requirement() == Requirement.OPTIONAL)
                        ? one.about(Concern.REPOSITORY_REFUSES, checked.name())
                        : one),
                this::tryStore);
        if (checked.place() instanceof RepositoryPlace.Bucket bucket && bucket.singleWriter() != null) {
            report.warn(
                    checked + " does not stop writers from replacing each other's objects; only node "
                            + bucket.singleWriter() + " may write (s3.single-writer)",
                    "a store with conditional writes protects against a second server and a second process");
        } else if (condition() == Condition.CLAIM) {
            report.ok(checked + ": writers claim a name before they write it (s3.conditional-writes: optional)");
        }
    }

    private Condition condition() {
        return checked.place() instanceof RepositoryPlace.Bucket bucket
                ? bucket.s3().write().condition()
                : Condition.IF_NONE_MATCH;
    }

    private void tryStore(ProbeReport report, Repository repository) {
        // Several writers put the same name at once, unless the store is known not to decide between them.
        if (condition() == Condition.IF_NONE_MATCH) {
            try {
                awaitDone(new ConditionTrial(repository.store()).run(ObjectNames.index(PLACE + hex(16))));
            } catch (StoreUnsuitable overwrites) {
                if (overwrites.lacksConditionalWrites() && checked.place() instanceof RepositoryPlace.Bucket) {
                    report.fail(
                            FailureKind.STORE,
                            checked + " has no conditional writes: " + Finding.text(overwrites),
                            "run "
                                    + ShownCommand.of(
                                            "config",
                                            "set",
                                            BucketSettings.CONDITIONAL_WRITES.key(checked.name()) + "=optional")
                                    + " on every node; docs/platforms/buckets.md says what that gives up");
                } else {
                    wrong(report, Finding.text(overwrites));
                }
                return;
            }
        }
        ObjectName name = ObjectNames.index(PLACE + hex(16));
        try {
            tryObject(report, repository, name);
        } finally {
            Probe.cleanUp(cleaned(repository, name));
        }
    }

    private void tryObject(ProbeReport report, Repository repository, ObjectName name) {
        byte[] content = new byte[CONTENT_BYTES];
        random.nextBytes(content);
        Instant before = clock.instant();
        PutReceipt receipt = await(repository
                .objects()
                .put(name, new MarkWriter(new Compress(1, cpu), tool, clock).body("index", content, facts -> facts)));
        Instant after = clock.instant();
        if (!(receipt instanceof PutReceipt.Stored stored)) {
            wrong(report, "its own put of " + name + " was answered with " + receipt);
        } else if (await(repository.store().putIfAbsent(name, ObjectBody.of(new byte[] {1}))) == PutOutcome.CREATED) {
            wrong(report, "it accepted a second put of one name: the store overwrites objects");
        } else if (!await(repository.objects().verified(name))
                .sha256()
                .equals(stored.facts().sha256())) {
            wrong(report, "it returns different content from what was written");
        } else {
            StoredObject listed =
                    awaitOptional(repository.store().list(name.value()).next()).orElse(null);
            if (listed == null) {
                wrong(report, "an object that was just put is not listed, so missing objects could not be noticed");
                return;
            }
            tryDelete(report, repository, name);
            report.add(clock(listed, before, after));
        }
    }

    private void tryDelete(ProbeReport report, Repository repository, ObjectName name) {
        String where = repository.store().location();
        try {
            awaitDone(repository.store().delete(name));
            if (awaitOptional(repository.store().stat(name)).isPresent()) {
                wrong(report, "an object that was just deleted is still there");
            } else {
                report.ok(checked + ": put, conditional put, get, list and delete in " + where + "; durable after "
                        + durability(repository));
            }
        } catch (StoreException refused) {
            report.warn(
                    checked + ": put, conditional put, get and list work in " + where + ", delete does not: "
                            + Finding.text(refused),
                    "archiving does not need to delete; expire does, with these or other credentials. " + name
                            + " is left and may be deleted");
        }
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
                "synchronise both (chronyc tracking, timedatectl): requests from a client with a skewed clock are refused, and times in "
                        + "reports are wrong");
    }

    private void wrong(ProbeReport report, String what) {
        report.fail(
                FailureKind.STORE,
                checked + " cannot be a repository: " + what,
                "it must refuse to overwrite an object, and list a new object at once (docs/FORMAT.md)");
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
