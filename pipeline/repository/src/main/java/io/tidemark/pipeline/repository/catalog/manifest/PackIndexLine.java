package io.tidemark.pipeline.repository.catalog.manifest;

import io.tidemark.pipeline.repository.catalog.text.JsonFields;
import io.tidemark.pipeline.repository.catalog.text.JsonLines;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Describes one chunk in the index at the end of a pack. With these indexes, the packs of a backup without a manifest can be
 * used.
 *
 * @param offset of the frame in the pack's content
 * @param storedLength length of the frame
 * @param length length of the expanded chunk
 * @param path the file that the chunk belongs to
 * @param what the part of the file
 */
public record PackIndexLine(long offset, int storedLength, int length, FilePath path, Part what) {
    /** Says which part of its file a chunk contains. */
    public sealed interface Part {
        /**
         * Consecutive pages, beginning with this one, or the bytes after the last whole page. For a file without whole pages
         * the number is 0.
         */
        record Pages(long firstPage) implements Part {}

        /** Pages from several places of the file, in the order in which the chunk has them. */
        record Gathered(List<PageSpan> spans) implements Part {
            public Gathered {
                spans = List.copyOf(spans);
            }
        }

        /** The file's layout. */
        record FileLayout() implements Part {}
    }

    public boolean isLayout() {
        return what instanceof Part.FileLayout;
    }

    /** Returns the reference to the chunk, if its pack has this number. */
    public ChunkReference in(int pack) {
        return new ChunkReference(pack, offset, storedLength, length);
    }

    /** Returns the line as UTF-8, with its newline. */
    public byte[] write() {
        StringBuilder out = new StringBuilder(128);
        out.append("{\"offset\":").append(offset);
        out.append(",\"stored\":").append(storedLength);
        out.append(",\"length\":").append(length);
        JsonLines.quote(out.append(",\"file\":"), path.toString());
        if (what instanceof Part.Pages pages) {
            out.append(",\"page\":").append(pages.firstPage());
        } else if (what instanceof Part.Gathered gathered) {
            FileLine.spans(out.append(",\"pages\":"), gathered.spans());
        } else {
            out.append(",\"layout\":true");
        }
        return JsonLines.end(out);
    }

    /**
     * @param line without its newline
     * @throws IllegalArgumentException naming the reason
     */
    public static PackIndexLine read(byte[] line) {
        try {
            return readUsual(new LineCursor(line, line.length));
        } catch (IllegalArgumentException unusualOrWrong) {
            return readAnySpelling(line);
        }
    }

    private static PackIndexLine readUsual(LineCursor in) {
        PackIndexLine read = new PackIndexLine(
                in.numberAfter("{\"offset\":"),
                (int) in.numberAfter(",\"stored\":", 1, Integer.MAX_VALUE),
                (int) in.numberAfter(",\"length\":", 1, ChunkReference.MAX_LAYOUT_BYTES),
                FilePath.parse(in.textAfter(",\"file\":")),
                in.skips(",\"layout\":true") ? new Part.FileLayout() : new Part.Pages(in.numberAfter(",\"page\":")));
        in.end();
        return read;
    }

    static PackIndexLine readAnySpelling(byte[] line) {
        JsonFields fields = JsonFields.parse("line", ByteBuffer.wrap(line));
        PackIndexLine read = new PackIndexLine(
                fields.whole("offset", 0, Long.MAX_VALUE),
                fields.integer("stored", 1, Integer.MAX_VALUE),
                fields.integer("length", 1, ChunkReference.MAX_LAYOUT_BYTES),
                fields.parsed("file", FilePath::parse),
                part(fields));
        fields.requireNothingElse();
        return read;
    }

    private static Part part(JsonFields fields) {
        if (fields.has("page")) {
            return new Part.Pages(fields.whole("page", 0, Long.MAX_VALUE));
        }
        if (fields.has("pages")) {
            return new Part.Gathered(fields.rows("pages", 2).stream()
                    .map(row -> new PageSpan(row[0], row[1]))
                    .toList());
        }
        fields.requireTrue("layout");
        return new Part.FileLayout();
    }
}
