package io.tidemark.pipeline.repository.filling;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.ClaimName;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.text.JsonFields;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;

/**
 * What a filling reads, and how a later process finds it. It has no secrets.
 *
 * @param claim the backup, and the filling's id
 * @param options lead to the configuration: {@code --config}, {@code --set} and {@code --cluster}, as in {@code restore_command}
 * @param source the repository that is asked first
 * @param repositories the only ones that may be asked; empty for all configured ones
 */
public record FillingRecord(
        ClaimName claim, Mode mode, List<String> options, String source, List<String> repositories, Instant started) {
    /** Which pages are fetched. */
    public enum Mode {
        ALL,
        ONLY_WHAT_IS_READ
    }

    public FillingRecord {
        options = List.copyOf(options);
        repositories = List.copyOf(repositories);
    }

    public FillingRecord with(Mode other) {
        return new FillingRecord(claim, other, options, source, repositories, started);
    }

    /** Returns the record for another configuration, all of whose repositories may be asked. */
    public FillingRecord withOptions(List<String> other) {
        return new FillingRecord(claim, mode, other, source, List.of(), started);
    }

    byte[] write() {
        JsonObject json = new JsonObject();
        json.addProperty("what", "an instant recovery is not finished here: see `tidemark filling`");
        json.addProperty("format", 1);
        json.addProperty("id", claim.id());
        json.addProperty("system", claim.system().toString());
        json.addProperty("backup", claim.label().value());
        json.addProperty("fill", mode == Mode.ALL ? "all" : "read");
        json.add("options", array(options));
        json.addProperty("source", source);
        json.add("repositories", array(repositories));
        json.addProperty("started", UtcTime.format(started));
        return (json + "\n").getBytes(StandardCharsets.UTF_8);
    }

    private static JsonArray array(List<String> texts) {
        JsonArray array = new JsonArray();
        texts.forEach(array::add);
        return array;
    }

    /** @throws IllegalArgumentException if the text is damaged, or of a later format */
    static FillingRecord read(byte[] content) {
        JsonFields fields = JsonFields.parse("record of a filling", ByteBuffer.wrap(content));
        var unused = fields.whole("format", 1, 1);
        return new FillingRecord(
                new ClaimName(
                        SystemIdentifier.parse(fields.text("system")),
                        new BackupLabel(fields.text("backup")),
                        fields.text("id"),
                        ClaimName.Part.CLAIM),
                fields.text("fill", "all|read").equals("all") ? Mode.ALL : Mode.ONLY_WHAT_IS_READ,
                fields.texts("options", text -> text),
                fields.text("source"),
                fields.texts("repositories", text -> text),
                fields.time("started"));
    }
}
