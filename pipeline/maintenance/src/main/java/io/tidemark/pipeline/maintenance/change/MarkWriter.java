package io.tidemark.pipeline.maintenance.change;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.pipeline.base.config.ProductVersion;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.manifest.FrameStart;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestFrames;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLineWriter;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestWriter;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.PutReceipt;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.sinks.ObjectName;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Stores the small objects that record a decision: tombstones, holds, lists of expired WAL, and manifests of backups that are given up.
 *
 * @param tool Tidemark's name and version, stored with each object
 */
public record MarkWriter(Compress compress, String tool, Clock clock) {
    /** Returns true if the object has this content now, and false if another process has put other content first. */
    public boolean put(Repository repository, ObjectName name, String kind, byte[] content) {
        PutReceipt receipt = await(repository.objects().put(name, body(kind, content, facts -> facts)));
        if (receipt instanceof PutReceipt.Foreign foreign) {
            throw new IntegrityFailed(name + " in " + repository + " is taken by a corrupt object: " + foreign.why());
        }
        return !(receipt instanceof PutReceipt.Conflict);
    }

    /**
     * Gives up an interrupted backup: stores a manifest which says that there will be no backup with this label. If the backup is
     * still running, it cannot store its own manifest under that name, and so it fails.
     *
     * @return false if another manifest was there first
     */
    public boolean giveUp(Repository repository, SystemIdentifier system, BackupLabel label, Node node) {
        ManifestWriter writer = new ManifestWriter();
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        text.writeBytes(writer.line(new ManifestLine.Abandoned(label, node)));
        text.writeBytes(ManifestLineWriter.write(writer.footer()));
        SealedBody body = body(
                "manifest",
                text.toByteArray(),
                facts -> facts.with("label", label.value())
                        .with("backup", BackupKind.ABANDONED.toString())
                        .with("node", node.toString())
                        .with("frames", new ManifestFrames(List.of(new FrameStart(0, null))).json()));
        PutReceipt receipt = await(repository.objects().put(ObjectNames.manifest(system, label), body));
        // If the same text is there already, another run of repair has stored it.
        return receipt instanceof PutReceipt.Stored || receipt instanceof PutReceipt.AlreadyStored;
    }

    /** @param more adds fields to the metadata that every object has */
    public SealedBody body(String kind, byte[] content, UnaryOperator<Facts> more) {
        return SealedBody.ofBytes(
                ByteBuffer.wrap(content),
                digest -> more.apply(Facts.of(kind, digest, clock.instant(), tool)),
                compress);
    }

    /** Returns the writer of marks with the configured compression. */
    public static MarkWriter of(Site site) {
        return new MarkWriter(
                new Compress(site.configuration().compression().level(), site.cpu()),
                "tidemark " + ProductVersion.text(),
                site.clock());
    }
}
