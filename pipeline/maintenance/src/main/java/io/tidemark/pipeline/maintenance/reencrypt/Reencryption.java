package io.tidemark.pipeline.maintenance.reencrypt;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitEach;
import static io.tidemark.sinks.InTurn.inTurn;

import com.github.luben.zstd.ZstdCompressCtx;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.host.TemporaryDirectory;
import io.tidemark.pipeline.keys.GenerationRecord;
import io.tidemark.pipeline.keys.RepositoryOrigin;
import io.tidemark.pipeline.maintenance.change.Remarks;
import io.tidemark.pipeline.maintenance.copy.Copy;
import io.tidemark.pipeline.maintenance.copy.Missing;
import io.tidemark.pipeline.maintenance.copy.Share;
import io.tidemark.pipeline.maintenance.reencrypt.ReencryptionReport.State;
import io.tidemark.pipeline.maintenance.reencrypt.Selection.Part;
import io.tidemark.pipeline.maintenance.verify.NeededChunks;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.Systems;
import io.tidemark.pipeline.repository.catalog.heads.SavedSettings;
import io.tidemark.pipeline.repository.catalog.holdings.BackupClosure;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.RehearsalName;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.pipeline.repository.stage.Spill;
import io.tidemark.sinks.StoredObject;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * One run of a re-encryption. It copies what the new repositories lack, so the same steps are the long first pass, the rest after a kill, the short
 * last pass, and the comparison before the old repository is deleted.
 */
final class Reencryption {
    private static final int LEVEL = 3;

    /** After the finish, objects that are at most so much older are compared by content, even if the target has one of that name and length. */
    private static final Duration CLOCKS_APART = Duration.ofHours(1);

    private final Source source;
    private final NewRepositories target;
    private final ReencryptionRequest request;
    private final Parts parts;
    private final List<Pass> passes = new ArrayList<>();
    private ReencryptionReport.@Nullable Export exported;

    /** @param others the other repositories of the old configuration, by their names */
    record Source(Repository repository, List<GenerationRecord> keys, Map<String, Mono<Repository>> others) {}

    /**
     * @param settings of the new configuration, without the root
     * @param copy fills the other new repositories
     */
    record Parts(
            String cluster,
            SavedSettings settings,
            Copy copy,
            Clock clock,
            SecureRandom random,
            Scheduler files,
            Progress progress,
            ExportKeys.Access keys) {}

    Reencryption(Source source, NewRepositories target, ReencryptionRequest request, Parts parts) {
        this.source = source;
        this.target = target;
        this.request = request;
        this.parts = parts;
    }

    ReencryptionReport run() {
        BackupLabel label = request.backup();
        if (label != null) {
            return report(export(label), List.of());
        }
        OtherSources others = new OtherSources(source.repository(), source.others());
        List<String> elsewhere = others.accepted(request);
        target.open(source.repository(), source.keys(), request);
        if (await(RepositoryOrigin.isFinished(target.first().store()))) {
            others.requireNotBehind();
            return report(compare(), elsewhere);
        }
        if (request.finish()) {
            others.requireNotBehind();
            return report(finish(), elsewhere);
        }
        pass(systems(), Selection::whole, EnumSet.of(Part.DATA));
        return report(State.UNFINISHED, elsewhere);
    }

    private State export(BackupLabel label) {
        for (Inventory system : systems()) {
            for (RootInfo.Backup backup : system.backups()) {
                ManifestLine.Header header = backup.header();
                if (backup.label().equals(label) && backup.state() == RootInfo.State.UNREADABLE) {
                    throw new IntegrityFailed("backup " + label + " cannot be read: " + backup.problem());
                }
                if (backup.label().equals(label) && header != null) {
                    return export(system, header);
                }
            }
        }
        throw new UsageError(
                source.repository() + " has no complete backup " + label, "`tidemark info` lists the backups");
    }

    private State export(Inventory system, ManifestLine.Header backup) {
        Predicate<CatalogName> wanted = Selection.ofBackup(system, backup);
        try (ExportKeys keys = new ExportKeys(source.repository(), parts.keys())) {
            keys.open(backup.label(), wanted);
            target.open(source.repository(), source.keys(), request);
            keys.store(target.first());
            Pass pass = pass(
                    List.of(system),
                    (one, any) -> Selection.export(one, system, backup, wanted.and(name -> !keys.replaces(name))),
                    EnumSet.of(Part.DATA, Part.STREAMED));
            if (!isSound(pass)) {
                return State.UNFINISHED;
            }
            exported = ExportKeys.of(target.first(), backup);
            return finished(State.EXPORTED);
        }
    }

