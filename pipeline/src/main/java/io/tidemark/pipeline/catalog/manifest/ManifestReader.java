package io.tidemark.pipeline.catalog.manifest;

import io.netty.buffer.ByteBuf;
import io.tidemark.pipeline.stage.Buffers;
import java.util.ArrayList;
import java.util.List;
import reactor.core.publisher.Flux;

/** Reads manifests as streams. */
public final class ManifestReader {
    private ManifestReader() {}

    /**
     * Returns the lines of a manifest, in order.
     *
     * <p>Each subscription subscribes to {@code content} once and releases its buffers. It reads on demand and holds the lines
     * of one buffer. Each line is checked against those before it, but only completion proves that no line is missing: then the
     * footer's counts and SHA-256 have been verified. Fails with {@link io.tidemark.pipeline.failure.IntegrityFailed}, naming
     * line and path, if a line is malformed or forbidden, and with the errors of {@code content}.
     *
     * @param content the expanded manifest; buffers given
     * @param name the manifest's name in messages: location and label
     */
    public static Flux<ManifestLine> lines(Flux<ByteBuf> content, String name) {
        return Flux.defer(() -> {
            ManifestParser parser = new ManifestParser(name);
            return content.concatMapIterable(buffer -> parsed(parser, buffer), 1)
                    .concatWith(Flux.defer(() -> {
                        parser.end();
                        return Flux.empty();
                    }))
                    .contextWrite(Buffers::releasing);
        });
    }

    /** Returns the lines before the files, which name all objects that the backup needs, and reads no further. */
    public static Flux<ManifestLine> head(Flux<ByteBuf> content, String name) {
        return lines(content, name).takeWhile(line -> line.kind().compareTo(ManifestLine.Kind.FILE) < 0);
    }

    /** If this method fails, the operator that called it discards the buffer. */
    private static List<ManifestLine> parsed(ManifestParser parser, ByteBuf buffer) {
        List<ManifestLine> lines = new ArrayList<>();
        if (buffer.isReadable()) {
            parser.feed(buffer.nioBuffer(), lines::add);
        }
        buffer.release();
        return lines;
    }
}
