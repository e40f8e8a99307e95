package io.tidemark.sinks.google;

import com.google.api.client.http.HttpResponseException;
import com.google.api.client.http.HttpTransport;
import com.google.api.client.http.javanet.NetHttpTransport;
import com.google.auth.Retryable;
import com.google.auth.oauth2.AccessToken;
import com.google.auth.oauth2.ComputeEngineCredentials;
import com.google.auth.oauth2.GoogleCredentials;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.cloud.CloudSettings;
import io.tidemark.sinks.cloud.CloudTools;
import io.tidemark.sinks.cloud.Http;
import io.tidemark.sinks.cloud.Renewed;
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
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Fetches access tokens with Google's library. Only the configured way is tried: no chain of credentials asks a service that the user
 * has not named. Sources: Google's AIP-4112 (service account keys), AIP-4115 (metadata server) and AIP-4117 (external accounts).
 */
final class GoogleLogin {
    private static final List<String> SCOPES = List.of("https://www.googleapis.com/auth/cloud-platform");

    private GoogleLogin() {}

    /** Returns null if requests need no token. */
    static @Nullable Renewed tokens(CloudSettings settings, CloudTools tools) {
        return switch (settings.login()) {
            case NONE -> null;
            case METADATA, CREDENTIALS_FILE ->
                new Renewed(
                        Mono.fromSupplier(() -> settings.login() == CloudSettings.Login.METADATA
                                        ? ofMetadataServer(tools)
                                        : ofFile(tools))
                                .subscribeOn(tools.files()),
                        tools.clock());
            case ACCOUNT_KEY, SAS, WORKLOAD, SERVICE_PRINCIPAL ->
                throw new IllegalArgumentException("Google has no login " + settings.login());
        };
    }

    private static Renewed.Credential ofMetadataServer(CloudTools tools) {
        try {
            return fetched(
                    tools.clock(),
                    ComputeEngineCredentials.newBuilder()
                            .setHttpTransportFactory(() -> transport(tools))
                            .build());
        } catch (IOException | RuntimeException e) {
            throw new StoreUnavailable(
                    "no access token from the metadata server: " + Http.printable(String.valueOf(e.getMessage()))
                            + "\nHINT: attach a service account to this machine, or switch on Workload Identity Federation for the node pool",
                    e);
        }
    }

    /** Reads the file anew. */
    private static Renewed.Credential ofFile(CloudTools tools) {
        GoogleCredentials credentials = parsed(tools.secret().get(), transport(tools));
        try {
            return fetched(tools.clock(), credentials);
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

    /** Blocks. */
    private static Renewed.Credential fetched(Clock clock, GoogleCredentials credentials) throws IOException {
        AccessToken token = credentials.refreshAccessToken();
        return token.getExpirationTime() == null
                ? new Renewed.Credential(token.getTokenValue(), Duration.ofMinutes(10))
                : Renewed.Credential.until(
                        token.getTokenValue(), token.getExpirationTime().toInstant(), clock);
    }

    /** Token services use TLS. A request without TLS goes to the credential endpoint of this machine or pod, and so never to a proxy. */
    private static HttpTransport transport(CloudTools tools) {
        HttpProxy proxy = tools.proxy();
        // The library sees the variables of the process, but a program that embeds Tidemark may give others.
        String usual = ComputeEngineCredentials.getMetadataServerUrl() + "/";
        String host = tools.environment().get("GCE_METADATA_HOST");
        return new NetHttpTransport.Builder()
                .setConnectionFactory(url -> {
                    URI address = URI.create(
                            host == null ? url.toString() : url.toString().replace(usual, "http://" + host + "/"));
                    if (!address.getScheme().equals("https")) {
                        return (HttpURLConnection) address.toURL().openConnection(Proxy.NO_PROXY);
                    }
                    return proxy == null ? (HttpURLConnection) url.openConnection() : proxy.open(address);
                })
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

    /**
     * The errors of the parsers are not passed on, because they may quote the private key. Google warns of this method for files from
     * strangers, but ours is the operator's own, and nobody else may write it.
     */
    @SuppressWarnings({"UnusedException", "deprecation"})
    private static GoogleCredentials parsed(String json, HttpTransport transport) {
        try (InputStream in = new ByteArrayInputStream(json.getBytes(StandardCharsets.UTF_8))) {
            return GoogleCredentials.fromStream(in, () -> transport)
                    .createScoped(SCOPES)
                    .createWithCustomRetryStrategy(false);
        } catch (IOException | RuntimeException e) {
            throw new AccessRefused(
                    "gcs.credentials is not a complete credentials file of Google; nothing was sent"
                            + "\nHINT: make one with gcloud iam service-accounts keys create, gcloud iam workload-identity-pools create-cred-config,"
                            + " or gcloud auth application-default login",
                    null);
        }
    }
}
