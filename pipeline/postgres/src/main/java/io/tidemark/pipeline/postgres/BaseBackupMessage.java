package io.tidemark.pipeline.postgres;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a base backup. They arrive in this order: Begun; for each archive ArchiveBegun and its Data; ManifestBegun and
 * its Data; Ended. Progressed and Noticed may come at any point. Source: PostgreSQL 17, Streaming Replication Protocol,
 * BASE_BACKUP.
 */
public sealed interface BaseBackupMessage {

    /** @param tablespaces contains the data directory too, as the entry without an oid */
    record Begun(Lsn start, TimelineId timeline, List<TablespaceEntry> tablespaces) implements BaseBackupMessage {
        public Begun {
            tablespaces = List.copyOf(tablespaces);
        }
    }

    /**
     * An archive that the server will send.
     *
     * @param oid unsigned; null for the data directory itself
     * @param location path of the tablespace on the server; null for the data directory itself
     * @param sizeKiB the server's estimate
     */
    record TablespaceEntry(
            @Nullable Long oid,
            @Nullable String location,
            @Nullable Long sizeKiB) {}

    /**
     * @param name for example {@code base.tar} or {@code 16400.tar}
     * @param tablespacePath empty for the data directory itself
     */
    record ArchiveBegun(String name, String tablespacePath) implements BaseBackupMessage {}

    record ManifestBegun() implements BaseBackupMessage {}

    /**
     * The next bytes of the present archive or manifest.
     *
     * @param data given: the receiver releases it
     */
    record Data(ByteBuf data) implements BaseBackupMessage {}

    /** @param bytesDone how much of all tablespaces the server has sent, by its own count */
    record Progressed(long bytesDone) implements BaseBackupMessage {}

    record Noticed(ServerNotice notice) implements BaseBackupMessage {}

    record Ended(Lsn stop, TimelineId timeline) implements BaseBackupMessage {}
}
