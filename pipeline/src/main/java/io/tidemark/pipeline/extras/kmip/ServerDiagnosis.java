package io.tidemark.pipeline.extras.kmip;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.kmip.KmipException;
import io.tidemark.kmip.client.HostReport;
import io.tidemark.kmip.client.KmipHost;
import io.tidemark.kmip.message.ProtocolVersion;
import io.tidemark.kmip.message.operation.Query;
import io.tidemark.kmip.tls.CertificateFacts;
import io.tidemark.pipeline.keys.kmip.KmipService;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Finds out for each host of a key service what it is and whether it can be used. */
public final class ServerDiagnosis {
    private static final Query QUESTION =
            new Query(List.of(Query.Function.OPERATIONS, Query.Function.OBJECTS, Query.Function.SERVER_INFORMATION));

    private final KmipService service;

    public ServerDiagnosis(KmipService service) {
        this.service = service;
    }

    /**
     * The result for one host.
     *
     * @param ours our certificate; null if we have none
     * @param found null if the host cannot be used
     * @param failure null if the host can be used
     */
    public record Host(
            KmipHost host,
            @Nullable CertificateFacts ours,
            @Nullable Found found,
            @Nullable KmipException failure) {}

    /** @param version the version in which requests are sent */
    public record Found(HostReport report, ProtocolVersion version, Query.Answer answer) {}

    /**
     * Asks the hosts one after the other in the order of the configuration, so that none slows down another. Fails only if our
     * own files cannot be used.
     */
    public Flux<Host> hosts() {
        return service.ours()
                .map(Optional::of)
                .defaultIfEmpty(Optional.empty())
                .flatMapMany(ours ->
                        Flux.fromIterable(service.hosts()).transform(inTurn(host -> host(host, ours.orElse(null)), 1)));
    }

    private Mono<Host> host(KmipHost host, @Nullable CertificateFacts ours) {
        return service.look(host, QUESTION)
                .map(seen -> new Host(host, ours, new Found(seen.report(), seen.version(), seen.answer()), null))
                .onErrorResume(KmipException.class, failure -> Mono.just(new Host(host, ours, null, failure)));
    }
}
