package io.tidemark.pipeline.cli.info;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.hint.ClusterHints;
import io.tidemark.pipeline.base.hint.Message;
import io.tidemark.pipeline.check.InfoOperation;
import io.tidemark.pipeline.check.InfoOperation.Contents;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.keys.AuditReport;
import io.tidemark.pipeline.repository.catalog.holdings.BackupDetail;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.pack.LiveBytes;
import io.tidemark.pipeline.repository.catalog.production.SystemLife;
import io.tidemark.pipeline.repository.catalog.recovery.TimelinesInUse;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsal;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.search.Answer;
import io.tidemark.pipeline.search.find.LogEvent;
import io.tidemark.pipeline.search.find.Recoverable;
import io.tidemark.pipeline.search.keys.AuditedSystem;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The JSON of {@code info} for one repository, with the same facts as the text. */
record InfoReport(
        String repository,
        String location,
        boolean required,
        @Json.Inline @Nullable Failed failed,
        @Json.Inline @Nullable Read read,
        List<Finding.Shown> findings) {
    record Failed(@Message String error, int exitCode) {}

    record Read(
            String cluster,
            String repositoryId,
            int generation,
            List<OfSystem> systems,
            List<String> lags,
            @Nullable Rehearsal lastRehearsal,
            @Nullable Rehearsal lastPassedRehearsal,
            @Json.IfPresent @Message @Nullable String productionProblem) {}

    static InfoReport of(Answer<Contents> answer, List<String> lags, List<Finding> findings) {
        RuntimeException failure = answer.failure();
        Contents contents = answer.result();
        return new InfoReport(
                answer.repository().name(),
                answer.location(),
                answer.repository().required(),
                failure == null
                        ? null
                        : new Failed(
                                String.valueOf(failure.getMessage()),
                                ExitCode.of(failure).number()),
                contents == null
                        ? null
                        : new Read(
                                contents.info().cluster(),
                                contents.info().repository(),
                                contents.info().generation(),
                                contents.info().systems().stream()
                                        .map(system -> OfSystem.of(system, contents))
                                        .toList(),
                                lags,
                                contents.rehearsals().last(),
                                contents.rehearsals().lastPassed(),
                                contents.production().problem().orElse(null)),
                findings.stream()
                        .filter(one -> one.subject().isEmpty()
                                || one.subject().equals(answer.repository().name()))
                        .map(one -> one.shown(ClusterHints.NONE))
                        .toList());
    }

    /** @param notKnown what could not be found out about pg_tde's keys; null if they are not used */
    record OfSystem(
            SystemIdentifier system,
            boolean production,
            @Nullable Integer postgres,
            @Nullable Instant usedFrom,
            @Nullable Instant usedUntil,
            @Json.IfPresent @Nullable Integer segmentSize,
            List<OfTimeline> timelines,
            List<OfBackup> backups,
            @Json.Inline LiveBytes.@Nullable Total packs,
            List<ShownDamage> damage,
            long rivals,
            List<OfRivals> rivalWal,
            @Json.Inline @Nullable Recovery recovery,
            @Json.IfPresent @Message @Nullable List<String> notKnown) {
        static OfSystem of(Inventory system, Contents contents) {
            WalSegmentSize size = system.segmentSize();
            Recoverable moments = contents.recoverable().get(system.system());
            AuditedSystem keys = contents.keys().stream()
                    .filter(one -> one.system().equals(system.system()))
                    .findFirst()
                    .orElse(null);
            Optional<SystemLife> life = contents.production().life(system.system());
            return new OfSystem(
                    system.system(),
                    contents.production().is(system.system()),
                    life.map(SystemLife::postgres)
                            .filter(version -> version > 0)
                            .orElse(null),
                    life.map(SystemLife::stored).map(SystemLife.Stored::from).orElse(null),
                    life.map(SystemLife::stored).map(SystemLife.Stored::until).orElse(null),
                    size == null ? null : size.bytes(),
                    system.timelines().stream()
                            .map(one -> OfTimeline.of(one, keys))
                            .toList(),
                    system.backups().stream()
                            .map(one -> OfBackup.of(one, contents.notes().get(one.label()), system, keys))
                            .toList(),
                    contents.packs().get(system.system()),
                    ShownDamage.of(system.damage()),
                    system.rivals(),
                    system.rivalWal().stream()
                            .map(one -> new OfRivals(
                                    one.timeline(), one.from(), Side.of(one.stored()), Side.of(one.refused())))
                            .toList(),
                    moments == null ? null : Recovery.of(moments),
                    keys == null ? null : keys.doubts());
        }
    }

    record Recovery(
            @Nullable Instant recoverableFrom,
            @Nullable Instant recoverableUntil,
            @Nullable Instant lastCommit,
            List<LogEvent.Shown> restorePoints,
            List<Long> abandonedTimelines,
            List<Choice> parallelTimelines,
            @Json.IfPresent @Message @Nullable String recoveryProblem) {
        static Recovery of(Recoverable moments) {
            TimelinesInUse inUse = moments.timelines();
            return new Recovery(
                    moments.from(),
                    moments.until(),
                    moments.lastCommit(),
                    moments.restorePoints().stream().map(LogEvent::shown).toList(),
                    inUse.abandoned().stream().map(TimelineId::number).toList(),
                    inUse.lines().stream()
                            .filter(line -> inUse.isUndecided())
                            .map(line -> new Choice(
                                    line.path().timeline().number(),
                                    line.span().from(),
                                    line.span().until()))
                            .toList(),
                    moments.problem().isEmpty() ? null : moments.problem());
        }
    }

    record Choice(
            long timeline,
            @Nullable Instant recoverableFrom,
            @Nullable Instant recoverableUntil) {}

    record OfRivals(TimelineId timeline, WalSegmentName from, Side stored, Side refused) {}

    record Side(
            @Nullable WalSegmentName last,
            long segments,
            @Nullable String node,
            @Nullable Instant archived,
            @Nullable Instant lastArchived) {
        static Side of(RootInfo.RivalWal.Side side) {
            return new Side(side.last(), side.segments(), side.node(), side.archived(), side.lastArchived());
        }
    }

    record OfTimeline(
            TimelineId timeline,
            boolean history,
            @Nullable WalSegmentName first,
            @Nullable WalSegmentName last,
            long segments,
            long storedBytes,
            @Json.IfPresent @Nullable Long missing,
            List<RootInfo.Gap> gaps,
            long expired,
            long partials,
            long asFound,
            long again,
            @Json.IfPresent @Nullable List<AuditReport.OfWal> pgTde) {
        static OfTimeline of(RootInfo.Timeline one, @Nullable AuditedSystem keys) {
            return new OfTimeline(
                    one.timeline(),
                    one.history(),
                    one.first(),
                    one.last(),
                    one.segments(),
                    one.storedBytes(),
                    one.missing() < 0 ? null : one.missing(),
                    one.gaps(),
                    one.expired(),
                    one.partials(),
                    one.asFound(),
                    one.again(),
                    keys == null
                            ? null
                            : keys.wal().stream()
                                    .filter(stretch ->
                                            stretch.first().timeline().equals(one.timeline()))
                                    .map(AuditReport.OfWal::of)
                                    .toList());
        }
    }

    record OfBackup(
            BackupLabel label,
            RootInfo.State state,
            long packs,
            long storedBytes,
            @Json.Inline @Nullable Extent extent,
            boolean held,
            boolean claimed,
            boolean damaged,
            @Json.IfPresent @Nullable Long badBlocks,
            @Json.IfPresent @Nullable String note,
            @Json.IfPresent @Nullable Instant expires,
            @Json.IfPresent @Message @Nullable String problem,
            @Json.IfPresent AuditReport.@Nullable OfBackup pgTde) {
        static OfBackup of(RootInfo.Backup one, @Nullable String note, Inventory system, @Nullable AuditedSystem keys) {
            return new OfBackup(
                    one.label(),
                    one.state(),
                    one.packs(),
                    one.storedBytes(),
                    Extent.of(one.header()),
                    one.held(),
                    one.claimed(),
                    system.damage().affects(one.label()),
                    system.badBlocks(one.label()) == 0 ? null : system.badBlocks(one.label()),
                    note,
                    one.expiring() == null ? null : one.expiring().until(),
                    one.problem(),
                    keysOf(one.label(), keys));
        }
    }

    record Extent(
            BackupKind kind, @Nullable BackupLabel parent, TimelineId timeline, Lsn start, Lsn stop, Instant finished) {
        static @Nullable Extent of(@Nullable Header header) {
            return header == null
                    ? null
                    : new Extent(
                            header.backup(),
                            header.parent(),
                            header.timeline(),
                            header.start().lsn(),
                            header.stop().lsn(),
                            header.stop().time());
        }
    }

    private static AuditReport.@Nullable OfBackup keysOf(BackupLabel label, @Nullable AuditedSystem keys) {
        return keys == null
                ? null
                : keys.backups().stream()
                        .filter(backup -> backup.label().equals(label))
                        .map(backup -> AuditReport.OfBackup.of(keys, backup))
                        .findFirst()
                        .orElse(null);
    }

    /** The JSON of {@code info} with a label. */
    record Detail(
            String repository,
            BackupLabel label,
            @Json.IfPresent RootInfo.@Nullable State state,
            @Json.Inline @Nullable Complete complete,
            @Json.IfPresent @Nullable String note,
            @Json.IfPresent AuditReport.@Nullable OfBackup pgTde) {
        static Detail of(InfoOperation.OneBackup backup) {
            BackupDetail detail = backup.detail();
            Header header = detail.header();
            ManifestLine.Footer footer = detail.footer();
            Complete complete = header == null || footer == null
                    ? null
                    : new Complete(
                            Extent.of(header),
                            header.node().name(),
                            header.cluster().systemIdentifier(),
                            header.cluster().postgres(),
                            header.redo(),
                            footer.files(),
                            footer.directories(),
                            footer.tablespaces(),
                            footer.bytes(),
                            footer.badBlocks(),
                            footer.packs(),
                            detail.storedBytes(),
                            backup.lastCommit());
            return new Detail(
                    backup.repository(),
                    detail.label(),
                    complete == null ? RootInfo.State.ABANDONED : null,
                    complete,
                    detail.note().isEmpty() ? null : detail.note(),
                    keysOf(detail.label(), backup.keys()));
        }
    }

    record Complete(
            @Json.Inline @Nullable Extent extent,
            String node,
            SystemIdentifier system,
            int postgres,
            Lsn redo,
            long files,
            long directories,
            long tablespaces,
            long bytes,
            long badBlocks,
            long packs,
            long storedBytes,
            @Nullable Instant lastCommit) {}
}
