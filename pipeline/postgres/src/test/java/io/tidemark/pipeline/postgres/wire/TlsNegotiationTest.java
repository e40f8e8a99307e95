package io.tidemark.pipeline.postgres.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.concurrent.Promise;
import io.tidemark.kmip.tls.TlsFiles;
import io.tidemark.pipeline.postgres.conninfo.HostAddress;
import io.tidemark.pipeline.postgres.conninfo.SslMode;
import io.tidemark.pipeline.postgres.conninfo.TlsSettings;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import reactor.core.scheduler.Schedulers;

final class TlsNegotiationTest {
    /**
     * With {@code sslmode=prefer} and a server on another host, somebody on the way may have faked the answer that there is no
     * TLS.
     */
    @Test
    void preferredTls_thatAnotherHostDoesNotSpeak_isNotGivenUp() {
        EmbeddedChannel channel = to(new InetSocketAddress("192.0.2.1", 5432));

        Promise<Channel> ready = answered(channel);

        assertThat(ready.cause())
                .hasMessageContaining(
                        "db1 does not speak TLS, and sslmode=prefer continues without it only on the same host");
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void preferredTls_thatAServerOnThisHostDoesNotSpeak_isDoneWithout() {
        EmbeddedChannel channel = to(new InetSocketAddress("127.0.0.1", 5432));

        assertThat(answered(channel).getNow()).isSameAs(channel);
        assertThat(channel.isOpen()).isTrue();
        channel.finishAndReleaseAll();
    }

    private static Promise<Channel> answered(EmbeddedChannel channel) {
        TlsSettings settings = new TlsSettings(
                SslMode.PREFER,
                null,
                null,
                null,
                TlsFiles.Password.NONE,
                TlsSettings.Negotiation.POSTGRES,
                TlsSettings.ServerName.SENT,
                List.of("TLSv1.3"));
        TlsClient tls = TlsClient.of(
                settings, new HostAddress("db1", null, 5432), Duration.ofSeconds(30), Schedulers.immediate());
        Promise<Channel> ready = channel.eventLoop().newPromise();
        channel.pipeline().addLast(new TlsNegotiation("db1", tls, ready));
        channel.writeInbound(Unpooled.wrappedBuffer(new byte[] {'N'}));
        channel.runPendingTasks();
        return ready;
    }

    private static EmbeddedChannel to(SocketAddress server) {
        return new EmbeddedChannel() {
            @Override
            protected SocketAddress remoteAddress0() {
                return server;
            }
        };
    }
}
