package io.tidemark.pipeline.daemon.notify;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.repository.catalog.text.JsonFields;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.repository.stage.SmallFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;

/** Keeps the open problems of one receiver across restarts, as lines of JSON. The methods block. If the file fails, that is logged, and messages are still sent. */
final class ProblemFile {
    private final Path file;
    private final EventLog events;
    private boolean warned;

    ProblemFile(Path file, EventLog events) {
        this.file = file;
        this.events = events;
    }

    List<Problem> read() {
        try {
            return WholeFile.SETTINGS
                    .utf8(file)
                    .lines()
                    .map(ProblemFile::problem)
                    .toList();
        } catch (NoSuchFileException none) {
            return List.of();
        } catch (IOException | IllegalArgumentException e) {
            warn(e);
            return List.of();
        }
    }

    private static Problem problem(String line) {
        JsonFields json = JsonFields.parse("a problem", ByteBuffer.wrap(line.getBytes(StandardCharsets.UTF_8)));
        return new Problem(
                json.text("key"),
                json.text("subject"),
                json.text("detail"),
                json.parsed("since", ProblemFile::time),
                json.parsed("seen", ProblemFile::time),
                json.isNull("told") ? null : json.parsed("told", ProblemFile::time),
                json.isNull("ended") ? null : json.parsed("ended", ProblemFile::time));
    }

    private static Instant time(String text) {
        try {
            return Instant.parse(text);
        } catch (DateTimeException e) {
            throw new IllegalArgumentException("not a time", e);
        }
    }

    /** Returns whether the file has these problems now. */
    boolean write(List<Problem> problems) {
        byte[] content = problems.stream()
                .map(problem -> Json.of(problem) + "\n")
                .collect(Collectors.joining())
                .getBytes(StandardCharsets.UTF_8);
        try {
            if (!Files.exists(file)) {
                Files.createDirectories(
                        requireNonNull(file.getParent()),
                        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
                SmallFile.create(file, new byte[0], "rw-------");
            }
            SmallFile.replace(file, content);
            warned = false;
            return true;
        } catch (IOException e) {
            warn(e);
            return false;
        }
    }

    private void warn(Exception why) {
        if (!warned) {
            events.report(Event.of(NotifyEvent.NOT_KEPT).with("file", file).because(why));
        }
        warned = true;
    }
}
