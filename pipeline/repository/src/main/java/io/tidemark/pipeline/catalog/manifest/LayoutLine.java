package io.tidemark.pipeline.catalog.manifest;

import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.JsonWriter;
import io.tidemark.crypto.JsonTree;
import io.tidemark.crypto.keyset.PageDigests;
import io.tidemark.pipeline.catalog.text.JsonLines;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads a {@link Layout} as one line of JSON: {@code {"chunks":[…],"map":[…],"pages":"…","zeros":[…]}}. A page list that is made with GMAC is named {@code gmac}.
 * Fields without content are left out. Each row of {@code map} and {@code zeros} contains the differences to the row before.
 *
 * <p>A layout can have millions of numbers. So this class reads them one by one, without a tree of JSON values.
 */
public final class LayoutLine {
    private LayoutLine() {}

    /** Returns the line as UTF-8, with its newline. */
    public static byte[] write(Layout layout) {
        return JsonLines.line(out -> {
            out.name("chunks").beginArray();
            for (LayoutChunk chunk : layout.chunks()) {
                chunk(out, chunk);
            }
            out.endArray();
            if (!layout.map().isEmpty()) {
                out.name("map");
                rows(out, 4, layout.map().stream().map(LayoutLine::row).toList());
            }
            PageList pages = layout.pages();
            if (pages != null) {
                out.name(pages.kind() == PageDigests.Kind.GMAC ? "gmac" : "pages")
                        .value(pages.base64());
            }
            if (!layout.zeros().isEmpty()) {
                out.name("zeros");
                rows(
                        out,
                        2,
                        layout.zeros().stream()
                                .map(span -> new long[] {span.firstPage(), span.count()})
                                .toList());
            }
        });
    }

    /**
     * Reads a line with or without its newline. {@link Layout#extents} checks later whether the layout fits its file.
     *
     * @throws IllegalArgumentException naming the reason
     */
    public static Layout read(byte[] line) {
        int length = line.length > 0 && line[line.length - 1] == '\n' ? line.length - 1 : line.length;
        if (length > ChunkReference.MAX_LAYOUT_BYTES) {
            throw new IllegalArgumentException(
                    "layout of " + length + " bytes, at most " + ChunkReference.MAX_LAYOUT_BYTES);
        }
        try (JsonReader in = JsonTree.reader(ByteBuffer.wrap(line, 0, length))) {
            Layout layout = layout(in);
            if (in.peek() != JsonToken.END_DOCUMENT) {
                throw new IllegalArgumentException("more than one JSON value");
            }
            return layout;
        } catch (IOException | IllegalStateException | ArithmeticException e) {
            throw new IllegalArgumentException("not a layout: " + e.getMessage(), e);
        }
    }

    /**
     * Returns the stored length of a layout's chunks, by the number of their pack. Reads only the chunks, which come first in the line.
     *
     * @throws IllegalArgumentException naming the reason
     */
    public static Map<Integer, Long> packs(byte[] line) {
        try (JsonReader in = JsonTree.reader(ByteBuffer.wrap(line))) {
            in.beginObject();
            if (!in.nextName().equals("chunks")) {
                throw new IllegalArgumentException("not a layout: it does not begin with its chunks");
            }
            return chunks(in).stream()
                    .filter(LayoutChunk.Stored.class::isInstance)
                    .map(chunk -> ((LayoutChunk.Stored) chunk).reference())
                    .collect(Collectors.groupingBy(
                            ChunkReference::pack, Collectors.summingLong(ChunkReference::storedLength)));
        } catch (IOException | IllegalStateException | ArithmeticException e) {
            throw new IllegalArgumentException("not a layout: " + e.getMessage(), e);
        }
    }

