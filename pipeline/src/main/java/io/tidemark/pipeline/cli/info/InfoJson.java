package io.tidemark.pipeline.cli.info;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.catalog.UtcTime;
import io.tidemark.pipeline.catalog.expiry.Tombstone;
import io.tidemark.pipeline.catalog.holdings.BackupDetail;
import io.tidemark.pipeline.catalog.holdings.Inventory;
import io.tidemark.pipeline.catalog.holdings.RootInfo;
import io.tidemark.pipeline.catalog.holdings.RootInfo.Backup;
import io.tidemark.pipeline.catalog.holdings.RootInfo.RivalWal;
import io.tidemark.pipeline.catalog.holdings.RootInfo.Timeline;
import io.tidemark.pipeline.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.keys.KeysAuditJson;
import io.tidemark.pipeline.cli.wal.WalFindText;
import io.tidemark.pipeline.inspect.find.Recoverable;
import io.tidemark.pipeline.restore.history.TimelinesInUse;
import java.time.Instant;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Writes the report of {@code info} as JSON, with the same facts as the text. */
public final class InfoJson {
    private InfoJson() {}

    static JsonObject of(InfoCommand.Look look, InfoText text) {
        JsonObject json = new JsonObject();
        json.addProperty("repository", look.repository().name());
        json.addProperty("location", look.location());
        json.addProperty("required", look.repository().required());
        RootInfo info = look.info();
        if (info == null) {
            Throwable failure = look.failure();
            json.addProperty("error", failure == null ? "" : String.valueOf(failure.getMessage()));
            json.addProperty(
                    "exitCode", failure == null ? 70 : ExitCode.of(failure).number());
            return json;
        }
        json.addProperty("cluster", info.cluster());
        json.addProperty("repositoryId", info.repository());
        json.addProperty("generation", info.generation());
        JsonArray systems = new JsonArray();
        info.systems().forEach(system -> {
            JsonObject one = of(system);
            add(one, look.recoverable().get(system.system()));
            systems.add(one);
        });
        KeysAuditJson.addTo(systems, look.keys());
        json.add("systems", systems);
        JsonArray lags = new JsonArray();
        text.lags(look).forEach(lags::add);
        json.add("lags", lags);
        return json;
    }

    private static JsonObject of(Inventory system) {
        JsonObject json = new JsonObject();
        json.addProperty("system", system.system().toString());
        WalSegmentSize size = system.segmentSize();
        if (size != null) {
            json.addProperty("segmentSize", size.bytes());
        }
        JsonArray timelines = new JsonArray();
        system.timelines().forEach(timeline -> timelines.add(of(timeline)));
        json.add("timelines", timelines);
        JsonArray backups = new JsonArray();
        system.backups().forEach(backup -> backups.add(of(backup)));
        json.add("backups", backups);
        json.addProperty("rivals", system.rivals());
        JsonArray rivalWal = new JsonArray();
        system.rivalWal().forEach(rivals -> rivalWal.add(of(rivals)));
        json.add("rivalWal", rivalWal);
        return json;
    }

    private static void add(JsonObject json, @Nullable Recoverable moments) {
        if (moments == null) {
            return;
        }
        json.addProperty("recoverableFrom", time(moments.from()));
        json.addProperty("recoverableUntil", time(moments.until()));
        json.addProperty("lastCommit", time(moments.lastCommit()));
        JsonArray points = new JsonArray();
        moments.restorePoints().forEach(point -> points.add(WalFindText.of(point)));
        json.add("restorePoints", points);
        add(json, moments.timelines());
        if (!moments.problem().isEmpty()) {
            json.addProperty("recoveryProblem", moments.problem());
        }
    }

    private static void add(JsonObject json, TimelinesInUse timelines) {
        JsonArray abandoned = new JsonArray();
        timelines.abandoned().forEach(timeline -> abandoned.add(timeline.number()));
        json.add("abandonedTimelines", abandoned);
        JsonArray choices = new JsonArray();
        if (timelines.isUndecided()) {
            for (TimelinesInUse.Line line : timelines.lines()) {
                JsonObject one = new JsonObject();
                one.addProperty("timeline", line.path().timeline().number());
                one.addProperty("recoverableFrom", time(line.span().from()));
                one.addProperty("recoverableUntil", time(line.span().until()));
                choices.add(one);
            }
        }
        json.add("parallelTimelines", choices);
    }

