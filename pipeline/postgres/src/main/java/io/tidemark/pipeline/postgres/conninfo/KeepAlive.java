package io.tidemark.pipeline.postgres.conninfo;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * How a TCP connection notices that its peer is gone; null stands for the system's own value. Without Netty's native library,
 * only {@code probes} has an effect. Source: PostgreSQL 17, libpq, keepalives and the parameters below it.
 *
 * @param userTimeout how long data may stay unacknowledged before the connection ends
 */
public record KeepAlive(
        Probes probes,
        @Nullable Duration idle,
        @Nullable Duration interval,
        @Nullable Integer count,
        @Nullable Duration userTimeout) {

    public static final KeepAlive SYSTEM = new KeepAlive(Probes.ON, null, null, null, null);

    /** Whether the system sends probes to a silent peer. */
    public enum Probes {
        ON,
        OFF
    }
}
