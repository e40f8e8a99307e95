package io.tidemark.pipeline.keys;

import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.kmip.KmipException;
import io.tidemark.kmip.tls.CertificateFacts;
import io.tidemark.kmip.tls.TlsFiles;
import io.tidemark.kmip.tls.TrustAnchors;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.keys.kmip.KmipServerSettings;
import io.tidemark.pipeline.keys.server.ExaminedServer;
import io.tidemark.pipeline.keys.server.ServerSettings;
import io.tidemark.pipeline.keys.vault.VaultSettings;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Finds the certificates on which one of pg_tde's own key providers depends. A running server has its keys in memory, so nobody
 * notices an expired certificate before the next start, which then fails.
 */
public final class ProviderCertificates {
    private final TdeProviders providers;
    private final Set<String> replaced;
    private final KeyServers servers;
    private final Scheduler files;

    /** What a certificate is for. {@link #toString} returns the words in reports and metrics. */
    public enum Role {
        CLIENT("client certificate"),
        AUTHORITY("authority"),
        SERVER("server certificate");

        private final String words;

        Role(String words) {
            this.words = words;
        }

        @Override
        public String toString() {
            return words;
        }
    }

    /**
     * The certificate that decides how long a provider works in one role.
     *
     * @param place a file, or the address of the server
     * @param facts null if the file cannot be read; then {@code problem} says why
     */
    public record Found(
            Role role,
            String place,
            @Nullable CertificateFacts facts,
            @Nullable String problem) {}

    /** @param replaced the providers that Tidemark does not use itself. Their servers are not asked */
    public ProviderCertificates(TdeProviders providers, Set<String> replaced, KeyServers servers, Scheduler files) {
        this.providers = providers;
        this.replaced = Set.copyOf(replaced);
        this.servers = servers;
        this.files = files;
    }

    /** Emits at most one result for each role. A server that does not answer is left out. */
    public Flux<Found> of(ProviderFile.Provider provider) {
        return Flux.<Found>defer(() -> switch (provider.options().type()) {
                    case FILE -> Flux.empty();
                    case VAULT_V2 -> ofVault(providers.vault(provider, (ProviderFile.VaultOptions) provider.options()));
                    case KMIP -> ofKmip(providers.kmip(provider, (ProviderFile.KmipOptions) provider.options()));
                })
                // The settings cannot be used, which the attempt to fetch a key reports.
                .onErrorComplete(KeysFailed.class);
    }

    private Flux<Found> ofKmip(KmipServerSettings kmip) {
        return Mono.justOrEmpty(kmip.certificate())
                .flatMap(file -> inFile(Role.CLIENT, file, ProviderCertificates::firstToEnd))
                .concatWith(ofServer(kmip, kmip.hosts().get(0).toString(), kmip.trust()));
    }

    private Flux<Found> ofVault(VaultSettings vault) {
        return ofServer(vault, vault.address().toString(), vault.trust());
    }

    /** A provider of pg_tde has one host. */
    private Flux<Found> ofServer(ServerSettings server, String address, @Nullable Path trust) {
        Mono<List<CertificateFacts>> asked = Mono.defer(
                        () -> servers.examined(server).examinedHosts().get(0).report())
                .map(ExaminedServer.Report::serverCertificates);
        return (replaced.contains(server.name()) ? Mono.<List<CertificateFacts>>empty() : asked.onErrorComplete())
                .defaultIfEmpty(List.of())
                .flatMapMany(chain -> Mono.justOrEmpty(trust)
                        .flatMap(file -> inFile(Role.AUTHORITY, file, trusted -> authority(trusted, chain)))
                        .concatWith(
                                chain.isEmpty()
                                        ? Mono.empty()
                                        : Mono.just(new Found(Role.SERVER, address, firstToEnd(chain), null))));
    }

    private Mono<Found> inFile(Role role, Path file, Function<List<CertificateFacts>, CertificateFacts> deciding) {
        return Mono.fromCallable(
                        () -> TrustAnchors.read(file, TlsFiles.Password.NONE).facts())
                .subscribeOn(files)
                .map(all -> new Found(role, file.toString(), deciding.apply(all), null))
                .onErrorResume(
                        KmipException.class,
                        why -> Mono.just(new Found(role, file.toString(), null, String.valueOf(why.getMessage()))));
    }

    private static CertificateFacts firstToEnd(List<CertificateFacts> chain) {
        return Collections.min(chain, Comparator.comparing(CertificateFacts::notAfter));
    }

    /**
     * A file may have many authorities, also expired ones beside their successors. The last one to expire counts, among those that
     * have issued the server's chain if these are known.
     */
    static CertificateFacts authority(List<CertificateFacts> trusted, List<CertificateFacts> chain) {
        List<CertificateFacts> issuers = trusted.stream()
                .filter(one -> chain.stream().anyMatch(issued -> issued.issuer().equals(one.subject())))
                .toList();
        return Collections.max(issuers.isEmpty() ? trusted : issuers, Comparator.comparing(CertificateFacts::notAfter));
    }
}
