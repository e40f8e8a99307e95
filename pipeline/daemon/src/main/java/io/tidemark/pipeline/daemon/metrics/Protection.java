package io.tidemark.pipeline.daemon.metrics;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.config.Concern;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.failure.HintedMessage;
import io.tidemark.pipeline.base.hint.ClusterHints;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.pipeline.postgres.pgwal.ArchiverProcess;
import io.tidemark.pipeline.postgres.pgwal.WaitingWal;
import io.tidemark.pipeline.postgres.pgwal.WalDirectory;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryWindow;
import io.tidemark.pipeline.search.timeline.RepositoryMap;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Whether one cluster is protected, for the page and for {@code daemon status}. The findings say what is wrong. But no finding is not
 * enough for an OK: the process must also have seen all that the findings rest on, and not long ago.
 *
 * @param problems the worst first
 */
record Protection(Standing.Cluster cluster, ClusterHints hints, List<Problem> problems) {
    /** A bucket is read three times in this time. An older reading proves nothing. */
    static final Duration STALE = Duration.ofMinutes(15);

    /** The words of {@link Finding#status}, the worst first. */
    enum Level {
        FAIL,
        WARN,
        UNKNOWN,
        OK
    }

    /**
     * Something that is wrong, or that is not known.
     *
     * @param sentence names no path and no address
     * @param command null if the process will find out by itself in a moment
     * @param finding null if the process only lacks knowledge
     */
    record Problem(
            Level level,
            String sentence,
            @Nullable ShownCommand command,
            @Nullable Finding finding) {
        private static Problem of(Finding finding) {
            Concern concern = requireNonNull(finding.concern());
            String name = concern.isOfRepository() ? named(finding.subject()) : finding.subject();
            String sentence = concern.sentence().replace("the repository", name);
            String subject = name.isEmpty() || !sentence.equals(concern.sentence()) ? "" : name + ": ";
            return finding.leavesDoubt()
                    ? new Problem(
                            Level.UNKNOWN,
                            subject + "it is not known yet whether " + sentence,
                            ShownCommand.of(concern == Concern.WAL_MISSING ? "timeline" : "check"),
                            finding)
                    : new Problem(
                            finding.verdict() == Verdict.FAIL ? Level.FAIL : Level.WARN,
                            subject + sentence,
                            concern.command(finding.subject()),
                            finding);
        }

        private static Problem doubt(String sentence, String command) {
            return new Problem(Level.UNKNOWN, sentence, ShownCommand.of(command), null);
        }

        private static Problem pending(String sentence) {
            return new Problem(Level.UNKNOWN, sentence, null, null);
        }

        /** Returns all that is known, with paths and addresses. */
        String forTheOwner() {
            return finding == null
                    ? sentence + (command == null ? "" : ". HINT: run " + command)
                    : HintedMessage.inOneLine(
                                    finding.text() + (finding.hint() == null ? "" : "\nHINT: " + finding.hint()))
                            + " [" + finding.name() + "]";
        }
    }

    /**
     * Returns all clusters, the worst first. Of two with the same level, one that cannot be restored comes first.
     *
     * @param damaged see {@link MapWatch.Page}
     */
    static List<Protection> of(Standing standing, List<RepositoryMap> damaged) {
        return standing.clusters().stream()
                .map(cluster -> of(standing, cluster, damaged))
                .sorted(Comparator.comparing(Protection::level)
                        .thenComparing(one -> one.needed().anyMatch(Protection::canRestore)))
                .toList();
    }

    private static Protection of(Standing standing, Standing.Cluster cluster, List<RepositoryMap> damaged) {
        List<Finding> findings = standing.findings(cluster);
        List<Problem> all = new ArrayList<>();
        findings.stream()
                .filter(one -> one.needsAPerson() || one.leavesDoubt())
                .distinct()
                .map(Problem::of)
                .forEach(all::add);
        if (standing.range() == HostMetrics.Range.THIS_HOST) {
            all.add(Problem.doubt(
                    "only the service reads the repositories, and this daemon runs in the background", "info"));
        } else if (cluster.repositories().isEmpty()) {
            all.add(Problem.doubt("no repository is configured", "check"));
        } else {
            needed(cluster)
                    .flatMap(one -> Stream.ofNullable(doubt(one, findings, standing.at())))
                    .forEach(all::add);
            if (all.stream().noneMatch(one -> one.command() == null)) {
                Stream.ofNullable(notAskedYet(cluster)).forEach(all::add);
            }
        }
        if (standing.refused() != null) {
            all.add(new Problem(
                    Level.WARN,
                    "the daemon has refused a changed configuration, so archiving may fail",
                    ShownCommand.of("check"),
                    null));
        }
        damaged.stream()
                .filter(map -> map.cluster().equals(cluster.name()))
                .forEach(map -> all.add(Problem.doubt(
                        named(map.repository())
                                + ": the timeline shows WAL in the recovery window that cannot be replayed",
                        "timeline")));
        all.sort(Comparator.comparing(Problem::level));
        return new Protection(
                cluster,
                ClusterHints.of(null, cluster.name(), standing.clusters().size()),
                List.copyOf(all));
    }

