package io.tidemark.pipeline.repository.catalog.manifest;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.ZstdInputStream;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.stage.ContentDigest;
import io.tidemark.pipeline.repository.stage.DigestStage;
import io.tidemark.pipeline.repository.stage.Spill;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Scheduler;

/**
 * Builds a manifest from its lines: Zstandard frames of about 1 MiB of text each, which wait in a temporary file until they are
 * uploaded. Blocks on files; for one thread.
 */
public final class ManifestBuilder {
    private static final int FRAME_BYTES = 1 << 20;
    private static final int READ_BYTES = 1 << 16;
    // Half of what an object's facts may take. The other half is for escapes in JSON and for the other facts.
    private static final int MAX_INDEX_CHARACTERS = 256 << 10;

    private final ManifestWriter writer = new ManifestWriter();
    private final MessageDigest digest = DigestStage.newSha256();
    private final ByteArrayOutputStream frame = new ByteArrayOutputStream(FRAME_BYTES + (64 << 10));
    private final Spill.Writer content;
    private final ZstdCompressCtx zstd;
    private final Spill spill;
    private List<FrameStart> starts = new ArrayList<>();
    private @Nullable FilePath firstPath;
    private boolean inFiles;
    private long contentBytes;
    private long plainBytes;

    /** @param zstd lent */
    public ManifestBuilder(Spill spill, ZstdCompressCtx zstd) throws IOException {
        this.spill = spill;
        this.content = spill.newRun();
        this.zstd = zstd;
    }

    /** Adds a line that comes before the entries. */
    public void line(ManifestLine line) throws IOException {
        append(writer.line(line));
    }

    /**
     * Adds the line of an entry. The line is parsed first, so that no manifest is stored that a reader would reject.
     *
     * @param judge returns the final line of a file
     */
    public ManifestLine.Entry entry(byte[] written, UnaryOperator<StoredFile> judge) throws IOException {
        ManifestLine.Entry before = ManifestWriter.read(written);
        ManifestLine.Entry entry = before instanceof StoredFile file ? judge.apply(file) : before;
        add(entry, entry.equals(before) ? written : ManifestLineWriter.write(entry));
        return entry;
    }

    /** Adds an entry that was read from another manifest. */
    public void entry(ManifestLine.Entry entry) throws IOException {
        add(entry, ManifestLineWriter.write(entry));
    }

    private void add(ManifestLine.Entry entry, byte[] line) throws IOException {
        writer.entry(entry, line);
        if (!inFiles) {
            endFrame();
            inFiles = true;
        }
        if (frame.size() == 0) {
            firstPath = entry.path();
        }
        append(line);
    }

    /** Adds the footer and ends the manifest. */
    public Made end(FactsOf factsOf) throws IOException {
        ManifestLine.Footer footer = writer.footer();
        append(ManifestLineWriter.write(footer));
        endFrame();
        Spill.Run run = content.end();
        ContentDigest whole = new ContentDigest(HexFormat.of().formatHex(digest.digest()), plainBytes);
        return new Made(footer, spill, run, factsOf.facts(whole, footer, new ManifestFrames(starts)));
    }

    /** Makes the facts of the manifest object from what is known at the end. */
    public interface FactsOf {
        Facts facts(ContentDigest digest, ManifestLine.Footer footer, ManifestFrames frames) throws IOException;
    }

    /** A manifest that can be uploaded. */
    public record Made(ManifestLine.Footer footer, Spill spill, Spill.Run run, Facts facts) {
        public Made with(Facts others) {
            return new Made(footer, spill, run, others);
        }

        /** @param files reads the temporary file */
        public SealedBody body(Scheduler files) {
            return SealedBody.ofFrames(() -> frames().subscribeOn(files), () -> facts);
        }

        /** Emits the lines, as a reader of the stored manifest will get them. */
        public Flux<ManifestLine> lines(Scheduler files) {
            return ManifestReader.lines(
                    buffers(() -> new ZstdInputStream(spill.read(run))).subscribeOn(files), "the new manifest");
        }

        private Flux<ByteBuf> frames() {
            return buffers(() -> spill.read(run));
        }

        private static Flux<ByteBuf> buffers(Callable<InputStream> opening) {
            return Flux.using(
                    opening,
                    in -> Flux.generate(sink -> {
                        try {
                            ByteBuf next = read(in);
                            if (next == null) {
                                sink.complete();
                            } else {
                                sink.next(next);
                            }
                        } catch (IOException e) {
                            sink.error(Spill.failure(e));
                        }
                    }));
        }

        private static @Nullable ByteBuf read(InputStream in) throws IOException {
            byte[] bytes = new byte[READ_BYTES];
            int length = in.read(bytes, 0, bytes.length);
            return length < 0 ? null : Unpooled.wrappedBuffer(bytes, 0, length);
        }
    }

    private void append(byte[] line) throws IOException {
        digest.update(line);
        plainBytes += line.length;
        frame.writeBytes(line);
        if (frame.size() >= FRAME_BYTES) {
            endFrame();
        }
    }

    private void endFrame() throws IOException {
        if (frame.size() == 0) {
            return;
        }
        byte[] plain = frame.toByteArray();
        byte[] packed = new byte[(int) Zstd.compressBound(plain.length)];
        int length = zstd.compressByteArray(packed, 0, packed.length, plain, 0, plain.length);
        starts.add(new FrameStart(contentBytes, firstPath));
        thinOut();
        content.write(packed, 0, length);
        contentBytes += length;
        firstPath = null;
        frame.reset();
    }

    // Removes every second row of the index, but never the first row with a path: the search for a path before all
    // others starts there.
    private void thinOut() {
        while (starts.size() > ManifestFrames.MAX_FRAMES || characters(starts) > MAX_INDEX_CHARACTERS) {
            List<FrameStart> fewer = new ArrayList<>();
            int entries = 0;
            for (FrameStart start : starts) {
                if (start.firstPath() == null || entries++ % 2 == 0) {
                    fewer.add(start);
                }
            }
            if (fewer.size() == starts.size()) {
                return;
            }
            starts = fewer;
        }
    }

    private static long characters(List<FrameStart> starts) {
        long characters = 0;
        for (FrameStart start : starts) {
            FilePath path = start.firstPath();
            characters += path == null ? 0 : path.bytes().length;
        }
        return characters;
    }
}
