package io.tidemark.sinks.google;

import com.google.api.client.http.HttpResponseException;
import com.google.api.client.http.HttpTransport;
import com.google.api.client.http.javanet.NetHttpTransport;
import com.google.auth.Retryable;
import com.google.auth.oauth2.AccessToken;
import com.google.auth.oauth2.ExternalAccountCredentials;
import com.google.auth.oauth2.GoogleCredentials;
import com.google.auth.oauth2.ServiceAccountCredentials;
import com.google.gson.JsonParser;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.cloud.CloudSettings;
import io.tidemark.sinks.cloud.CloudTools;
import io.tidemark.sinks.cloud.Http;
import io.tidemark.sinks.cloud.Renewed;
import io.tidemark.sinks.cloud.TokenService;
import io.tidemark.sinks.proxy.HttpProxy;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Fetches access tokens for Google Cloud Storage. Only the configured way is tried: no chain of credentials asks a service that the user
 * has not named. Sources: Google's AIP-4112 (service account keys), AIP-4115 (metadata server) and AIP-4117 (external accounts).
 */
final class GoogleLogin {
    private static final List<String> SCOPES = List.of("https://www.googleapis.com/auth/cloud-platform");

    private GoogleLogin() {}

    /** Returns null if requests need no token. */
    static @Nullable Renewed tokens(CloudSettings settings, CloudTools tools) {
        return switch (settings.login()) {
            case NONE -> null;
            case METADATA -> {
                Http http = tools.forMetadata();
                yield new Renewed(Mono.defer(() -> ofMetadataServer(tools, http)), tools.clock());
            }
            case CREDENTIALS_FILE ->
                new Renewed(Mono.fromSupplier(() -> ofFile(tools)).subscribeOn(tools.files()), tools.clock());
            case ACCOUNT_KEY, SAS, WORKLOAD ->
                throw new IllegalArgumentException("Google has no login " + settings.login());
        };
    }

    private static Mono<Renewed.Credential> ofMetadataServer(CloudTools tools, Http http) {
        String host = tools.environment().getOrDefault("GCE_METADATA_HOST", "metadata.google.internal");
        if (!host.matches("[A-Za-z0-9.-]+(:[0-9]{1,5})?")) {
            throw new AccessRefused("GCE_METADATA_HOST is not of the form host[:port]", null);
        }
        return TokenService.ask(
                http,
                HttpRequest.newBuilder(URI.create(
                                "http://" + host + "/computeMetadata/v1/instance/service-accounts/default/token"))
                        .header("Metadata-Flavor", "Google"),
                "attach a service account to this machine, or switch on Workload Identity Federation for the node pool");
    }

    /** Reads the file anew, and blocks until Google's library has exchanged it for a token. */
    private static Renewed.Credential ofFile(CloudTools tools) {
        GoogleCredentials credentials = parsed(tools.secret().get(), transport(tools.proxy()));
        try {
            AccessToken token = credentials.refreshAccessToken();
            Duration life = token.getExpirationTime() == null
                    ? Duration.ofMinutes(10)
                    : Duration.ofMillis(
                            token.getExpirationTime().getTime() - tools.clock().millis());
            return new Renewed.Credential(token.getTokenValue(), life);
        } catch (IOException | RuntimeException e) {
            String said = "no access token for gcs.credentials: " + Http.printable(String.valueOf(e.getMessage()))
                    + (tools.proxy() == null ? "" : " (" + tools.proxy() + " is configured)");
            throw passes(e)
                    ? new StoreUnavailable(said, e)
                    : new AccessRefused(
                            said
                                    + "\nHINT: is the key or the identity provider still enabled, and is this host's clock right?",
                            e);
        }
    }

    /** Token services use TLS. A request without TLS goes to the credential endpoint of this machine or pod, and so never to the proxy. */
    private static HttpTransport transport(@Nullable HttpProxy proxy) {
        return proxy == null
                ? new NetHttpTransport()
                : new NetHttpTransport.Builder()
                        .setConnectionFactory(url -> url.getProtocol().equals("https")
                                ? proxy.open(URI.create(url.toString()))
                                : (HttpURLConnection) url.openConnection(Proxy.NO_PROXY))
                        .build();
    }

    private static boolean passes(Throwable error) {
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            if (cause instanceof HttpResponseException answer) {
                return answer.getStatusCode() >= 500 || answer.getStatusCode() == 429;
            }
            if (cause instanceof SocketException
                    || cause instanceof SocketTimeoutException
                    || cause instanceof UnknownHostException
                    || cause instanceof Retryable said && said.isRetryable()) {
                return true;
            }
        }
        return false;
    }

    /** The errors of the parsers are not passed on, because they may quote the private key. */
    @SuppressWarnings("UnusedException")
    private static GoogleCredentials parsed(String json, HttpTransport transport) {
        try (InputStream in = new ByteArrayInputStream(json.getBytes(StandardCharsets.UTF_8))) {
            return switch (JsonParser.parseString(json)
                    .getAsJsonObject()
                    .get("type")
                    .getAsString()) {
                case "service_account" ->
                    ServiceAccountCredentials.fromStream(in, () -> transport)
                            .createScoped(SCOPES)
                            .createWithCustomRetryStrategy(false);
                case "external_account" ->
                    ExternalAccountCredentials.fromStream(in, () -> transport).createScoped(SCOPES);
                default -> throw new IOException("another type");
            };
        } catch (IOException | RuntimeException e) {
            throw new AccessRefused(
                    "gcs.credentials is not a complete Google credentials file of type service_account or external_account; nothing was sent"
                            + "\nHINT: make one with gcloud iam service-accounts keys create, or gcloud iam workload-identity-pools create-cred-config",
                    null);
        }
    }
}
