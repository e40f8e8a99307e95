package io.tidemark.pipeline.repository.catalog.manifest;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.CaptureName;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Kind;
import io.tidemark.pipeline.repository.catalog.text.JsonFields;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads a {@link ManifestLine} from a line of JSON. All failures are {@link IllegalArgumentException}s. */
final class ManifestLineReader {
    private static final Pattern SHA256 = Pattern.compile("[0-9a-f]{64}");

    private ManifestLineReader() {}

    /** @param length length of the line without its newline */
    static ManifestLine read(byte[] bytes, int length) {
        ManifestLine usual = FileLine.read(bytes, length);
        return usual == null ? readAnySpelling(bytes, length) : usual;
    }

    static ManifestLine readAnySpelling(byte[] bytes, int length) {
        JsonFields fields = JsonFields.parse("entry", ByteBuffer.wrap(bytes, 0, length));
        ManifestLine line = switch (fields.word("line", Kind.class)) {
            case HEADER -> header(fields);
            case ABANDONED -> abandoned(fields);
            case PACK -> pack(fields);
            case TABLESPACE -> tablespace(fields);
            case CAPTURE -> capture(fields);
            case FILE -> entry(fields);
            case FOOTER -> footer(fields);
        };
        fields.requireNothingElse();
        return line;
    }

    private static ManifestLine header(JsonFields fields) {
        format(fields);
        return new ManifestLine.Header(
                fields.parsed("label", BackupLabel::new),
                fields.word("backup", BackupKind.class),
                fields.isNull("parent") ? null : fields.parsed("parent", BackupLabel::new),
                cluster(fields.object("cluster")),
                fields.parsed("node", Node::new),
                fields.word("origin", BackupOrigin.class),
                fields.parsed("timeline", TimelineId::parse),
                fields.parsed("redo", Lsn::parse),
                point(fields.object("start")),
                point(fields.object("stop")),
                fields.textOrNull("backupLabel"),
                fields.textOrNull("tablespaceMap"),
                fields.parsed("directoryMode", FileMode::parse),
                fields.has("libraries") ? fields.textOrNull("libraries") : null,
                fields.has("encrypting") ? fields.texts("encrypting", line -> line) : List.of(),
                fields.has("lastRecord") ? fields.parsed("lastRecord", Lsn::parse) : null);
    }

    private static ManifestLine abandoned(JsonFields fields) {
        format(fields);
        return new ManifestLine.Abandoned(fields.parsed("label", BackupLabel::new), fields.parsed("node", Node::new));
    }

    private static void format(JsonFields fields) {
        long format = fields.whole("format", Long.MIN_VALUE, Long.MAX_VALUE);
        if (format != 1) {
            throw new IllegalArgumentException("format " + format + ", this version knows format 1");
        }
    }

    private static ClusterFacts cluster(JsonFields fields) {
        ClusterFacts cluster = new ClusterFacts(
                fields.parsed("systemIdentifier", SystemIdentifier::parse),
                fields.integer("postgres", 1, 9999),
                fields.integer("controlVersion", 1, Integer.MAX_VALUE),
                fields.integer("catalogVersion", 1, Integer.MAX_VALUE),
                new WalSegmentSize(fields.integer("segmentSize", 1, Integer.MAX_VALUE)),
                fields.integer("blockSize", 1, Integer.MAX_VALUE),
                fields.integer("walBlockSize", 1, Integer.MAX_VALUE),
                fields.integer("relationSegmentBlocks", 1, Integer.MAX_VALUE),
                fields.integer("checksumVersion", 0, Integer.MAX_VALUE));
        fields.requireNothingElse();
        return cluster;
    }

    private static WalPoint point(JsonFields fields) {
        WalPoint point = new WalPoint(fields.parsed("lsn", Lsn::parse), fields.time("time"));
        fields.requireNothingElse();
        return point;
    }

    private static ManifestLine pack(JsonFields fields) {
        return new ManifestLine.Pack(
                fields.integer("number", 1, 99_999_999),
                fields.parsed("label", BackupLabel::new),
                fields.whole("length", 1, Long.MAX_VALUE));
    }

    private static ManifestLine tablespace(JsonFields fields) {
        return new ManifestLine.Tablespace(
                fields.whole("oid", 1, 0xFFFFFFFFL),
                fields.parsed("location", LinkTarget::parse),
                fields.has("inside") ? fields.parsed("inside", FilePath::parse) : null,
                fields.parsed("mode", FileMode::parse));
    }