    private static @Nullable String time(@Nullable Instant time) {
        return time == null ? null : UtcTime.format(time);
    }

    private static JsonObject of(RivalWal rivals) {
        JsonObject json = new JsonObject();
        json.addProperty("timeline", rivals.timeline().toString());
        json.addProperty("from", rivals.from().toString());
        json.add("stored", of(rivals.stored()));
        json.add("refused", of(rivals.refused()));
        return json;
    }

    private static JsonObject of(RivalWal.Side side) {
        JsonObject json = new JsonObject();
        json.addProperty("last", text(side.last()));
        json.addProperty("segments", side.segments());
        json.addProperty("node", side.node());
        json.addProperty("archived", time(side.archived()));
        json.addProperty("lastArchived", time(side.lastArchived()));
        return json;
    }

    private static JsonObject of(Timeline timeline) {
        JsonObject json = new JsonObject();
        json.addProperty("timeline", timeline.timeline().toString());
        json.addProperty("history", timeline.history());
        json.addProperty("first", text(timeline.first()));
        json.addProperty("last", text(timeline.last()));
        json.addProperty("segments", timeline.segments());
        json.addProperty("storedBytes", timeline.storedBytes());
        if (timeline.missing() >= 0) {
            json.addProperty("missing", timeline.missing());
        }
        JsonArray gaps = new JsonArray();
        timeline.gaps().forEach(gap -> {
            JsonObject one = new JsonObject();
            one.addProperty("first", gap.first().toString());
            one.addProperty("last", gap.last().toString());
            one.addProperty("segments", gap.segments());
            gaps.add(one);
        });
        json.add("gaps", gaps);
        json.addProperty("expired", timeline.expired());
        json.addProperty("partials", timeline.partials());
        json.addProperty("asFound", timeline.asFound());
        json.addProperty("again", timeline.again());
        return json;
    }

    private static JsonObject of(Backup backup) {
        JsonObject json = new JsonObject();
        json.addProperty("label", backup.label().value());
        json.addProperty("state", backup.state().name().toLowerCase(Locale.ROOT));
        json.addProperty("packs", backup.packs());
        json.addProperty("storedBytes", backup.storedBytes());
        ManifestLine.Header header = backup.header();
        if (header != null) {
            add(json, header);
        }
        json.addProperty("held", backup.held());
        Tombstone expiring = backup.expiring();
        if (expiring != null) {
            json.addProperty("expires", UtcTime.format(expiring.until()));
        }
        if (backup.problem() != null) {
            json.addProperty("problem", backup.problem());
        }
        return json;
    }

    static JsonObject of(String repository, BackupDetail detail, @Nullable Instant lastCommit) {
        JsonObject json = new JsonObject();
        json.addProperty("repository", repository);
        json.addProperty("label", detail.label().value());
        ManifestLine.Header header = detail.header();
        ManifestLine.Footer footer = detail.footer();
        if (header == null || footer == null) {
            json.addProperty("state", "abandoned");
            return json;
        }
        add(json, header);
        json.addProperty("node", header.node().name());
        json.addProperty("system", header.cluster().systemIdentifier().toString());
        json.addProperty("postgres", header.cluster().postgres());
        json.addProperty("redo", header.redo().toString());
        json.addProperty("files", footer.files());
        json.addProperty("directories", footer.directories());
        json.addProperty("tablespaces", footer.tablespaces());
        json.addProperty("bytes", footer.bytes());
        json.addProperty("badBlocks", footer.badBlocks());
        json.addProperty("packs", footer.packs());
        json.addProperty("storedBytes", detail.storedBytes());
        json.addProperty("lastCommit", time(lastCommit));
        return json;
    }

    private static void add(JsonObject json, ManifestLine.Header header) {
        json.addProperty("kind", header.backup().toString());
        json.addProperty("parent", text(header.parent()));
        json.addProperty("timeline", header.timeline().toString());
        json.addProperty("start", header.start().lsn().toString());
        json.addProperty("stop", header.stop().lsn().toString());
        json.addProperty("finished", UtcTime.format(header.stop().time()));
    }

    private static @Nullable String text(@Nullable Object value) {
        return value == null ? null : value.toString();
    }
}
