package io.tidemark.pipeline.backup.run;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitCleanUp;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.sinks.InTurn.inTurn;

import com.github.luben.zstd.ZstdCompressCtx;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.tidemark.pipeline.backup.lengths.Baseline;
import io.tidemark.pipeline.backup.lengths.RecentGrowth;
import io.tidemark.pipeline.backup.request.BackupEvent;
import io.tidemark.pipeline.backup.request.BackupParts;
import io.tidemark.pipeline.backup.request.BackupResult;
import io.tidemark.pipeline.backup.request.BackupSettings;
import io.tidemark.pipeline.backup.request.TargetSet;
import io.tidemark.pipeline.backup.tde.PlainTables;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.failure.Busy;
import io.tidemark.pipeline.base.failure.DeadlinePassed;
import io.tidemark.pipeline.repository.catalog.heads.BackupNote;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestBuilder;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Footer;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.pack.LiveBytes;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.PutReceipt;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.pipeline.repository.stage.Spill;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoredObject;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * One backup while it is made: what becomes of the pieces of a cluster's files, wherever these were read.
 * Closing the run frees everything, at any moment.
 */
public final class BackupRun implements AutoCloseable {

    /** How long a cancelled backup may take to tell the repositories that it has ended. */
    private static final Duration TO_WITHDRAW = Duration.ofSeconds(2);

    private final BackupParts parts;
    private final BackupSettings settings;
    private final BackupLabel label;
    private final SystemIdentifier system;
    private final TargetSet targets;
    private final Intents intents;
    private final EncryptionDetector detector;
    private final ChunkWork work;
    private final Spill spill;
    private final EntrySort entries;
    private final Packing packing;
    private final ConcurrentLinkedQueue<ChunkSlot> slots = new ConcurrentLinkedQueue<>();
    private final List<ManifestLine.Pack> packs = new ArrayList<>();
    private final ListedPacks listed;
    private final EntryFindings findings;
    private final ClusterGuard guard;
    private final Map<String, String> notes = new ConcurrentHashMap<>();
    private EarlierPages earlier = EarlierPages.none("");
    private CompletableFuture<@Nullable Baseline> baseline = new CompletableFuture<>();

    /**
     * @param detector given, closed with the run
     * @param pageBytes the cluster's block size
     */
    public BackupRun(
            BackupParts parts,
            BackupLabel label,
            SystemIdentifier system,
            Node node,
            EncryptionDetector detector,
            ClusterGuard guard,
            int pageBytes) {
        this.guard = guard;
        this.parts = parts;
        this.settings = parts.settings();
        this.label = label;
        this.system = system;
        this.targets = new TargetSet(parts.targets(), parts.cpu(), parts.events());
        SealedObjects first = parts.targets().get(0).objects();
        BackupRace race = new BackupRace(first, system, label, parts.claim(), parts.clock());
        this.intents = new Intents(targets, system, label, node, settings, parts.clock(), parts.cpu(), race);
        this.detector = detector;
        this.work = new ChunkWork(parts.pageDigests(), settings.format().digests(), settings.level(), pageBytes);
        this.spill = new Spill(settings.spillDirectory(), parts.random());
        this.entries = new EntrySort(spill, settings.sortBytes());
        this.packing = new Packing(
                label, settings, parts.clock(), UnpooledByteBufAllocator.DEFAULT, entries, pageBytes, slots);
        this.listed = new ListedPacks(targets, system, label);
        this.findings = new EntryFindings(parts.events());
    }

    public BackupLabel label() {
        return label;
    }

    /** Returns the repositories that the backup goes to. */
    public TargetSet targets() {
        return targets;
    }

    /** Returns free memory for chunks: readers take a slot from here, and packing puts it back. */
    public ConcurrentLinkedQueue<ChunkSlot> slots() {
        return slots;
    }

    /** Returns what earlier backups have of the cluster's pages. Known before the first piece is asked for. */
    public EarlierPages earlier() {
        return earlier;
    }

