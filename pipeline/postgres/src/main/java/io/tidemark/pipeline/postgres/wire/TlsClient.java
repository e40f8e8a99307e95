package io.tidemark.pipeline.postgres.wire;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.tidemark.kmip.KmipException.FilesUnusable;
import io.tidemark.kmip.tls.ClientIdentity;
import io.tidemark.kmip.tls.TlsFiles;
import io.tidemark.kmip.tls.TrustAnchors;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.postgres.conninfo.HostAddress;
import io.tidemark.pipeline.postgres.conninfo.SslMode;
import io.tidemark.pipeline.postgres.conninfo.TlsSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;

/** The client's side of TLS with one host, as implemented by the JDK. */
public final class TlsClient {
    /** PostgreSQL 17 expects this name if TLS begins at once. */
    private static final String APPLICATION_PROTOCOL = "postgresql";

    private static final int OPEN_TO_OTHERS = 0077;
    private static final int OPEN_BUT_READABLE_BY_GROUP = 0037;

    private final TlsSettings settings;
    private final SslContext context;
    private final HostAddress host;
    private final Duration timeout;
    private final Executor tasks;

    private TlsClient(TlsSettings settings, SslContext context, HostAddress host, Duration timeout, Executor tasks) {
        this.settings = settings;
        this.context = context;
        this.host = host;
        this.timeout = timeout;
        this.tasks = tasks;
    }

    /**
     * Reads the files that the settings name. Blocks.
     *
     * @param tasks checks certificates and agrees on keys
     * @throws UsageError if a file cannot be used
     */
    public static TlsClient of(TlsSettings settings, HostAddress host, Duration timeout, Scheduler tasks) {
        SslContextBuilder builder = SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .protocols(settings.protocols().toArray(String[]::new))
                // With "HTTPS", Java checks the host's name in the certificate. Null switches that off.
                .endpointIdentificationAlgorithm(settings.mode() == SslMode.VERIFY_FULL ? "HTTPS" : null);
        try {
            trust(builder, settings);
            identify(builder, settings);
            return new TlsClient(settings, builder.build(), host, timeout, task -> tasks.schedule(task));
        } catch (FilesUnusable e) {
            throw new UsageError(
                    "for TLS with " + host + ", " + e.host() + " cannot be used: " + e.found(), hint(e), e);
        } catch (IOException | IllegalArgumentException e) {
            throw new UsageError("the certificates for TLS with " + host + " cannot be used: " + e.getMessage(), e);
        }
    }

    private static void trust(SslContextBuilder builder, TlsSettings settings) throws IOException {
        if (settings.mode() == SslMode.REQUIRE || settings.mode() == SslMode.PREFER) {
            builder.trustManager(InsecureTrustManagerFactory.INSTANCE);
        } else if (settings.roots() != null) {
            builder.trustManager(
                    TrustAnchors.read(settings.roots(), TlsFiles.Password.NONE).certificates());
        }
    }

    private static String hint(FilesUnusable failure) {
        return failure.found().contains("password")
                ? "libpq's sslpassword=… decrypts an encrypted key: it belongs in a service file (~/.pg_service.conf), which"
                        + " service=NAME in the connection string names; or name a key that is not encrypted: openssl pkey -in "
                        + failure.host() + " -out FILE"
                : failure.hint();
    }

    private static void identify(SslContextBuilder builder, TlsSettings settings) throws IOException {
        Path certificate = settings.certificate();
        if (certificate == null) {
            return;
        }
        Path key = settings.key();
        if (key == null) {
            throw new IllegalArgumentException(
                    "there is a client certificate, " + certificate + ", but no key: sslkey=FILE");
        }
        if (Files.getAttribute(key, "unix:mode") instanceof Integer mode
                && (mode & (isRoots(key) ? OPEN_BUT_READABLE_BY_GROUP : OPEN_TO_OTHERS)) != 0) {
            throw new IllegalArgumentException(
                    "the private key " + key + " is open to others: chmod u=rw,go= " + ShellWord.of(key));
        }
        ClientIdentity identity = ClientIdentity.read(certificate, key, settings.keyPassword());
        builder.keyManager(identity.key(), identity.chain());
    }

    private static boolean isRoots(Path file) throws IOException {
        return Integer.valueOf(0).equals(Files.getAttribute(file, "unix:uid"));
    }

    boolean beginsAtOnce() {
        return settings.negotiation() == TlsSettings.Negotiation.DIRECT;
    }

    /** Whether a connection on this host may continue if the server has no TLS. */
    boolean isPreferredOnly() {
        return settings.mode() == SslMode.PREFER;
    }

    SslHandler handler(ByteBufAllocator allocator) {
        SslHandler handler = context.newHandler(allocator, host.host(), host.port(), tasks);
        SSLParameters parameters = handler.engine().getSSLParameters();
        SNIHostName name = settings.serverName() == TlsSettings.ServerName.SENT ? serverName(host.host()) : null;
        parameters.setServerNames(name == null ? List.of() : List.of(name));
        if (beginsAtOnce()) {
            parameters.setApplicationProtocols(new String[] {APPLICATION_PROTOCOL});
        }
        handler.engine().setSSLParameters(parameters);
        handler.setHandshakeTimeoutMillis(timeout.toMillis());
        return handler;
    }

    /** IP addresses are not sent, because the standard only allows names. */
    private static @Nullable SNIHostName serverName(String host) {
        boolean address = host.indexOf(':') >= 0 || host.chars().allMatch(c -> c == '.' || c >= '0' && c <= '9');
        try {
            return address ? null : new SNIHostName(host);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /** Returns why the handshake failed, in words. */
    PostgresFailed failure(String where, Throwable cause) {
        String said = deepest(cause);
        String attempted = "no TLS with " + where + " (sslmode=" + settings.mode() + "): ";
        if (said.contains("No name matching") || said.contains("subject alternative")) {
            return new PostgresFailed(
                    attempted + "the certificate is for another name: " + said,
                    "connect by the name that the certificate has; hostaddr= says where that is",
                    cause);
        }
        if (said.contains("certification path") || said.contains("trust anchor") || said.contains("signature check")) {
            return new PostgresFailed(
                    attempted + "the certificate was not issued by a trusted authority ("
                            + (settings.roots() == null ? "the system's authorities" : settings.roots()) + "): " + said,
                    "name the file of the authority that issued it: sslrootcert=FILE",
                    cause);
        }
        return new PostgresFailed(attempted + said, cause);
    }

    private static String deepest(Throwable cause) {
        Throwable root = cause;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        String said = root.getMessage();
        return said == null ? root instanceof SSLException ? "the handshake failed" : root.toString() : said;
    }

    Security.Protection protection() {
        return settings.mode() == SslMode.REQUIRE || settings.mode() == SslMode.PREFER
                ? Security.Protection.UNVERIFIED_TLS
                : Security.Protection.VERIFIED_TLS;
    }
}
