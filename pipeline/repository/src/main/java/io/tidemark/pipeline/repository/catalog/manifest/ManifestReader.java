package io.tidemark.pipeline.repository.catalog.manifest;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.tidemark.pipeline.repository.stage.Buffers;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import reactor.core.publisher.Flux;

/** Reads manifests as streams. */
public final class ManifestReader {
    private ManifestReader() {}

    /**
     * Returns the lines of a manifest, in order.
     *
     * <p>Each subscription subscribes to {@code content} once and releases its buffers. It reads on demand and holds the lines
     * of one buffer. Each line is checked against those before it, but only completion proves that no line is missing: then the
     * footer's counts and SHA-256 have been verified. Fails with {@link io.tidemark.pipeline.base.failure.IntegrityFailed}, naming
     * line and path, if a line is malformed or forbidden, and with the errors of {@code content}.
     *
     * @param content the expanded manifest; buffers given
     * @param name the manifest's name in messages: location and label
     */
    public static Flux<ManifestLine> lines(Flux<ByteBuf> content, String name) {
        return lines(content, name, line -> true);
    }

    private static Flux<ManifestLine> lines(Flux<ByteBuf> content, String name, Predicate<ManifestLine> wanted) {
        return Flux.defer(() -> {
            ManifestParser parser = new ManifestParser(name);
            // After a cancellation, concatMapIterable may discard an item twice. So it gets no buffers.
            return content.map(ManifestReader::copied)
                    .concatMapIterable(bytes -> parsed(parser, bytes, wanted), 1)
                    .concatWith(Flux.defer(() -> {
                        parser.end();
                        return Flux.empty();
                    }))
                    .contextWrite(Buffers::releasing);
        });
    }

    /** Returns the lines before the files, which name all objects that the backup needs, and reads no further. */
    public static Flux<ManifestLine> head(Flux<ByteBuf> content, String name) {
        Predicate<ManifestLine> inHead = line -> line.kind().compareTo(ManifestLine.Kind.FILE) < 0;
        return lines(content, name, inHead).takeWhile(inHead);
    }

    /**
     * Parses one line without its context.
     *
     * @throws IllegalArgumentException if it is not a line of a manifest
     */
    public static ManifestLine line(String text) {
        byte[] bytes = text.strip().getBytes(StandardCharsets.UTF_8);
        return ManifestLineReader.read(bytes, bytes.length);
    }

    private static byte[] copied(ByteBuf given) {
        byte[] bytes = ByteBufUtil.getBytes(given);
        given.release();
        return bytes;
    }

    private static List<ManifestLine> parsed(ManifestParser parser, byte[] bytes, Predicate<ManifestLine> wanted) {
        List<ManifestLine> lines = new ArrayList<>();
        if (bytes.length > 0) {
            parser.feedWhile(ByteBuffer.wrap(bytes), line -> lines.add(line) && wanted.test(line));
        }
        return lines;
    }
}
