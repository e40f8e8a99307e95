package io.tidemark.pipeline.keys.vault;

import io.tidemark.kmip.tls.KmipTls;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import io.tidemark.pipeline.keys.provider.TimeLimit;
import io.tidemark.sinks.proxy.HttpProxy;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Sends a request to the addresses of the server, one after the other, within one time limit. */
final class VaultTransport {
    private static final int MOST_ADDRESSES = 8;
    private static final Duration CONNECT = Duration.ofSeconds(3);

    private final VaultPlace place;
    private final VaultExchange exchange;
    private final Supplier<@Nullable HttpProxy> proxy;
    private final Scheduler files;
    private final TimeLimit limit;

    /** @param timers measure the time limit. Their work does not block */
    VaultTransport(
            VaultPlace place,
            VaultExchange exchange,
            Supplier<@Nullable HttpProxy> proxy,
            Scheduler files,
            Scheduler timers) {
        this.proxy = proxy;
        this.place = place;
        this.exchange = exchange;
        this.files = files;
        this.limit = new TimeLimit(place.deadline(), timers);
    }

    /**
     * Returns the answer, which is given. The request is lent until the end. It may reach the server twice, which does no harm,
     * because the second one changes nothing.
     */
    Mono<VaultAnswer> send(VaultRequest request) {
        Mono<VaultAnswer> sent = Mono.fromCallable(this::way).subscribeOn(files).flatMap(way -> send(request, way, 0));
        return limit.on(sent, VaultAnswer::close)
                .onErrorMap(
                        TimeoutException.class,
                        late -> new KeysFailed(
                                Reason.UNREACHABLE,
                                "no answer within " + place.deadline().toMillis() + " ms",
                                null,
                                late))
                .doOnDiscard(VaultAnswer.class, VaultAnswer::close);
    }

    private Mono<VaultAnswer> send(VaultRequest request, Way way, int nth) {
        Mono<VaultAnswer> answer =
                exchange.run(request, way.addresses().get(nth), way.tls(), way.proxy(), connectTimeout());
        return nth + 1 == way.addresses().size()
                ? answer
                : answer.onErrorResume(
                        failure -> failure instanceof KeysFailed keys && keys.isTransient(),
                        failure -> send(request, way, nth + 1));
    }

    private Duration connectTimeout() {
        return CONNECT.compareTo(place.deadline()) < 0 ? CONNECT : place.deadline();
    }

    /** @param addresses those of the proxy, if there is one */
    private record Way(@Nullable KmipTls tls, @Nullable HttpProxy proxy, List<InetAddress> addresses) {}

    /** Reads the certificates and resolves the name. Blocks. */
    private Way way() {
        KmipTls tls = place.isTls() ? VaultTls.read(place) : null;
        // Without TLS, a proxy would see the token and the keys.
        HttpProxy configured = tls == null ? null : proxy.get();
        HttpProxy through = configured != null && configured.serves(place.address()) ? configured : null;
        String host = through == null ? place.host() : through.host();
        try {
            List<InetAddress> addresses = List.of(InetAddress.getAllByName(host));
            return new Way(tls, through, addresses.subList(0, Math.min(MOST_ADDRESSES, addresses.size())));
        } catch (UnknownHostException unknown) {
            throw new KeysFailed(
                    Reason.UNREACHABLE,
                    "the name " + host + " has no address",
                    through == null ? null : "is proxy.url right?",
                    unknown);
        }
    }
}
