package io.tidemark.pipeline.keys.tde;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.pipeline.keys.ProviderCertificates;
import io.tidemark.pipeline.keys.tde.TdeFiles.Scope;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import reactor.core.publisher.Flux;

/** Finds the certificates that a server's pg_tde needs at its next start: those of the providers that its key files name. */
public record TdeCertificates(TdeSource source, ProviderCertificates certificates) {
    /** @param provider its name in pg_tde; for that of one database, its OID, a slash and the name */
    public record OfProvider(String provider, List<ProviderCertificates.Found> certificates) {}

    /** Emits each provider that is in use, also one without certificates. Fails if the key files cannot be read. */
    public Flux<OfProvider> all() {
        return source.read(Scope.WAL)
                .flatMapIterable(files -> inUse(files.inUse()).entrySet())
                .transform(inTurn(
                        provider -> certificates
                                .of(provider.getValue())
                                .collectList()
                                .map(found -> new OfProvider(provider.getKey(), found)),
                        1));
    }

    private static Map<String, ProviderFile.Provider> inUse(TdeFiles files) {
        Map<String, ProviderFile.Provider> providers = new TreeMap<>();
        for (PrincipalKeyHeader header : files.headers().values()) {
            long owner = TdeFiles.providerOwner(header.info());
            String prefix = owner == PrincipalKeyHeader.Info.SERVER ? "" : owner + "/";
            files.provider(header.info()).ifPresent(provider -> providers.put(prefix + provider.name(), provider));
        }
        return providers;
    }
}