    /** A backup. It exists from the moment at which its manifest is put. */
    public BackupResult take(ClusterSource source, Instant began) {
        return whileAnnounced(() -> {
            source.firstWal().ifPresent(intents::needFrom);
            ParentChoice parent = new ParentChoice(parts, targets, intents, source.cluster());
            buildOn(await(parent.choose(label.time(), source.checks(), source.keyFiles())));

            BackupFlow flow = new BackupFlow(parts, detector, earlier, work, packing, targets, system, label);
            awaitPacks(flow.in(source.pieces().doOnNext(guard::see)));
            ClusterSource.End end = source.end();

            ManifestBuilder.Made manifest = onFiles(() -> manifest(end.check()));
            awaitDone(listed.required());
            ClusterGuard.Lacks lacks = lacks(end.check().header(), manifest);
            publish(manifest.with(lacks.into(manifest.facts())));
            BackupResult result = result(end, manifest.footer(), lacks, began);
            source.published();
            return result;
        });
    }

    /** Waits until every pack is durable. Fails with {@code KeysFailed} if pg_tde's keys are not this cluster's. */
    private void awaitPacks(Flux<ManifestLine.Pack> uploads) {
        awaitDone(uploads.transform(inTurn(stored -> {
                    packs.add(stored);
                    return intents.keep();
                }))
                .then());
        detector.requireRightKeys();
        listed.begin(packs);
    }

    /** A disk that hangs must not hold up an interrupt. */
    private <T> T onFiles(Callable<T> step) {
        return await(Mono.fromCallable(step).subscribeOn(parts.files()).onErrorMap(IOException.class, Spill::failure));
    }

    /** The proof may have to read much WAL, so the intent is renewed first. */
    private ClusterGuard.Lacks lacks(Header header, ManifestBuilder.Made made) {
        Baseline known = await(Mono.fromFuture(baseline));
        return guard.lacks(
                targets.remaining().get(0).objects(), header, made.lines(parts.files()), known, intents.keep());
    }

    private void publish(ManifestBuilder.Made manifest) {
        awaitDone(targets.put(
                ObjectNames.manifest(system, label), manifest.body(parts.files()), BackupRun::requirePublished));
    }

    private BackupResult result(ClusterSource.End end, Footer footer, ClusterGuard.Lacks lacks, Instant began) {
        FinalCheck check = end.check();
        return new BackupResult(
                check.header().on(earlier.parent(), parts.wanted()),
                earlier.whyFull(),
                footer,
                storedBytes(),
                findings.badFiles(),
                findings.badFileCount(),
                lacks.text(),
                findings.encryption(check.keys(), detector.plainWithKey()),
                PlainTables.of(
                        targets.remaining().get(0).objects(),
                        check.header(),
                        footer.files(),
                        check.keys(),
                        parts.cpu()),
                end.warnings(),
                targets.stillIn(),
                targets.whyDropped(),
                Duration.between(began, parts.clock().instant()),
                end.reading());
    }

    /** Notes a link that the backup has skipped, although PostgreSQL's own files are behind it. */
    public void skipped(FilePath link) {
        guard.hides(link);
    }

    /**
     * Reads ahead what {@link ClusterGuard} needs to know of the WAL before this backup.
     *
     * @param listed the last directory of that WAL in the first repository
     */
    public Mono<Void> readAhead(Header header, List<StoredObject> listed) {
        return Mono.fromFuture(baseline)
                .flatMap(known -> RecentGrowth.read(targets.remaining().get(0).objects(), header, known, listed))
                .onErrorComplete(Unreadable::isFromRepository)
                .doOnNext(guard::know)
                .then();
    }

    /** Adds fields to the metadata of the manifest, for the next backup. */
    public void note(Map<String, String> fields) {
        notes.putAll(fields);
    }

    /** Renews the intent where it is old, so that this backup still counts as running. */
    public Mono<Void> keepIntent() {
        return intents.keep();
    }

    /** Does the work. Where it fails or is cancelled, the repositories hear that this backup does not run any more. */
    private BackupResult whileAnnounced(Supplier<BackupResult> work) {
        Disposable heartbeats = Flux.interval(Intents.HEARTBEAT, parts.cpu())
                .onBackpressureDrop()
                .transform(inTurn(tick -> intents.heartbeat(), 1))
                .onErrorComplete()
                .subscribe();
        BackupResult result = null;
        try {
            result = work.get();
            return result;
        } finally {
            heartbeats.dispose();
            if (result == null) {
                withdraw();
            }
        }
    }

    private void withdraw() {
        if (!Thread.currentThread().isInterrupted()) {
            awaitDone(intents.withdraw());
            return;
        }
        try {
            awaitCleanUp(TO_WITHDRAW, intents.withdraw());
        } catch (DeadlinePassed silent) {
            // Without heartbeats, the intent ends by itself.
        }
    }