    /** The second pass must find nothing new. */
    private State finish() {

        Set<Part> all = EnumSet.of(Part.DATA, Part.STREAMED, Part.RECORD);
        if (!isSound(pass(systems(), Selection::whole, all))) {
            return State.UNFINISHED;
        }
        Pass second = pass(systems(), Selection::whole, all);
        if (second.objects.get() > 0 || !isSound(second)) {
            return isSound(second) ? State.STILL_WRITTEN : State.UNFINISHED;
        }
        Stream.concat(Stream.of(target.first()), target.others().stream())
                .forEach(repository -> source.keys()
                        .forEach(old ->
                                old.keep(repository.objects(), parts.clock().instant())));
        return finished(State.FINISHED);
    }

    private State compare() {

        List<Inventory> systems = systems();
        Pass pass = pass(systems, Selection::afterFinish, EnumSet.of(Part.DATA, Part.STREAMED));
        if (pass.objects.get() > 0) {
            return finished(State.WRITTEN_LATER);
        }
        Set<BackupLabel> old = systems.stream()
                .flatMap(system -> system.backups().stream())
                .map(RootInfo.Backup::label)
                .collect(Collectors.toSet());
        boolean hasOwnBackup = Inventory.all(target.first()).stream()
                .flatMap(system -> system.keptBackups().stream())
                .anyMatch(backup -> backup.parent() == null && !old.contains(backup.label()));
        return finished(hasOwnBackup && isSound(pass) ? State.REPLACED : State.FINISHED);
    }

    private State finished(State state) {
        target.finish();
        ChunkTables.deleteAll(target.first().objects());
        return state;
    }

    private boolean isSound(Pass pass) {
        return pass.problems.count() == 0 || request.acceptsDamage();
    }

    private List<Inventory> systems() {
        List<Inventory> systems = Inventory.all(source.repository());
        systems.forEach(Inventory::headsWithPacks);
        return systems;
    }

    /** The backups were listed before the WAL, so the WAL of each of them is copied too. */
    private Pass pass(List<Inventory> systems, BiFunction<Pass, Inventory, Selection> selecting, Set<Part> wanted) {
        Pass pass = new Pass(
                source.repository(),
                target.first(),
                request,
                parts.clock(),
                passes.isEmpty() ? parts.progress() : Progress.silent());
        passes.add(pass);
        List<Selection> selections =
                systems.stream().map(system -> selecting.apply(pass, system)).toList();
        pass.progress.expect(selections.stream()
                .mapToLong(selection -> expectedBytes(pass, selection))
                .sum());
        FileReencryption files = new FileReencryption(pass);
        for (Selection selection : selections) {
            for (String directory : List.of("tde/", "tde-keys/", "wal/", "rival/")) {
                files.run(differing(pass, selection, directory, Part.DATA));
            }
            copyBackups(pass, selection);
            if (wanted.contains(Part.STREAMED)) {
                files.run(differing(pass, selection, "stream/", Part.STREAMED));
                if (!await(RepositoryOrigin.isFinished(pass.to.store()))) {
                    files.copyDamageRecords(selection.source.system(), name -> selection.has(name, Part.DATA));
                }
            }
            if (wanted.contains(Part.RECORD)) {
                copyRecords(pass, selection);
            }
            requireWholeBackups(pass, selection);
        }
        if (wanted.contains(Part.RECORD)) {
            for (String prefix : List.of(RehearsalName.PREFIX, Systems.ADMISSIONS)) {
                files.run(Missing.of(pass.from.store(), pass.to.store(), prefix)
                        .filter(object -> ObjectNames.parse(object.name()).isPresent()));
            }
        }
        for (Repository other : target.others()) {
            if (wanted.contains(Part.RECORD)) {
                copyExpiry(new Pass(pass.from, other, request, parts.clock(), Progress.silent()), systems)
                        .forEach(problem -> pass.problems.add(other, problem));
            }
            parts.copy()
                    .run(pass.to, other, Share.WHOLE, Progress.silent())
                    .problems()
                    .forEach(problem -> pass.problems.add(other, problem));
        }
        return pass;
    }

    /** Another new repository may have got a backup in an earlier pass that has expired since, together with WAL that it never got. */
    private static List<String> copyExpiry(Pass pass, List<Inventory> systems) {
        for (Inventory system : systems) {
            for (String directory : List.of("/tombstone/", "/expired/")) {
                new FileReencryption(pass)
                        .run(Missing.of(pass.from.store(), pass.to.store(), system.system() + directory)
                                .filter(object ->
                                        ObjectNames.parse(object.name()).isPresent()));
            }
        }
        return pass.problems.named();
    }

    private static long expectedBytes(Pass pass, Selection selection) {
        AtomicLong bytes = new AtomicLong(selection.packs.lacking().stream()
                .mapToLong(ManifestLine.Pack::objectLength)
                .sum());
        awaitEach(
                Missing.of(pass.from.store(), pass.to.store(), selection.source.system() + "/"),
                object -> ObjectNames.parse(object.name())
                        .ifPresentOrElse(
                                name -> bytes.addAndGet(selection.has(name, Part.DATA) ? object.sizeBytes() : 0),
                                () -> pass.leftOut.add(object.name(), "Tidemark gives no object such a name")));
        return bytes.get();
    }

