package io.tidemark.pipeline.workflow.keys;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.crypto.keyset.Recipient;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.hint.ClusterHints;
import io.tidemark.pipeline.check.host.KeyEnd;
import io.tidemark.pipeline.keys.GenerationMaker;
import io.tidemark.pipeline.keys.GenerationRecord;
import io.tidemark.pipeline.keys.KeysetAccess;
import io.tidemark.pipeline.keys.RecipientChoice;
import io.tidemark.pipeline.keys.RecipientKey;
import io.tidemark.pipeline.keys.tde.TdeDirectory;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.maintenance.change.Journaling;
import io.tidemark.pipeline.maintenance.change.RunMode;
import io.tidemark.pipeline.maintenance.init.Initialise;
import io.tidemark.pipeline.maintenance.keyset.KeyRoot;
import io.tidemark.pipeline.maintenance.keyset.KeysetPruning;
import io.tidemark.pipeline.maintenance.keyset.KeysetRotation;
import io.tidemark.pipeline.maintenance.keyset.KeysetStatus;
import io.tidemark.pipeline.maintenance.keyset.RecipientStanding;
import io.tidemark.pipeline.maintenance.keyset.RotationReport;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.journal.JournalEntry;
import io.tidemark.pipeline.repository.catalog.production.Production;
import io.tidemark.pipeline.repository.catalog.production.SystemLives;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.search.keys.AuditedRepository;
import io.tidemark.pipeline.search.keys.AuditedSystem;
import io.tidemark.pipeline.search.keys.KeyAudit;
import io.tidemark.pipeline.search.keys.KeyStates;
import io.tidemark.pipeline.setup.adoption.KnownRecipients;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Shows and changes the keyset of a cluster, in all of its repositories. */
public record KeysOperation(Site site, ClusterSettings cluster) {
    /** Returns the state of each repository, required ones first. */
    public List<KeysetStatus> status() {
        KeysetAccess access = site.keysets(cluster);
        return roots().stream().map(root -> KeysetStatus.of(access, root)).toList();
    }

    /** Returns who can decrypt the keyset, and who could, by the repository that has the newest generation. */
    public KnownRecipients recipients() {
        KeysetStatus newest = Collections.max(status(), Comparator.comparingInt(KeysetStatus::used));
        RepositorySettings settings =
                site.configuration().repositories(List.of(newest.name())).get(0);
        try (Repository repository = await(site.open(cluster, settings))) {
            return new KnownRecipients(
                    newest.recipients().stream().map(RecipientKey::of).toList(),
                    GenerationRecord.all(repository, site.keysets(cluster), unreadable -> {}).stream()
                            .flatMap(generation -> generation.recipients().stream())
                            .toList());
        }
    }

    /** Returns the dates at which key servers take away the repository keys, and the principal keys of a server on this host. */
    public List<KeyEnd> ends() {
        List<KeyEnd> ends = new ArrayList<>(KeyEnd.ofRepository(site.keys()));
        Path data = cluster.dataDirectory();
        if (data != null) {
            awaitOptional(new TdeDirectory(data, site.files())
                            .read(TdeFiles.Scope.WAL)
                            .onErrorComplete(TidemarkException.class))
                    .ifPresent(files -> ends.addAll(KeyEnd.ofPgTde(files, site.principalKeys(cluster, data))));
        }
        return ends;
    }

    /** Tells for each repository, as soon as it is known, whether the configured recipients can open its current generation. */
    public void standings(BiConsumer<KeysetStatus, List<RecipientStanding>> each) {
        List<RecipientChoice> configured = site.keys().recipients();
        KeysetAccess access = site.keysets(cluster);
        for (KeyRoot root : roots()) {
            KeysetStatus status = KeysetStatus.of(access, root);
            each.accept(status, RecipientStanding.of(configured, status.recipients()));
        }
    }

    public RotationReport rotate(Initialise.RecoveryKey recoveryKey) {
        return recorded(withSpares(rotation(site.keys().recipients()).run(roots(), recoveryKey)));
    }

    public RotationReport changeRecipients(Initialise.RecoveryKey recoveryKey) {
        return changeRecipients(site.keys().recipients(), recoveryKey);
    }