    @Override
    public void close() throws IOException {
        baseline.cancel(/* mayInterruptIfRunning= */ true);
        listed.close();
        packing.close();
        work.close();
        detector.close();
        spill.close();
    }

    private void buildOn(ParentChoice.Chosen chosen) {
        EarlierPages found = chosen.pages();
        earlier = found;
        baseline = chosen.baseline().toFuture();
        packing.beginAbove(found.highestPack());
        found.interrupted()
                .forEach(interrupted ->
                        parts.events().report(Event.of(BackupEvent.GOES_ON).with("backup", interrupted)));
    }

    private long storedBytes() {
        return packs.stream().mapToLong(ManifestLine.Pack::objectLength).sum();
    }

    /** Merges all entries into a manifest, each compared once more with its source on the way. */
    private ManifestBuilder.Made manifest(FinalCheck check) throws IOException {
        try (ZstdCompressCtx zstd = Compress.newContext(settings.level())) {
            ManifestBuilder builder = new ManifestBuilder(spill, zstd);
            Header header = check.header().on(earlier.parent(), parts.wanted());
            builder.line(header);
            List<ManifestLine.Pack> used = usedPacks();
            for (ManifestLine.Pack pack : used) {
                builder.line(pack);
            }
            for (ManifestLine.Tablespace tablespace : check.tablespaces()) {
                builder.line(tablespace);
            }
            for (ManifestLine.Capture capture : captures(check)) {
                builder.line(capture);
            }
            EntrySort.Merge sorted = entries.sorted();
            for (Optional<SortedEntry> next = sorted.next(); next.isPresent(); next = sorted.next()) {
                ManifestLine.Entry entry = builder.entry(next.get().line().bytes, check::finalLine);
                check.require(entry, next.get().evidence());
                findings.add(entry);
                guard.add(entry);
            }
            return builder.end((digest, footer, frames) -> {
                check.requireWhole(footer);
                Facts common = Facts.of("manifest", digest, parts.clock().instant(), settings.tool())
                        .ofFormat(settings.format().number());
                for (Map.Entry<String, String> note : new TreeMap<>(notes).entrySet()) {
                    common = common.with(note.getKey(), note.getValue());
                }
                common = parts.claim()
                        .settings()
                        .into(BackupNote.into(common, parts.claim().note()));
                return LiveBytes.into(
                        ManifestFacts.of(common, header, footer, storedBytes(), frames), label, used, packing.used());
            });
        }
    }

    /** Returns this backup's captures, and those of earlier backups that files refer to which were not read again; by name. */
    private List<ManifestLine.Capture> captures(FinalCheck check) {
        Set<ManifestLine.Capture> all = new LinkedHashSet<>(check.keys().captures());
        all.addAll(packing.keys());
        return all.stream()
                .sorted(Comparator.comparing((ManifestLine.Capture capture) ->
                                capture.capture().value())
                        .thenComparing(capture -> capture.node().toString()))
                .toList();
    }

    /** Returns all packs of this backup, and those of earlier backups that files still refer to. */
    private List<ManifestLine.Pack> usedPacks() {
        List<ManifestLine.Pack> all =
                new ArrayList<>(earlier.packs(packing.used().keySet()));
        all.addAll(packs);
        all.sort(Comparator.comparingInt(ManifestLine.Pack::number));
        packing.requireAmong(all);
        return all;
    }

    /** The manifest's name decides: another object there is the end of this backup. */
    private static Mono<Void> requirePublished(PutReceipt receipt) {
        return receipt instanceof PutReceipt.Conflict conflict
                ? requireNotAbandoned(receipt.name(), conflict.theirs()).then(TargetSet.requireOurs(receipt))
                : TargetSet.requireOurs(receipt);
    }

    /** @param theirs the metadata of the object that has the manifest's name */
    static Mono<Void> requireNotAbandoned(ObjectName manifest, Facts theirs) {
        return theirs.text("backup")
                        .filter(BackupKind.ABANDONED.toString()::equals)
                        .isPresent()
                ? Mono.error(new Busy("this backup took longer than its intent said and was declared abandoned: "
                        + manifest + " is taken; nothing was published"))
                : Mono.empty();
    }
}
