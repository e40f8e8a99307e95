package io.tidemark.pipeline.search.names;

import com.google.gson.JsonObject;
import io.tidemark.crypto.JsonTree;
import io.tidemark.pipeline.base.config.ProductVersion;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.postgres.wal.heap.CatalogChange;
import io.tidemark.pipeline.postgres.wal.heap.NamingCatalog;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.log.CatalogRowJson;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.pipeline.search.names.StoredCatalogs.Link;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.StoreException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Stores the names and partitions that a backup contains in {@code index/names/SYSTEM/LABEL.3}, because reading them from the backup takes a
 * pass over its manifest. This is a cache: it may be deleted, and failures to write are ignored.
 */
final class KeptNames {
    /** Enough for a quarter of a million relations. */
    private static final int MOST_BYTES = 32 << 20;

    private static final String LINK = "INHERITS";

    private final SealedObjects objects;
    private final SystemIdentifier system;
    private final Scheduler cpu;

    KeptNames(SealedObjects objects, SystemIdentifier system, Scheduler cpu) {
        this.objects = objects;
        this.system = system;
        this.cpu = cpu;
    }

    /** Returns the stored names, or reads them from the backup. */
    Mono<StoredCatalogs> of(Header backup) {
        ObjectName name = ObjectNames.index("names/" + system + "/" + backup.label() + ".3");
        return objects.smallFile(name, MOST_BYTES, facts -> {})
                .map(KeptNames::read)
                .onErrorResume(KeptNames::isNoAnswer, why -> Mono.empty())
                .switchIfEmpty(Mono.defer(() -> new BackupNames(objects, system, backup, cpu)
                        .catalogs()
                        .flatMap(names -> keep(name, backup, names).thenReturn(names))));
    }

    private Mono<Void> keep(ObjectName name, Header backup, StoredCatalogs names) {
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

    private static byte[] write(StoredCatalogs catalogs) {
        StringBuilder lines = new StringBuilder();
        for (StoredVersion<CatalogChange> one : catalogs.names()) {
            JsonObject json = line(one, one.row().catalog().name(), one.row().database());
            CatalogRowJson.write(one.row().row(), json);
            lines.append(json).append('\n');
        }
        for (StoredVersion<Link> one : catalogs.links()) {
            RowPlace place = one.row().place();
            JsonObject json = line(one, LINK, place.database());
            json.addProperty("file", place.file());
            json.addProperty("block", place.block());
            json.addProperty("number", place.number());
            json.addProperty("child", one.row().child());
            json.addProperty("parent", one.row().parent());
            lines.append(json).append('\n');
        }
        return lines.toString().getBytes(StandardCharsets.UTF_8);
    }

    private static JsonObject line(StoredVersion<?> version, String catalog, long database) {
        JsonObject json = new JsonObject();
        json.addProperty("catalog", catalog);
        json.addProperty("database", database);
        if (version.madeBy() != 0 || version.removedBy() != 0) {
            json.addProperty("xmin", version.madeBy());
            json.addProperty("xmax", version.removedBy());
        }
        return json;
    }

    private static StoredCatalogs read(ByteBuffer lines) {
        List<StoredVersion<CatalogChange>> names = new ArrayList<>();
        List<StoredVersion<Link>> links = new ArrayList<>();
        try {
            StandardCharsets.UTF_8.decode(lines).toString().lines().forEach(line -> {
                JsonObject json = JsonTree.object(StandardCharsets.UTF_8.encode(line));
                String catalog = json.get("catalog").getAsString();
                long database = json.get("database").getAsLong();
                if (catalog.equals(LINK)) {
                    links.add(version(json, link(json, database)));
                } else {
                    names.add(version(
                            json,
                            new CatalogChange(NamingCatalog.valueOf(catalog), database, CatalogRowJson.read(json))));
                }
            });
        } catch (RuntimeException other) {
            throw new IllegalArgumentException("not a list of names: " + other.getMessage(), other);
        }
        return new StoredCatalogs(names, links);
    }

    private static Link link(JsonObject json, long database) {
        return new Link(
                new RowPlace(
                        database,
                        json.get("file").getAsLong(),
                        json.get("block").getAsLong(),
                        json.get("number").getAsInt()),
                json.get("child").getAsLong(),
                json.get("parent").getAsLong());
    }

    private static <T> StoredVersion<T> version(JsonObject json, T row) {
        return json.has("xmin")
                ? new StoredVersion<>(
                        row, json.get("xmin").getAsLong(), json.get("xmax").getAsLong())
                : new StoredVersion<>(row, 0, 0);
    }
}
