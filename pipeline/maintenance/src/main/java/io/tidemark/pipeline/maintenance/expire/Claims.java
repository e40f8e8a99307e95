package io.tidemark.pipeline.maintenance.expire;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import com.google.gson.JsonObject;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.maintenance.change.MarkWriter;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.Systems;
import io.tidemark.pipeline.repository.catalog.expiry.RemovalMarks;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.ClaimName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.sealed.SmallDocuments;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.catalog.text.JsonFields;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ObjectName;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The claims of instant recoveries. Each keeps one backup from expiry, as a hold does, until its filling has ended. Claims and holds are different
 * objects, so the end of one never releases another. The methods block.
 */
public record Claims(MarkWriter writer) {
    /**
     * A claim as a person sees it.
     *
     * @param host null if the object cannot be read; then {@code directory} and {@code started} are null too
     */
    public record Listed(
            String id,
            String repository,
            BackupLabel backup,
            @Nullable String host,
            @Nullable String directory,
            @Nullable Instant started) {}

    /**
     * Claims a backup, and brings it back if it has expired. It puts the claim first and then looks for a mark, as {@link Holds#hold} does.
     *
     * @return false if the repository does not have the backup. No claim is left then
     */
    public boolean claim(Repository repository, ClaimName name, String host, Path directory) {
        ObjectName manifest = ObjectNames.manifest(name.system(), name.label());
        if (awaitOptional(repository.store().stat(manifest)).isEmpty()) {
            return false;
        }
        ObjectName end = name.with(ClaimName.Part.END).objectName();
        if (awaitOptional(repository.store().stat(end)).isPresent()) {
            awaitDone(repository.store().delete(end));
        }
        JsonObject json = new JsonObject();
        json.addProperty("format", 1);
        json.addProperty("host", host);
        json.addProperty("directory", directory.toString());
        json.addProperty("started", UtcTime.format(writer.clock().instant()));
        if (awaitOptional(repository.store().stat(name.objectName())).isEmpty()) {
            put(repository, name, json + "\n");
        }
        if (new Holds(writer).bringBack(repository, name.system(), name.label()) == HoldReport.Standing.REMOVED) {
            release(repository, name);
            return false;
        }
        return true;
    }

    /** Ends a claim, if there is one. That needs no permission to delete. */
    public void release(Repository repository, ClaimName name) {
        if (awaitOptional(repository.store().stat(name.objectName())).isEmpty()) {
            return;
        }
        try {
            awaitDone(repository.store().delete(name.objectName()));
        } catch (AccessRefused mayOnlyAdd) {
            put(repository, name.with(ClaimName.Part.END), "{\"format\":1}\n");
        }
    }

    private void put(Repository repository, ClaimName name, String content) {
        writer.put(repository, name.objectName(), "claim", content.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the claims of all systems that have not ended. */
    public static List<ClaimName> in(Repository repository) {
        return awaitList(Systems.of(repository.store())).stream()
                .flatMap(system -> RemovalMarks.of(repository.objects(), system).claims().stream())
                .toList();
    }

    /** Returns why the repository must stay; empty if no instant recovery reads it. */
    public static Optional<RefusedForSafety> refusalToGiveUp(Repository repository) {
        return in(repository).stream()
                .findFirst()
                .map(claim -> new RefusedForSafety(
                        "an instant recovery still reads backup " + claim.label() + " in " + repository
                                + ", and its server needs those pages",
                        "wait until its filling has ended. `tidemark filling --claims` says where it runs"));
    }

    public static Listed read(Repository repository, ClaimName name) {
        return await(SmallDocuments.read(repository.objects(), name.objectName(), content -> {
                    JsonFields fields = JsonFields.parse("claim", ByteBuffer.wrap(content));
                    return new Listed(
                            name.id(),
                            repository.name(),
                            name.label(),
                            fields.text("host"),
                            fields.text("directory"),
                            fields.time("started"));
                })
                .onErrorReturn(
                        Unreadable::isAboutOneObject,
                        new Listed(name.id(), repository.name(), name.label(), null, null, null)));
    }
}
