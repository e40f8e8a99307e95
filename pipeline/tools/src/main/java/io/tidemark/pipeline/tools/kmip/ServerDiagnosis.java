package io.tidemark.pipeline.tools.kmip;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.kmip.KmipException;
import io.tidemark.kmip.client.HostReport;
import io.tidemark.kmip.client.KmipHost;
import io.tidemark.kmip.message.ProtocolVersion;
import io.tidemark.kmip.message.operation.Query;
import io.tidemark.kmip.tls.CertificateFacts;
import io.tidemark.pipeline.keys.kmip.KmipService;
import java.util.List;
import org.jspecify.annotations.Nullable;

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
     * @param hint what to do about the failure; empty if there is none
     */
    public record Host(
            KmipHost host,
            @Nullable CertificateFacts ours,
            @Nullable Found found,
            @Nullable KmipException failure,
            String hint) {}

    /** @param version the version in which requests are sent */
    public record Found(HostReport report, ProtocolVersion version, Query.Answer answer) {}

    /** Fails only if our own files cannot be used. */
    public Host ask(KmipHost host) {
        CertificateFacts ours = awaitOptional(service.ours()).orElse(null);
        try {
            var seen = await(service.look(host, QUESTION));
            return new Host(host, ours, new Found(seen.report(), seen.version(), seen.answer()), null, "");
        } catch (KmipException failure) {
            return new Host(host, ours, null, failure, service.hint(failure));
        }
    }
}