    /** Returns the objects that the target may lack. */
    private static Flux<StoredObject> differing(Pass pass, Selection selection, String directory, Part part) {
        // Once the target is in use, a forgotten node may have written the same names as the others, with other
        // content.
        Instant since = await(RepositoryOrigin.isFinished(pass.to.store()))
                ? pass.to.marker().created().minus(CLOCKS_APART)
                : Instant.MAX;
        return Missing.of(pass.from.store(), pass.to.store(), selection.source.system() + "/" + directory, since)
                .filter(object -> ObjectNames.parse(object.name())
                        .filter(name -> selection.has(name, part))
                        .isPresent());
    }

    private void copyBackups(Pass pass, Selection selection) {
        PackPlan plan = selection.packs;
        ChunkTables tables = new ChunkTables(pass, plan);
        SavedSettings settings = parts.settings()
                .with(
                        "cluster." + parts.cluster() + ".root",
                        pass.to.derivations().rootHex());
        BackupLabel only = request.backup();
        try (ZstdCompressCtx zstd = Compress.newContext(LEVEL);
                NeededChunks needs = only == null
                        ? null
                        : NeededChunks.of(pass.from.objects(), plan.system, only, TemporaryDirectory.forLargeFiles())) {
            for (ManifestLine.Pack pack : plan.lacking()) {
                LongPredicate isNeeded = needs == null ? any -> true : needs.offsets(pack)::contains;
                pass.attempt(plan.oldName(pack), () -> {
                    try (SourcePack old = new SourcePack(pass, plan, pack)) {
                        new PackReencryption(pass, selection, tables, pack, old, zstd).run(isNeeded);
                    }
                });
                pass.progress.advance(pack.objectLength());
            }
            for (ManifestLine.Header backup : selection.backups) {
                if (!plan.hasManifest(backup.label())) {
                    pass.attempt(ObjectNames.manifest(plan.system, backup.label()), () -> {
                        try (Spill spill = new Spill(TemporaryDirectory.forLargeFiles(), parts.random())) {
                            new ManifestReencryption(pass, plan, tables, backup.label())
                                    .run(spill, zstd, settings, parts.files());
                        } catch (IOException e) {
                            throw Spill.failure(e);
                        }
                    });
                }
            }
        }
    }

    private static void copyRecords(Pass pass, Selection selection) {
        SystemIdentifier system = selection.source.system();
        FileReencryption files = new FileReencryption(pass);
        files.run(Flux.fromIterable(selection.source.backups())
                .filter(backup -> backup.state() == RootInfo.State.ABANDONED)
                .transform(inTurn(backup -> pass.from.store().stat(ObjectNames.manifest(system, backup.label())), 1)));
        // A backup may have been released since an earlier attempt to finish.
        awaitEach(
                Missing.of(pass.to.store(), pass.from.store(), ObjectNames.holdPrefix(system)),
                hold -> awaitDone(pass.to.store().delete(hold.name())));
        files.run(differing(pass, selection, "", Part.RECORD));
    }

    /** Asks the target itself whether its backups have their packs, their key files and their own WAL. */
    private static void requireWholeBackups(Pass pass, Selection selection) {
        Inventory there = new Inventory(pass.to, selection.source.system());
        for (RootInfo.Backup backup : BackupClosure.suspects(pass.to, there)) {
            new BackupClosure(pass.to, there, backup)
                    .missing().stream()
                            .findFirst()
                            .ifPresent(what -> pass.problems.add("backup " + backup.label(), "it lacks " + what));
        }
        there.backups().stream()
                .filter(backup -> backup.state() == RootInfo.State.UNREADABLE)
                .forEach(backup -> pass.problems.add(pass.to, backup.problem()));
    }

    private ReencryptionReport report(State state, List<String> elsewhere) {
        Pass last = passes.get(passes.size() - 1);
        Remarks problems = passes.stream()
                .map(pass -> pass.problems)
                .max(Comparator.comparingLong(Remarks::count))
                .orElseThrow();
        return new ReencryptionReport(
                state,
                last.from.store().location(),
                last.to.store().location(),
                passes.stream().mapToLong(pass -> pass.objects.get()).sum(),
                passes.stream().mapToLong(pass -> pass.bytes.get()).sum(),
                passes.stream().flatMap(pass -> pass.backups.stream()).toList(),
                state == State.STILL_WRITTEN || state == State.WRITTEN_LATER ? List.copyOf(last.nodes) : List.of(),
                last.leftOut.named(),
                elsewhere,
                problems.named(),
                problems.count(),
                exported,
                target.sheet(parts.cluster()));
    }
}
