package io.tidemark.pipeline.server.start;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.pipeline.base.secret.QuotedSecrets;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads what a server logs after this object was made: its own output and, with {@code logging_collector}, the files in {@code log}. Blocks. */
final class ServerLog {
    private static final int PIECE_BYTES = 64 << 10;
    private static final int SHOWN_LINES = 12;

    private final Path output;
    private final Path collected;

    /** The lengths of the files at the beginning. A restored directory may have the logs of its origin. */
    private final Map<Path, Long> begins;

    ServerLog(Path output, Path data) {
        this.output = output;
        this.collected = data.resolve("log");
        this.begins = files().collect(Collectors.toMap(file -> file, ServerLog::length, Math::min));
    }

    /**
     * Returns a function that counts the log's lines with these words. Each call reads the lines that were written since the last call,
     * and returns the total. The function is not thread-safe.
     */
    LongSupplier counter(String words) {
        return new Counter(words);
    }

    List<String> lastLines() {
        String text = tail(output);
        if (text.contains("logging collector")) {
            text += collected()
                    .max(Comparator.comparingLong(file -> file.toFile().lastModified()))
                    .map(this::tail)
                    .orElse("");
        }
        List<String> lines = text.lines().filter(line -> !line.isBlank()).toList();
        return lines.stream()
                .skip(Math.max(0, lines.size() - SHOWN_LINES))
                .map(QuotedSecrets::inText)
                .toList();
    }

    private String tail(Path file) {
        long length = length(file);
        return new String(piece(file, Math.max(position(begins, file), length - PIECE_BYTES)), UTF_8);
    }

    private Stream<Path> files() {
        return Stream.concat(Stream.of(output), collected());
    }

    private Stream<Path> collected() {
        try (Stream<Path> files = Files.list(collected)) {
            return files.toList().stream();
        } catch (IOException elsewhere) {
            return Stream.empty();
        }
    }

    /** A file that has become shorter was truncated by a rotation. */
    private static long position(Map<Path, Long> positions, Path file) {
        long known = positions.getOrDefault(file, 0L);
        return known <= length(file) ? known : 0;
    }

    private static long length(Path file) {
        return file.toFile().length();
    }

    private static byte[] piece(Path file, long begin) {
        try (SeekableByteChannel channel = Files.newByteChannel(file)) {
            return Channels.newInputStream(channel.position(begin)).readNBytes(PIECE_BYTES);
        } catch (IOException gone) {
            return new byte[0];
        }
    }

    private final class Counter implements LongSupplier {
        private final Map<Path, Long> positions = new HashMap<>(begins);
        private final String words;
        private long count;

        Counter(String words) {
            this.words = words;
        }

        @Override
        public long getAsLong() {
            files().forEach(this::readOn);
            return count;
        }

        /** The last bytes of a piece may be the beginning of the words, so the next piece begins with them. */
        private void readOn(Path file) {
            long position = position(positions, file);
            long end = length(file);
            while (end - position >= words.length()) {
                byte[] piece = piece(file, position);
                if (piece.length < words.length()) {
                    break;
                }
                count += new String(piece, UTF_8)
                        .lines()
                        .filter(line -> line.contains(words))
                        .count();
                position += piece.length - words.length() + 1;
            }
            positions.put(file, position);
        }
    }
}
