package io.tidemark.pipeline.daemon.metrics;

import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;

/** One connection. It answers one request and then closes. */
@SuppressWarnings("FutureReturnValueIgnored") // if the answer cannot be sent, the caller has gone
final class MetricsCall extends SimpleChannelInboundHandler<HttpObject> {
    private static final String PLAIN = "text/plain; charset=utf-8";
    private static final String HTML = "text/html; charset=utf-8";
    private static final String PROMETHEUS = "text/plain; version=0.0.4; charset=utf-8";
    private static final String OPEN_METRICS = "application/openmetrics-text; version=1.0.0; charset=utf-8";

    private final HostMetrics metrics;
    private final Exposition exposition;
    private final String pagePolicy;
    private boolean answered;

    /** @param pagePolicy the value of {@code Content-Security-Policy} for the page */
    MetricsCall(HostMetrics metrics, Exposition exposition, String pagePolicy) {
        this.pagePolicy = pagePolicy;
        this.metrics = metrics;
        this.exposition = exposition;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
        if (answered || !(part instanceof HttpRequest request)) {
            return;
        }
        answered = true;
        if (request.decoderResult().isFailure()) {
            answer(context, HttpResponseStatus.BAD_REQUEST, PLAIN, "this is not a valid request\n");
            return;
        }
        String path = new QueryStringDecoder(request.uri()).rawPath();
        if (!path.equals("/") && !path.equals("/metrics") && !path.equals("/health")) {
            answer(context, HttpResponseStatus.NOT_FOUND, PLAIN, "this server has only /, /metrics and /health\n");
        } else if (!request.method().equals(HttpMethod.GET) && !request.method().equals(HttpMethod.HEAD)) {
            answer(context, HttpResponseStatus.METHOD_NOT_ALLOWED, PLAIN, "only GET and HEAD\n");
        } else if (path.equals("/health")) {
            answer(context, HttpResponseStatus.OK, PLAIN, "ok\n");
        } else if (path.equals("/metrics")) {
            String accepted = request.headers().get(HttpHeaderNames.ACCEPT, "");
            String format = accepted.contains("application/openmetrics-text") ? OPEN_METRICS : PROMETHEUS;
            answer(context, HttpResponseStatus.OK, format, exposition.of(metrics.now(), format));
        } else if (HostHeaderCheck.isMeant(request.headers().get(HttpHeaderNames.HOST), context.channel())) {
            var unused = metrics.refreshed()
                    .subscribe(null, null, () -> context.executor().execute(() -> answerWithPage(context)));
        } else {
            answer(
                    context,
                    HttpResponseStatus.FORBIDDEN,
                    PLAIN,
                    "this page answers to localhost and to this host's address, and to no other name\n");
        }
    }

    private void answerWithPage(ChannelHandlerContext context) {
        try {
            answer(context, HttpResponseStatus.OK, HTML, metrics.page());
        } catch (RuntimeException failure) {
            exceptionCaught(context, failure);
        }
    }

    private void answer(ChannelHandlerContext context, HttpResponseStatus status, String type, String text) {
        var response =
                new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, ByteBufUtil.writeUtf8(context.alloc(), text));
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, type)
                .set(HttpHeaderNames.CONTENT_LENGTH, response.content().readableBytes())
                .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE)
                .set(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_STORE)
                .set("x-content-type-options", "nosniff");
        if (status.equals(HttpResponseStatus.METHOD_NOT_ALLOWED)) {
            response.headers().set(HttpHeaderNames.ALLOW, "GET, HEAD");
        }
        if (type.equals(HTML)) {
            response.headers()
                    .set(HttpHeaderNames.CONTENT_SECURITY_POLICY, pagePolicy + "; frame-ancestors 'none'")
                    .set("referrer-policy", "no-referrer")
                    .set("cross-origin-resource-policy", "same-origin");
        }
        context.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
    }

    /** The caller has gone, or does not speak HTTP. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        context.close();
    }
}
