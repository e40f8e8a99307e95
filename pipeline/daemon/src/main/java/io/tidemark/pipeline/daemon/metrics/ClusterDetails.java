package io.tidemark.pipeline.daemon.metrics;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.base.failure.HintedMessage;
import io.tidemark.pipeline.postgres.pgwal.WaitingWal;
import io.tidemark.pipeline.postgres.pgwal.WalDirectory;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryWindow;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The lines below the verdict on a cluster: pg_wal, the schedules, and each repository. */
final class ClusterDetails {
    private static final double MIB = 1 << 20;
    private final Standing standing;
    private final Reader reader;
    private final List<Fact> facts = new ArrayList<>();

    private ClusterDetails(Standing standing, Reader reader) {
        this.standing = standing;
        this.reader = reader;
    }

    /** Who reads the text. */
    enum Reader {
        OWNER,
        /** The page has no password, so it leaves out the messages of errors, which name paths and addresses. */
        ANYBODY
    }

    /** What a fact is about. */
    enum Of {
        CLUSTER,
        REPOSITORY
    }

    /**
     * One line.
     *
     * @param what one word; empty for the heading of the lines that follow
     */
    record Fact(Of of, String what, String text) {
        boolean isTitle() {
            return what.isEmpty();
        }
    }

    static List<Fact> of(Standing standing, Standing.Cluster cluster, Reader reader) {
        ClusterDetails details = new ClusterDetails(standing, reader);
        details.add(cluster);
        return details.facts;
    }

    private void add(Standing.Cluster cluster) {
        add(
                "pg_wal",
                cluster.wal().directory() == null && cluster.settings().dataDirectory() == null
                        ? "not seen: no data directory is configured"
                        : wal(cluster.wal()));
        if (cluster.receiver() != Standing.Receiver.NONE) {
            add(
                    "streaming",
                    cluster.receiver() == Standing.Receiver.STREAMING
                            ? "WAL is stored as the server writes it"
                            : "interrupted");
        }
        if (!cluster.failures().isEmpty()) {
            add("failures", counts(cluster.failures()) + ": these files were tried again");
        }
        if (cluster.fetched() > 0) {
            add("fetched", Plural.of(cluster.fetched(), "file"));
        }
        cluster.allJobs().forEach(job -> add(job.noun(), job.schedule()));
        cluster.repositories()
                .forEach(repository ->
                        add(repository, cluster.rehearsals(repository).last()));
    }

    private String wal(Standing.Wal wal) {
        WalDirectory directory = wal.directory();
        if (directory == null) {
            return "not known yet";
        }
        String lasts = wal.lasts()
                .map(time -> ", enough for " + WaitingWal.time(time) + " without archiving")
                .orElse("");
        return directory.waiting().words(standing.at()) + "; " + WaitingWal.size(directory.freeBytes()) + " free"
                + lasts + pace(", WAL grows by ", wal.bytesPerSecond());
    }

    private void add(String noun, Standing.Schedule schedule) {
        Instant since = schedule.since();
        Instant last = schedule.lastTaken();
        add(
                "schedule",
                (since == null
                                ? "next " + noun + " at " + at(schedule.next())
                                : "a " + noun + " is running for " + ago(since))
                        + (last == null ? "" : "; the last one ended " + ago(last) + " ago"));
        Instant waiting = schedule.waitingSince();
        if (waiting != null) {
            add("waiting", "for " + ago(waiting) + ": another " + noun + " of the cluster runs, and has not ended yet");
        }
    }

    private void add(Standing.Repository repository, @Nullable Rehearsal rehearsal) {
        facts.add(new Fact(
                Of.REPOSITORY,
                "",
                "repository \"" + repository.name() + "\" ("
                        + (repository.requirement() == Requirement.REQUIRED ? "required" : "optional") + ")"));
        Instant last = repository.lastArchived();
        more(
                "archived",
                Plural.of(repository.files(), "file") + ", " + WaitingWal.size(repository.bytes())
                        + pace(", lately ", repository.bytesPerSecond())
                        + (last == null ? "" : ", last " + ago(last) + " ago"));
        Standing.Fault error = repository.lastError();
        if (error != null) {
            more(
                    "errors",
                    counts(repository.errors()) + "; last " + ago(error.at()) + " ago"
                            + (reader == Reader.OWNER ? ": " + HintedMessage.inOneLine(error.message()) : ""));
        }
        RecoveryWindow span = repository.span();
        if (span != null && span.lastBackup() != null) {
            int others = repository.keptBackups() - span.backups();
            more(
                    "backups",
                    span.backups() + ", the last one ended at " + at(span.lastBackup())
                            + (others > 0 ? "; " + others + " more cannot be used for this recovery window" : ""));
            more(
                    "restore",
                    "to any point in time from "
                            + at(RecoveryWindow.firstSecond(requireNonNull(span.from()), requireNonNull(span.until())))
                            + " to " + at(span.until()));
        }
        if (rehearsal != null) {
            more(
                    "rehearsal",
                    ago(rehearsal.finished()) + " ago, "
                            + (rehearsal.passed() || reader == Reader.OWNER ? rehearsal.verdict() : "FAILED"));
        }
        if (repository.behind() > 0) {
            more("behind", Plural.of(repository.behind(), "segment") + " behind another repository");
        }
        if (repository.freeBytes() >= 0) {
            more("space", WaitingWal.size(repository.freeBytes()) + " free");
        }
        Standing.Listed listed = repository.listed();
        if (listed != null) {
            more(
                    "read",
                    (listed.wal().equals(listed.records()) ? "" : "the WAL " + ago(listed.wal()) + " ago, the backups ")
                            + ago(listed.records()) + " ago"
                            + (repository.problem() != null
                                    ? "; it cannot be read now"
                                    : listed.hasChanged() ? "; it has changed since then" : ""));
        }
    }

    private void add(String what, String text) {
        facts.add(new Fact(Of.CLUSTER, what, text));
    }

    private void more(String what, String text) {
        facts.add(new Fact(Of.REPOSITORY, what, text));
    }

    private static String counts(Map<String, Long> counts) {
        return new TreeMap<>(counts)
                .entrySet().stream()
                        .map(entry -> entry.getValue() + " " + entry.getKey())
                        .collect(Collectors.joining(", "));
    }

    static String at(@Nullable Instant time) {
        return time == null ? "?" : HostTime.seconds(time);
    }

    private String ago(Instant time) {
        Duration since = Duration.between(time, standing.at());
        return WaitingWal.time(since.isNegative() ? Duration.ZERO : since);
    }

    private static String pace(String before, @Nullable Double bytesPerSecond) {
        return bytesPerSecond == null ? "" : String.format(Locale.ROOT, "%s%.1f MiB/s", before, bytesPerSecond / MIB);
    }
}
