package io.tidemark.pipeline.archive;

import io.tidemark.pipeline.base.failure.Detour;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.postgres.wal.CreatedTablespaces;
import io.tidemark.pipeline.repository.catalog.manifest.LinkTarget;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Decides where replay may create a tablespace in a cluster that takes its origin's place: where the origin had it, if no other
 * cluster's files are there. Replay does not empty a directory, so files that were there before would become part of the new
 * cluster.
 *
 * <p>A segment is rewritten on a thread that must not block, so the disk is not read there. {@link #of} fails with {@link
 * Unseen}, the caller then calls {@link #look}, and the segment is rewritten again. Few segments create tablespaces.
 */
final class OriginalPlaces implements CreatedTablespaces {
    private final Path dataDirectory;
    private final Path links;
    private final Map<Long, Place> seen = new ConcurrentHashMap<>();

    OriginalPlaces(Path dataDirectory) {
        this.dataDirectory = dataDirectory;
        this.links = dataDirectory.resolve("pg_tblspc");
    }

    /** The place of a tablespace has to be looked at first. */
    static final class Unseen extends Detour {
        private static final long serialVersionUID = 1L;

        private final long tablespace;
        private final transient LinkTarget location;

        Unseen(long tablespace, LinkTarget location) {
            super("tablespace " + tablespace + " will be at " + location);
            this.tablespace = tablespace;
            this.location = location;
        }
    }

    @Override
    public Place of(long tablespace, byte[] location) {
        if (tablespace == 0 || location.length == 0) {
            return Place.AS_RECORDED;
        }
        Place place = seen.get(tablespace);
        if (place == null) {
            throw new Unseen(tablespace, LinkTarget.ofBytes(location));
        }
        return place;
    }

    /**
     * Looks at the place of a tablespace, and remembers the answer for {@link #of}. Blocks.
     *
     * @throws RefusedForSafety if files of another cluster are there
     */
    void look(Unseen unseen) {
        seen.put(unseen.tablespace, place(unseen.tablespace, unseen.location));
    }

    private Place place(long tablespace, LinkTarget location) {
        try {
            Path link = links.resolve(Long.toString(tablespace));
            if (Files.exists(link, LinkOption.NOFOLLOW_LINKS)) {
                // The person who restored the cluster may have chosen another place.
                return leadsTo(link, location) ? Place.AS_RECORDED : Place.INSIDE;
            }
            if (!isOwn(location)) {
                requireFree(tablespace, location.toPath());
            }
            return Place.AS_RECORDED;
        } catch (IOException e) {
            throw new PostgresFailed(
                    "cannot see whether '" + location + "' is free for tablespace " + tablespace + ": " + e, e);
        }
    }

    /**
     * Recovery may replay a record again after an interruption. Then the place may already belong to a tablespace of this
     * cluster.
     */
    private boolean isOwn(LinkTarget location) throws IOException {
        try (DirectoryStream<Path> all = Files.newDirectoryStream(links)) {
            for (Path link : all) {
                if (leadsTo(link, location)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean leadsTo(Path link, LinkTarget location) throws IOException {
        return Files.isSymbolicLink(link) && LinkTarget.ofLink(link).equals(location);
    }

    private void requireFree(long tablespace, Path location) throws IOException {
        if (!Files.isDirectory(location)) {
            return;
        }
        String ending = "_" + PgControl.read(dataDirectory).catalogVersion();
        try (DirectoryStream<Path> versions = Files.newDirectoryStream(location, "PG_*")) {
            for (Path version : versions) {
                if (version.toString().endsWith(ending) && !isEmpty(version)) {
                    throw new RefusedForSafety(
                            "recovery creates tablespace " + tablespace + " at '" + location
                                    + "', where files of another cluster are",
                            "move '" + version + "' away and start the server again: recovery continues");
                }
            }
        }
    }

    private static boolean isEmpty(Path directory) throws IOException {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
            return !entries.iterator().hasNext();
        }
    }
}
