package io.tidemark.sinks.azure;

import com.azure.core.http.HttpHeaderName;
import com.azure.core.http.HttpRequest;
import com.azure.storage.common.StorageSharedKeyCredential;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.cloud.CloudSettings;
import io.tidemark.sinks.cloud.CloudTools;
import io.tidemark.sinks.cloud.Http;
import io.tidemark.sinks.cloud.Renewed;
import io.tidemark.sinks.cloud.TokenService;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;

/**
 * Proves to Azure who sends a request. Only the configured way is tried: no chain of credentials asks a service that the user has not named.
 *
 * <p>Sources: "Authorize with Shared Key"; "Microsoft identity platform and the OAuth 2.0 client credentials flow", third case; "How to use
 * managed identities for Azure resources on an Azure VM to acquire an access token".
 */
final class AzureLogin {
    private static final String RESOURCE = "https://storage.azure.com/";
    private static final int MOST_TOKEN_BYTES = 1 << 20;
    /** A key or signature is read again after half of this time, and after the service has refused it. */
    private static final Duration SECRET_LIFE = Duration.ofSeconds(20);

    private static final String WORKLOAD_HINT =
            "label the pod with azure.workload.identity/use: \"true\", and give its service account a"
                    + " federated credential of the identity";

    private final CloudSettings settings;
    private final CloudTools tools;
    private final Renewed credential;

    AzureLogin(CloudSettings settings, CloudTools tools, Http storage) {
        this.settings = settings;
        this.tools = tools;
        // The setting trust is for the store alone.
        Supplier<Http> http = () -> tools.trusted().isEmpty() ? storage : tools.http(List.of());
        Mono<Renewed.Credential> source = switch (settings.login()) {
            case ACCOUNT_KEY ->
                Mono.fromSupplier(
                        () -> new Renewed.Credential(key(tools.secret().get().strip()), SECRET_LIFE));
            case SAS ->
                Mono.fromSupplier(() ->
                        new Renewed.Credential(signature(tools.secret().get().strip()), SECRET_LIFE));
            case WORKLOAD -> Mono.defer(() -> exchanged(http.get()));
            case METADATA -> Mono.defer(() -> managed(tools.forMetadata()));
            case CREDENTIALS_FILE, NONE -> throw new IllegalArgumentException("Azure has no login " + settings.login());
        };
        this.credential = new Renewed(source.subscribeOn(tools.files()), tools.clock());
    }

    /**
     * Sends a request with the proof, and once more if the service refuses the credential.
     *
     * @param request makes a request that is otherwise complete
     */
    Mono<Http.Answer> sent(Supplier<HttpRequest> request, Function<HttpRequest, Mono<Http.Answer>> sending) {
        return credential.sent(
                value -> sending.apply(signed(request.get(), value)), status -> status == 401 || status == 403);
    }

    private HttpRequest signed(HttpRequest request, String value) {
        return switch (settings.login()) {
            case ACCOUNT_KEY ->
                request.setHeader(
                        HttpHeaderName.AUTHORIZATION,
                        new StorageSharedKeyCredential(settings.account(), value)
                                .generateAuthorizationHeader(
                                        request.getUrl(),
                                        request.getHttpMethod().toString(),
                                        request.getHeaders(),
                                        /* logStringToSign= */ false));
            case SAS -> request.setUrl(request.getUrl() + (request.getUrl().getQuery() == null ? "?" : "&") + value);
            default -> request.setHeader(HttpHeaderName.AUTHORIZATION, "Bearer " + value);
        };
    }

    private static String key(String text) {
        if (!text.matches("[A-Za-z0-9+/]+={0,2}") || text.length() % 4 != 0) {
            throw new AccessRefused(
                    "azure.key is not the key of a storage account, which is one word in base64; nothing was sent"
                            + "\nHINT: of a connection string, take only what follows AccountKey=; a shared access signature belongs to azure.sas",
                    null);
        }
        return text;
    }

    private static String signature(String text) {
        String query = text.startsWith("?") ? text.substring(1) : text;
        if (!query.matches("[A-Za-z0-9&=:,;._~+/%-]+")
                || query.matches(".*%(?![0-9A-Fa-f]{2}).*")
                || !("&" + query).contains("&sig=")
                || query.contains("://")) {
            throw new AccessRefused(
                    "azure.sas is not a shared access signature, which has the form sv=...&sig=...; nothing was sent"
                            + "\nHINT: of a URL, take only what follows the question mark; the account's key belongs to azure.key",
                    null);
        }
        return query;
    }

    private Mono<Renewed.Credential> exchanged(Http http) {
        String client = settings.clientId() == null ? variable("AZURE_CLIENT_ID") : settings.clientId();
        Path file = Path.of(variable("AZURE_FEDERATED_TOKEN_FILE"));
        URI address = address(
                "AZURE_AUTHORITY_HOST",
                variable("AZURE_AUTHORITY_HOST"),
                "/" + encoded(variable("AZURE_TENANT_ID")) + "/oauth2/v2.0/token");
        if (!Http.isPrivate(address)) {
            throw new AccessRefused(
                    "AZURE_AUTHORITY_HOST must begin with https://, because it receives the pod's token", null);
        }
        try {
            if (Files.size(file) > MOST_TOKEN_BYTES) {
                throw new IOException("it has more than " + MOST_TOKEN_BYTES + " bytes");
            }
            // Kubernetes replaces the file before its token expires.
            String form = "grant_type=client_credentials&client_id=" + encoded(client) + "&scope="
                    + encoded(RESOURCE + ".default")
                    + "&client_assertion_type=" + encoded("urn:ietf:params:oauth:client-assertion-type:jwt-bearer")
                    + "&client_assertion="
                    + encoded(Files.readString(file, StandardCharsets.UTF_8).strip());
            return TokenService.ask(
                    http,
                    java.net.http.HttpRequest.newBuilder(address)
                            .header("Content-Type", "application/x-www-form-urlencoded")
                            .POST(java.net.http.HttpRequest.BodyPublishers.ofString(form)),
                    WORKLOAD_HINT);
        } catch (IOException e) {
            throw new AccessRefused(
                    "AZURE_FEDERATED_TOKEN_FILE " + file + " cannot be read: " + e + "\nHINT: " + WORKLOAD_HINT, e);
        }
    }

    private Mono<Renewed.Credential> managed(Http http) {
        String name = "AZURE_POD_IDENTITY_AUTHORITY_HOST";
        URI address = address(
                name,
                tools.environment().getOrDefault(name, "http://169.254.169.254"),
                "/metadata/identity/oauth2/token?api-version=2018-02-01&resource=" + encoded(RESOURCE)
                        + (settings.clientId() == null ? "" : "&client_id=" + encoded(settings.clientId())));
        return TokenService.ask(
                http,
                java.net.http.HttpRequest.newBuilder(address).header("Metadata", "true"),
                "assign a managed identity to this machine; if it has several, name one with azure.client-id");
    }

    private static URI address(String variable, String host, String path) {
        if (!host.matches("https?://[A-Za-z0-9.-]+(:[0-9]{1,5})?/?")) {
            throw new AccessRefused(variable + " is not an address of the form https://host[:port]", null);
        }
        return URI.create(host.replaceFirst("/$", "") + path);
    }

    private String variable(String name) {
        String value = tools.environment().getOrDefault(name, "");
        if (value.isEmpty()) {
            throw new AccessRefused(
                    "azure.identity is workload, but the environment has no variable " + name + "\nHINT: "
                            + WORKLOAD_HINT,
                    null);
        }
        return value;
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}
