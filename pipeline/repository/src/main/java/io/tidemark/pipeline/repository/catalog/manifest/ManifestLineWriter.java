package io.tidemark.pipeline.repository.catalog.manifest;

import com.google.gson.stream.JsonWriter;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Abandoned;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Capture;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Entry;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Footer;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Pack;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredDirectory;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredLink;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Tablespace;
import io.tidemark.pipeline.repository.catalog.text.JsonLines;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import java.io.IOException;

/** Writes a {@link ManifestLine} as a line of JSON, with the fields in the order of docs/internals/manifest.md. */
public final class ManifestLineWriter {
    private ManifestLineWriter() {}

    /** Returns the line as UTF-8, with its newline. */
    public static byte[] write(ManifestLine line) {
        if (line instanceof StoredFile file) {
            return FileLine.write(file);
        }
        return JsonLines.line(out -> {
            out.name("line").value(line.kind().toString());
            switch (line.kind()) {
                case HEADER -> header(out, (Header) line);
                case ABANDONED -> abandoned(out, (Abandoned) line);
                case PACK -> pack(out, (Pack) line);
                case TABLESPACE -> tablespace(out, (Tablespace) line);
                case CAPTURE -> capture(out, (Capture) line);
                case FILE -> entry(out, (Entry) line);
                case FOOTER -> footer(out, (Footer) line);
            }
        });
    }

    private static void header(JsonWriter out, Header header) throws IOException {
        out.name("format").value(1);
        out.name("label").value(header.label().value());
        out.name("backup").value(header.backup().toString());
        out.name("parent")
                .value(header.parent() == null ? null : header.parent().value());
        out.name("cluster");
        cluster(out, header.cluster());
        out.name("node").value(header.node().toString());
        out.name("origin").value(header.origin().toString());
        out.name("timeline").value(header.timeline().toString());
        out.name("redo").value(header.redo().toString());
        point(out, "start", header.start());
        point(out, "stop", header.stop());
        out.name("backupLabel").value(header.backupLabel());
        out.name("tablespaceMap").value(header.tablespaceMap());
        out.name("directoryMode").value(header.directoryMode().toString());
        if (header.libraries() != null) {
            out.name("libraries").value(header.libraries());
        }
        if (!header.encrypting().isEmpty()) {
            out.name("encrypting").beginArray();
            for (String line : header.encrypting()) {
                out.value(line);
            }
            out.endArray();
        }
        if (header.lastRecord() != null) {
            out.name("lastRecord").value(header.lastRecord().toString());
        }
    }

    private static void cluster(JsonWriter out, ClusterFacts cluster) throws IOException {
        out.beginObject();
        out.name("systemIdentifier").value(cluster.systemIdentifier().toString());
        out.name("postgres").value(cluster.postgres());
        out.name("controlVersion").value(cluster.controlVersion());
        out.name("catalogVersion").value(cluster.catalogVersion());
        out.name("segmentSize").value(cluster.segmentSize().bytes());
        out.name("blockSize").value(cluster.blockSize());
        out.name("walBlockSize").value(cluster.walBlockSize());
        out.name("relationSegmentBlocks").value(cluster.relationSegmentBlocks());
        out.name("checksumVersion").value(cluster.checksumVersion());
        out.endObject();
    }

    private static void point(JsonWriter out, String name, WalPoint point) throws IOException {
        out.name(name).beginObject();
        out.name("lsn").value(point.lsn().toString());
        out.name("time").value(UtcTime.format(point.time()));
        out.endObject();
    }

    private static void abandoned(JsonWriter out, Abandoned abandoned) throws IOException {
        out.name("format").value(1);
        out.name("label").value(abandoned.label().value());
        out.name("node").value(abandoned.node().toString());
    }

    private static void pack(JsonWriter out, Pack pack) throws IOException {
        out.name("number").value(pack.number());
        out.name("label").value(pack.label().value());
        out.name("length").value(pack.objectLength());
    }

    private static void tablespace(JsonWriter out, Tablespace tablespace) throws IOException {
        out.name("oid").value(tablespace.oid());
        out.name("location").value(tablespace.location().toString());
        if (tablespace.inside() != null) {
            out.name("inside").value(tablespace.inside().toString());
        }
        out.name("mode").value(tablespace.mode().toString());
    }

    private static void capture(JsonWriter out, Capture capture) throws IOException {
        out.name("node").value(capture.node().toString());
        out.name("capture").value(capture.capture().value());
    }

    private static void entry(JsonWriter out, Entry entry) throws IOException {
        out.name("path").value(entry.path().toString());
        if (entry instanceof StoredDirectory directory) {
            out.name("kind").value(EntryKind.DIRECTORY.toString());
            out.name("mode").value(directory.mode().toString());
            out.name("mtime").value(UtcTime.format(directory.modified()));
        } else if (entry instanceof StoredLink link) {
            out.name("kind").value(EntryKind.LINK.toString());
            out.name("target").value(link.target().toString());
            out.name("mtime").value(UtcTime.format(link.modified()));
        }
    }

    private static void footer(JsonWriter out, Footer footer) throws IOException {
        out.name("packs").value(footer.packs());
        out.name("tablespaces").value(footer.tablespaces());
        out.name("captures").value(footer.captures());
        out.name("files").value(footer.files());
        out.name("directories").value(footer.directories());
        out.name("links").value(footer.links());
        out.name("bytes").value(footer.bytes());
        out.name("badBlocks").value(footer.badBlocks());
        out.name("sha256").value(footer.sha256());
    }
}
