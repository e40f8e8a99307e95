package io.tidemark.sinks.testing.cloud;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.StoreUnsuitable;
import io.tidemark.sinks.testing.cloud.ScriptedHttp.Call;
import io.tidemark.sinks.testing.cloud.ScriptedHttp.Reply;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Every client of a service over HTTP passes this: an answer counts only if it proves its result. Each kind of request gets answers that prove
 * nothing, and must fail. It never ends as "stored", "absent", "deleted", "corrupt" or an empty listing. All other requests get their usual
 * answers meanwhile, and these show that nothing has changed.
 */
@Tag("slow")
public abstract class AnswerContract {
    protected static final String TIME = "Sat, 26 Dec 2026 10:00:00 GMT";

    private static final String PAGE = "<html><head><title>Maintenance</title></head><body>Back soon</body></html>";

    private final ScriptedHttp server = new ScriptedHttp(this::answer);
    private final AtomicInteger replaced = new AtomicInteger();
    private volatile List<Kind> kinds = List.of();
    private volatile Map<String, Reply> instead = Map.of();

    /**
     * One kind of request.
     *
     * @param request a pattern for the method, a blank and the address. The first kind that matches gives the answer
     * @param proofs each is the name of a header of the good answer, or a pattern for a part of its body
     * @param use sends this request among others, and throws if the operation fails
     */
    public record Kind(String name, String request, Reply good, List<String> proofs, Runnable use) {}

    /** Returns all kinds of requests of a client for this address. */
    protected abstract List<Kind> kinds(URI endpoint);

    /** Returns whether a failure says nothing about the object or key. */
    protected boolean leavesItOpen(Throwable failure) {
        return failure instanceof StoreUnavailable
                || failure instanceof StoreUnsuitable
                || failure instanceof AccessRefused;
    }

    /** Returns the text by which {@link Kind#request} knows a request. */
    protected String line(Call call) {
        return call.method() + " " + call.uri() + (call.header("Range").isEmpty() ? "" : " range");
    }

    @AfterEach
    final void stopServer() {
        server.close();
    }

    @TestFactory
    public final Stream<DynamicTest> answerThatProvesNothing_failsTheRequest() {
        kinds = kinds(server.endpoint());
        List<DynamicTest> tests = new ArrayList<>();
        for (Kind kind : kinds) {
            tests.add(DynamicTest.dynamicTest(kind.name() + ": the good answer counts", () -> {
                assertThat(outcome(kind, kind.good())).as(kind.name()).isNull();
            }));
            badAnswers(kind).forEach((what, replies) -> {
                String name = kind.name() + ": " + what;
                tests.add(DynamicTest.dynamicTest(name, () -> replies.forEach(one -> requireFailure(name, kind, one))));
            });
        }
        return tests.stream();
    }

    private void requireFailure(String name, Kind kind, Reply reply) {
        Throwable failure = outcome(kind, reply);
        if (failure == null || !leavesItOpen(failure)) {
            throw new AssertionError(name + " -> " + (failure == null ? "success" : failure), failure);
        }
    }

    private Throwable outcome(Kind kind, Reply reply) {
        replaced.set(0);
        instead = Map.of(kind.name(), reply);
        Throwable failure = catchThrowable(kind.use()::run);
        assertThat(replaced).as("requests of the kind " + kind.name()).hasPositiveValue();
        return failure;
    }

    private Reply answer(Call call) {
        for (Kind kind : kinds) {
            if (line(call).matches(kind.request())) {
                if (instead.containsKey(kind.name())) {
                    replaced.incrementAndGet();
                }
                return instead.getOrDefault(kind.name(), kind.good());
            }
        }
        return Reply.of(500, "no kind for " + line(call));
    }

    private static Map<String, List<Reply>> badAnswers(Kind kind) {
        Reply good = kind.good();
        Map<String, List<Reply>> bad = new LinkedHashMap<>();
        bad.put("an empty 200", List.of(Reply.of(200, "")));
        kind.proofs().forEach(proof -> bad.put("without " + proof, List.of(without(good, proof))));
        Reply whole = good.body().length == 0 ? Reply.of(200, "<?xml version=\"1.0\"?>") : good;
        bad.put("a connection that is cut", List.of(whole.cutAfter(whole.body().length / 2)));
        String document = text(good);
        if (document.startsWith("<") || document.startsWith("{")) {
            bad.put("a document that is cut", beginnings(good));
            bad.put("only blanks", List.of(withBody(good, " \n ")));
        }
        if (document.startsWith("<")) {
            bad.put(
                    "another root",
                    List.of(withBody(good, document.replaceAll("^<\\w+|(?<=<)/\\w+(?=>$)", "$0Other"))));
        }
        bad.put("a page with 200", List.of(page(200)));
        bad.put("foreign XML", List.of(Reply.of(200, "<Status>OK</Status>").with("Content-Type", "application/xml")));
        bad.put("an empty JSON object", List.of(json(200, "{}")));
        IntStream.of(201, 202, 206, 302, 404, 409, 412, 416)
                .forEach(status -> bad.put("a page with " + status, List.of(page(status))));
        bad.put("an empty 404", List.of(Reply.of(404, "")));
        bad.put("a gateway's JSON with 404", List.of(json(404, "{\"message\":\"no route\"}")));
        IntStream.of(201, 202, 204, 304)
                .filter(status -> status != good.status())
                .forEach(status -> bad.put("an empty " + status, List.of(Reply.of(status, ""))));
        int other = good.status() == 202 ? 200 : 202;
        bad.put("the good answer with " + other, List.of(new Reply(other, good.headers(), good.body(), good.sent())));
        return bad;
    }

    /** A relay that buffers gives the right length to what it has received. */
    private static List<Reply> beginnings(Reply good) {
        String document = text(good);
        return IntStream.range(1, document.length())
                .filter(end -> ">,\"]}".indexOf(document.charAt(end - 1)) >= 0)
                .mapToObj(end -> withBody(good, document.substring(0, end)))
                .toList();
    }

    private static Reply without(Reply good, String proof) {
        Map<String, String> headers = new HashMap<>(good.headers());
        if (headers.remove(proof) != null) {
            return new Reply(good.status(), headers, good.body(), good.sent());
        }
        assertThat(text(good)).containsPattern(proof);
        return withBody(good, text(good).replaceAll(proof, ""));
    }

    /** A web server sends these headers with every page that is a file. */
    private static Reply page(int status) {
        return Reply.of(status, PAGE)
                .with("Content-Type", "text/html")
                .with("Content-Length", String.valueOf(PAGE.length()))
                .with("ETag", "\"5f3a-264\"")
                .with("Last-Modified", TIME);
    }

    protected static Reply json(int status, String text) {
        return Reply.of(status, text).with("Content-Type", "application/json");
    }

    protected static Reply xml(String root, String content) {
        return Reply.of(200, "<" + root + ">" + content + "</" + root + ">").with("Content-Type", "application/xml");
    }

    private static Reply withBody(Reply reply, String text) {
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        return new Reply(reply.status(), reply.headers(), body, body.length);
    }

    private static String text(Reply reply) {
        return new String(reply.body(), StandardCharsets.UTF_8);
    }
}
