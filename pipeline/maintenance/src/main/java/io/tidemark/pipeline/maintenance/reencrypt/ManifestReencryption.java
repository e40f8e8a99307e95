package io.tidemark.pipeline.maintenance.reencrypt;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitEach;
import static java.util.Objects.requireNonNull;

import com.github.luben.zstd.ZstdCompressCtx;
import com.google.gson.JsonNull;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.heads.SavedSettings;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.manifest.ChunkReference;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestBuilder;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Pack;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestReader;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.stage.Spill;
import io.tidemark.sinks.ObjectName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import reactor.core.scheduler.Scheduler;

/** Re-encrypts one manifest, with the new lengths of its packs and the new places of its layouts. An exported backup becomes a full one. One use. */
final class ManifestReencryption {
    /** Each batch of lines looks at the table of a pack once. */
    private static final int BATCH_LINES = 20_000;

    private static final int LINES_HANDED_OVER = 256;

    private final Pass pass;
    private final PackPlan plan;
    private final ChunkTables tables;
    private final BackupLabel label;
    private final boolean isExport;
    private final Map<Integer, Pack> packs = new HashMap<>();

    ManifestReencryption(Pass pass, PackPlan plan, ChunkTables tables, BackupLabel label) {
        this.pass = pass;
        this.plan = plan;
        this.tables = tables;
        this.label = label;
        this.isExport = pass.request.backup() != null;
    }

    /** @param settings those of the new configuration */
    void run(Spill spill, ZstdCompressCtx zstd, SavedSettings settings, Scheduler files) throws IOException {
        ObjectName name = ObjectNames.manifest(plan.system, label);
        Facts old = await(pass.from.objects().facts(name));
        ManifestBuilder builder = new ManifestBuilder(spill, zstd);
        List<ManifestLine> batch = new ArrayList<>();
        awaitEach(
                ManifestReader.lines(pass.from.objects().file(name), name.value())
                        .buffer(LINES_HANDED_OVER),
                lines -> {
                    batch.addAll(lines);
                    if (batch.size() >= BATCH_LINES) {
                        add(batch, builder);
                        batch.clear();
                    }
                });
        add(batch, builder);
        SavedSettings saved = isExport
                ? settings
                : SavedSettings.of(old).map(before -> before.movedTo(settings)).orElse(SavedSettings.NONE);
        ManifestBuilder.Made made = builder.end((digest, footer, frames) ->
                saved.into(facts(old).describing(digest).with("frames", frames.json())));
        plan.noteStored(name, await(pass.put(name, made.body(files))));
        pass.backups.add(label);
    }

    private Facts facts(Facts old) {
        Facts facts = old.with(
                "storedBytes",
                packs.values().stream()
                        .map(tables::required)
                        .filter(pack -> pack.label().equals(label))
                        .mapToLong(Pack::objectLength)
                        .sum());
        return isExport
                ? facts.with("backup", BackupKind.FULL.toString())
                        .with("parent", JsonNull.INSTANCE)
                        .without("live")
                : facts;
    }

    private void add(List<ManifestLine> lines, ManifestBuilder builder) {
        lines.stream()
                .filter(Pack.class::isInstance)
                .map(Pack.class::cast)
                .forEach(pack -> packs.put(pack.number(), pack));
        Map<ChunkReference, ChunkReference> moved = movedLayouts(lines);
        try {
            for (ManifestLine line : lines) {
                if (line instanceof StoredFile file && file.layout() != null) {
                    builder.entry(file.withLayout(requireNonNull(moved.get(file.layout()))));
                } else if (line instanceof ManifestLine.Entry entry) {
                    builder.entry(entry);
                } else if (line instanceof Pack pack) {
                    builder.line(tables.required(pack));
                } else if (line instanceof ManifestLine.Header header && isExport) {
                    builder.line(header.on(null, BackupKind.FULL));
                } else if (!(line instanceof ManifestLine.Footer)) {
                    builder.line(line);
                }
            }
        } catch (IOException e) {
            throw Spill.failure(e);
        }
    }

    private Map<ChunkReference, ChunkReference> movedLayouts(List<ManifestLine> lines) {
        Map<Pack, List<StoredFile>> byPack = new LinkedHashMap<>();
        for (ManifestLine line : lines) {
            if (line instanceof StoredFile file && file.layout() != null) {
                byPack.computeIfAbsent(requireNonNull(packs.get(file.layout().pack())), any -> new ArrayList<>())
                        .add(file);
            }
        }
        Map<ChunkReference, ChunkReference> moved = new HashMap<>();
        byPack.forEach((pack, files) -> {
            ChunkTable table = tables.of(pack, plan.usualKind(pack));
            for (StoredFile file : files) {
                ChunkTable.Row row = table.row(requireNonNull(file.layout()));
                if (row == null) {
                    throw new IntegrityFailed("its file " + file.path() + " is damaged, so the backup is left out");
                }
                moved.put(file.layout(), row.moved());
            }
        });
        return moved;
    }
}
