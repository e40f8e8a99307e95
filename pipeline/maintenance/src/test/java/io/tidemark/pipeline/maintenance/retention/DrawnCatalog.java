package io.tidemark.pipeline.maintenance.retention;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.repository.catalog.damage.KnownDamage;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.ClusterFacts;
import io.tidemark.pipeline.repository.catalog.manifest.FileMode;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.manifest.WalPoint;
import io.tidemark.pipeline.repository.catalog.needs.DatedBackup;
import io.tidemark.pipeline.repository.catalog.needs.KnownTimeline;
import io.tidemark.pipeline.repository.catalog.needs.SystemTimeline;
import io.tidemark.pipeline.repository.catalog.recovery.RecoveryModel;
import io.tidemark.pipeline.repository.catalog.segments.StoredHistory;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.spans.SegmentRuns;
import io.tidemark.pipeline.repository.catalog.timeline.Timelines;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A drawn repository with gaps, damage, promotions, restores to the past and upgrades. It finds out what restores by walking from file to file. */
final class DrawnCatalog {
    static final WalSegmentSize SIZE = WalSegmentSize.DEFAULT;

    /** @param fork the segment in which it has left its parent */
    record Line(SystemIdentifier system, int number, Line parent, int fork) {
        Line owner(int segment) {
            return parent == null || segment >= fork ? this : parent.owner(segment);
        }

        boolean hasEndOf(Taken backup) {
            return equals(backup.line) || parent != null && backup.last <= fork && parent.hasEndOf(backup);
        }

        TimelineHistory history() {
            List<TimelineHistory.Ancestor> all = new ArrayList<>();
            for (Line child = this; child.parent != null; child = child.parent) {
                all.add(0, new TimelineHistory.Ancestor(TimelineId.of(child.parent.number), at(child.fork, 0x200)));
            }
            return new TimelineHistory(TimelineId.of(number), all);
        }
    }

    /** A segment. Each has one commit, after any backup or promotion in it. */
    record Segment(Line line, int number) {
        WalSegmentName name() {
            return WalSegmentName.of(TimelineId.of(line.number), at(number, 0), SIZE);
        }
    }

    enum Harm {
        NONE,
        KNOWN,
        UNKNOWN
    }

    record Taken(Line line, int first, int last, Harm harm, Header header, DatedBackup dated) {}

    final Map<Segment, Instant> commits = new LinkedHashMap<>();
    final Set<Segment> lost = new HashSet<>();
    final Set<Segment> damaged = new HashSet<>();
    final List<Taken> backups = new ArrayList<>();
    Instant now = Instant.parse("2026-01-01T00:00:00Z");

    private final List<Line> lines = new ArrayList<>();
    private final Random random;
    private final int faults;
    private Line line;
    private int next = 1;

    DrawnCatalog(Random random) {
        this.random = random;
        this.faults = random.nextInt(4);
        upgrade();
        for (int step = 10 + random.nextInt(30); step > 0; step--) {
            now = now.plusSeconds(random.nextInt(40_000));
            int lot = random.nextInt(50);
            if (lot == 0) {
                upgrade();
            } else if (lot < 5) {
                branch(lot < 3 ? next - 1 : next - 1 - random.nextInt(next - 1));
            } else if (lot < 22) {
                backUp();
            } else {
                write();
            }
        }
    }

    static Lsn at(int segment, int offset) {
        return new Lsn((long) segment * SIZE.bytes() + offset);
    }

    private void upgrade() {
        line = new Line(new SystemIdentifier(7000L + lines.size()), 1, null, 0);
        lines.add(line);
        next = 1;
        backUp();
    }

    private void branch(int fork) {
        line = new Line(line.system, line.number + 1, line.owner(fork), fork);
        lines.add(line);
        next = fork;
        write();
    }

    private void write() {
        now = now.plusSeconds(60);
        Segment segment = new Segment(line, next++);
        commits.put(segment, now);
        if (random.nextInt(25) < faults) {
            (random.nextBoolean() ? lost : damaged).add(segment);
        }
    }

    private void backUp() {
        int first = next;
        for (int more = random.nextInt(2); more >= 0; more--) {
            write();
        }
        Header header = new Header(
                BackupLabel.of(now, 0),
                BackupKind.FULL,
                null,
                new ClusterFacts(line.system, 17, 1700, 202406281, SIZE, 8192, 8192, 131072, 1),
                new Node("db1"),
                BackupOrigin.PRIMARY,
                TimelineId.of(line.number),
                at(first, 0x28),
                new WalPoint(at(first, 0x28), now),
                new WalPoint(at(next - 1, 0x120), now),
                "",
                null,
                new FileMode(0700));
        Harm harm = random.nextInt(20) < faults ? Harm.values()[1 + random.nextInt(2)] : Harm.NONE;
        backups.add(new Taken(line, first, next - 1, harm, header, DatedBackup.of(header, random.nextInt(20) == 0)));
    }

    boolean isFaultless() {
        return faults == 0;
    }

    /** The judge: whether a recovery from a backup gets to the commit in a segment. */
    boolean restores(Taken backup, Segment target, Predicate<Segment> isKept) {
        return backup.harm == Harm.NONE
                && backup.last <= target.number
                && target.line.hasEndOf(backup)
                && IntStream.rangeClosed(backup.first, target.number)
                        .mapToObj(number -> new Segment(target.line.owner(number), number))
                        .allMatch(file -> !lost.contains(file) && !damaged.contains(file) && isKept.test(file));
    }

    SystemTimeline latest() {
        return new SystemTimeline(line.system, TimelineId.of(line.number));
    }

    List<KnownTimeline> timelines() {
        Map<Line, Instant> written = new HashMap<>();
        commits.forEach((segment, time) -> {
            if (!lost.contains(segment) || !written.containsKey(segment.line)) {
                written.put(segment.line, time);
            }
        });
        return lines.stream()
                .map(one -> new KnownTimeline(one.system, TimelineId.of(one.number), one.history(), written.get(one)))
                .toList();
    }

    RetentionProof proof(RetentionPolicy policy) {
        Map<SystemIdentifier, SystemModels> models = new HashMap<>();
        lines.forEach(one -> models.computeIfAbsent(one.system, this::models));
        return new RetentionProof(
                policy,
                timelines(),
                List.of(),
                models,
                dated -> backups.stream().noneMatch(one -> one.dated.equals(dated) && one.harm == Harm.UNKNOWN));
    }

    private SystemModels models(SystemIdentifier system) {
        List<Taken> own =
                backups.stream().filter(one -> one.line.system.equals(system)).toList();
        Timelines timelines = new Timelines(
                lines.stream()
                        .filter(one -> one.system.equals(system))
                        .collect(Collectors.toMap(
                                one -> TimelineId.of(one.number), one -> new StoredHistory(one.history(), null))),
                SegmentRuns.of(commits.keySet().stream()
                        .filter(one -> one.line.system.equals(system) && !lost.contains(one))
                        .map(Segment::name)),
                List.of(),
                SIZE);
        return new SystemModels(
                new RecoveryModel(timelines, own.stream().map(Taken::header).toList()),
                new RecoveryModel(
                                timelines,
                                own.stream()
                                        .filter(one -> one.harm != Harm.KNOWN)
                                        .map(Taken::header)
                                        .toList())
                        .without(new KnownDamage(
                                List.of(),
                                Map.of(),
                                damaged.stream()
                                        .filter(one -> one.line.system.equals(system))
                                        .map(one -> new LogSpan(one.name(), one.name()))
                                        .toList())));
    }
}
