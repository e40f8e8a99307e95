package io.tidemark.pipeline.restore.run;

import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.testing.Backups;
import io.tidemark.pipeline.repository.catalog.testing.Wal;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.KeyChoice;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.zip.CRC32C;

/** Makes the files of an existing cluster that a restore looks at. */
public final class PresentCluster {
    public static final int IN_PRODUCTION = 6;
    static final int SHUT_DOWN = 1;
    public static final int CONNECTIONS = 300;
    private static final int PAGE = 8192;
    private static final int RECORD_BYTES = 24;
    private static final int FIRST_RECORD = 40;
    private static final int SECOND_RECORD = FIRST_RECORD + RECORD_BYTES;
    private static final int NOOP = 0x20;
    private static final int SWITCH = 0x40;

    private PresentCluster() {}

    /** Writes a control file of PostgreSQL 17, for a server with {@value #CONNECTIONS} connections. */
    public static void control(Path data, SystemIdentifier system, int state) throws IOException {
        ByteBuffer file = ByteBuffer.allocate(8192).order(ByteOrder.LITTLE_ENDIAN);
        file.putLong(0, system.value()).putInt(8, 1700).putInt(12, 202406281).putInt(16, state);
        file.putLong(32, 0x5000028).putLong(40, 0x5000028).putInt(48, 1);
        file.putInt(180, CONNECTIONS);
        file.putInt(216, PAGE)
                .putInt(220, 131072)
                .putInt(224, PAGE)
                .putInt(228, 16 << 20)
                .putInt(252, 1);
        CRC32C crc = new CRC32C();
        crc.update(file.duplicate().limit(288));
        file.putInt(288, (int) crc.getValue());
        Files.createDirectories(data.resolve("global"));
        Files.write(data.resolve("global/pg_control"), file.array());
    }

    /** Writes a segment with one record. If the segment before it is there, that one is ended first, as the server would. */
    public static void segment(Path data, int timeline, long number) throws IOException {
        ByteBuffer page = ByteBuffer.allocate(PAGE).order(ByteOrder.LITTLE_ENDIAN);
        page.putShort(0, (short) 0xD116)
                .putShort(2, (short) 2)
                .putInt(4, timeline)
                .putLong(8, number << 24);
        page.putLong(24, Backups.SYSTEM.value()).putInt(32, 16 << 20).putInt(36, PAGE);
        record(page, FIRST_RECORD, NOOP, (number - 1 << 24) + SECOND_RECORD);
        Path before = wal(data, timeline, number - 1);
        if (Files.exists(before)) {
            ByteBuffer ended = ByteBuffer.wrap(Files.readAllBytes(before)).order(ByteOrder.LITTLE_ENDIAN);
            record(ended, SECOND_RECORD, SWITCH, (number - 1 << 24) + FIRST_RECORD);
            Files.write(before, ended.array());
        }
        ByteBuffer whole = ByteBuffer.allocate(16 << 20).put(page.array());
        Files.write(wal(data, timeline, number), whole.array());
    }

    /** Writes a record of the resource manager XLOG that has nothing but its header. */
    private static void record(ByteBuffer page, int at, int info, long previous) {
        page.putInt(at, RECORD_BYTES).putLong(at + 8, previous).put(at + 16, (byte) info);
        CRC32C crc = new CRC32C();
        crc.update(page.slice(at, RECORD_BYTES - Integer.BYTES));
        page.putInt(at + RECORD_BYTES - Integer.BYTES, (int) crc.getValue());
    }

    /** Returns the request to restore everything into this directory, for a server that takes the origin's place. */
    public static RestoreRequest sameCluster(Path data, Map<Path, Path> locations) {
        return Requests.of(
                data,
                new RecoveryTarget.Latest(),
                RecoveryGoal.Inclusion.INCLUSIVE,
                Destination.Action.PROMOTE,
                Destination.Lineage.SAME_CLUSTER,
                null,
                null,
                null,
                null,
                locations,
                KeyChoice.ORIGINS);
    }

    public static Path wal(Path data, int timeline, long number) {
        return data.resolve("pg_wal").resolve(Wal.segment(timeline, number).toString());
    }
}
