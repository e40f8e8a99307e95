package io.tidemark.pipeline.catalog.names;

import com.google.gson.JsonObject;
import io.tidemark.crypto.JsonTree;
import io.tidemark.pipeline.catalog.layout.ObjectNames;
import io.tidemark.pipeline.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.catalog.log.CatalogRowJson;
import io.tidemark.pipeline.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.catalog.sealed.Facts;
import io.tidemark.pipeline.catalog.sealed.SealedBody;
import io.tidemark.pipeline.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.config.ProductVersion;
import io.tidemark.pipeline.failure.TidemarkException;
import io.tidemark.pipeline.stage.Compress;
import io.tidemark.pipeline.wal.heap.CatalogChange;
import io.tidemark.pipeline.wal.heap.NamingCatalog;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoreException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Stores the names that a backup contains in {@code index/names/SYSTEM/LABEL.2}, because reading them from the backup takes a
 * pass over its manifest. This is a cache: it may be deleted, and failures to write are ignored.
 */
final class KeptNames {
    /** Enough for a quarter of a million relations. */
    private static final int MOST_BYTES = 32 << 20;

    private final SealedObjects objects;
    private final SystemIdentifier system;
    private final Scheduler cpu;

    KeptNames(SealedObjects objects, SystemIdentifier system, Scheduler cpu) {
        this.objects = objects;
        this.system = system;
        this.cpu = cpu;
    }

    /** Returns the stored names, or reads them from the backup. */
    Mono<List<CatalogChange>> of(Header backup) {
        ObjectName name = ObjectNames.index("names/" + system + "/" + backup.label() + ".2");
        return objects.smallFile(name, MOST_BYTES, facts -> {})
                .map(KeptNames::read)
                .onErrorResume(KeptNames::isNoAnswer, why -> Mono.empty())
                .switchIfEmpty(Mono.defer(() -> new BackupNames(objects, system, backup, cpu)
                        .read()
                        .flatMap(names -> keep(name, backup, names).thenReturn(names))));
    }

    private Mono<Void> keep(ObjectName name, Header backup, List<CatalogChange> names) {
        return Mono.defer(() -> {
            byte[] lines = write(names);
            if (lines.length > MOST_BYTES) {
                return Mono.empty();
            }
            // Use the backup's time instead of the clock, so that two processes write identical objects.
            SealedBody body = SealedBody.ofBytes(
                    ByteBuffer.wrap(lines),
                    digest -> Facts.of("index", digest, backup.stop().time(), "tidemark " + ProductVersion.text()),
                    new Compress(3, cpu));
            return objects.put(name, body)
                    .onErrorResume(KeptNames::isNoAnswer, why -> Mono.empty())
                    .then();
        });
    }

    private static boolean isNoAnswer(Throwable error) {
        return error instanceof StoreException
                || error instanceof TidemarkException
                || error instanceof IllegalArgumentException;
    }

    private static byte[] write(List<CatalogChange> names) {
        StringBuilder lines = new StringBuilder();
        for (CatalogChange one : names) {
            JsonObject json = new JsonObject();
            json.addProperty("catalog", one.catalog().name());
            json.addProperty("database", one.database());
            CatalogRowJson.write(one.row(), json);
            lines.append(json).append('\n');
        }
        return lines.toString().getBytes(StandardCharsets.UTF_8);
    }

    private static List<CatalogChange> read(ByteBuffer lines) {
        List<CatalogChange> names = new ArrayList<>();
        try {
            StandardCharsets.UTF_8.decode(lines).toString().lines().forEach(line -> {
                JsonObject json = JsonTree.object(StandardCharsets.UTF_8.encode(line));
                names.add(new CatalogChange(
                        NamingCatalog.valueOf(json.get("catalog").getAsString()),
                        json.get("database").getAsLong(),
                        CatalogRowJson.read(json)));
            });
        } catch (RuntimeException other) {
            throw new IllegalArgumentException("not a list of names: " + other.getMessage(), other);
        }
        return names;
    }
}
