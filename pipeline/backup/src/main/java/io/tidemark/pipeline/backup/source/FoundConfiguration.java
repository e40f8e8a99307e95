package io.tidemark.pipeline.backup.source;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.backup.run.ChunkSlot;
import io.tidemark.pipeline.backup.run.ClusterShape;
import io.tidemark.pipeline.backup.run.FileCut;
import io.tidemark.pipeline.backup.run.FileStat;
import io.tidemark.pipeline.backup.run.Piece;
import io.tidemark.pipeline.backup.run.SourceEntry.SourceFile;
import io.tidemark.pipeline.repository.catalog.server.StoredConfiguration;
import io.tidemark.pipeline.repository.stage.tar.TarEntry;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;

/**
 * The configuration of a server, as far as it could be read.
 *
 * @param stored null if the backup needs no file for it, because the data directory has the usual three files and they include nothing
 * @param unread why files outside of the data directory could not be read
 */
public record FoundConfiguration(@Nullable StoredConfiguration stored, Map<Path, String> unread) {
    public static final FoundConfiguration NONE = new FoundConfiguration(null, Map.of());

    private static final int MOST_NAMED = 5;

    public FoundConfiguration {
        unread = Map.copyOf(unread);
    }

    /** Returns whether this says what becomes of a file. */
    public boolean knows(Path file) {
        return unread.containsKey(file) || (stored != null && stored.file(file).isPresent());
    }

    /** Returns one line for each reason why files are left out. */
    public List<String> warnings() {
        Map<String, List<String>> byReason = new TreeMap<>();
        new TreeMap<>(unread)
                .forEach((path, why) ->
                        byReason.computeIfAbsent(why, none -> new ArrayList<>()).add(path.toString()));
        List<String> lines = new ArrayList<>();
        byReason.forEach((why, paths) ->
                lines.add("not included: " + paths.stream().limit(MOST_NAMED).collect(Collectors.joining(", "))
                        + (paths.size() > MOST_NAMED ? " and " + (paths.size() - MOST_NAMED) + " more" : "")
                        + ", because " + why));
        return lines;
    }

    /** Returns the length of the file in the backup; 0 if there is none. */
    public long bytes() {
        return stored == null ? 0 : stored.content().length;
    }

    /** Emits the file that the backup gets. */
    public Flux<Piece> pieces(ClusterShape shape, Instant now, ConcurrentLinkedQueue<ChunkSlot> slots) {
        if (stored == null) {
            return Flux.empty();
        }
        ByteBuffer content = ByteBuffer.wrap(stored.content());
        FileStat stat = FileStat.ofServer(TarEntry.Kind.FILE, 0600, content.remaining(), now);
        FileCut file = new FileCut(new SourceFile(StoredConfiguration.PATH, stat, null), shape, null, slots);
        return Flux.generate(sink -> {
            if (file.isWhole()) {
                sink.complete();
            } else {
                sink.next(requireNonNull(file.take(content)));
            }
        });
    }
}
