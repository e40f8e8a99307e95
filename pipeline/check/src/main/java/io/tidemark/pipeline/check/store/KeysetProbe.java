package io.tidemark.pipeline.check.store;

import io.tidemark.crypto.keyset.Recipient;
import io.tidemark.crypto.keyset.RecipientKind;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.Concern;
import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.keys.GenerationProblem;
import io.tidemark.pipeline.keys.GenerationStatus;
import io.tidemark.pipeline.keys.KeysetAccess;
import io.tidemark.pipeline.maintenance.keyset.KeysetStatus;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.StoreUnsuitable;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * Checks whether each repository's keyset opens and with which key, and reports problems with generations, as {@code keys
 * status} does. */
public record KeysetProbe(ClusterSettings cluster, KeysetAccess access, List<CheckedRepository> repositories)
        implements Probe {

    @Override
    public void examine(ProbeReport report) {
        List<KeysetStatus> roots = repositories.stream()
                .map(repository -> KeysetStatus.of(access, repository.root()))
                .toList();
        int newest = roots.stream().mapToInt(KeysetStatus::used).max().orElse(0);
        for (int i = 0; i < roots.size(); i++) {
            judge(report.changing(repositories.get(i)::weighed), repositories.get(i), roots.get(i), newest);
        }
        List<String> uuids = roots.stream()
                .map(KeysetStatus::uuid)
                .filter(Objects::nonNull)
                .distinct()
                .toList();
        if (uuids.size() > 1) {
            report.fail(
                    FailureKind.INTEGRITY,
                    "the repositories belong to different clusters: " + String.join(", ", uuids),
                    "one of the configured directories belongs to another cluster");
        }
        roots.stream()
                .filter(root -> root.root() != null && cluster.root() == null)
                .findFirst()
                .ifPresent(root -> report.warn(
                        "cluster." + cluster.name()
                                + ".root is not configured: a forged keyset in a repository could not be distinguished from the cluster's own",
                        "compare with the recovery sheet, then configure cluster." + cluster.name() + ".root: "
                                + root.root()));
    }

    private static void judge(ProbeReport report, CheckedRepository repository, KeysetStatus root, int newest) {
        Throwable failure = root.failure();
        if (failure instanceof StoreUnavailable
                || failure instanceof StoreUnsuitable
                || failure instanceof AccessRefused) {
            Finding away = Finding.failed("store", repository + ": ", failure)
                    .about(Concern.REPOSITORY_UNREADABLE, repository.name());
            report.add(
                    away.hint() != null
                            ? away
                            : away.withHint(
                                    "is the store running, and can this host reach it? Look at its address or mount, the firewall and proxy.url. This says nothing about the keys"));

            return;
        }
        if (failure != null) {
            report.add(Finding.failed(report.probe(), repository + ": ", failure)
                    .about(Concern.REPOSITORY_UNREADABLE, repository.name()));
            return;
        }

        for (GenerationStatus status : root.generations()) {
            GenerationProblem problem = status.problem();
            if (problem != null && KeysetStatus.isBad(status)) {
                report.fail(
                        FailureKind.INTEGRITY,
                        repository + ": " + problem,
                        "somebody else is writing there, or its disk fails; `tidemark keys status` shows every generation. Archiving"
                                + " continues under generation " + root.used());
            }
        }
        if (root.remembered() > root.used()) {
            report.fail(
                    FailureKind.INTEGRITY,
                    repository + ": this node has used generation " + root.remembered() + ", the highest there is "
                            + root.used(),
                    "a generation was deleted or rolled back; `tidemark init` copies it from another repository");
        } else if (root.used() < newest) {
            report.fail(
                    FailureKind.INTEGRITY,
                    repository + " has generation " + root.used() + ", another repository " + newest,
                    "`tidemark keys rotate` completes it");
        }
        List<Recipient> recipients = root.recipients();
        if (report.isEmpty()) {
            report.ok(
                    repository + ": generation " + root.used() + ", decrypted by " + root.openedBy() + "; recipients: "
                            + recipients.stream()
                                    .map(one -> one.kind().word() + " \"" + one.name() + "\"")
                                    .collect(Collectors.joining(", ")));
        }
        if (!recipients.isEmpty() && recipients.stream().noneMatch(one -> one.kind() == RecipientKind.RECOVERY)) {
            report.warn(
                    repository
                            + ": no recovery key among the recipients: if the repository key is lost, so is every backup",
                    "`tidemark keys recovery-key --out recovery.key`; add `- { recovery: …/recovery.key.pub }` to "
                            + "keys.recipients; `tidemark keys rotate`");
        }
    }
}
