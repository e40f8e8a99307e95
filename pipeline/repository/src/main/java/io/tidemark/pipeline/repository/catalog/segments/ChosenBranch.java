package io.tidemark.pipeline.repository.catalog.segments;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.NotInThisVersion;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.repository.catalog.text.JsonFields;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Says which content each WAL file has for one restored data directory, if a repository has several files of one name. A
 * restore writes it into the data directory as {@code tidemark.branch}, and archive-get delivers only these contents. A standby
 * that is made from the directory copies the file, and so follows the same branch.
 * <pre>{"format":1,"last":"000000010000000000000007","files":["000000010000000000000005 3fa9…"]}</pre>
 *
 * @param contents SHA-256 in hex, by the file name that PostgreSQL asks for
 * @param last the last segment of the branch, if the WAL after it belongs to another branch; otherwise null
 */
public record ChosenBranch(
        SortedMap<String, String> contents, @Nullable WalSegmentName last) {
    /** Name of the file in the data directory. */
    public static final String FILE = "tidemark.branch";

    private static final int FORMAT = 1;
    /** A segment needs about a hundred bytes, so this is enough for 10 TiB of WAL that was written twice. */
    private static final int MAX_BYTES = 64 << 20;

    private static final Pattern ENTRY = Pattern.compile("([0-9A-F]{24}|[0-9A-F]{8}\\.history) ([0-9a-f]{64})");

    public ChosenBranch {
        contents = Collections.unmodifiableSortedMap(new TreeMap<>(contents));
    }

    /** Returns a choice without files, for a server that accepts any file with the right name. */
    public static ChosenBranch none() {
        return new ChosenBranch(Collections.emptySortedMap(), null);
    }

    /** Whether there is nothing to choose. */
    public boolean isNone() {
        return contents.isEmpty() && last == null;
    }

    /** Returns the content that a file must have; empty if only one content is known. */
    public Optional<String> sha256Of(String file) {
        return Optional.ofNullable(contents.get(file));
    }

    /** Whether a segment comes after the end of the branch, so that the stored file belongs to another branch. */
    public boolean endsBefore(WalSegmentName segment) {
        return last != null
                && segment.timeline().compareTo(last.timeline()) <= 0
                && segment.withTimeline(last.timeline()).compareTo(last) > 0;
    }

    /**
     * Returns the choice of a data directory, or {@link #none()} if it has no such file. Blocks; throws as {@link #at} does.
     */
    public static ChosenBranch in(Path dataDirectory) {
        Path file = dataDirectory.resolve(FILE);
        return Files.exists(file) ? at(file) : none();
    }

    /**
     * Reads a file. Blocks.
     *
     * @throws IntegrityFailed if the file is gone or damaged
     * @throws NotInThisVersion for an unknown format
     */
    public static ChosenBranch at(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] content = in.readNBytes(MAX_BYTES + 1);
            if (content.length > MAX_BYTES) {
                throw new IntegrityFailed(file + " has more than " + MAX_BYTES + " bytes");
            }
            return parse(file.toString(), ByteBuffer.wrap(content));
        } catch (NoSuchFileException e) {
            throw new IntegrityFailed(
                    file + " is gone: it said which of several branches of WAL this server follows",
                    "copy it from the server that this one was made from, or restore again",
                    e);
        } catch (IOException e) {
            throw new PostgresFailed("cannot read " + file + ": " + e, e);
        }
    }

    /** @param utf8 the file's bytes, lent */
    static ChosenBranch parse(String where, ByteBuffer utf8) {
        try {
            JsonFields fields = JsonFields.parse(where, utf8);
            long format = fields.whole("format", 0, Integer.MAX_VALUE);
            if (format != FORMAT) {
                throw new NotInThisVersion(where + " has format " + format + ", this version knows " + FORMAT);
            }
            SortedMap<String, String> contents = new TreeMap<>();
            for (JsonElement entry : fields.array("files")) {
                Matcher parts = ENTRY.matcher(entry instanceof JsonPrimitive text ? text.getAsString() : "");
                if (!parts.matches()) {
                    throw new IllegalArgumentException(where + " has an entry that is not a file and its SHA-256");
                }
                contents.put(parts.group(1), parts.group(2));
            }
            WalSegmentName last = fields.has("last") ? WalSegmentName.parse(fields.text("last")) : null;
            fields.requireNothingElse();
            return new ChosenBranch(contents, last);
        } catch (IllegalArgumentException refused) {
            throw new IntegrityFailed(String.valueOf(refused.getMessage()), refused);
        }
    }

    /** Returns the bytes of the file. */
    public byte[] content() {
        JsonObject json = new JsonObject();
        json.addProperty("format", FORMAT);
        if (last != null) {
            json.addProperty("last", last.toString());
        }
        JsonArray files = new JsonArray();
        contents.forEach((file, sha256) -> files.add(file + " " + sha256));
        json.add("files", files);
        return (json + "\n").getBytes(StandardCharsets.UTF_8);
    }
}
