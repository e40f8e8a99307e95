package io.tidemark.pipeline.archive;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.PutReceipt;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.sinks.ObjectName;
import java.util.Optional;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;

/** Stores one file in one repository: under its own name, or beside it if a damaged or foreign object has that name. */
final class RepositoryPush {
    private final Repository repository;
    private final SystemIdentifier system;
    private final PreparedFile file;
    private final EventLog events;

    /** @param file if it needs a capture of pg_tde's key files, the repository has that already */
    RepositoryPush(Repository repository, SystemIdentifier system, PreparedFile file, EventLog events) {
        this.repository = repository;
        this.system = system;
        this.file = file;
        this.events = events;
    }

    /**
     * Completes when an object with this file's content is durable in the repository.
     *
     * @return fails with {@link IntegrityFailed} if other content is stored under the name. That object is not touched
     */
    Mono<Void> run() {
        return Mono.defer(this::name)
                .flatMap(name -> repository.objects().put(name, file.body()))
                .onErrorResume(
                        IntegrityFailed.class, refused -> instead(refused).then(Mono.empty()))
                .flatMap(this::settle);
    }

    /**
     * Looks for another way to deal with a file that was refused. The last segment of a timeline may be stored as a partial
     * one, and a damaged history file may be passed over if the repository has the history. Fails with the refusal if there is no
     * other way.
     */
    private Mono<Void> instead(IntegrityFailed refused) {
        Supplier<PreparedFile> unfinished = file.unfinished();
        LeftTimeline left = file.left();
        if (file.name() instanceof WalFileName.Segment segment && unfinished != null && left != null) {
            return left.inside(segment.name(), repository)
                    .switchIfEmpty(Mono.error(refused))
                    .flatMap(end -> unfinished(unfinished.get(), end));
        }
        if (file.name() instanceof WalFileName.History history) {
            return StoredHistory.orNone(repository.objects(), system, history.timeline())
                    .filter(known -> !known.ancestors().isEmpty())
                    .switchIfEmpty(Mono.error(refused))
                    .doOnNext(known -> events.report(
                            event(ArchiveEvent.HISTORY_KNOWN, ObjectNames.history(system, history.timeline()))
                                    .with("why", SystemWords.of(refused))))
                    .then();
        }
        return Mono.error(refused);
    }

    private Mono<Void> unfinished(PreparedFile partial, Lsn end) {
        return Mono.defer(() -> {
            events.report(Event.of(ArchiveEvent.LAST_OF_TIMELINE)
                    .with("file", file.name())
                    .with("repository", repository.name())
                    .with("left", end));
            return new RepositoryPush(repository, system, partial, events).run();
        });
    }

    /**
     * Keeps the file as conflicting WAL, because the repository has another timeline of its number. The two must not be mixed, even where
     * the names of their segments differ. Fails while the server is still on that timeline.
     */
    Mono<Void> keepOfOtherTimeline() {
        return keptAsRival().flatMap(kept -> {
            if (!isKept(kept)) {
                return Mono.error(
                        new IntegrityFailed(kept.name() + " in " + repository + " is held by another object"));
            }
            if (whyItPasses().isEmpty()) {
                events.report(event(ArchiveEvent.RIVAL_KEPT, kept.name()));
                return Mono.error(KeptBeside.marking(new IntegrityFailed(
                        repository + " has another timeline "
                                + file.name().timeline().number()
                                + " than this server: two servers were promoted and gave it the same number; "
                                + file.name() + " is kept as " + kept.name(),
                        StoredHistory.NEW_NUMBER)));
            }
            events.report(event(ArchiveEvent.RIVAL_PASSED, kept.name())
                    .with("why", "the repository has another timeline of this number"));
            return Mono.empty();
        });
    }

    private Mono<ObjectName> name() {
        WalFileName name = file.name();
        Node asFoundAt = file.asFoundAt();
        if (asFoundAt != null) {
            WalSegmentName segment = name.segment().orElseThrow();
            return digest().map(digest -> ObjectNames.asFound(system, segment, asFoundAt, digest));
        }
        if (name instanceof WalFileName.Segment segment) {
            return Mono.just(ObjectNames.segment(system, segment.name()));
        }
        if (name instanceof WalFileName.Partial partial) {
            // Two servers may rightly write different ones, so the name contains a digest of the content.
            return digest().map(digest -> ObjectNames.partial(system, partial.name(), digest));
        }
        if (name instanceof WalFileName.BackupHistory history) {
            return Mono.just(ObjectNames.backupHistory(system, history.name(), history.offset()));
        }
        return Mono.just(ObjectNames.history(system, name.timeline()));
    }

