package io.tidemark.pipeline.daemon.notify;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.kmip.KmipException.FilesUnusable;
import io.tidemark.kmip.tls.TlsFiles;
import io.tidemark.kmip.tls.TrustAnchors;
import io.tidemark.pipeline.base.config.ProxySettings;
import io.tidemark.pipeline.base.config.SecretReference;
import io.tidemark.pipeline.base.failure.DeadlinePassed;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.sinks.StoreException;
import io.tidemark.sinks.cloud.Http;
import io.tidemark.sinks.proxy.HttpProxy;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpRequest;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Calls a URL that is a secret as a whole. Its errors have no part of the URL, nothing of the answer but its status, and no cause. The methods wait. */
final class SecretUrl {
    private final String setting;
    private final SecretReference place;
    private final Site site;
    private @Nullable Http http;

    SecretUrl(String setting, SecretReference place, Site site) {
        this.setting = setting;
        this.place = place;
        this.site = site;
    }

    /** Reads the URL, and sends nothing. */
    @SuppressWarnings("UnusedException")
    URI read() {
        try {
            URI url = new URI(new String(place.read(setting, site.engine().environment())).strip());
            if (url.getHost() != null
                    && url.getPort() <= 65_535
                    && ("https".equals(url.getScheme()) || "http".equals(url.getScheme()))) {
                return url;
            }
        } catch (URISyntaxException quotesTheUrl) {
            throw notAUrl();
        } catch (KeysFailed unreadable) {
            throw new UsageError(String.valueOf(unreadable.getMessage()), "it must hold the URL on one line");
        }
        throw notAUrl();
    }

    private UsageError notAUrl() {
        return new UsageError(
                place.described(setting) + " does not hold a URL of the form https://host/path",
                "write only the URL there, without quotes");
    }

    void get() {
        call(HttpRequest.Builder::GET);
    }

    void post(String json) {
        call(request ->
                request.header("Content-Type", "application/json").POST(HttpRequest.BodyPublishers.ofString(json)));
    }

    @SuppressWarnings("UnusedException")
    private void call(UnaryOperator<HttpRequest.Builder> method) {
        URI url = read();
        Http client = http();
        int status;
        try {
            HttpRequest.Builder request = method.apply(HttpRequest.newBuilder(url));
            if (url.getUserInfo() != null) {
                request.header(
                        "Authorization",
                        "Basic "
                                + Base64.getEncoder()
                                        .encodeToString(url.getUserInfo().getBytes(StandardCharsets.UTF_8)));
            }
            status = await(client.send(request.build())
                    .map(Http.Answer::status)
                    .timeout(
                            Receiver.DEADLINE,
                            Mono.error(() -> new DeadlinePassed(
                                    setting + ": no answer within " + Receiver.DEADLINE.toSeconds() + " s")),
                            site.files()));
        } catch (StoreException | IllegalArgumentException namesTheHost) {
            throw unanswered(namesTheHost, namesTheHost instanceof StoreException && client.usesProxyFor(url));
        }
        if (status / 100 != 2) {
            throw new StoreFailed(
                    setting + ": the answer has status " + status,
                    status / 100 == 3
                            ? "redirects are not followed: use the final URL"
                            : "is the URL complete, and still valid?");
        }
    }

    private StoreFailed unanswered(RuntimeException failure, boolean isThroughProxy) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateException) {
                return new StoreFailed(
                        setting + ": the server's certificate is not accepted",
                        "notify.trust names the certificates of your own authority");
            }
            if (cause instanceof UnresolvedAddressException && !isThroughProxy) {
                return new StoreFailed(
                        setting + ": the host's name is not known",
                        "is the URL right? If this host needs a proxy, set proxy.url");
            }
        }
        if (isThroughProxy) {
            return new StoreFailed(setting + ": no answer through the proxy", HttpProxy.HINT);
        }
        return new StoreFailed(
                setting + ": no connection, or no complete answer",
                "is the URL right, and does its server run? If this host needs a proxy, set proxy.url");
    }

    private synchronized Http http() {
        if (http == null) {
            ProxySettings proxy = site.configuration().proxy();
            http = new Http(
                    trusted(site.configuration().notifications().trust()),
                    site.files(),
                    proxy == null ? null : proxy.read(site.engine().environment()));
        }
        return http;
    }

    private static List<X509Certificate> trusted(@Nullable Path file) {
        try {
            return file == null
                    ? List.of()
                    : TrustAnchors.read(file, TlsFiles.Password.NONE).certificates();
        } catch (FilesUnusable e) {
            throw new UsageError("notify.trust " + file + " cannot be used: " + e.found(), e);
        }
    }
}
