package io.tidemark.sinks.cloud;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.sinks.testing.cloud.ScriptedHttp;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.JRE;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.reactivestreams.Subscription;
import reactor.core.Disposable;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** A request that is cancelled must close its connection, whenever that happens. Otherwise a daemon would run out of files. */
final class HttpTest {
    private final Http http = new Http(List.of(), Schedulers.boundedElastic());

    @Test
    @EnabledForJreRange(min = JRE.JAVA_21)
    void closedClients_leaveNoThread() throws InterruptedException {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        List<Thread> own;
        Http client;
        try (HttpClients clients = new HttpClients()) {
            client = clients.add(Http.direct(Schedulers.immediate()));
            own = Thread.getAllStackTraces().keySet().stream()
                    .filter(one -> !before.contains(one) && one.getName().endsWith("SelectorManager"))
                    .toList();
        }

        own.get(0).join(60_000);
        assertThat(own).as("threads of %s", client).noneMatch(Thread::isAlive);
    }

    private enum Moment {
        BEFORE_THE_HEAD,
        AFTER_A_HEAD_THAT_NOBODY_HAS_TAKEN,
        IN_THE_BODY
    }

    @ParameterizedTest
    @EnumSource
    void cancelledRequest_closesItsConnection(Moment moment) throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ScriptedHttp other = new ScriptedHttp(call -> ScriptedHttp.Reply.of(200, ""))) {
            Mono<Http.Answer> answer =
                    http.stream(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.getLocalPort()))
                            .build());
            Disposable request = moment == Moment.IN_THE_BODY
                    ? answer.flatMapMany(Http.Answer::body).subscribe()
                    : answer.subscribeWith(new WithoutDemand());
            try (Socket connection = server.accept()) {
                connection.setSoTimeout(20_000);
                BufferedReader in = new BufferedReader(
                        new InputStreamReader(connection.getInputStream(), StandardCharsets.US_ASCII));
                assertThat(in.lines().takeWhile(line -> !line.isEmpty()).toList())
                        .contains("GET / HTTP/1.1");
                if (moment != Moment.BEFORE_THE_HEAD) {
                    connection
                            .getOutputStream()
                            .write("HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\nbeginning"
                                    .getBytes(StandardCharsets.US_ASCII));
                    // The client reads this head while it makes another request.
                    assertThat(http.send(HttpRequest.newBuilder(other.endpoint())
                                            .build())
                                    .block())
                            .isNotNull();
                }

                request.dispose();

                assertThat(in.read()).isEqualTo(-1);
            }
        }
    }

    private static final class WithoutDemand extends BaseSubscriber<Http.Answer> {
        @Override
        protected void hookOnSubscribe(Subscription subscription) {}
    }
}