    private Mono<String> digest() {
        return file.nameDigest(repository.derivations().newNameDigest());
    }

    private Mono<Void> settle(PutReceipt receipt) {
        if (receipt instanceof PutReceipt.Conflict conflict) {
            return keepRival(conflict);
        }
        if (receipt instanceof PutReceipt.Foreign foreign) {
            return storeUnderSecondName(foreign);
        }
        return Mono.fromRunnable(() -> events.report(
                receipt instanceof PutReceipt.Stored stored
                        ? event(ArchiveEvent.STORED, receipt.name())
                                .with("bytes", stored.facts().size())
                        : event(ArchiveEvent.ALREADY_STORED, receipt.name())));
    }

    /** Keeps the offered file beside the stored one, which stays. A person has to decide which of them is right. */
    private Mono<Void> keepRival(PutReceipt.Conflict conflict) {
        return keptAsRival().flatMap(kept -> {
            Optional<String> passes = isKept(kept) ? whyItPasses() : Optional.empty();
            if (passes.isPresent()) {
                events.report(event(ArchiveEvent.RIVAL_PASSED, kept.name()).with("why", passes.get()));
                return Mono.empty();
            }
            if (isKept(kept)) {
                events.report(event(ArchiveEvent.RIVAL_KEPT, kept.name()));
                return Mono.error(KeptBeside.marking(conflict(conflict, kept)));
            }
            return Mono.error(conflict(conflict, kept));
        });
    }

    Mono<PutReceipt> keptAsRival() {
        return digest().map(digest -> ObjectNames.rival(
                        system, file.name().timeline(), file.name().toString(), digest))
                .flatMap(rival -> repository.objects().put(rival, file.body()));
    }

    /**
     * Returns why archiving may go on after a conflict; empty if a person has to look. When the server has gone on to a new
     * timeline, it writes no more WAL of this one, and all that it wrote is kept.
     */
    private Optional<String> whyItPasses() {
        if (file.name() instanceof WalFileName.BackupHistory) {
            return Optional.of("no recovery reads the history file of a backup");
        }
        return Optional.ofNullable(file.left())
                .flatMap(LeftTimeline::byItsServer)
                .map(end -> "this server has left timeline "
                        + file.name().timeline().number() + " at " + end);
    }

    private static boolean isKept(PutReceipt kept) {
        return kept instanceof PutReceipt.Stored || kept instanceof PutReceipt.AlreadyStored;
    }

    private IntegrityFailed conflict(PutReceipt.Conflict conflict, PutReceipt kept) {
        Facts theirs = conflict.theirs();
        return new IntegrityFailed(
                file.name() + " differs from the one in " + repository + ": this one has sha256 "
                        + conflict.ours().sha256() + ", the stored one " + theirs.sha256() + ", written "
                        + theirs.text("written").orElse("at an unknown time") + " by node "
                        + theirs.text("node").orElse("unknown")
                        + (isKept(kept) ? "; this one is kept as " + kept.name() : ""),
                "two servers archive one timeline, or this one was set back in time; nothing is overwritten. Find out which"
                        + " one is right. If it is this one, promote it to a new timeline, and archiving continues: stop it, create"
                        + " standby.signal in its data directory, start it with restore_command and primary_conninfo empty, and"
                        + " SELECT pg_catalog.pg_promote()");
    }

    private Mono<Void> storeUnderSecondName(PutReceipt.Foreign foreign) {
        return digest().map(digest -> ObjectNames.again(foreign.name(), digest))
                .flatMap(again -> repository.objects().put(again, file.body()))
                .flatMap(receipt -> beside(foreign, receipt));
    }

    private Mono<Void> beside(PutReceipt.Foreign foreign, PutReceipt receipt) {
        if (receipt instanceof PutReceipt.Stored || receipt instanceof PutReceipt.AlreadyStored) {
            events.report(event(ArchiveEvent.FOREIGN_NAME, receipt.name()).with("why", foreign.why()));
            return Mono.empty();
        }
        return Mono.error(new IntegrityFailed(
                foreign.name() + " and " + receipt.name() + " in " + repository + " are both taken by other objects: "
                        + foreign.why(),
                "another program writes to the repository, or its disk is failing"));
    }

    private Event event(EventKind kind, ObjectName name) {
        return Event.of(kind)
                .with("file", file.name())
                .with("repository", repository.name())
                .with("object", name);
    }
}
