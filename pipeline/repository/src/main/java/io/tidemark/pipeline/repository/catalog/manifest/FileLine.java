package io.tidemark.pipeline.repository.catalog.manifest;

import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.pipeline.repository.catalog.layout.CaptureName;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Capture;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Seen;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.catalog.text.JsonLines;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads the manifest line of a file without a tree of JSON values, because a backup may have millions of them. The fields
 * are in the order of docs/internals/manifest.md.
 */
final class FileLine {
    private static final String START = "{\"line\":\"file\",\"path\":";
    private static final long MOST_OID = 0xFFFFFFFFL;
    private static final List<FileState> STATES = List.of(FileState.values());
    private static final List<PageChecksums.State> CHECKSUMS = List.of(PageChecksums.State.values());

    private FileLine() {}

    /** Returns the line as UTF-8, with its newline. */
    static byte[] write(StoredFile file) {
        StringBuilder out = new StringBuilder(384).append(START);
        JsonLines.quote(out, file.path().toString());
        RelationSegment relation = file.relation();
        if (relation == null) {
            out.append(",\"kind\":\"other\"");
        } else {
            out.append(",\"kind\":\"relation\",\"relation\":{\"tablespace\":")
                    .append(relation.locator().tablespace());
            out.append(",\"database\":").append(relation.locator().database());
            out.append(",\"relation\":").append(relation.locator().relation());
            out.append(",\"fork\":\"").append(Forks.word(relation.fork()));
            out.append("\",\"segment\":").append(relation.segment()).append('}');
        }
        out.append(",\"size\":").append(file.size());
        out.append(",\"mode\":\"").append(file.mode());
        out.append("\",\"mtime\":\"").append(UtcTime.format(file.modified()));
        out.append("\",\"state\":\"").append(file.state()).append('"');
        Capture key = file.tdeKey();
        if (key != null) {
            JsonLines.quote(out.append(",\"key\":{\"node\":"), key.node().toString());
            JsonLines.quote(out.append(",\"capture\":"), key.capture().value());
            out.append('}');
        }
        checksums(out.append(",\"checksums\":"), file.checksums());
        if (file.layout() != null) {
            LayoutLine.chunk(out.append(",\"layout\":"), file.layout());
        }
        Seen seen = file.seen();
        if (seen != null) {
            out.append(",\"seen\":[").append(seen.inode());
            out.append(',').append(nanoseconds(seen.modified())).append(',').append(nanoseconds(seen.changed()));
            out.append(',').append(Integer.toUnsignedLong(seen.crc32c())).append(']');
        }
        return JsonLines.end(out);
    }

    private static void checksums(StringBuilder out, PageChecksums checksums) {
        if (checksums.state() != PageChecksums.State.FAILED) {
            out.append('"').append(checksums.state()).append('"');
            return;
        }
        out.append('{');
        if (!checksums.bad().isEmpty()) {
            spans(out.append("\"bad\":"), checksums.bad());
        }
        if (!checksums.torn().isEmpty()) {
            spans(out.append(checksums.bad().isEmpty() ? "" : ",").append("\"torn\":"), checksums.torn());
        }
        out.append('}');
    }

    /** Writes {@code [[first page,count],…]}. */
    static void spans(StringBuilder out, List<PageSpan> spans) {
        String before = "";
        out.append('[');
        for (PageSpan span : spans) {
            out.append(before)
                    .append('[')
                    .append(span.firstPage())
                    .append(',')
                    .append(span.count())
                    .append(']');
            before = ",";
        }
        out.append(']');
    }

    /** Returns nanoseconds since 1970. */
    private static long nanoseconds(Instant time) {
        return TimeUnit.SECONDS.toNanos(time.getEpochSecond()) + time.getNano();
    }

    /**
     * Returns the file of a line that {@link #write} has made for a sound file with an ordinary name. Returns null for all other
     * lines, right or wrong; {@link ManifestLineReader} judges those.
     *
     * @param length of the line without its newline
     */
    static @Nullable StoredFile read(byte[] line, int length) {
        LineCursor in = new LineCursor(line, length);
        try {
            return in.skips(START) ? file(in) : null;
        } catch (IllegalArgumentException unusualOrWrong) {
            return null;
        }
    }

    private static @Nullable StoredFile file(LineCursor in) {
        FilePath path = FilePath.parse(in.textAfter(""));
        RelationSegment relation = in.skips(",\"kind\":\"relation\"") ? relation(in) : null;
        if (relation == null && !in.skips(",\"kind\":\"other\"")) {
            return null;
        }
        StoredFile file = new StoredFile(
                path,
                in.numberAfter(",\"size\":"),
                FileMode.parse(in.textAfter(",\"mode\":")),
                UtcTime.parse(in.textAfter(",\"mtime\":")),
                relation,
                in.wordAfter(",\"state\":", STATES),
                in.skips(",\"key\":") ? key(in) : null,
                new PageChecksums(in.wordAfter(",\"checksums\":", CHECKSUMS), List.of(), List.of()),
                in.skips(",\"layout\":") ? in.chunkAfter("[") : null,
                in.skips(",\"seen\":") ? seen(in) : null);
        in.end();
        return file;
    }

    private static RelationSegment relation(LineCursor in) {
        RelationSegment relation = new RelationSegment(
                new RelFileLocator(
                        in.numberAfter(",\"relation\":{\"tablespace\":", 1, MOST_OID),
                        in.numberAfter(",\"database\":", 0, MOST_OID),
                        in.numberAfter(",\"relation\":", 1, MOST_OID)),
                Forks.parse(in.textAfter(",\"fork\":")),
                (int) in.numberAfter(",\"segment\":", 0, Integer.MAX_VALUE));
        in.skip("}");
        return relation;
    }

    private static Capture key(LineCursor in) {
        Capture key = new Capture(new Node(in.textAfter("{\"node\":")), new CaptureName(in.textAfter(",\"capture\":")));
        in.skip("}");
        return key;
    }

    private static Seen seen(LineCursor in) {
        Seen seen = ManifestLineReader.seen(
                new long[] {in.numberAfter("["), in.numberAfter(","), in.numberAfter(","), in.numberAfter(",")});
        in.skip("]");
        return seen;
    }
}