    private static Layout layout(JsonReader in) throws IOException {
        List<LayoutChunk> chunks = null;
        List<PageRun> map = null;
        PageList pages = null;
        List<PageSpan> zeros = null;
        in.beginObject();
        while (in.hasNext()) {
            String name = in.nextName();
            switch (name) {
                case "chunks" -> chunks = once(name, chunks, chunks(in));
                case "map" -> map = once(name, map, map(in));
                case "pages" -> pages = once(name, pages, PageList.ofBase64(PageDigests.Kind.HMAC, in.nextString()));
                case "gmac" -> pages = once("pages", pages, PageList.ofBase64(PageDigests.Kind.GMAC, in.nextString()));
                case "zeros" -> zeros = once(name, zeros, zeros(in));
                default -> throw new IllegalArgumentException("unknown field '" + name + "'");
            }
        }
        in.endObject();
        if (chunks == null) {
            throw new IllegalArgumentException("field 'chunks' is missing");
        }
        return new Layout(chunks, map == null ? List.of() : map, pages, zeros == null ? List.of() : zeros);
    }

    private static <T> T once(String name, @Nullable T before, T now) {
        if (before != null) {
            throw new IllegalArgumentException("field '" + name + "' twice");
        }
        return now;
    }

    private static List<LayoutChunk> chunks(JsonReader in) throws IOException {
        List<LayoutChunk> chunks = new ArrayList<>();
        in.beginArray();
        while (in.hasNext()) {
            bound(chunks.size());
            in.beginArray();
            if (in.peek() == JsonToken.NULL) {
                in.nextNull();
                chunks.add(new LayoutChunk.Zeros(in.nextLong()));
            } else {
                long[] numbers = {in.nextLong(), in.nextLong(), in.nextLong(), in.nextLong()};
                chunks.add(new LayoutChunk.Stored(ManifestLineReader.chunk(numbers)));
            }
            in.endArray();
        }
        in.endArray();
        return chunks;
    }

    private static List<PageRun> map(JsonReader in) throws IOException {
        List<PageRun> map = new ArrayList<>();
        long[] row = new long[4];
        in.beginArray();
        while (in.hasNext()) {
            bound(map.size());
            next(in, row);
            map.add(new PageRun(row[0], row[1], Math.toIntExact(row[2]), row[3]));
        }
        in.endArray();
        return map;
    }

    private static List<PageSpan> zeros(JsonReader in) throws IOException {
        List<PageSpan> zeros = new ArrayList<>();
        long[] row = new long[2];
        in.beginArray();
        while (in.hasNext()) {
            bound(zeros.size());
            next(in, row);
            zeros.add(new PageSpan(row[0], row[1]));
        }
        in.endArray();
        return zeros;
    }

    private static void next(JsonReader in, long[] row) throws IOException {
        in.beginArray();
        for (int i = 0; i < row.length; i++) {
            row[i] = Math.addExact(row[i], in.nextLong());
        }
        in.endArray();
    }

    private static void bound(int size) {
        if (size >= Layout.MAX_ENTRIES) {
            throw new IllegalArgumentException("layout of more than " + Layout.MAX_ENTRIES + " entries");
        }
    }

    private static void chunk(JsonWriter out, LayoutChunk chunk) throws IOException {
        if (chunk instanceof LayoutChunk.Stored stored) {
            chunk(out, stored.reference());
        } else {
            out.beginArray().nullValue().value(chunk.length()).endArray();
        }
    }

    /** Writes {@code [pack, offset, stored length, length]}. */
    static void chunk(JsonWriter out, ChunkReference chunk) throws IOException {
        out.beginArray();
        out.value(chunk.pack())
                .value(chunk.offset())
                .value(chunk.storedLength())
                .value(chunk.length());
        out.endArray();
    }

    private static long[] row(PageRun run) {
        return new long[] {run.firstPage(), run.count(), run.chunk(), run.firstInChunk()};
    }

    private static void rows(JsonWriter out, int width, List<long[]> rows) throws IOException {
        long[] before = new long[width];
        out.beginArray();
        for (long[] row : rows) {
            out.beginArray();
            for (int i = 0; i < width; i++) {
                out.value(row[i] - before[i]);
            }
            out.endArray();
            before = row;
        }
        out.endArray();
    }
}
