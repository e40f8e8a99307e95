package io.tidemark.pipeline.keys.vault;

import io.tidemark.kmip.tls.KmipTls;
import io.tidemark.pipeline.failure.KeysFailed;
import io.tidemark.pipeline.failure.KeysFailed.Reason;
import io.tidemark.pipeline.keys.provider.TimeLimit;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Sends a request to the addresses of the server, one after the other, within one time limit. */
final class VaultTransport {
    private static final int MOST_ADDRESSES = 8;
    private static final Duration CONNECT = Duration.ofSeconds(3);

    private final VaultPlace place;
    private final VaultExchange exchange;
    private final Scheduler files;
    private final TimeLimit limit;

    /** @param timers measure the time limit. Their work does not block */
    VaultTransport(VaultPlace place, VaultExchange exchange, Scheduler files, Scheduler timers) {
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
        Mono<VaultAnswer> answer = exchange.run(request, way.addresses().get(nth), way.tls(), connectTimeout());
        return nth + 1 == way.addresses().size()
                ? answer
                : answer.onErrorResume(
                        failure -> failure instanceof KeysFailed keys && keys.isTransient(),
                        failure -> send(request, way, nth + 1));
    }

    private Duration connectTimeout() {
        return CONNECT.compareTo(place.deadline()) < 0 ? CONNECT : place.deadline();
    }

    private record Way(@Nullable KmipTls tls, List<InetAddress> addresses) {}

    /** Reads the certificates and resolves the name. Blocks. */
    private Way way() {
        KmipTls tls = place.isTls() ? VaultTls.read(place) : null;
        try {
            List<InetAddress> addresses = List.of(InetAddress.getAllByName(place.host()));
            return new Way(tls, addresses.subList(0, Math.min(MOST_ADDRESSES, addresses.size())));
        } catch (UnknownHostException unknown) {
            throw new KeysFailed(Reason.UNREACHABLE, "the name " + place.host() + " has no address", null, unknown);
        }
    }
}
