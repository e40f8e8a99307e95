package io.tidemark.pipeline.repository.catalog.manifest;

import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import io.tidemark.crypto.JsonTree;
import io.tidemark.crypto.keyset.PageDigests;
import io.tidemark.pipeline.repository.catalog.text.JsonLines;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads a {@link Layout} as one line of JSON: {@code {"chunks":[…],"map":[…],"pages":"…","zeros":[…]}}. A page list that is made with GMAC is named {@code gmac}.
 * Fields without content are left out. Each row of {@code map} and {@code zeros} contains the differences to the row before.
 *
 * <p>A layout can have millions of numbers. So this class reads them one by one, without a tree of JSON values.
 */
public final class LayoutLine {
    private static final String START = "{\"chunks\":[";

    private LayoutLine() {}

    /** Returns the line as UTF-8, with its newline. */
    public static byte[] write(Layout layout) {
        StringBuilder out = new StringBuilder(128).append(START);
        String before = "";
        for (LayoutChunk chunk : layout.chunks()) {
            out.append(before);
            if (chunk instanceof LayoutChunk.Stored stored) {
                chunk(out, stored.reference());
            } else {
                out.append("[null,").append(chunk.length()).append(']');
            }
            before = ",";
        }
        out.append(']');
        if (!layout.map().isEmpty()) {
            rows(
                    out.append(",\"map\":"),
                    4,
                    layout.map().stream().map(LayoutLine::row).toList());
        }
        PageList pages = layout.pages();
        if (pages != null) {
            out.append(pages.kind() == PageDigests.Kind.GMAC ? ",\"gmac\":\"" : ",\"pages\":\"");
            out.append(pages.base64()).append('"');
        }
        if (!layout.zeros().isEmpty()) {
            rows(
                    out.append(",\"zeros\":"),
                    2,
                    layout.zeros().stream()
                            .map(span -> new long[] {span.firstPage(), span.count()})
                            .toList());
        }
        return JsonLines.end(out);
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
        Layout usual = readUsual(line, length);
        return usual == null ? readAnySpelling(line, length) : usual;
    }

    /** Returns null unless the line has a page list, and is spelled as {@link #write} does it. */
    private static @Nullable Layout readUsual(byte[] line, int length) {
        try {
            LineCursor in = new LineCursor(line, length);
            List<LayoutChunk> chunks = usualChunks(in);
            List<PageRun> map = usualRows(in, ",\"map\":", 4, LayoutLine::run);
            PageDigests.Kind kind = in.skips(",\"gmac\":")
                    ? PageDigests.Kind.GMAC
                    : in.skips(",\"pages\":") ? PageDigests.Kind.HMAC : null;
            if (kind == null) {
                return null;
            }
            PageList pages = PageList.ofBase64(kind, in.textAfter(""));
            List<PageSpan> zeros = usualRows(in, ",\"zeros\":", 2, LayoutLine::span);
            in.end();
            return new Layout(chunks, map, pages, zeros);
        } catch (IllegalArgumentException | ArithmeticException unusualOrWrong) {
            return null;
        }
    }

    private static List<LayoutChunk> usualChunks(LineCursor in) {
        List<LayoutChunk> chunks = new ArrayList<>();
        in.skip(START);
        do {
            bound(chunks.size());
            if (in.skips("[null")) {
                chunks.add(new LayoutChunk.Zeros(in.numberAfter(",")));
                in.skip("]");
            } else {
                chunks.add(new LayoutChunk.Stored(in.chunkAfter("[")));
            }
        } while (in.skips(","));
        in.skip("]");
        return chunks;
    }

    private static <T> List<T> usualRows(LineCursor in, String field, int width, Function<long[], T> make) {
        List<T> rows = new ArrayList<>();
        if (!in.skips(field)) {
            return rows;
        }
        long[] row = new long[width];
        in.skip("[");
        do {
            bound(rows.size());
            for (int i = 0; i < width; i++) {
                in.skip(i == 0 ? "[" : ",");
                row[i] = Math.addExact(
                        row[i], in.skips("-") ? -in.numberAfter("", 1, Long.MAX_VALUE) : in.numberAfter(""));
            }
            in.skip("]");
            rows.add(make.apply(row));
        } while (in.skips(","));
        in.skip("]");
        return rows;
    }

    static Layout readAnySpelling(byte[] line, int length) {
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
        Map<Integer, Long> packs = new HashMap<>();
        for (LayoutChunk chunk : firstField(line)) {
            if (chunk instanceof LayoutChunk.Stored stored) {
                packs.merge(stored.reference().pack(), (long) stored.reference().storedLength(), Long::sum);
            }
        }
        return packs;
    }

    private static List<LayoutChunk> firstField(byte[] line) {
        try {
            return usualChunks(new LineCursor(line, line.length));
        } catch (IllegalArgumentException unusualOrWrong) {
            return firstFieldInAnySpelling(line);
        }
    }

    private static List<LayoutChunk> firstFieldInAnySpelling(byte[] line) {
        try (JsonReader in = JsonTree.reader(ByteBuffer.wrap(line))) {
            in.beginObject();
            if (!in.nextName().equals("chunks")) {
                throw new IllegalArgumentException("not a layout: it does not begin with its chunks");
            }
            return chunks(in);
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
                case "map" -> map = once(name, map, rows(in, 4, LayoutLine::run));
                case "pages" -> pages = once(name, pages, PageList.ofBase64(PageDigests.Kind.HMAC, in.nextString()));
                case "gmac" -> pages = once("pages", pages, PageList.ofBase64(PageDigests.Kind.GMAC, in.nextString()));
                case "zeros" -> zeros = once(name, zeros, rows(in, 2, LayoutLine::span));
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

    private static <T> List<T> rows(JsonReader in, int width, Function<long[], T> make) throws IOException {
        List<T> rows = new ArrayList<>();
        long[] row = new long[width];
        in.beginArray();
        while (in.hasNext()) {
            bound(rows.size());
            next(in, row);
            rows.add(make.apply(row));
        }
        in.endArray();
        return rows;
    }

    private static PageRun run(long[] row) {
        return new PageRun(row[0], row[1], Math.toIntExact(row[2]), row[3]);
    }

    private static PageSpan span(long[] row) {
        return new PageSpan(row[0], row[1]);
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

    /** Writes {@code [pack,offset,stored length,length]}. */
    static void chunk(StringBuilder out, ChunkReference chunk) {
        out.append('[').append(chunk.pack()).append(',').append(chunk.offset());
        out.append(',')
                .append(chunk.storedLength())
                .append(',')
                .append(chunk.length())
                .append(']');
    }

    private static long[] row(PageRun run) {
        return new long[] {run.firstPage(), run.count(), run.chunk(), run.firstInChunk()};
    }

    private static void rows(StringBuilder out, int width, List<long[]> rows) {
        long[] before = new long[width];
        char opening = '[';
        for (long[] row : rows) {
            out.append(opening);
            for (int i = 0; i < width; i++) {
                out.append(i == 0 ? '[' : ',').append(row[i] - before[i]);
            }
            out.append(']');
            before = row;
            opening = ',';
        }
        out.append(']');
    }
}
