package io.tidemark.pipeline.server.start;

import com.google.gson.JsonObject;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.base.hint.OwnCommand;
import io.tidemark.pipeline.postgres.DatabaseState;
import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.postgres.RunningServer;
import io.tidemark.pipeline.postgres.UnfinishedRestore;
import io.tidemark.pipeline.repository.catalog.text.JsonFields;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import io.tidemark.pipeline.repository.stage.DigestStage;
import io.tidemark.pipeline.repository.stage.SmallFile;
import io.tidemark.pipeline.restore.files.RestoredPaths;
import io.tidemark.pipeline.restore.plan.LostState;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.settings.Gate;
import io.tidemark.pipeline.server.corrections.Corrections;
import io.tidemark.pipeline.server.corrections.DatabaseStates;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What must still happen to a restored server before clients and workers may use it. It is in the data directory until all is done, so that the same
 * command can finish after any interruption.
 *
 * @param needed the corrections that may be needed; none if the restore has proved that
 * @param recovered null until the server is known to have been promoted at its target
 */
record StartRecord(
        Order order,
        ServerCommands commands,
        Course course,
        Set<Corrections.Kind> needed,
        @Nullable Recovered recovered,
        DatabaseStates databases) {
    /**
     * What the restore was asked for.
     *
     * @param command a digest of the command that the user has typed
     * @param next words for the command that finishes it
     * @param action what the server does at its target if the user starts it
     * @param mustArchive whether the command fails if the server does not archive
     * @param libraries those that the origin has preloaded, and that this server should load too
     */
    record Order(
            String command,
            String next,
            Instant time,
            Destination.Lineage lineage,
            Destination.Action action,
            boolean mustArchive,
            List<String> libraries) {}

    /** The digest leaves out the options that change nothing in the restored files. */
    static String digest(OwnCommand typed) {
        String words = String.join(
                "\0",
                typed.without("--start", "--open-at-once", "--yes", "--json", "--verbose", "--quiet")
                        .withoutValuesOf("--action", "--pg-bin", "--port", "--log")
                        .words());
        return HexFormat.of().formatHex(DigestStage.newSha256().digest(words.getBytes(StandardCharsets.UTF_8)));
    }

    Path directory() {
        return course.directory();
    }

    StartRecord with(ServerCommands other) {
        return new StartRecord(order, other, course, needed, recovered, databases);
    }

    StartRecord with(Recovered other) {
        return new StartRecord(order, commands, course, needed, other, databases);
    }

    StartRecord with(DatabaseStates other) {
        return new StartRecord(order, commands, course, needed, recovered, other);
    }

    /** Returns the record for a run that ends a pause. If the server is promoted already, the user may have chosen another target for it. */
    StartRecord promoting() {
        if (order.action() == Destination.Action.PROMOTE) {
            return this;
        }
        return new StartRecord(
                        new Order(
                                order.command(),
                                order.next(),
                                order.time(),
                                order.lineage(),
                                Destination.Action.PROMOTE,
                                order.mustArchive(),
                                order.libraries()),
                        commands,
                        Files.exists(RestoredPaths.RECOVERY_SIGNAL.under(directory())) ? course : course.toAnyEnd(),
                        needed,
                        recovered,
                        databases)
                .stored();
    }

    /** Returns whether the corrections are done, and the gate is open. */
    boolean admitsClients() {
        return recovered != null && needed.isEmpty() && !Gate.isClosed(directory());
    }

    StartRecord needing(Set<Corrections.Kind> other) {
        return new StartRecord(order, commands, course, Set.copyOf(other), recovered, databases);
    }

    /** Makes this record durable, and returns it. */
    StartRecord stored() {
        JsonObject json = new JsonObject();
        json.addProperty("command", order.command());
        json.addProperty("next", order.next());
        json.addProperty("time", UtcTime.format(order.time()));
        json.addProperty("lineage", order.lineage().name());
        json.addProperty("action", order.action().name());
        json.addProperty("mustArchive", order.mustArchive() ? 1 : 0);
        json.add("libraries", DatabaseStates.texts(order.libraries()));
        json.add("commands", commands.json());
        json.add("course", course.json());
        json.add("needed", DatabaseStates.texts(needed));
        if (recovered != null) {
            json.addProperty("end", recovered.end().toString());
            json.addProperty("timeline", recovered.timeline());
            json.addProperty("walBytes", recovered.walBytes());
            json.addProperty("millis", recovered.millis());
        }
        json.add("databases", databases.json());
        change(data -> {
            Gate.write(data.resolve(UnfinishedRestore.RECORD), json + "\n");
            Gate.write(
                    data.resolve(UnfinishedRestore.ADVICE),
                    admitsClients() ? "" : whatIsClosed() + "\nrun " + order.next() + "\n");
        });
        return this;
    }

    private String whatIsClosed() {
        String unfinished = "the restore of " + HostTime.seconds(order.time()) + " has not finished, so ";
        if (!databases.unchecked().isEmpty()) {
            return unfinished + "these databases allow no connections: "
                    + LostState.named(databases.unchecked().values().stream()
                                    .map(DatabaseStates.Unchecked::name)
                                    .sorted()
                                    .toList())
                            .replace('\n', ' ');
        }
        return unfinished
                + (order.action() == Destination.Action.PROMOTE
                        ? "the server refuses logins"
                        : "the server is read-only");
    }

    /**
     * PostgreSQL removes {@code recovery.signal} before the checkpoint that ends its recovery. After a crash or a shutdown in between, it would go on in the old timeline,
     * and past the target. Source: PostgreSQL 17, {@code StartupXLOG}.
     */
    void signalRecovery() {
        change(data -> {
            Path signal = RestoredPaths.RECOVERY_SIGNAL.under(data);
            if (recovered != null || Files.exists(signal) || RunningServer.runsIn(data)) {
                return;
            }
            PgControl control = PgControl.read(data);
            if (Set.of(
                                    DatabaseState.IN_ARCHIVE_RECOVERY,
                                    DatabaseState.SHUT_DOWN_IN_RECOVERY,
                                    DatabaseState.SHUTTING_DOWN)
                            .contains(control.state())
                    && control.latestTimeline().compareTo(course.end().path().timeline()) <= 0) {
                SmallFile.create(signal, new byte[0], "rw-------");
            }
        });
    }

    void closeGate(Gate gate) {
        change(gate::close);
    }

    void openGate() {
        change(Gate::open);
    }

    /** Removes the gate too. */
    void remove() {
        change(Gate::remove);
    }

    private interface Change {
        void in(Path directory) throws IOException;
    }

    private void change(Change change) {
        try {
            change.in(directory());
        } catch (IOException e) {
            throw new StoreFailed(
                    "the restore cannot write in '" + directory() + "': " + SystemWords.of(e),
                    "remove the cause, and run the same command again",
                    e);
        }
    }

    /** Returns empty if the directory has no record that can be read, or if its files are not complete. */
    static Optional<StartRecord> in(Path directory) {
        if (Files.notExists(directory.resolve(PgControl.PATH))) {
            return Optional.empty();
        }
        try {
            JsonFields json = JsonFields.parse(
                    UnfinishedRestore.RECORD,
                    ByteBuffer.wrap(WholeFile.SETTINGS.bytes(directory.resolve(UnfinishedRestore.RECORD))));
            return Optional.of(new StartRecord(
                    new Order(
                            json.text("command"),
                            json.text("next"),
                            json.time("time"),
                            json.parsed("lineage", Destination.Lineage::valueOf),
                            json.parsed("action", Destination.Action::valueOf),
                            json.integer("mustArchive", 0, 1) == 1,
                            json.texts("libraries", library -> library)),
                    ServerCommands.of(json.object("commands")),
                    Course.of(directory.toRealPath(), json.object("course")),
                    Set.copyOf(json.texts("needed", Corrections.Kind::valueOf)),
                    json.has("end")
                            ? new Recovered(
                                    json.parsed("end", Lsn::parse),
                                    json.whole("timeline", 1, 0xFFFF_FFFFL),
                                    json.whole("walBytes", 0, Long.MAX_VALUE),
                                    json.whole("millis", Long.MIN_VALUE, Long.MAX_VALUE))
                            : null,
                    DatabaseStates.of(json.object("databases"))));
        } catch (IOException | IllegalArgumentException none) {
            return Optional.empty();
        }
    }
}
