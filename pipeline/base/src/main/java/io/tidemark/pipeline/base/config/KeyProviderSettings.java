package io.tidemark.pipeline.base.config;

import io.tidemark.kmip.client.KmipHost;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One key provider: {@code keys.provider.<name>}. */
public sealed interface KeyProviderSettings {
    String name();

    KeyProviderKind kind();

    /** Returns where its keys are, as the end of a sentence: {@code in the key ring /etc/ring}. */
    String place();

    /**
     * Keys in a file: Tidemark's own key file, or a key ring of pg_tde.
     *
     * @param file absolute; read it with {@link PrivateFile}, which refuses a file that others can read
     */
    record FromFile(String name, Path file) implements KeyProviderSettings {
        @Override
        public KeyProviderKind kind() {
            return KeyProviderKind.FILE;
        }

        @Override
        public String place() {
            return "in the key ring " + file;
        }
    }

    /**
     * Keys in a KV store of Vault.
     *
     * @param address scheme, host and perhaps a port; http only for the local host
     * @param mount without slashes at its ends
     * @param tokenFile absolute; read it with {@link PrivateFile}
     * @param namespace null for none
     * @param trust absolute path of certificates in PEM; null for the certificates that Java trusts
     * @param dataDirectory of the PostgreSQL server that the token file belongs to; null if the file belongs to Tidemark
     * @param nodes the addresses to which the server may redirect
     */
    record InVault(
            String name,
            URI address,
            String mount,
            Path tokenFile,
            @Nullable String namespace,
            @Nullable Path trust,
            @Nullable Path dataDirectory,
            List<URI> nodes)
            implements KeyProviderSettings {
        public InVault(
                String name,
                URI address,
                String mount,
                Path tokenFile,
                @Nullable String namespace,
                @Nullable Path trust) {
            this(name, address, mount, tokenFile, namespace, trust, null, List.of());
        }

        @Override
        public KeyProviderKind kind() {
            return KeyProviderKind.VAULT;
        }

        @Override
        public String place() {
            return "in Vault at " + address + ", mount " + mount;
        }
    }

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
    record InKmip(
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
            implements KeyProviderSettings {
        public InKmip {
            hosts = List.copyOf(hosts);
            ciphers = List.copyOf(ciphers);
        }

        public InKmip(
                String name,
                List<KmipHost> hosts,
                Path certificate,
                @Nullable Path key,
                @Nullable SecretReference password,
                Path trust,
                @Nullable String serverName,
                List<String> ciphers,
                Waits waits) {
            this(
                    name,
                    hosts,
                    certificate,
                    key,
                    password,
                    trust,
                    serverName,
                    ciphers,
                    waits,
                    null,
                    /* ofPgTde= */ false);
        }

        @Override
        public KeyProviderKind kind() {
            return KeyProviderKind.KMIP;
        }

        @Override
        public String place() {
            return "at the KMIP server " + hosts.get(0);
        }

        public InKmip withHosts(List<KmipHost> others) {
            return new InKmip(
                    name,
                    others,
                    certificate,
                    key,
                    password,
                    trust,
                    serverName,
                    ciphers,
                    waits,
                    dataDirectory,
                    ofPgTde);
        }

        /** @param whole limit for one operation, with all hosts and repetitions */
        public record Waits(Duration connect, Duration request, Duration whole) {}
    }
}
