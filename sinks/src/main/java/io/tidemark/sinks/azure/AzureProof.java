package io.tidemark.sinks.azure;

import com.azure.core.http.HttpMethod;
import com.azure.core.http.HttpRequest;
import io.tidemark.sinks.StoreUnsuitable;
import io.tidemark.sinks.answer.AnswerProof;
import io.tidemark.sinks.answer.UnprovenAnswer;
import io.tidemark.sinks.cloud.Http;
import java.util.Arrays;
import java.util.regex.Pattern;
import reactor.core.publisher.Mono;

/**
 * Fails each request whose answer claims success but does not prove it. The SDK looks only at the status, and reads any XML as a listing.
 *
 * <p>Source: Azure Blob Storage REST API; docs/internals/answers.md.
 */
final class AzureProof {
    private static final String REQUEST_ID = "x-ms-request-id";
    private static final Pattern BLOBS = Pattern.compile("<Blobs[\\s/>]");
    /** The last page has an empty marker. */
    private static final Pattern MARKER = Pattern.compile("<NextMarker[\\s/>]");

    private static final Pattern END = Pattern.compile("</EnumerationResults>\\s*$");

    private AzureProof() {}

    static boolean isDownload(HttpRequest request) {
        return request.getHttpMethod() == HttpMethod.GET && request.getUrl().getQuery() == null;
    }

    /** Returns the answer, or fails with {@link UnprovenAnswer}. Errors pass, because {@link AzureFailure} judges them by their code. */
    static Mono<Http.Answer> proven(HttpRequest request, Http.Answer answer) {
        if (answer.status() / 100 != 2) {
            return Mono.just(answer);
        }
        if (isDownload(request)) {
            return answer.provenBy(proof -> proof.hasContent().hasHeader("x-ms-blob-type"));
        }
        return answer.text()
                .doOnNext(body -> require(request, answer.proof(), body))
                .thenReturn(answer);
    }

    private static void require(HttpRequest request, AnswerProof answer, String body) {
        switch (request.getHttpMethod()) {
            case PUT -> answer.hasStatus(201).hasNoBody(body).hasHeader(asks(request, "block") ? REQUEST_ID : "ETag");
            case DELETE -> answer.hasStatus(202).hasNoBody(body).hasHeader(REQUEST_ID);
            case HEAD ->
                answer.hasStatus(200)
                        .hasHeader("x-ms-blob-type")
                        .hasHeader("Content-Length")
                        .hasHeader("Last-Modified");
            default -> {
                if (asks(request, "list")) {
                    listing(answer.hasStatus(200), body);
                } else {
                    answer.hasStatus(200).hasNoBody(body);
                }
            }
        }
    }

    private static void listing(AnswerProof answer, String body) {
        // A listing is the first request to a new repository, so a wrong endpoint shows here.
        if (answer.headers().apply(REQUEST_ID).isEmpty()) {
            throw new StoreUnsuitable(
                    "List Blobs: the answer is not from Azure Blob Storage\nHINT: is azure.endpoint right?", null);
        }
        answer.hasRoot("EnumerationResults", body);
        if (!BLOBS.matcher(body).find()
                || !MARKER.matcher(body).find()
                || !END.matcher(body).find()) {
            throw answer.lacking("is not a whole listing with Blobs and NextMarker");
        }
    }

    private static boolean asks(HttpRequest request, String component) {
        return Arrays.asList(String.valueOf(request.getUrl().getQuery()).split("&", -1))
                .contains("comp=" + component);
    }
}
