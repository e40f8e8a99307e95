package io.tidemark.pipeline.repository.catalog.rehearsal;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.pipeline.base.hint.Message;
import io.tidemark.pipeline.repository.catalog.journal.JournalEntry;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.text.JsonFields;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The result of one rehearsal, as a repository keeps it and as {@code --json} prints it. It has no value from a table of an encrypted
 * cluster.
 *
 * @param host where it ran, which decides how long it took
 * @param target in words
 * @param databases those that were asked for; empty for all
 * @param backup null if there was no plan
 * @param measured null if the copy did not reach the target
 * @param checks how many were run: one of amcheck for each database, and the user's queries
 * @param problem null if it has passed
 * @param system null if there was no plan, and in the records of earlier versions
 */
public record Rehearsal(
        Instant started,
        Instant finished,
        boolean passed,
        String host,
        String target,
        List<String> databases,
        @Nullable BackupLabel backup,
        @Nullable Measured measured,
        int checks,
        @Message @Nullable String problem,
        @Nullable SystemIdentifier system) {
    public static final String KIND = "rehearsal";
    private static final int FORMAT = 1;

    /**
     * What the restore and its recovery took.
     *
     * @param rtoMillis from the beginning of the plan until the copy accepted writes
     * @param rpoMillis the age of the newest restored commit at the beginning; null unless the target was the end of the archived WAL
     */
    public record Measured(
            long rtoMillis,
            @Nullable Long rpoMillis,
            long fileBytes,
            long fileMillis,
            long walBytes,
            long replayMillis) {}

    public Rehearsal {
        databases = List.copyOf(databases);
    }

    /** Returns the result in a few words. */
    public String verdict() {
        if (!passed || measured == null) {
            return "FAILED: " + problem;
        }
        Long rpo = measured.rpoMillis();
        return "passed" + (databases.isEmpty() ? "" : " for " + String.join(", ", databases)) + ", RTO "
                + time(measured.rtoMillis()) + (rpo == null ? "" : ", RPO " + time(rpo));
    }

    JournalEntry entry() {
        return new JournalEntry(
                JournalEntry.Kind.REHEARSAL,
                finished,
                null,
                host,
                passed,
                verdict() + (backup == null ? "" : "; from backup " + backup) + "; target: " + target,
                measured == null ? null : measured.rtoMillis(),
                measured == null ? null : measured.rpoMillis());
    }

    private static String time(long millis) {
        long seconds = (millis + 500) / 1000;
        if (seconds < 120) {
            return seconds + " s";
        }
        return seconds < 7200 ? (seconds + 30) / 60 + " min" : seconds / 3600 + " h " + seconds / 60 % 60 + " min";
    }

    /** Returns the content of the object: one line of JSON. */
    public byte[] content() {
        JsonObject json = new JsonObject();
        json.addProperty("format", FORMAT);
        json.addProperty("started", UtcTime.format(started));
        json.addProperty("finished", UtcTime.format(finished));
        json.addProperty("result", passed ? "passed" : "failed");
        json.addProperty("host", host);
        json.addProperty("target", target);
        JsonArray names = new JsonArray();
        databases.forEach(names::add);
        json.add("databases", names);
        json.addProperty("backup", backup == null ? null : backup.value());
        json.add("measured", measured == null ? null : json(measured));
        json.addProperty("checks", checks);
        json.addProperty("problem", problem);
        json.addProperty("system", system == null ? null : system.toString());
        return (json + "\n").getBytes(StandardCharsets.UTF_8);
    }

    private static JsonObject json(Measured measured) {
        JsonObject json = new JsonObject();
        json.addProperty("rtoMillis", measured.rtoMillis());
        json.addProperty("rpoMillis", measured.rpoMillis());
        json.addProperty("fileBytes", measured.fileBytes());
        json.addProperty("fileMillis", measured.fileMillis());
        json.addProperty("walBytes", measured.walBytes());
        json.addProperty("replayMillis", measured.replayMillis());
        return json;
    }

    /** Ignores fields that a later version has added. */
    static Rehearsal parse(byte[] content) {
        JsonFields json = JsonFields.parse("the record of a rehearsal", ByteBuffer.wrap(content));
        json.whole("format", FORMAT, FORMAT);
        return new Rehearsal(
                json.time("started"),
                json.time("finished"),
                json.text("result").equals("passed"),
                json.text("host"),
                json.text("target"),
                json.texts("databases", name -> name),
                json.isNull("backup") ? null : json.parsed("backup", BackupLabel::new),
                json.isNull("measured") ? null : measured(json.object("measured")),
                json.integer("checks", 0, Integer.MAX_VALUE),
                json.textOrNull("problem"),
                !json.has("system") || json.isNull("system") ? null : json.parsed("system", SystemIdentifier::parse));
    }

    private static Measured measured(JsonFields json) {
        ToLongFunction<String> number = name -> json.whole(name, 0, Long.MAX_VALUE);
        return new Measured(
                number.applyAsLong("rtoMillis"),
                json.isNull("rpoMillis") ? null : number.applyAsLong("rpoMillis"),
                number.applyAsLong("fileBytes"),
                number.applyAsLong("fileMillis"),
                number.applyAsLong("walBytes"),
                number.applyAsLong("replayMillis"));
    }
}
