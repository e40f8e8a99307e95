package io.tidemark.sinks.azure;

import com.azure.core.credential.TokenCredential;
import com.azure.core.credential.TokenRequestContext;
import com.azure.core.http.HttpClient;
import com.azure.core.http.HttpPipelineBuilder;
import com.azure.core.http.HttpRequest;
import com.azure.core.http.HttpResponse;
import com.azure.core.util.ConfigurationBuilder;
import com.azure.core.util.ConfigurationSource;
import com.azure.identity.AadCredentialBuilderBase;
import com.azure.identity.AzureAuthorityHosts;
import com.azure.identity.ClientCertificateCredentialBuilder;
import com.azure.identity.ClientSecretCredentialBuilder;
import com.azure.identity.CredentialBuilderBase;
import com.azure.identity.ManagedIdentityCredentialBuilder;
import com.azure.identity.WorkloadIdentityCredentialBuilder;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.StoreException;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.cloud.CloudSettings;
import io.tidemark.sinks.cloud.CloudTools;
import io.tidemark.sinks.cloud.Http;
import io.tidemark.sinks.cloud.Renewed;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Fetches one access token with azure-identity. Its requests use our client, so they obey the configured proxy and are not repeated here. */
final class AzureToken implements HttpClient {
    private static final Duration ANSWERING = Duration.ofSeconds(20);
    private static final String METADATA_SERVICE = "http://169.254.169.254";

    private final CloudSettings settings;
    private final Map<String, String> environment;
    private final Clock clock;
    private final Http http;

    /** What to report if the library fails after its last request. Its own message may quote a token. */
    private volatile @Nullable StoreException failure;

    AzureToken(CloudSettings settings, CloudTools tools, Http http) {
        this.settings = settings;
        this.environment = tools.environment();
        this.clock = tools.clock();
        this.http = http;
    }

    /** May block. */
    Mono<Renewed.Credential> fetch() {
        return Mono.defer(() -> credential()
                        .getToken(new TokenRequestContext().addScopes("https://storage.azure.com/.default")))
                .map(token -> Renewed.Credential.until(
                        token.getToken(), token.getExpiresAt().toInstant(), clock))
                .onErrorMap(error -> Objects.requireNonNullElseGet(
                        failure,
                        () -> new AccessRefused(
                                "no access token for azure.identity: "
                                        + Http.printable(String.valueOf(error.getMessage())) + hint(),
                                null)));
    }

    private TokenCredential credential() {
        if (settings.login() == CloudSettings.Login.METADATA) {
            return here(new ManagedIdentityCredentialBuilder())
                    .clientId(settings.clientId())
                    .build();
        }
        if (settings.login() == CloudSettings.Login.WORKLOAD) {
            return ofTenant(new WorkloadIdentityCredentialBuilder())
                    .tokenFilePath(variable("AZURE_FEDERATED_TOKEN_FILE"))
                    .build();
        }
        String certificate = environment.getOrDefault("AZURE_CLIENT_CERTIFICATE_PATH", "");
        if (certificate.isEmpty()
                || !environment.getOrDefault("AZURE_CLIENT_SECRET", "").isEmpty()) {
            return ofTenant(new ClientSecretCredentialBuilder())
                    .clientSecret(variable("AZURE_CLIENT_SECRET"))
                    .build();
        }
        // The library tells PEM from PKCS#12 by the content.
        return ofTenant(new ClientCertificateCredentialBuilder())
                .pfxCertificate(certificate)
                .clientCertificatePassword(environment.get("AZURE_CLIENT_CERTIFICATE_PASSWORD"))
                .build();
    }

    /** Without discovery, the library asks no other host than the named one. */
    private <T extends AadCredentialBuilderBase<T>> T ofTenant(T builder) {
        return here(builder)
                .clientId(settings.clientId() == null ? variable("AZURE_CLIENT_ID") : settings.clientId())
                .tenantId(variable("AZURE_TENANT_ID"))
                .authorityHost(environment.getOrDefault("AZURE_AUTHORITY_HOST", AzureAuthorityHosts.AZURE_PUBLIC_CLOUD))
                .disableInstanceDiscovery();
    }

    /** With the process's variables, the library could choose another identity than the configured one. */
    private <T extends CredentialBuilderBase<T>> T here(T builder) {
        ConfigurationSource nothing = prefix -> Map.of();
        return builder.configuration(new ConfigurationBuilder(nothing, nothing, nothing).build())
                .pipeline(new HttpPipelineBuilder().httpClient(this).build());
    }

    @Override
    public Mono<HttpResponse> send(HttpRequest given) {
        // The library sees the variables of the process, but a program that embeds Tidemark may give others.
        String metadata = environment
                .getOrDefault("AZURE_POD_IDENTITY_AUTHORITY_HOST", METADATA_SERVICE)
                .replaceFirst("/$", "");
        HttpRequest request = given.copy().setUrl(given.getUrl().toString().replace(METADATA_SERVICE, metadata));
        String what = "no access token from " + request.getUrl().getAuthority() + ": ";
        return http.send(AzureTransport.converted(request).timeout(ANSWERING).build())
                .doOnError(
                        StoreException.class,
                        error -> failure =
                                error.isTransient() ? new StoreUnavailable(what + error.getMessage(), error) : error)
                .flatMap(answer -> answer.text().map(text -> {
                    failure = failureAfter(what, answer.status(), text);
                    return new AzureTransport.Received(given, answer);
                }));
    }

    private StoreException failureAfter(String what, int status, String text) {
        if (status / 100 == 2) {
            return new StoreUnavailable(what + "its answer has no token", null);
        }
        String said = what + status + " " + Http.printable(text) + hint();
        // Azure's metadata service answers 404 and 410 while it is updated.
        return status >= 500 || Set.of(404, 408, 410, 429).contains(status)
                ? new StoreUnavailable(said, null)
                : new AccessRefused(said, null);
    }

    private String hint() {
        return "\nHINT: "
                + switch (settings.login()) {
                    case METADATA ->
                        "assign a managed identity to this machine; if it has several, name one with azure.client-id";
                    case WORKLOAD ->
                        "label the pod with azure.workload.identity/use: \"true\", and give its service account a federated credential of the identity";
                    default ->
                        "set AZURE_TENANT_ID, AZURE_CLIENT_ID, and AZURE_CLIENT_SECRET or AZURE_CLIENT_CERTIFICATE_PATH; has the secret expired?";
                };
    }

    private String variable(String name) {
        String value = environment.getOrDefault(name, "");
        if (value.isEmpty()) {
            throw new IllegalStateException("the environment has no variable " + name);
        }
        return value;
    }
}
