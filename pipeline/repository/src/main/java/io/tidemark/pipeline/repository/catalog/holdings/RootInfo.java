package io.tidemark.pipeline.repository.catalog.holdings;

import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.sequential;
import static io.tidemark.pipeline.base.control.Together.together;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.expiry.Tombstone;
import io.tidemark.pipeline.repository.catalog.heads.BackupHeads;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The content of a repository.
 *
 * @param cluster the cluster's uuid
 * @param repository the repository's own id
 * @param generation number of the newest keyset
 * @param systems ascending
 */
public record RootInfo(String cluster, String repository, int generation, List<Inventory> systems) {
    public RootInfo {
        systems = List.copyOf(systems);
    }

    /** Reads all that a report or a maintenance run asks of each system: {@link Inventory#timelines}, {@link Inventory#backups}, the conflicting WAL and the damage. */
    public static RootInfo of(Repository repository) {
        return of(repository, Inventory::heads);
    }

    /** Does the same, and also reads {@link Inventory#headsWithPacks}. */
    public static RootInfo withPacks(Repository repository) {
        return of(repository, Inventory::headsWithPacks);
    }

    private static RootInfo of(Repository repository, Function<Inventory, BackupHeads> readHeads) {
        List<Inventory> systems = Inventory.all(repository);
        for (Inventory inventory : systems) {
            // These share no part of the inventory that is still to be read.
            awaitDone(together(
                    sequential(() -> readHeads.apply(inventory)),
                    sequential(inventory::timelines),
                    sequential(inventory::listRivalsAgain)));
            inventory.backups();
            inventory.rivalWal();
        }
        return new RootInfo(
                repository.marker().cluster(),
                repository.marker().repository(),
                repository.keyring().generation(),
                systems);
    }

    /**
     * The WAL of one timeline.
     *
     * @param history whether its history file is there
     * @param first null if there are no segments
     * @param last null if there are no segments
     * @param segments number of segments that are stored as a whole, in any form
     * @param storedBytes total length of the timeline's objects
     * @param missing number of segments in gaps; -1 if the segment size is not known
     * @param gaps the first gaps
     * @param expired number of segments that were removed on purpose
     * @param partials number of partial segments
     * @param asFound number of segments that are still encrypted by pg_tde
     * @param again number of files that have another name, because a foreign object has taken theirs
     */
    public record Timeline(
            TimelineId timeline,
            boolean history,
            @Nullable WalSegmentName first,
            @Nullable WalSegmentName last,
            long segments,
            long storedBytes,
            long missing,
            List<Gap> gaps,
            long expired,
            long partials,
            long asFound,
            long again) {
        public Timeline {
            gaps = List.copyOf(gaps);
        }
    }

    /** Missing segments between others. */
    public record Gap(WalSegmentName first, WalSegmentName last, long segments) {}

    /**
     * A backup, or the objects of one that is running or was interrupted.
     *
     * @param header null if there is no manifest, if it cannot be read, or if the backup was abandoned
     * @param storedBytes total length of the objects with this label
     * @param packs number of packs with this label
     * @param expiring the tombstone while the removal can be undone; otherwise null
     * @param held whether a person wants the backup to be kept for ever
     * @param onlyLendsPacks whether it has neither an intent nor a manifest. {@code copy} brings such packs of an expired backup for later ones
     */
    public record Backup(
            BackupLabel label,
            ManifestLine.@Nullable Header header,
            State state,
            @Nullable String problem,
            long storedBytes,
            long packs,
            @Nullable Tombstone expiring,
            boolean held,
            boolean claimed,
            boolean onlyLendsPacks) {
        /** Whether an incremental backup may build on this one: it is complete and not being removed. */
        public boolean isKept() {
            return state == State.COMPLETE && expiring == null;
        }

        Backup with(
                State found, ManifestLine.@Nullable Header first, @Nullable String why, @Nullable Tombstone tombstone) {
            return new Backup(label, first, found, why, storedBytes, packs, tombstone, held, claimed, onlyLendsPacks);
        }
    }

    public enum State {
        /** The manifest is there, and its first line could be read. */
        COMPLETE,
        /** The backup was given up: another process wrote a manifest that says so. */
        ABANDONED,
        /** There is no manifest: the backup is running, or was interrupted. */
        UNFINISHED,
        /** The backup was removed, and its objects are being deleted. */
        REMOVED,
        /** The manifest is there, but cannot be read. */
        UNREADABLE
    }

    /**
     * A timeline that was written twice: some of its segments came with other content than the stored ones, and are kept beside
     * them. That happens after a server was set back in time, for example by a snapshot of its virtual machine, and if two
     * servers archive the same timeline.
     *
     * @param refused the segments that came later
     * @param stored the segments that were stored first, beginning with the first refused one
     */
    public record RivalWal(TimelineId timeline, Side refused, Side stored) {

        /**
         * The segments of one of the two servers.
         *
         * @param first null if there are none
         * @param last null if there are none
         * @param segments number of different segments
         * @param node the node that archived the first one; null if that cannot be read
         * @param archived when the first one was archived; null if that cannot be read
         * @param lastArchived when the last one was archived; null if that cannot be read
         */
        public record Side(
                @Nullable WalSegmentName first,
                @Nullable WalSegmentName last,
                long segments,
                @Nullable String node,
                @Nullable Instant archived,
                @Nullable Instant lastArchived) {}

        /** Returns the first segment that differs. */
        public WalSegmentName from() {
            WalSegmentName first = refused.first();
            if (first == null) {
                throw new IllegalStateException("conflicting WAL of timeline " + timeline + " without a segment");
            }
            return first;
        }
    }
}
