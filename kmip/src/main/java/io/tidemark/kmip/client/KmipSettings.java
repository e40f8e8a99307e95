package io.tidemark.kmip.client;

import io.tidemark.kmip.ttlv.TtlvLimits;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;

/**
 * The hosts of a key service and the time limits for them. The limit for a TLS handshake is in {@link
 * io.tidemark.kmip.tls.TlsOptions}.
 *
 * @param hosts all of the same key service, the preferred one first
 * @param connectTimeout for the TCP connection to each address of a host
 * @param requestTimeout from the sending of a request to the end of its answer
 * @param deadline for a whole operation with all repetitions. {@link KmipClient#within} sets an earlier one
 * @param limits for every answer
 */
public record KmipSettings(
        List<KmipHost> hosts,
        Duration connectTimeout,
        Duration requestTimeout,
        Duration deadline,
        PoolSettings pool,
        TtlvLimits limits) {
    private static final int MOST_HOSTS = 16;
    private static final Duration LONGEST = Duration.ofDays(1);

    /** @throws IllegalArgumentException if there is no host, a host is named twice, or a time is not positive */
    public KmipSettings {
        hosts = List.copyOf(hosts);
        if (hosts.isEmpty() || hosts.size() > MOST_HOSTS) {
            throw new IllegalArgumentException("1 to " + MOST_HOSTS + " hosts, not " + hosts.size());
        }
        if (new HashSet<>(hosts).size() < hosts.size()) {
            throw new IllegalArgumentException("a host is named twice: " + hosts);
        }
        requirePositive("connect timeout", connectTimeout);
        requirePositive("request timeout", requestTimeout);
        requirePositive("deadline", deadline);
    }

    /** Returns settings with 5 s to connect, 30 s for a request and 60 s in total, and with the standard pool and limits. */
    public static KmipSettings of(List<KmipHost> hosts) {
        return new KmipSettings(
                hosts,
                Duration.ofSeconds(5),
                Duration.ofSeconds(30),
                Duration.ofSeconds(60),
                PoolSettings.STANDARD,
                TtlvLimits.STANDARD);
    }

    public KmipSettings withHosts(List<KmipHost> others) {
        return new KmipSettings(others, connectTimeout, requestTimeout, deadline, pool, limits);
    }

    public KmipSettings withConnectTimeout(Duration timeout) {
        return new KmipSettings(hosts, timeout, requestTimeout, deadline, pool, limits);
    }

    public KmipSettings withRequestTimeout(Duration timeout) {
        return new KmipSettings(hosts, connectTimeout, timeout, deadline, pool, limits);
    }

    public KmipSettings withDeadline(Duration total) {
        return new KmipSettings(hosts, connectTimeout, requestTimeout, total, pool, limits);
    }

    public KmipSettings withPool(PoolSettings other) {
        return new KmipSettings(hosts, connectTimeout, requestTimeout, deadline, other, limits);
    }

    static void requirePositive(String what, Duration time) {
        if (time.isNegative() || time.isZero() || time.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException("a " + what + " of " + time);
        }
    }
}
