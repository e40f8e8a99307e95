package io.tidemark.pipeline.server.start;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.repository.catalog.text.JsonFields;
import io.tidemark.pipeline.repository.catalog.timeline.TimelinePath;
import io.tidemark.pipeline.restore.plan.RestorePlan;
import java.nio.file.Path;
import java.util.Objects;

/**
 * What a plan expects of a recovery. It is all that following a server needs, so another process can go on with it.
 *
 * @param walBytes how much WAL is replayed, at most
 */
record Course(Path directory, Lsn redo, long walBytes, ExpectedEnd end) {
    /** May read the last WAL of the plan from the repository. */
    static Course of(RestorePlan plan) {
        return new Course(plan.directory(), plan.draft().backup().redo(), plan.walBytes(), ExpectedEnd.of(plan));
    }

    /** Returns a course that may end anywhere on the plan's timelines. */
    Course toAnyEnd() {
        return new Course(
                directory,
                redo,
                walBytes,
                new ExpectedEnd(redo, null, ExpectedEnd.Aim.END_OF_WAL, end.path(), end.size()));
    }

    JsonObject json() {
        JsonObject json = new JsonObject();
        json.addProperty("redo", redo.toString());
        json.addProperty("walBytes", walBytes);
        json.addProperty("earliest", end.earliest().toString());
        json.addProperty("latest", Objects.toString(end.latest(), null));
        json.addProperty("aim", end.aim().name());
        json.addProperty("segmentSize", end.size().bytes());
        json.addProperty("timeline", end.path().timeline().number());
        JsonArray ancestors = new JsonArray();
        end.path()
                .history()
                .ancestors()
                .forEach(one -> ancestors.add(one.timeline().number() + " " + one.end()));
        json.add("ancestors", ancestors);
        return json;
    }

    /** @throws IllegalArgumentException for anything that {@link #json} does not write */
    static Course of(Path directory, JsonFields json) {
        TimelineHistory history = new TimelineHistory(
                TimelineId.of(json.whole("timeline", 1, 0xFFFFFFFFL)),
                json.texts(
                        "ancestors",
                        text -> new TimelineHistory.Ancestor(
                                TimelineId.of(Long.parseLong(text.replaceFirst(" .*", ""))),
                                Lsn.parse(text.replaceFirst(".* ", "")))));
        return new Course(
                directory,
                json.parsed("redo", Lsn::parse),
                json.whole("walBytes", 0, Long.MAX_VALUE),
                new ExpectedEnd(
                        json.parsed("earliest", Lsn::parse),
                        json.isNull("latest") ? null : json.parsed("latest", Lsn::parse),
                        json.parsed("aim", ExpectedEnd.Aim::valueOf),
                        TimelinePath.of(history),
                        new WalSegmentSize(json.integer("segmentSize", 1, Integer.MAX_VALUE))));
    }
}
