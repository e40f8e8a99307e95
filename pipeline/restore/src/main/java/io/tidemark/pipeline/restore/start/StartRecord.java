package io.tidemark.pipeline.restore.start;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.base.hint.OwnCommand;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.text.JsonFields;
import io.tidemark.pipeline.repository.stage.DigestStage;
import io.tidemark.pipeline.restore.files.DirectoryState;
import io.tidemark.pipeline.restore.files.RestoredPaths;
import io.tidemark.pipeline.restore.files.SafeDirectory;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.RestoreFailure;
import io.tidemark.pipeline.restore.server.LoginGate;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * All that is needed to start a restored server, to follow it and to open it. It is in the data directory for as long as the server is closed, so
 * that the same command can finish an interrupted start.
 *
 * @param command a digest of the command that the user has typed
 * @param words start the server
 * @param log gets the output of these words
 * @param output where the server's own output goes
 * @param mustArchive whether the command fails if the server does not archive
 */
record StartRecord(
        String command,
        List<String> words,
        Path log,
        Path output,
        Destination.Lineage lineage,
        boolean mustArchive,
        Course course) {

    /** The digest leaves out the options that change nothing in the restored directory. */
    static String digest(OwnCommand typed) {
        String words = String.join(
                "\0",
                typed.without("--open-at-once", "--yes", "--json", "--verbose", "--quiet")
                        .words());
        return HexFormat.of().formatHex(DigestStage.newSha256().digest(words.getBytes(StandardCharsets.UTF_8)));
    }

    Path directory() {
        return course.directory();
    }

    /** Stores this record, and closes the server from its next start on. */
    void close() {
        JsonObject json = new JsonObject();
        json.addProperty("what", "this server is closed to clients: run the same restore again");
        json.addProperty("command", command);
        JsonArray all = new JsonArray();
        words.forEach(all::add);
        json.add("words", all);
        json.addProperty("log", log.toString());
        json.addProperty("output", output.toString());
        json.addProperty("lineage", lineage.name());
        json.addProperty("mustArchive", mustArchive ? 1 : 0);
        json.add("course", course.json());
        try {
            new SafeDirectory(directory(), DirectoryState.FRESH)
                    .replace(FilePath.of(RestoredPaths.START), (json + "\n").getBytes(StandardCharsets.UTF_8));
            LoginGate.close(directory());
        } catch (IOException e) {
            throw RestoreFailure.writing(RestoredPaths.START, e);
        }
    }

    /** Opens the server from its next reload or start on. */
    void open() {
        try {
            LoginGate.open(directory());
        } catch (IOException e) {
            throw RestoreFailure.writing(RestoredPaths.AUTO_CONF.toString(), e);
        }
    }

    void remove() {
        try {
            Files.deleteIfExists(directory().resolve(RestoredPaths.START));
        } catch (IOException e) {
            throw RestoreFailure.writing(RestoredPaths.START, e);
        }
    }

    /** Returns empty if the directory has no record that can be read. */
    static Optional<StartRecord> in(Path directory) {
        try {
            JsonFields json = JsonFields.parse(
                    RestoredPaths.START,
                    ByteBuffer.wrap(WholeFile.SMALL.bytes(directory.resolve(RestoredPaths.START))));
            return Optional.of(new StartRecord(
                    json.text("command"),
                    json.texts("words", word -> word),
                    json.parsed("log", Path::of),
                    json.parsed("output", Path::of),
                    json.parsed("lineage", Destination.Lineage::valueOf),
                    json.integer("mustArchive", 0, 1) == 1,
                    Course.of(directory.toRealPath(), json.object("course"))));
        } catch (IOException | IllegalArgumentException none) {
            return Optional.empty();
        }
    }
}
