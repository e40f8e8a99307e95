package io.tidemark.pipeline.keys.vault;

import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.PrematureChannelClosureException;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.ssl.SslHandler;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import javax.net.ssl.SSLException;
import reactor.core.publisher.MonoSink;

/** Passes on the one answer of a connection, or the reason why there is none. Used on the event loop of that connection only. */
final class AnswerHandler extends SimpleChannelInboundHandler<FullHttpResponse> {
    /** A key in JSON needs a few hundred bytes. */
    static final int MOST_BODY_BYTES = 65_536;

    private final String where;
    private final MonoSink<VaultAnswer> sink;
    private boolean ended;

    AnswerHandler(String where, MonoSink<VaultAnswer> sink) {
        this.where = where;
        this.sink = sink;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpResponse response) {
        Throwable fault = response.decoderResult().cause();
        if (fault != null) {
            exceptionCaught(
                    context, fault instanceof PrematureChannelClosureException ? fault : new DecoderException(fault));
        } else if (!ended && response.status().codeClass() != HttpStatusClass.INFORMATIONAL) {
            ended = true;
            sink.success(new VaultAnswer(
                    response.status().code(),
                    ByteBufUtil.getBytes(response.content()),
                    response.headers().get(HttpHeaderNames.LOCATION),
                    context.pipeline().get(SslHandler.class)));
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        fail(new KeysFailed(Reason.UNREACHABLE, where + " closed the connection without a whole answer", null, null));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof DecoderException && !(cause.getCause() instanceof SSLException)) {
            String what =
                    cause instanceof TooLongFrameException ? "longer than " + MOST_BODY_BYTES + " bytes" : "not HTTP";
            // The cause is not passed on, because it may quote the answer.
            fail(new KeysFailed(
                    Reason.UNUSABLE,
                    "the answer of " + where + " is " + what,
                    "does Vault itself answer there, or a proxy in front of it?",
                    null));
        } else {
            fail(new KeysFailed(
                    Reason.UNREACHABLE, "the connection to " + where + " failed: " + cause.getMessage(), null, cause));
        }
    }

    void fail(KeysFailed failure) {
        if (!ended) {
            ended = true;
            sink.error(failure);
        }
    }
}
