package io.tidemark.it.s3.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.it.s3.S3Server;
import io.tidemark.it.s3.S3Servers;
import io.tidemark.it.s3.SignedRequests;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Checks that each fault really occurs. Otherwise the tests that use the proxy would prove nothing. */
@ExtendWith(S3Servers.Provided.class)
final class ChaosProxyTest {
    private static final Map<String, String> IF_ABSENT = Map.of("if-none-match", "*");
    private static final String LONG = "0123456789abcdef".repeat(10_000);

    private final S3Server server;
    private final String bucket;
    private final ChaosProxy proxy;
    private final SignedRequests client;
    private final SignedRequests direct;

    ChaosProxyTest(S3Servers servers) {
        server = servers.s3proxy().http();
        bucket = "/" + server.newBucket();
        proxy = new ChaosProxy(server.endpoint());
        client = new SignedRequests(proxy.endpoint(), server.owner());
        direct = new SignedRequests(server.endpoint(), server.owner());
    }

    @AfterEach
    void close() {
        proxy.close();
    }

    @Test
    void withoutFaults_everythingPassesAndIsCounted() {
        assertThat(put("a", LONG).statusCode()).isEqualTo(200);
        assertThat(put("a", "other").statusCode()).isEqualTo(412);
        assertThat(client.send("GET", bucket + "/a").body()).isEqualTo(LONG);
        assertThat(client.send("HEAD", bucket + "/a").statusCode()).isEqualTo(200);
        assertThat(client.send("GET", bucket, Map.of("list-type", "2", "prefix", "a"), Map.of(), "")
                        .body())
                .contains("<Key>a</Key>");
        assertThat(client.send("DELETE", bucket + "/a").statusCode()).isEqualTo(204);

        assertThat(proxy.takeCounts())
                .isEqualTo(Map.of(
                        RequestKind.PUT, 2,
                        RequestKind.GET, 1,
                        RequestKind.HEAD, 1,
                        RequestKind.LIST, 1,
                        RequestKind.DELETE, 1));
    }

    @Test
    void lostAnswer_leavesTheStoredObject() {
        setFault(Fault.LOST_ANSWER);

        assertThatThrownBy(() -> put("a", LONG)).isInstanceOf(UncheckedIOException.class);

        assertThat(direct.send("GET", bucket + "/a").body()).isEqualTo(LONG);
    }

    @Test
    void cutRequest_storesNothing() {
        setFault(Fault.CUT_REQUEST);

        assertThatThrownBy(() -> put("a", LONG)).isInstanceOf(UncheckedIOException.class);

        assertThat(direct.send("GET", bucket + "/a").statusCode()).isEqualTo(404);
    }

    @Test
    void cutAndStalledAnswers_areIncomplete() {
        put("a", LONG);
        for (Fault fault : new Fault[] {Fault.CUT_ANSWER, Fault.STALL_IN_ANSWER}) {
            setFault(fault);

            assertThatThrownBy(() -> client.send("GET", bucket + "/a"))
                    .as(fault.toString())
                    .isInstanceOf(UncheckedIOException.class);
        }
    }

    /** Uses puts, because this HTTP client repeats a get that has no answer. */
    @Test
    void stalledAndRefusedRequests_areNotExecuted() {
        for (Fault fault : new Fault[] {Fault.STALL, Fault.REFUSE}) {
            setFault(fault);

            assertThatThrownBy(() -> put("a", LONG)).as(fault.toString()).isInstanceOf(UncheckedIOException.class);

            assertThat(direct.send("GET", bucket + "/a").statusCode()).isEqualTo(404);
        }
    }

    @Test
    void slowAnswers_areComplete() {
        put("a", LONG);
        for (Fault fault : new Fault[] {Fault.SLOW_LORIS, Fault.DELAY}) {
            setFault(fault);

            assertThat(client.send("GET", bucket + "/a").body())
                    .as(fault.toString())
                    .isEqualTo(LONG);
        }
    }

    @Test
    void errors_haveS3sFormat_andNothingIsExecuted() {
        setFault(Fault.SLOW_DOWN);
        assertThat(put("a", LONG).body()).contains("<Code>SlowDown</Code>");
        setFault(Fault.INTERNAL_ERROR);
        assertThat(put("a", LONG).statusCode()).isEqualTo(500);
        setFault(Fault.FULL);
        assertThat(put("a", LONG).statusCode()).isEqualTo(507);
        setFault(Fault.ERROR_IN_200);
        assertThat(client.send("POST", bucket + "/a", Map.of("uploadId", "none"), Map.of(), "<x/>")
                        .body())
                .contains("<Code>InternalError</Code>");

        assertThat(direct.send("GET", bucket + "/a").statusCode()).isEqualTo(404);
    }

    @Test
    void empty200_hasNoBody_andNothingIsExecuted() {
        setFault(Fault.EMPTY_200);

        HttpResponse<String> answer = put("a", LONG);

        assertThat(answer.statusCode()).isEqualTo(200);
        assertThat(answer.body()).isEmpty();
        assertThat(direct.send("GET", bucket + "/a").statusCode()).isEqualTo(404);
    }

    private void setFault(Fault fault) {
        proxy.setFaults(new FaultPlan(1, 1, 1, fault));
    }

    private HttpResponse<String> put(String key, String body) {
        return client.send("PUT", bucket + "/" + key, Map.of(), IF_ABSENT, body);
    }
}
