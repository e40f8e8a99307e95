package io.tidemark.pipeline.restore.plan;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.hint.Message;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.manifest.WalPoint;
import io.tidemark.pipeline.repository.catalog.timeline.WalReach;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.restore.draft.Draft;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.Note;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.request.ServerSetting;
import io.tidemark.pipeline.restore.tde.KeyPlan;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A plan as {@code --json} prints it. */
public record PlanReport(
        Path directory,
        Target target,
        Timeline timeline,
        String repository,
        List<String> repositories,
        Backup backup,
        Files files,
        @Json.IfPresent KeyPlan.@Nullable Report tde,
        Wal wal,
        List<Place> places,
        Map<String, String> settings,
        @Message List<String> notes) {
    record Target(String kind, @Json.IfPresent @Nullable String value, boolean inclusive, Destination.Action action) {}

    record Timeline(long number, @Message String why, List<Leg> path, List<String> tree) {}

    record Leg(long timeline, @Nullable Lsn end) {}

    record Backup(
            BackupLabel label,
            String kind,
            String origin,
            SystemIdentifier system,
            int postgres,
            long timeline,
            Lsn redo,
            WalPoint start,
            WalPoint stop) {}

    record Files(long count, long bytes, int packs, long storedBytes, long badBlocks) {}

    record Wal(
            WalSegmentName first,
            @Nullable WalSegmentName through,
            long segments,
            long bytes,
            long storedBytes,
            Lsn end,
            @Json.IfPresent @Nullable String branch,
            @Nullable Instant lastCommit,
            @Nullable Instant lastArchived) {}

    record Place(String link, Path was, Path directory) {}

    public static PlanReport of(RestorePlan plan) {
        Draft draft = plan.draft();
        List<Leg> legs = draft.path().legs().stream()
                .map(leg -> new Leg(leg.timeline().number(), leg.end()))
                .toList();
        List<Place> places = plan.places().outside().stream()
                .map(place -> new Place(place.link().toString(), place.origin(), place.directory()))
                .toList();
        Map<String, String> settings = new LinkedHashMap<>();
        plan.settings().forEach(setting -> settings.put(setting.name(), setting.value()));
        return new PlanReport(
                plan.directory(),
                target(plan.request()),
                new Timeline(draft.path().timeline().number(), draft.choice().why(), legs, draft.tree()),
                plan.source().name(),
                plan.repositories(),
                backup(draft.backup()),
                new Files(
                        plan.files(),
                        plan.bytes(),
                        plan.survey().packs().size(),
                        plan.storedBytes(),
                        plan.survey().badBlocks()),
                plan.keys() == null ? null : plan.keys().found().report(),
                wal(draft),
                places,
                settings,
                Note.texts(plan.notes()));
    }

    private static Target target(RestoreRequest request) {
        String value = request.goal().target().settings().stream()
                .map(ServerSetting::value)
                .reduce((earlier, later) -> later)
                .orElse(null);
        return new Target(
                request.goal().target().kind().toString(),
                value,
                request.goal().inclusion() == RecoveryGoal.Inclusion.INCLUSIVE,
                request.destination().action());
    }

    private static Backup backup(Header header) {
        return new Backup(
                header.label(),
                header.backup().toString(),
                header.origin().toString(),
                header.cluster().systemIdentifier(),
                header.cluster().postgres(),
                header.timeline().number(),
                header.redo(),
                header.start(),
                header.stop());
    }

    private static Wal wal(Draft draft) {
        WalReach wal = draft.wal();
        return new Wal(
                wal.first(),
                draft.archivedThrough(),
                wal.segments(),
                wal.segments() * draft.segmentSize().bytes(),
                wal.storedBytes(),
                draft.end(),
                Objects.toString(draft.branch().name(), null),
                draft.lastCommit(),
                draft.newest().archived());
    }
}
