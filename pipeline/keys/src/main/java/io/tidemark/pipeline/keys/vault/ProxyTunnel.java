package io.tidemark.pipeline.keys.vault;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.sinks.proxy.HttpProxy;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Asks a proxy for a tunnel to Vault, and removes itself when that is open. Source: RFC 9110, section 9.3.6. */
final class ProxyTunnel extends SimpleChannelInboundHandler<ByteBuf> {
    private static final int MOST_HEAD_BYTES = 16_384;
    private static final Pattern STATUS = Pattern.compile("HTTP/1\\.[01] ([0-9]{3})");

    private final HttpProxy proxy;
    private final VaultPlace place;
    private final Consumer<KeysFailed> failed;
    private final Runnable opened;
    private final StringBuilder head = new StringBuilder();
    private boolean ended;

    ProxyTunnel(HttpProxy proxy, VaultPlace place, Consumer<KeysFailed> failed, Runnable opened) {
        this.proxy = proxy;
        this.place = place;
        this.failed = failed;
        this.opened = opened;
    }

    static KeysFailed failure(HttpProxy proxy, VaultPlace place, String why) {
        return new KeysFailed(
                KeysFailed.Reason.UNREACHABLE,
                "no connection to " + place.authority() + " through " + proxy + ": " + why,
                HttpProxy.HINT,
                null);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        String target = place.address().getHost() + ":" + place.port();
        String authorization = proxy.authorization();
        String request = "CONNECT " + target + " HTTP/1.1\r\nHost: " + target + "\r\n"
                + (authorization == null ? "" : "Proxy-Authorization: " + authorization + "\r\n") + "\r\n";
        context.writeAndFlush(Unpooled.wrappedBuffer(request.getBytes(StandardCharsets.US_ASCII)))
                .addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
    }

    /** Nothing follows the head of a good answer, because in TLS the client speaks first. */
    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
        head.append(bytes.toString(StandardCharsets.ISO_8859_1));
        if (ended || head.indexOf("\r\n\r\n") < 0 && head.length() <= MOST_HEAD_BYTES) {
            return;
        }
        Matcher status = STATUS.matcher(head);
        if (!status.lookingAt() || head.indexOf("\r\n\r\n") < 0) {
            fail("its answer is not HTTP");
        } else if (status.group(1).startsWith("2")) {
            context.pipeline().remove(this);
            opened.run();
        } else {
            fail("it answers with status " + status.group(1));
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        fail("it has closed the connection");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        fail(SystemWords.of(cause));
    }

    private void fail(String why) {
        if (!ended) {
            ended = true;
            failed.accept(failure(proxy, place, why));
        }
    }
}