    private static ManifestLine.Capture capture(JsonFields fields) {
        return new ManifestLine.Capture(fields.parsed("node", Node::new), fields.parsed("capture", CaptureName::new));
    }

    private static ManifestLine entry(JsonFields fields) {
        FilePath path = fields.parsed("path", FilePath::parse);
        try {
            return switch (fields.word("kind", EntryKind.class)) {
                case RELATION -> file(fields, path, relation(fields.object("relation")));
                case OTHER -> file(fields, path, null);
                case DIRECTORY ->
                    new ManifestLine.StoredDirectory(
                            path, fields.parsed("mode", FileMode::parse), fields.time("mtime"));
                case LINK ->
                    new ManifestLine.StoredLink(path, fields.parsed("target", LinkTarget::parse), fields.time("mtime"));
            };
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("'" + path + "': " + e.getMessage(), e);
        }
    }

    private static RelationSegment relation(JsonFields fields) {
        RelationSegment relation = new RelationSegment(
                new RelFileLocator(
                        fields.whole("tablespace", 1, 0xFFFFFFFFL),
                        fields.whole("database", 0, 0xFFFFFFFFL),
                        fields.whole("relation", 1, 0xFFFFFFFFL)),
                fields.parsed("fork", Forks::parse),
                fields.integer("segment", 0, Integer.MAX_VALUE));
        fields.requireNothingElse();
        return relation;
    }

    private static ManifestLine.StoredFile file(JsonFields fields, FilePath path, @Nullable RelationSegment relation) {
        return new ManifestLine.StoredFile(
                path,
                fields.whole("size", 0, Long.MAX_VALUE),
                fields.parsed("mode", FileMode::parse),
                fields.time("mtime"),
                relation,
                fields.word("state", FileState.class),
                fields.has("key") ? key(fields.object("key")) : null,
                checksums(fields),
                fields.has("layout") ? chunk(fields.numbers("layout", 4)) : null,
                fields.has("seen") ? seen(fields.numbers("seen", 4)) : null);
    }

    private static ManifestLine.Capture key(JsonFields fields) {
        ManifestLine.Capture key = capture(fields);
        fields.requireNothingElse();
        return key;
    }

    static ManifestLine.Seen seen(long[] numbers) {
        return new ManifestLine.Seen(
                numbers[0], Instant.ofEpochSecond(0, numbers[1]), Instant.ofEpochSecond(0, numbers[2]), (int)
                        numbers[3]);
    }

    private static PageChecksums checksums(JsonFields fields) {
        if (!fields.isObject("checksums")) {
            return new PageChecksums(fields.word("checksums", PageChecksums.State.class), List.of(), List.of());
        }
        JsonFields failed = fields.object("checksums");
        PageChecksums checksums = new PageChecksums(
                PageChecksums.State.FAILED,
                failed.has("bad") ? spans(failed, "bad") : List.of(),
                failed.has("torn") ? spans(failed, "torn") : List.of());
        failed.requireNothingElse();
        return checksums;
    }

    private static List<PageSpan> spans(JsonFields fields, String name) {
        return fields.rows(name, 2).stream()
                .map(row -> new PageSpan(row[0], row[1]))
                .toList();
    }

    static ChunkReference chunk(long[] numbers) {
        return new ChunkReference(
                Math.toIntExact(Math.min(numbers[0], Integer.MAX_VALUE)),
                numbers[1],
                (int) Math.min(numbers[2], Integer.MAX_VALUE),
                (int) Math.min(numbers[3], Integer.MAX_VALUE));
    }

    private static ManifestLine footer(JsonFields fields) {
        String sha256 = fields.text("sha256");
        if (!SHA256.matcher(sha256).matches()) {
            throw new IllegalArgumentException("field 'sha256' is not a SHA-256 in hex");
        }
        return new ManifestLine.Footer(
                fields.whole("packs", 0, Long.MAX_VALUE),
                fields.whole("tablespaces", 0, Long.MAX_VALUE),
                fields.whole("captures", 0, Long.MAX_VALUE),
                fields.whole("files", 0, Long.MAX_VALUE),
                fields.whole("directories", 0, Long.MAX_VALUE),
                fields.whole("links", 0, Long.MAX_VALUE),
                fields.whole("bytes", 0, Long.MAX_VALUE),
                fields.whole("badBlocks", 0, Long.MAX_VALUE),
                sha256);
    }
}
