package io.tidemark.pipeline.server.online;

import com.google.gson.JsonObject;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.postgres.UnfinishedRestore;
import io.tidemark.pipeline.repository.catalog.text.JsonFields;
import io.tidemark.pipeline.restore.settings.Gate;
import io.tidemark.pipeline.server.corrections.DatabaseStates;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/**
 * What must still be corrected in a server that another program runs. It is in the data directory until all is done.
 *
 * @param why the reason for the corrections
 */
record PendingCorrections(String why, DatabaseStates databases) {
    static final ShownCommand FINISH = ShownCommand.of("promote", "--finish");

    static PendingCorrections of(String why) {
        return new PendingCorrections(why, DatabaseStates.atFirst(Set.of()));
    }

    /** Makes this record durable. Blocks. */
    void storeIn(Path data) throws IOException {
        JsonObject json = new JsonObject();
        json.addProperty("why", why);
        json.add("databases", databases.json());
        Gate.write(data.resolve(UnfinishedRestore.ONLINE_RECORD), json + "\n");
        Gate.write(
                data.resolve(UnfinishedRestore.ADVICE),
                "the server's indexes and partitions are not checked yet: " + why.replace('\n', ' ') + "\nrun " + FINISH
                        + "\n");
    }

    static boolean isIn(Path data) {
        return Files.exists(data.resolve(UnfinishedRestore.ONLINE_RECORD));
    }

    /** Returns empty if there is none, or if the file is empty or invalid. Blocks. */
    static Optional<PendingCorrections> in(Path data) throws IOException {
        try {
            JsonFields json = JsonFields.parse(
                    UnfinishedRestore.ONLINE_RECORD,
                    ByteBuffer.wrap(WholeFile.SETTINGS.bytes(data.resolve(UnfinishedRestore.ONLINE_RECORD))));
            return Optional.of(new PendingCorrections(json.text("why"), DatabaseStates.of(json.object("databases"))));
        } catch (NoSuchFileException | IllegalArgumentException none) {
            return Optional.empty();
        }
    }
}
