package io.tidemark.pipeline.keys.kmip;

import static io.tidemark.pipeline.keys.server.ServerSettings.notForPgTde;

import io.tidemark.crypto.keyset.RecipientKind;
import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.kmip.client.KmipHost;
import io.tidemark.pipeline.base.config.SecretReference;
import io.tidemark.pipeline.keys.provider.KeySource;
import io.tidemark.pipeline.keys.server.ServerResources;
import io.tidemark.pipeline.keys.server.ServerSettings;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keys on a KMIP server.
 *
 * @param hosts at least one, and none twice
 * @param certificate absolute path of the client's certificate
 * @param key absolute path of its private key; null if the certificate's file contains the key. The file with the key must
 *     be private
 * @param password of the private key; null if the key is not encrypted
 * @param trust absolute path of the certificates that may have signed the server's
 * @param serverName the name that the server's certificate must have; null for the name of the host
 * @param ciphers names as IANA lists them; empty for Java's defaults
 * @param waits the time limits
 * @param dataDirectory of the PostgreSQL server that the private key belongs to; null if the key belongs to Tidemark
 * @param ofPgTde whether these settings come from pg_tde's own files, and not from {@code keys.provider}
 */
public record KmipServerSettings(
        String name,
        List<KmipHost> hosts,
        Path certificate,
        @Nullable Path key,
        @Nullable SecretReference password,
        Path trust,
        @Nullable String serverName,
        List<String> ciphers,
        Waits waits,
        @Nullable Path dataDirectory,
        boolean ofPgTde)
        implements ServerSettings {
    /** pg_tde cuts longer names of keys. */
    public static final int PG_TDE_NAME_BYTES = 250;

    public KmipServerSettings {
        hosts = List.copyOf(hosts);
        ciphers = List.copyOf(ciphers);
    }

    public KmipServerSettings(
            String name,
            List<KmipHost> hosts,
            Path certificate,
            @Nullable Path key,
            @Nullable SecretReference password,
            Path trust,
            @Nullable String serverName,
            List<String> ciphers,
            Waits waits) {
        this(name, hosts, certificate, key, password, trust, serverName, ciphers, waits, null, /* ofPgTde= */ false);
    }

    @Override
    public String place() {
        return "at the KMIP server " + hosts.get(0);
    }

    @Override
    public KeySource open(ServerResources resources) {
        KmipKeyProvider server = new KmipKeyProvider(
                this,
                KmipClients.of(resources),
                resources.timers().get(),
                resources.random(),
                resources.events().get());
        return new KeySource(RecipientKind.KMIP, server, server, server, server);
    }

    @Override
    public KmipService examined(ServerResources resources) {
        return new KmipService(this, KmipClients.of(resources), resources.files());
    }

    @Override
    public ProviderFile.Options forPgTde(String keyName) {
        if (hosts.size() > 1) {
            throw notForPgTde(
                    this,
                    "it has " + hosts.size() + " hosts",
                    "pg_tde supports only one host: name a provider in keys.provider that has one");
        }
        if (password != null) {
            throw notForPgTde(this, "its private key is encrypted", "pg_tde reads private keys without a password");
        }
        if (keyName.getBytes(StandardCharsets.UTF_8).length > PG_TDE_NAME_BYTES) {
            throw notForPgTde(
                    this,
                    "the key's name is longer than " + PG_TDE_NAME_BYTES + " bytes",
                    "pg_tde truncates the name there, and then finds no key");
        }
        return new ProviderFile.KmipOptions(
                hosts.get(0).name(),
                hosts.get(0).port(),
                certificate.toString(),
                (key == null ? certificate : key).toString(),
                trust.toString());
    }

    public KmipServerSettings withHosts(List<KmipHost> others) {
        return new KmipServerSettings(
                name, others, certificate, key, password, trust, serverName, ciphers, waits, dataDirectory, ofPgTde);
    }

    /** @param whole limit for one operation, with all hosts and repetitions */
    public record Waits(Duration connect, Duration request, Duration whole) {}
}
