package io.tidemark.pipeline.check.sheet;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.crypto.keyset.Generation;
import io.tidemark.crypto.keyset.RecoveryRecipient;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.Concern;
import io.tidemark.pipeline.base.config.RepositoryPlace;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.check.health.Observation;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.pipeline.keys.RepositoryKeyring;
import io.tidemark.pipeline.maintenance.init.InitReport;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.heads.IndexDocument;
import io.tidemark.pipeline.repository.catalog.text.JsonLines;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.sinks.StoreException;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Keeps the recovery sheet true: records what the last one named, and compares that with today. */
public record SheetOperation(Site site, ClusterSettings cluster) {

    /** Returns the facts for a sheet. Only the first repository must answer. */
    public InitReport facts() {
        try (Repository first = open(repositories().get(0))) {
            Generation generation = generation(first);
            return new InitReport(
                    cluster.name(),
                    generation.cluster(),
                    first.derivations().rootHex(),
                    generation.number(),
                    generation.created(),
                    generation.recipients(),
                    repositories().stream()
                            .map(one -> new InitReport.Made(
                                    one.name(), one.place().of(cluster.name()), "", InitReport.Outcome.PRESENT))
                            .toList());
        }
    }

    /** Records in each repository that a sheet was printed. Returns why that has failed, for each repository where it has. */
    public List<String> recordPrinting() {
        List<String> failures = new ArrayList<>();
        for (RepositorySettings settings : isForRecovery() ? List.<RepositorySettings>of() : repositories()) {
            try (Repository repository = open(settings)) {
                List<String> named = toName(repository);
                if (!printed(repository).equals(Optional.of(named))) {
                    ByteArrayOutputStream lines = new ByteArrayOutputStream();
                    named.forEach(one -> lines.writeBytes(
                            JsonLines.line(out -> out.name("names").value(one))));
                    document(repository)
                            .replace(lines.toByteArray(), site.clock().instant());
                }
            } catch (StoreException | TidemarkException failure) {
                failures.add(SystemWords.of(failure));
            }
        }
        return failures;
    }

    /** Returns whether the last sheet still fits, by the first repository; empty if that has no record of one. */
    public Optional<Observation.Reported> standing() {
        try (Repository first = open(repositories().get(0))) {
            return standing(first);
        }
    }

    public Optional<Observation.Reported> standing(Repository repository) {
        List<String> today = toName(repository);
        return printed(repository).filter(any -> !isForRecovery()).map(then -> {
            String differences = Stream.concat(
                            today.stream().filter(one -> !then.contains(one)).map(one -> "it lacks " + one),
                            then.stream().filter(one -> !today.contains(one)).map(one -> "it still names " + one))
                    .collect(Collectors.joining("; "));
            return new Observation.Reported(
                    Concern.SHEET_OLD,
                    "",
                    differences.isEmpty() ? null : Concern.SHEET_OLD.sentence() + ": " + differences);
        });
    }

    /** Does the same as a step of {@code check}. */
    public void examine(ProbeReport report, Repository repository) {
        Observation.Reported standing = standing(repository).orElse(null);
        if (standing == null) {
            report.skip("it is not known what your recovery sheet names", "`tidemark sheet` prints one for the safe");
        } else if (standing.problem() == null) {
            report.ok("the last recovery sheet fits the repositories and the recovery keys");
        } else {
            report.about(Verdict.WARN, Concern.SHEET_OLD, "")
                    .warn(standing.problem(), "print a new one with `tidemark sheet`, and replace the one in the safe");
        }
    }

    /** A configuration without recipients does not describe the site, but only a way into one repository. */
    private boolean isForRecovery() {
        return site.configuration().keys().recipients().isEmpty();
    }

    private List<String> toName(Repository repository) {
        return Stream.concat(
                        repositories().stream().map(one -> "repository " + address(one)),
                        generation(repository).recipients().stream()
                                .filter(RecoveryRecipient.class::isInstance)
                                .map(key -> "recovery key " + ((RecoveryRecipient) key).id()))
                .toList();
    }

    public String address(RepositorySettings repository) {
        return repository.place().of(cluster.name())
                + (repository.place() instanceof RepositoryPlace.Bucket bucket
                                && bucket.s3().endpoint() != null
                        ? " at " + bucket.s3().endpoint()
                        : "");
    }

    private static Optional<List<String>> printed(Repository repository) {
        return document(repository)
                .read(lines -> lines.map(line -> line.text("names")).toList());
    }

    private static IndexDocument document(Repository repository) {
        return new IndexDocument(repository.objects(), "sheet");
    }

    private static Generation generation(Repository repository) {
        return RepositoryKeyring.of(repository).current().generation();
    }

    private Repository open(RepositorySettings settings) {
        return await(site.open(cluster, settings));
    }

    private List<RepositorySettings> repositories() {
        return site.configuration().repositories(List.of());
    }
}