    private static @Nullable Problem doubt(Standing.Repository repository, List<Finding> findings, Instant now) {
        String name = named(repository.name());
        Standing.Listed listed = repository.listed();
        if (repository.problem() != null) {
            // That is a finding.
            return null;
        }
        if (listed == null) {
            return Problem.pending(name + " is being read for the first time");
        }
        if (listed.hasChanged()) {
            return Problem.pending(name + " has changed, and is being read again");
        }
        if (isOld(listed.records(), now)) {
            return Problem.doubt(name + " was last read " + time(listed.records(), now) + " ago", "info");
        }
        RecoveryWindow window = repository.span();
        Instant archived = window == null || window.gaps() > 0 ? null : window.archived();
        boolean isUnjudged = findings.stream()
                .anyMatch(one -> one.concern() == Concern.WAL_OLD
                        && one.verdict() == Verdict.SKIPPED
                        && one.subject().equals(repository.name()));
        return archived != null && isUnjudged
                ? Problem.doubt(
                        name + " has received no WAL for " + time(archived, now)
                                + ", and no primary is seen on this host: it may be idle, or its archiving may fail",
                        "check")
                : null;
    }

    private static @Nullable Problem notAskedYet(Standing.Cluster cluster) {
        WalDirectory directory = cluster.wal().directory();
        if (cluster.settings().dataDirectory() != null
                && directory == null
                && cluster.wal().problem() == null) {
            return Problem.pending("pg_wal is being read for the first time");
        }
        if (cluster.keys() == null) {
            return Problem.pending("the keys are being fetched for the first time");
        }
        boolean isPrimary = directory != null && directory.archiver() == ArchiverProcess.RUNS;
        return isPrimary && cluster.settings().check().rpo() != null && cluster.unstored() == null
                ? Problem.pending("the RPO is being checked for the first time")
                : null;
    }

    /** A reading from the future is old too: the clock was set back. */
    static boolean isOld(Instant read, Instant now) {
        return Duration.between(read, now).abs().compareTo(STALE) > 0;
    }

    private static String time(Instant from, Instant now) {
        return WaitingWal.time(Duration.between(from, now).abs());
    }

    private static String named(String repository) {
        return "repository \"" + repository + "\"";
    }

    static boolean canRestore(Standing.Repository repository) {
        RecoveryWindow window = repository.span();
        return window != null && window.until() != null;
    }

    /** Returns the required repositories, or all if none is required. */
    Stream<Standing.Repository> needed() {
        return needed(cluster);
    }

    private static Stream<Standing.Repository> needed(Standing.Cluster cluster) {
        boolean hasRequired =
                cluster.repositories().stream().anyMatch(one -> one.requirement() == Requirement.REQUIRED);
        return cluster.repositories().stream().filter(one -> !hasRequired || one.requirement() == Requirement.REQUIRED);
    }

    Level level() {
        return problems.isEmpty() ? Level.OK : problems.get(0).level();
    }

    boolean has(Concern concern) {
        return problems.stream()
                .anyMatch(one -> one.level() != Level.UNKNOWN
                        && one.finding() != null
                        && one.finding().concern() == concern);
    }

    /** Returns the answer for all clusters in one sentence, without a full stop. */
    static String headline(List<Protection> all) {
        if (all.isEmpty()) {
            return "No cluster is configured";
        }
        Protection worst = all.get(0);
        long bad = count(all, Level.FAIL) + count(all, Level.WARN);
        long meant = bad > 0 ? bad : count(all, worst.level());
        String subject = all.size() == 1
                ? "cluster " + worst.cluster().name()
                : meant < all.size()
                        ? meant + " of " + all.size() + " clusters"
                        : meant == 2 ? "both clusters" : "all " + meant + " clusters";
        String is = meant == 1 ? " is" : " are";
        String sentence = switch (worst.level()) {
            case FAIL, WARN -> subject + (meant == 1 ? " needs" : " need") + " attention";
            case UNKNOWN -> "it is not known whether " + subject + is + " protected";
            case OK -> subject + is + " protected";
        };
        return Character.toUpperCase(sentence.charAt(0)) + sentence.substring(1);
    }

    static long count(List<Protection> all, Level level) {
        return all.stream().filter(one -> one.level() == level).count();
    }
}
