package io.tidemark.pipeline.daemon.schedule;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.event.Severity;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.daemon.metrics.FailureWord;
import io.tidemark.pipeline.daemon.schedule.SlotWork.Elsewhere;
import io.tidemark.pipeline.daemon.schedule.SlotWork.Kept;
import io.tidemark.pipeline.daemon.schedule.SlotWork.Outcome;
import io.tidemark.pipeline.daemon.schedule.SlotWork.Taken;
import io.tidemark.pipeline.daemon.schedule.Timetable.Slot;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What the service and the process of a scheduled job tell each other, each message as one line of JSON. The service sends
 * one request. The process answers with events, and then with an outcome or a failure.
 */
final class JobMessages {
    /** After an update, the process may be of a newer version than the service, which ends a moment later. */
    private static final int VERSION = 1;

    private JobMessages() {}

    /** @param file the configuration file as the service has read it; by now it may be different, or unusable */
    record Request(JobKind job, EffectiveConfiguration.Text file, List<Slot> due) {}

    /** A message of the process. */
    sealed interface Answer {}

    record Happened(Event event) implements Answer {}

    record Ended(Outcome outcome) implements Answer {}

    record Failed(Throwable why) implements Answer {}

    static String line(Request request) {
        JsonObject json = new JsonObject();
        json.addProperty("version", VERSION);
        json.addProperty("job", request.job().command());
        json.addProperty("file", request.file().name());
        json.addProperty("content", request.file().content());
        JsonArray due = new JsonArray();
        request.due()
                .forEach(slot -> due.add(pair(slot.due().toString(), slot.kind().name())));
        json.add("due", due);
        return json.toString();
    }

    /** @throws UsageError if the line is no request of this version */
    static Request request(@Nullable String line) {
        JsonObject json = object(line == null ? "" : line)
                .filter(found -> String.valueOf(found.get("version")).equals(Integer.toString(VERSION)))
                .orElseThrow(() -> new UsageError(
                        "this command must be started by a service of the same version",
                        "`tidemark backup` takes a backup by hand"));
        List<Slot> due = new ArrayList<>();
        for (JsonElement slot : json.getAsJsonArray("due")) {
            due.add(new Slot(Instant.parse(part(slot, 0)), BackupKind.valueOf(part(slot, 1))));
        }
        String job = text(json, "job");
        return new Request(
                JobKind.of(job).orElseThrow(() -> new UsageError("this version has no scheduled job " + job)),
                new EffectiveConfiguration.Text(text(json, "file"), text(json, "content")),
                due);
    }

    static String line(Event event) {
        JsonObject json = answerOf("event", event.cause());
        json.addProperty("code", event.kind().code());
        json.addProperty("severity", event.kind().severity().name());
        json.addProperty("message", event.kind().message());
        JsonArray fields = new JsonArray();
        event.fields().forEach(field -> fields.add(pair(field.name(), field.value())));
        json.add("fields", fields);
        return json.toString();
    }

    static String line(Outcome outcome) {
        if (outcome instanceof Taken taken) {
            JsonObject json = answerOf("taken", taken.fault());
            json.addProperty("label", taken.label());
            return json.toString();
        }
        if (outcome instanceof Elsewhere elsewhere) {
            JsonObject json = answerOf("elsewhere", null);
            json.addProperty("node", elsewhere.where());
            return json.toString();
        }
        return answerOf("kept", null).toString();
    }

    static String line(Throwable failure) {
        return answerOf("failed", failure).toString();
    }

    /** Returns the message in a line; empty for other output, such as the last words of Java or a line that was cut. */
    static Optional<Answer> answer(String line) {
        return object(line).filter(json -> json.has("answer")).map(JobMessages::answer);
    }

    private static @Nullable Answer answer(JsonObject json) {
        Throwable failure = json.has("why") ? FailureWord.failure(text(json, "kind"), text(json, "why")) : null;
        return switch (text(json, "answer")) {
            case "event" -> new Happened(event(json, failure));
            case "taken" -> new Ended(new Taken(text(json, "label"), failure));
            case "elsewhere" -> new Ended(new Elsewhere(text(json, "node")));
            case "kept" -> new Ended(new Kept());
            default -> failure == null ? null : new Failed(failure);
        };
    }

    private static Event event(JsonObject json, @Nullable Throwable cause) {
        List<Event.Field> fields = new ArrayList<>();
        json.getAsJsonArray("fields").forEach(field -> fields.add(new Event.Field(part(field, 0), part(field, 1))));
        return new Event(
                new EventKind(text(json, "code"), Severity.valueOf(text(json, "severity")), text(json, "message")),
                fields,
                cause);
    }

    private static JsonObject answerOf(String what, @Nullable Throwable failure) {
        JsonObject json = new JsonObject();
        json.addProperty("answer", what);
        if (failure != null) {
            json.addProperty("kind", FailureWord.of(failure));
            json.addProperty("why", SystemWords.of(failure));
        }
        return json;
    }

    private static Optional<JsonObject> object(String line) {
        try {
            return line.startsWith("{")
                    ? Optional.of(JsonParser.parseString(line).getAsJsonObject())
                    : Optional.empty();
        } catch (JsonParseException cut) {
            return Optional.empty();
        }
    }

    private static JsonArray pair(String first, String second) {
        JsonArray pair = new JsonArray();
        pair.add(first);
        pair.add(second);
        return pair;
    }

    private static String part(JsonElement pair, int index) {
        return pair.getAsJsonArray().get(index).getAsString();
    }

    private static String text(JsonObject json, String name) {
        return json.get(name).getAsString();
    }
}
