package io.tidemark.sinks.azure;

import com.azure.core.http.HttpHeaderName;
import com.azure.core.http.HttpRequest;
import com.azure.storage.common.StorageSharedKeyCredential;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.cloud.CloudSettings;
import io.tidemark.sinks.cloud.CloudTools;
import io.tidemark.sinks.cloud.Http;
import io.tidemark.sinks.cloud.Renewed;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import reactor.core.publisher.Mono;

/**
 * Proves to Azure who sends a request. Only the configured way is tried: no chain of credentials asks a service that the user has not named.
 *
 * <p>Source: "Authorize with Shared Key".
 */
final class AzureLogin {
    /** A key or signature is read again after half of this time, and after the service has refused it. */
    private static final Duration SECRET_LIFE = Duration.ofSeconds(20);

    private final CloudSettings settings;
    private final Renewed credential;

    AzureLogin(CloudSettings settings, CloudTools tools, Http storage) {
        this.settings = settings;
        // The setting trust is for the store alone.
        Supplier<Http> http = () -> tools.trusted().isEmpty() ? storage : tools.http(List.of());
        Mono<Renewed.Credential> source = switch (settings.login()) {
            case ACCOUNT_KEY ->
                Mono.fromSupplier(
                        () -> new Renewed.Credential(key(tools.secret().get().strip()), SECRET_LIFE));
            case SAS ->
                Mono.fromSupplier(() ->
                        new Renewed.Credential(signature(tools.secret().get().strip()), SECRET_LIFE));
            case WORKLOAD, SERVICE_PRINCIPAL -> Mono.defer(() -> new AzureToken(settings, tools, http.get()).fetch());
            case METADATA -> Mono.defer(() -> new AzureToken(settings, tools, tools.forMetadata()).fetch());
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
}
