package io.tidemark.it.cluster;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;

/** Damages files as a faulty disk would. */
public final class Damage {
    private Damage() {}

    public static void flipByte(Path file, long offset) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer one = ByteBuffer.allocate(1);
            channel.read(one, offset);
            byte flipped = (byte) ~one.get(0);
            channel.write(ByteBuffer.wrap(new byte[] {flipped}), offset);
        }
    }

    /** Writes a long record, and damages it in a page that the server does not write again. */
    public static void walRecord(Connection session, Path data) throws IOException, SQLException {
        Cluster.execute(session, "SELECT pg_create_restore_point('segment ends'), pg_switch_wal()");
        Cluster.execute(session, "SELECT pg_logical_emit_message(true, 'filler', repeat('x', 100000))");
        flipByte(
                data.resolve("pg_wal").resolve(Cluster.text(session, "SELECT pg_walfile_name(pg_current_wal_lsn())")),
                60_000);
    }
}
