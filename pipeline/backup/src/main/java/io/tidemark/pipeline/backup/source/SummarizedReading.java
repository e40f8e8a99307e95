package io.tidemark.pipeline.backup.source;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.postgres.ForkNumber;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.backup.request.BackupEvent;
import io.tidemark.pipeline.backup.request.BackupParts;
import io.tidemark.pipeline.backup.request.BackupResult;
import io.tidemark.pipeline.backup.run.BackupRun;
import io.tidemark.pipeline.backup.run.FileProgress;
import io.tidemark.pipeline.backup.run.KnownFile;
import io.tidemark.pipeline.backup.run.PagePatch;
import io.tidemark.pipeline.base.config.BackupDefaults;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.manifest.FileState;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.RelationSegment;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import io.tidemark.sinks.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.BitSet;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * With {@code backup.changes: summaries}, decides which pages of a running server's files need not be read. Whatever is in doubt is read and
 * compared, as without this setting. docs/decisions/0006-incremental-backups.md has the reason for each condition.
 *
 * <p>{@link #begin} is called once, before the first file. Then any thread may ask.
 */
final class SummarizedReading {
    private static final int FIRST_VERSION = 17;
    /** The fields in the metadata of a manifest by which the next backup recognizes the server's history. */
    private static final String STARTED = "serverStarted";

    private static final String SUMMARY = "walSummary";
    /** When the last backup in the row of parents began that has compared the pages. */
    private static final String COMPARED = "compared";

    /** A scheduled backup compares after this time. It is a bit less than a week, so that a weekly schedule never just misses it. */
    private static final Duration LONGEST_TRUST = Duration.ofHours(7 * 24 - 6);

    /** An idle summarizer sleeps for up to 30 seconds. */
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private static final Duration PAUSE = Duration.ofMillis(50);

    private final BackupParts parts;
    private final BackupRun run;
    private final OnlineServer server;
    private final Node node;
    private final BackupDefaults.Changes asked;
    private final AtomicLong skipped = new AtomicLong();
    private volatile @Nullable ChangedBlocks changed;
    private volatile String whyNot = "the server sends all data over the connection";

    SummarizedReading(BackupParts parts, BackupRun run, OnlineServer server, Node node, BackupDefaults.Changes asked) {
        this.parts = parts;
        this.run = run;
        this.server = server;
        this.node = node;
        this.asked = asked;
    }

    /**
     * Reads the summaries since the parent backup. Never fails because of them.
     *
     * @param start where the replay of this backup begins
     */
    Mono<Void> begin(Path dataDirectory, Lsn start) {
        if (asked == BackupDefaults.Changes.COMPARE) {
            return Mono.empty();
        }
        SummaryDirectory summaries = new SummaryDirectory(dataDirectory, server.timeline());
        return onFiles(this::requireSummarizer)
                .then(identity(summaries, start))
                .doOnNext(identity -> run.note(Map.of(
                        STARTED,
                        server.started().toString(),
                        SUMMARY,
                        identity,
                        COMPARED,
                        UtcTime.format(parts.clock().instant()))))
                .then(onFiles(() -> parent(start)))
                .flatMap(parent -> run.targets()
                        .remaining()
                        .get(0)
                        .objects()
                        .facts(ObjectNames.manifest(server.system(), parent.label()))
                        .flatMap(facts -> onFiles(() -> since(parent, facts, summaries, start))))
                .doOnNext(found -> changed = found)
                .then()
                .onErrorResume(
                        why -> why instanceof UnusableSummaries
                                || why instanceof IOException
                                || why instanceof StoreException
                                || why instanceof TidemarkException,
                        why -> Mono.fromRunnable(() -> compare(why)));
    }

    private void compare(Throwable why) {
        whyNot = why instanceof UnusableSummaries
                ? String.valueOf(why.getMessage())
                : "the summaries cannot be used: " + SystemWords.of(why);
        if (run.earlier().parent() != null) {
            parts.events().report(Event.of(BackupEvent.SUMMARIES_NOT_USED).with("why", whyNot));
        }
    }

    private OnlineServer requireSummarizer() throws UnusableSummaries {
        require(server.postgres() >= FIRST_VERSION, "PostgreSQL " + server.postgres() + " writes no WAL summaries");
        require(server.isOn("summarize_wal"), "summarize_wal is off");
        // Else a page that the parent read while the server wrote its hint bits may be noise, and no summary would ever
        // name it.
        require(
                !server.hasTde() || server.isOn("data_checksums") || server.isOn("wal_log_hints"),
                "with pg_tde, summaries need data checksums or wal_log_hints");
        return server;
    }

    /** Waits until the server has summarized the WAL up to the backup's checkpoint. */
    private Mono<String> identity(SummaryDirectory summaries, Lsn start) {
        return onFiles(() -> summaries.identityBefore(start).orElse(null))
                .repeatWhenEmpty(tries -> tries.take(PATIENCE.toMillis() / PAUSE.toMillis())
                        .transform(inTurn(next -> Mono.delay(PAUSE, parts.cpu()))))
                .switchIfEmpty(Mono.error(() -> new UnusableSummaries("the server has not summarized its WAL up to "
                        + start + " within " + PATIENCE.toSeconds() + " s")));
    }

    private ManifestLine.Header parent(Lsn start) throws UnusableSummaries {
        ManifestLine.Header parent = run.earlier().header();
        if (parent == null) {
            throw new UnusableSummaries("a full backup reads everything");
        }
        require(parent.node().equals(node), "the parent backup is from node " + parent.node());
        require(
                parent.timeline().equals(server.timeline()),
                "the parent backup is from timeline " + parent.timeline().number());
        require(!start.isBefore(parent.stop().lsn()), "the server has made no restartpoint since the parent backup");
        return parent;
    }

    /** Returns null if it is time to check what the summaries have said so far. */
    private @Nullable ChangedBlocks since(
            ManifestLine.Header parent, Facts facts, SummaryDirectory summaries, Lsn start)
            throws IOException, UnusableSummaries {
        require(facts.text(SUMMARY).isPresent(), "the parent backup was taken without summaries");
        require(
                facts.text(STARTED).equals(Optional.of(server.started().toString())),
                "the server was restarted since the parent backup");
        Optional<String> identity = summaries.identityBefore(parent.redo());
        require(
                identity.isPresent(),
                "the server has removed the summary of the parent backup's start: wal_summary_keep_time is too short");
        require(
                identity.equals(facts.text(SUMMARY)),
                "the server's summaries are not those that the parent backup has seen");
        Instant compared = facts.text(COMPARED).map(UtcTime::parse).orElse(Instant.EPOCH);
        if (parts.claim().slot() != null
                && parts.wanted() != BackupKind.EXTRA
                && parts.clock().instant().isAfter(compared.plus(LONGEST_TRUST))) {
            whyNot = "a scheduled backup compares the pages once a week";
            return null;
        }
        ChangedBlocks blocks =
                summaries.between(parent.redo(), start, parts.settings().changeListBytes());
        run.note(Map.of(COMPARED, UtcTime.format(compared)));
        return blocks;
    }

    private static void require(boolean condition, String otherwise) throws UnusableSummaries {
        if (!condition) {
            throw new UnusableSummaries(otherwise);
        }
    }

    /**
     * Returns which pages of a chunk are taken over from the parent without reading them; empty if the whole chunk has to be read. Called for
     * the chunks of a file in their order. The first chunk is always read: it shows how the file is encrypted now.
     */
    Mono<PagePatch> patch(FileProgress file, long position, int length) {
        BitSet named = named(file, position, length);
        return named == null
                ? Mono.empty()
                : file.firstJudged()
                        .then(file.earlier(run.earlier()::file))
                        .mapNotNull(known -> patch(file, known, position, length, named))
                        .doOnNext(patch -> countSkipped(patch, length));
    }

    /** Returns the patch for a chunk of which no page has to be read; otherwise null. It does not wait for the file's first chunk, but returns null. */
    @Nullable
    PagePatch unchanged(FileProgress file, long position, int length) {
        BitSet named = named(file, position, length);
        PagePatch patch = named == null || !named.isEmpty() ? null : patch(file, file.known(), position, length, named);
        if (patch == null || patch.plan().changed() > 0) {
            return null;
        }
        countSkipped(patch, length);
        return patch;
    }

    /** Returns the pages of a chunk that the summaries name; null if the whole chunk has to be read. */
    private @Nullable BitSet named(FileProgress file, long position, int length) {
        ChangedBlocks blocks = changed;
        RelationSegment relation = file.file().relation();
        int pageBytes = run.earlier().pageBytes();
        if (blocks == null
                || relation == null
                || relation.fork() != ForkNumber.MAIN
                || position == 0
                || length < pageBytes
                || run.earlier().soundState(file.file().path()) == null) {
            return null;
        }
        return blocks.among(relation.locator(), file.block(position / pageBytes), length / pageBytes);
    }

    private @Nullable PagePatch patch(FileProgress file, KnownFile known, long position, int length, BitSet named) {
        FileState stored = run.earlier().soundState(file.file().path());
        int pageBytes = run.earlier().pageBytes();
        // A page list has one kind of digests, so a file is read whole once after a change of the format.
        return stored != null
                        && file.isCertainly(stored)
                        && known.kind() == parts.settings().format().digests()
                ? known.patch(position / pageBytes, length / pageBytes, named)
                : null;
    }

    private void countSkipped(PagePatch patch, int length) {
        skipped.addAndGet(length - (long) patch.plan().changed() * run.earlier().pageBytes());
    }

    /** Returns how the backup has read, with what became of the summaries if they were asked for. Called after the last file. */
    BackupResult.Reading report(BackupResult.Reading way) {
        if (asked == BackupDefaults.Changes.COMPARE) {
            return way;
        }
        return way.with(
                changed == null
                        ? new BackupResult.Summaries(BackupDefaults.Changes.COMPARE, whyNot, 0)
                        : new BackupResult.Summaries(BackupDefaults.Changes.SUMMARIES, null, skipped.get()));
    }

    private <T> Mono<T> onFiles(Callable<T> work) {
        return Mono.fromCallable(work).subscribeOn(parts.files());
    }
}
