package io.tidemark.pipeline.backup.run;

import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.ChunkReference;
import io.tidemark.pipeline.repository.catalog.manifest.FileState;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Capture;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Pack;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Seen;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.catalog.manifest.PageChecksums;
import io.tidemark.pipeline.repository.catalog.pack.PackListing;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import reactor.core.publisher.Mono;

/**
 * Collects from a parent's manifest what the new backup needs: its packs and the places of its files' layouts. For one thread
 * at a time.
 */
final class ParentReading {
    /**
     * A file that was written shortly before a backup is always read again, because file systems record times in steps of some
     * milliseconds, and somebody may set a server's clock.
     */
    private static final Duration WELL_BEFORE = Duration.ofSeconds(10);

    private static final int UNCHECKED = 2;

    private final SystemIdentifier system;
    private final IndexRoom room;
    private final Map<Integer, Pack> packs = new HashMap<>();
    private final FileIndex files = new FileIndex();
    private final List<Capture> captures = new ArrayList<>();
    private Instant settled = Instant.MIN;

    ParentReading(SystemIdentifier system, IndexRoom room) {
        this.room = room;
        this.system = system;
    }

    void accept(ManifestLine line) {
        if (line instanceof Header header) {
            settled = header.start().time().minus(WELL_BEFORE);
        } else if (line instanceof Capture capture) {
            captures.add(capture);
        } else if (line instanceof Pack pack) {
            packs.put(pack.number(), pack);
        } else if (line instanceof StoredFile file && file.layout() != null) {
            files.put(FileIndex.hash(file.path()), entry(file, file.layout()), room);
        }
    }

    /** Returns the file's place in the index. Files with damaged pages get no stamp, so that they are read again. */
    private FileIndex.Entry entry(StoredFile file, ChunkReference layout) {
        if (file.state() == FileState.AS_FOUND || file.checksums().state() == PageChecksums.State.FAILED) {
            return FileIndex.Entry.of(layout);
        }
        boolean isVerified = file.checksums().equals(PageChecksums.VERIFIED);
        int sound = isVerified || file.checksums().equals(PageChecksums.NONE)
                ? FileIndex.sound(file.path(), file.state())
                : 0;
        int checksums = isVerified ? EarlierPages.VERIFIED : UNCHECKED;
        Seen seen = file.seen();
        if (seen == null
                || !seen.modified().isBefore(settled)
                || !seen.changed().isBefore(settled)) {
            return new FileIndex.Entry(layout, 0, 0, checksums, sound);
        }

        int capture = file.tdeKey() == null ? 0 : captures.indexOf(file.tdeKey()) + 1;
        return new FileIndex.Entry(
                layout, EarlierPages.stamp(file.size(), seen), seen.crc32c(), checksums | capture << 2, sound);
    }

    /**
     * Fails if the repository lacks a pack or has another one in its place. A backup that refers to such a pack could not be
     * restored.
     */
    Mono<Void> requirePacks(SealedObjects repository) {
        return PackListing.faults(repository, system, packs.values())
                .filter(faults -> !faults.isEmpty())
                .flatMap(faults -> Mono.error(new IntegrityFailed(
                        "a repository lacks " + faults.size() + " of its packs, or has them in another length: "
                                + faults.get(0).pack().label() + "/"
                                + faults.get(0).pack().number())));
    }

    EarlierPages pages(Header header, SealedObjects repository) {
        return EarlierPages.of(header, captures, packs, files, new LayoutReader(repository, system, packs));
    }
}
