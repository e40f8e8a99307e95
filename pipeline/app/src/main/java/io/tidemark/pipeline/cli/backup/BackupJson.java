package io.tidemark.pipeline.cli.backup;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.backup.request.BackupPlan;
import io.tidemark.pipeline.backup.request.BackupResult;
import io.tidemark.pipeline.backup.request.BackupResult.BadFile;
import io.tidemark.pipeline.backup.source.OnlineBackup;
import io.tidemark.pipeline.backup.source.OnlineServer;
import io.tidemark.pipeline.backup.tde.TdeSummary;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.hint.Message;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.manifest.ClusterFacts;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.json.Json;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The records that {@code backup --json} prints. */
final class BackupJson {
    private BackupJson() {}

    record Taken(
            BackupLabel backup,
            BackupKind kind,
            @Nullable BackupLabel parent,
            @Nullable String whyFull,
            @Json.Inline Cluster cluster,
            long files,
            long directories,
            long bytes,
            long storedBytes,
            double seconds,
            @Json.Inline @Nullable Reading reading,
            List<String> repositories,
            Map<String, String> failedRepositories,
            Encryption encryption,
            @Message List<String> warnings,
            long badBlocks,
            long badFileCount,
            List<BadFile> badFiles,
            @Json.IfPresent @Nullable String lacks) {}

    record OfDirectory(
            @Json.Inline Cluster cluster,
            long files,
            long directories,
            long bytes,
            List<Place> tablespaces,
            List<String> repositories,
            Encryption encryption,
            @Message List<String> warnings) {}

    record OfServer(
            String server,
            String origin,
            SystemIdentifier systemIdentifier,
            int postgres,
            long bytes,
            @Json.Inline Reading reading,
            List<String> repositories,
            Encryption encryption,
            @Message List<String> warnings) {}

    record Cluster(
            SystemIdentifier systemIdentifier,
            int postgres,
            boolean dataChecksums,
            TimelineId timeline,
            Lsn start,
            Lsn stop,
            Instant stopTime) {}

    record Reading(
            BackupResult.Way read,
            @Json.IfPresent @Message @Nullable String readWhy,
            @Json.Inline BackupResult.@Nullable Summaries summaries) {}

    record Place(long oid, String location) {}

    record Encryption(
            long openedRelations,
            long asFoundFiles,
            List<String> asFound,
            List<String> plainWithKey,
            long plainRelations,
            List<String> plain,
            List<String> plainTables,
            List<String> captures,
            Map<String, Principal> principalKeys,
            Map<String, String> closed,
            List<TidemarkException> faults) {}

    record Principal(String provider, String key) {}

    static Taken of(BackupResult result) {
        Header header = result.header();
        ManifestLine.Footer footer = result.footer();
        return new Taken(
                header.label(),
                header.backup(),
                header.parent(),
                header.parent() == null ? result.whyFull() : null,
                of(header),
                footer.files(),
                footer.directories(),
                footer.bytes(),
                result.storedBytes(),
                result.took().toMillis() / 1000.0,
                result.reading() == null ? null : of(result.reading()),
                result.repositories(),
                result.dropped(),
                of(result.encryption()),
                result.warnings(),
                footer.badBlocks(),
                result.badFileCount(),
                result.badFiles(),
                result.lacks());
    }

    static OfDirectory of(BackupPlan plan, List<String> repositories) {
        List<Place> tablespaces = plan.tablespaces().stream()
                .map(space -> new Place(space.oid(), space.location().toString()))
                .toList();
        return new OfDirectory(
                of(plan.header()),
                plan.files(),
                plan.directories(),
                plan.bytes(),
                tablespaces,
                repositories,
                of(plan.encryption()),
                plan.warnings());
    }

    static OfServer of(OnlineBackup.Plan plan, List<String> repositories) {
        OnlineServer server = plan.server();
        return new OfServer(
                server.where(),
                server.origin().toString(),
                server.system(),
                server.postgres(),
                plan.databaseBytes(),
                of(plan.reading()),
                repositories,
                of(plan.encryption()),
                plan.notIncluded());
    }

    private static Cluster of(Header header) {
        ClusterFacts facts = header.cluster();
        return new Cluster(
                facts.systemIdentifier(),
                facts.postgres(),
                facts.checksumVersion() != 0,
                header.timeline(),
                header.start().lsn(),
                header.stop().lsn(),
                header.stop().time());
    }

    private static Reading of(BackupResult.Reading reading) {
        return new Reading(reading.way(), reading.why().isEmpty() ? null : reading.why(), reading.summaries());
    }

    private static Encryption of(TdeSummary summary) {
        Map<String, Principal> principals = new TreeMap<>();
        summary.principals().forEach((file, use) -> principals.put(file, new Principal(use.provider(), use.key())));
        List<String> captures = summary.captures().stream()
                .map(capture -> capture.node() + "/" + capture.capture())
                .toList();
        return new Encryption(
                summary.opened(),
                summary.asFoundCount(),
                summary.asFound(),
                summary.plainWithKey(),
                summary.plain().count(),
                summary.plain().names(),
                summary.plain().tables(),
                captures,
                principals,
                summary.closed(),
                summary.faults());
    }
}
