package io.tidemark.sinks.cloud;

import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.proxy.HttpProxy;
import io.tidemark.sinks.upload.PartMemory;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;
import reactor.util.retry.Retry;

/**
 * What a connection to a cloud needs from the process.
 *
 * @param files runs what may block, and the timers
 * @param partRetry decides how a part of an upload is sent again; called once for each part
 * @param random any thread may use it
 * @param environment the variables by which a platform describes its workload identity
 * @param secret reads the key, signature or credentials that {@link CloudSettings#login} needs. It may block, and fails with {@link
 *     io.tidemark.sinks.AccessRefused}. It is called again from time to time, so that a replaced file takes effect
 * @param trusted the certificates of {@link CloudSettings#trust}; empty for those that Java trusts
 * @param shortLived says which objects are soon deleted. They get the standard class in place of a configured one, which may be billed for weeks
 * @param proxy null to connect as Java does by itself
 * @param clients gets the HTTP clients of the connection, so that the caller can close them
 */
public record CloudTools(
        PartMemory memory,
        Scheduler files,
        Supplier<Retry> partRetry,
        Clock clock,
        RandomGenerator random,
        Map<String, String> environment,
        Supplier<String> secret,
        List<X509Certificate> trusted,
        Predicate<ObjectName> shortLived,
        @Nullable HttpProxy proxy,
        HttpClients clients) {
    /** Returns the access tier or storage class for an object; null for the default of the account or bucket. */
    public @Nullable String storageClass(CloudSettings settings, ObjectName name) {
        if (settings.storageClass() == null || !shortLived.test(name)) {
            return settings.storageClass();
        }
        return settings.vendor() == CloudSettings.Vendor.AZURE ? "Hot" : "STANDARD";
    }

    /** Returns a client for the credential endpoint of a machine or pod, which never uses {@link #proxy}. */
    public Http forMetadata() {
        return clients.add(proxy == null ? new Http(List.of(), files) : Http.direct(files));
    }

    /** Returns a client that uses {@link #proxy}, and trusts these certificates, or else those that Java trusts. */
    public Http http(List<X509Certificate> authorities) {
        return clients.add(new Http(authorities, files, proxy));
    }

    /** Returns 32 random hexadecimal digits. */
    public String randomId() {
        byte[] id = new byte[16];
        random.nextBytes(id);
        return HexFormat.of().formatHex(id);
    }
}
