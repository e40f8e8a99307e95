package io.tidemark.pipeline.cli.info;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.tidemark.pipeline.catalog.UtcTime;
import io.tidemark.pipeline.inspect.timeline.RecoveryMap;
import io.tidemark.pipeline.inspect.timeline.RecoveryMap.Fork;
import io.tidemark.pipeline.inspect.timeline.RecoveryMap.Lane;
import io.tidemark.pipeline.inspect.timeline.RecoveryMap.Span;
import io.tidemark.pipeline.inspect.timeline.RepositoryMap;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Writes the report of {@code timeline} as JSON, with all known facts. */
final class TimelineJson {
    private TimelineJson() {}

    static JsonObject of(RepositoryMap repository) {
        JsonObject json = new JsonObject();
        json.addProperty("cluster", repository.cluster());
        json.addProperty("repository", repository.repository());
        RecoveryMap map = repository.map();
        if (map == null) {
            json.addProperty("error", String.valueOf(repository.problem()));
            return json;
        }
        json.addProperty("at", UtcTime.format(map.at()));
        json.addProperty("recoverableFrom", time(map.unbrokenSince().orElse(null)));
        json.addProperty("recoverableUntil", time(map.newest().map(Span::until).orElse(null)));
        json.addProperty("lastCommit", time(map.lastCommit().orElse(null)));
        json.add("timelines", array(map.lanes(), lane -> of(map, lane)));
        JsonArray doubts = new JsonArray();
        map.doubts().forEach(doubts::add);
        json.add("doubts", doubts);
        return json;
    }

    private static JsonObject of(RecoveryMap map, Lane lane) {
        JsonObject json = new JsonObject();
        json.addProperty("system", lane.system().toString());
        json.addProperty("timeline", lane.timeline().number());
        if (map.isAbandoned(lane)) {
            json.addProperty("abandoned", true);
        }
        Fork fork = lane.fork();
        if (fork != null) {
            json.addProperty("parent", fork.parent().number());
            json.addProperty("parentLeftAt", fork.lsn().toString());
            json.addProperty("parentLeft", time(fork.left()));
            json.addProperty("promoted", time(fork.promoted()));
        }
        json.addProperty("from", time(lane.from()));
        json.addProperty("lastCommit", time(lane.lastCommit()));
        json.add("recoverable", array(lane.spans(), span -> between(span.from(), span.until())));
        json.add("gaps", array(lane.gaps(), gap -> {
            JsonObject one = between(gap.from(), gap.until());
            one.addProperty("first", gap.first().toString());
            one.addProperty("last", gap.last().toString());
            one.addProperty("segments", gap.segments());
            one.addProperty("cause", gap.cause().name().toLowerCase(Locale.ROOT));
            return one;
        }));
        json.add("backups", array(lane.backups(), backup -> {
            JsonObject one = new JsonObject();
            one.addProperty("label", backup.label().value());
            one.addProperty("kind", backup.kind().toString());
            one.addProperty("finished", time(backup.end()));
            one.addProperty("recoverable", lane.isRestorable(backup.end()));
            one.addProperty("expires", time(backup.expiring()));
            return one;
        }));
        json.add("restorePoints", array(lane.restorePoints(), point -> {
            JsonObject one = new JsonObject();
            one.addProperty("name", point.name());
            one.addProperty("time", time(point.at()));
            one.addProperty("lsn", point.lsn().toString());
            one.addProperty("recoverable", lane.isRestorable(point.at()));
            return one;
        }));
        json.add("keyRotations", array(lane.keyRotations(), key -> {
            JsonObject one = new JsonObject();
            one.addProperty("time", time(key.at()));
            one.addProperty("node", key.node().name());
            one.addProperty("provider", key.provider());
            one.addProperty("key", key.key());
            return one;
        }));
        return json;
    }

    private static JsonObject between(Instant from, Instant until) {
        JsonObject json = new JsonObject();
        json.addProperty("from", time(from));
        json.addProperty("until", time(until));
        return json;
    }

    private static <T> JsonArray array(List<T> all, Function<T, JsonElement> json) {
        JsonArray array = new JsonArray();
        all.forEach(one -> array.add(json.apply(one)));
        return array;
    }

    private static @Nullable String time(@Nullable Instant time) {
        return time == null ? null : UtcTime.format(time);
    }
}