    RotationReport changeRecipients(List<RecipientChoice> recipients, Initialise.RecoveryKey recoveryKey) {
        return recorded(withSpares(rotation(recipients).changeRecipients(roots(), recoveryKey)));
    }

    private RotationReport recorded(RotationReport report) {
        if (report.outcome() != RotationReport.Outcome.UNCHANGED) {
            String what = switch (report.outcome()) {
                case ROTATED -> "a new key";
                case READDRESSED -> "the same keys";
                default -> "an interrupted change was completed";
            };
            new Journaling(site, cluster)
                    .addEverywhere(JournalEntry.of(
                            JournalEntry.Kind.REPOSITORY_KEY,
                            site.clock().instant(),
                            "generation " + report.generation(),
                            what + ", for "
                                    + report.recipients().stream()
                                            .map(Recipient::name)
                                            .collect(Collectors.joining(", ")),
                            null));
        }
        return report;
    }

    private RotationReport withSpares(RotationReport report) {
        site.configuration().repositories(List.of()).stream()
                .filter(one -> report.behind().stream()
                        .noneMatch(behind -> behind.repository().equals(one.name())))
                .forEach(this::renewSpare);
        return report;
    }

    private void renewSpare(RepositorySettings settings) {
        try (Repository repository = await(site.open(cluster, settings))) {
            site.keysets(cluster)
                    .spares(repository.store())
                    .renew(repository, site.clock().instant());
        }
    }

    public KeysetPruning.Pruned prune(RunMode mode) {
        List<KeyRoot> roots = roots();
        KeysetPruning pruning = new KeysetPruning(site.keysets(cluster));
        return mode.isDryRun() ? pruning.plan(roots) : pruning.run(roots, this::keepRecords);
    }

    /** Returns what each store still has of the generations below this one. */
    public List<KeysetPruning.Leftovers> leftovers(int kept) {
        return roots().stream().map(root -> KeysetPruning.leftovers(root, kept)).toList();
    }

    private void keepRecords(KeyRoot root, int kept) {
        try (Repository repository =
                await(site.repositories(cluster).open(root.name(), root.requirement(), root.store()))) {
            site.keysets(cluster)
                    .spares(root.store())
                    .renew(repository, site.clock().instant());
            GenerationRecord.all(repository, site.keysets(cluster), unreadable -> {}).stream()
                    .filter(generation -> generation.removed() == null && generation.number() < kept)
                    .forEach(generation ->
                            generation.keep(repository.objects(), site.clock().instant()));
        }
    }

    /** Finds out which of pg_tde's principal keys the objects of a repository need. A failure is part of the result. */
    public AuditedRepository audit(RepositorySettings settings, Progress progress) {
        return audit(settings, progress, null);
    }

    /** Does the same, and adds the history of all keys. It asks their providers. */
    public AuditedRepository auditWithHistory(RepositorySettings settings, Progress progress) {
        return audit(
                settings, progress, new KeyStates(site.keys(), site.principalKeys(cluster, cluster.dataDirectory())));
    }

    private AuditedRepository audit(RepositorySettings settings, Progress progress, @Nullable KeyStates states) {
        String location = settings.place().of(cluster.name());
        ClusterHints hints = site.hints(cluster.name());
        Mono<Repository> opening = site.open(cluster, settings);
        try (Repository repository = await(opening)) {
            KeyAudit audit = new KeyAudit();
            List<AuditedSystem> systems = audit.of(repository, progress);
            Production production = Production.of(SystemLives.of(repository).read(), null);
            return new AuditedRepository(
                    settings,
                    location,
                    hints,
                    production,
                    systems,
                    null,
                    states == null ? null : audit.history(repository, systems, site.keysets(cluster), states));
        } catch (RuntimeException failure) {
            return new AuditedRepository(settings, location, hints, Production.NONE, List.of(), failure, null);
        }
    }

    private KeysetRotation rotation(List<RecipientChoice> recipients) {
        GenerationMaker maker = new GenerationMaker(recipients, site.clock());
        return new KeysetRotation(site.keysets(cluster), maker);
    }

    private List<KeyRoot> roots() {
        return site.configuration().repositories(List.of()).stream()
                .map(repository ->
                        new KeyRoot(repository.name(), repository.requirement(), site.store(cluster, repository)))
                .toList();
    }
}
