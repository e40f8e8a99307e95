package io.tidemark.pipeline.repository.catalog.heads;

import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Pack;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLineWriter;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestReader;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.text.JsonFields;
import io.tidemark.pipeline.repository.catalog.text.JsonLines;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The cache of {@link BackupHeads} below {@code index/backups/}. An object that cannot be read counts as missing. docs/FORMAT.md describes it. */
record HeadIndex(SealedObjects objects, SystemIdentifier system, BackupHeads.Depth depth) {

    private static final int PACKS_IN_LINE = 4096;

    record Content(PackTable table, SortedMap<BackupLabel, Head> heads) {
        static Content empty() {
            return new Content(new PackTable(), new TreeMap<>());
        }
    }

    private IndexDocument document() {
        return new IndexDocument(
                objects, "backups/" + system + "/" + depth.name().toLowerCase(Locale.ROOT));
    }

    Content read() {
        return document().read(HeadIndex::parse).orElseGet(Content::empty);
    }

    void replace(Content content, Instant now) {
        document().replace(text(content), now);
    }

    private static Content parse(Stream<JsonFields> lines) {
        Content content = Content.empty();
        lines.forEach(json -> {
            BackupLabel label = json.parsed("label", BackupLabel::new);
            if (json.has("table")) {
                content.table()
                        .add(json.rows("table", 2).stream()
                                .map(row -> new Pack((int) row[0], label, row[1]))
                                .toList());
            } else {
                content.heads().put(label, head(json, content.table().all().size()));
            }
        });
        return content;
    }

    private static Head head(JsonFields json, int packs) {
        List<long[]> ranges = json.rows("packs", 2);
        List<ManifestLine> captures = json.texts("captures", ManifestReader::line);
        if (ranges.stream().anyMatch(row -> row[0] < 0 || row[1] < row[0] || row[1] > packs)
                || !captures.stream().allMatch(ManifestLine.Capture.class::isInstance)) {
            throw new IllegalArgumentException("a backup names something that is not a pack or a capture");
        }
        return new Head(
                json.text("version"),
                json.parsed("first", ManifestReader::line),
                captures.stream().map(ManifestLine.Capture.class::cast).toList(),
                ranges.stream()
                        .map(row -> new PackTable.Range((int) row[0], (int) row[1]))
                        .toList(),
                json.textOrNull("live"),
                json.has("note") ? json.textOrNull("note") : null,
                json.has("bytes")
                        ? new BackupHeads.Totals(
                                json.whole("bytes", 0, Long.MAX_VALUE), json.whole("badBlocks", 0, Long.MAX_VALUE))
                        : null,
                json.has("wholeCluster") && json.whole("wholeCluster", 0, Long.MAX_VALUE) >= WholeCluster.RULES);
    }

    private static byte[] text(Content content) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        List<Pack> packs = content.table().all();
        int first = 0;
        for (int end = 1; end <= packs.size(); end++) {
            if (end == packs.size()
                    || end - first == PACKS_IN_LINE
                    || !packs.get(end).label().equals(packs.get(first).label())) {
                text.writeBytes(line(packs.subList(first, end)));
                first = end;
            }
        }
        content.heads().forEach((label, head) -> text.writeBytes(line(label, head)));
        return text.toByteArray();
    }

    private static byte[] line(List<Pack> packs) {
        return JsonLines.line(out -> {
            out.name("label").value(packs.get(0).label().value()).name("table").beginArray();
            for (Pack pack : packs) {
                out.beginArray().value(pack.number()).value(pack.objectLength()).endArray();
            }
            out.endArray();
        });
    }

    private static byte[] line(BackupLabel label, Head head) {
        return JsonLines.line(out -> {
            out.name("label").value(label.value()).name("version").value(head.version());
            out.name("first").value(copyOf(head.first())).name("captures").beginArray();
            for (ManifestLine capture : head.captures()) {
                out.value(copyOf(capture));
            }
            out.endArray().name("packs").beginArray();
            for (PackTable.Range range : head.packs()) {
                out.beginArray().value(range.first()).value(range.end()).endArray();
            }
            out.endArray().name("live").value(head.live()).name("note").value(head.note());
            BackupHeads.Totals totals = head.totals();
            if (totals != null) {
                out.name("bytes").value(totals.bytes()).name("badBlocks").value(totals.badBlocks());
            }
            if (head.isWhole()) {
                out.name("wholeCluster").value(WholeCluster.RULES);
            }
        });
    }

    private static String copyOf(ManifestLine line) {
        return new String(ManifestLineWriter.write(line), StandardCharsets.UTF_8).strip();
    }
}
