package io.tidemark.kmip.client;

import io.tidemark.kmip.KmipException;
import io.tidemark.kmip.KmipException.Attempt;
import io.tidemark.kmip.KmipException.TlsRefused;
import io.tidemark.kmip.KmipException.Unreachable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Asks the hosts one after the other, beginning with the one that answered last. A host that cannot be reached is skipped. Any
 * answer ends the search, even a refusal. If no host can be reached, the hosts are tried again after their pauses, a few times
 * and within the deadline.
 */
final class Failover {
    /** How often all hosts are tried. */
    static final int MOST_ROUNDS = Breaker.OPEN_AFTER;

    private final List<Host> hosts;
    private final Scheduler timers;
    private volatile int lastGood;

    Failover(List<Host> hosts, Scheduler timers) {
        this.hosts = List.copyOf(hosts);
        this.timers = timers;
    }

    /** Returns the first answer. Fails only with {@link KmipException}. */
    <A> Mono<A> ask(String operation, Repeating repeating, Deadline deadline, Function<Host, Mono<A>> asking) {
        return Mono.defer(() -> new Search<>(operation, repeating, deadline, asking).round());
    }

    private List<Host> inTurn() {
        int first = lastGood;
        List<Host> turn = new ArrayList<>(hosts.subList(first, hosts.size()));
        turn.addAll(hosts.subList(0, first));
        return turn;
    }

    /** The search for one answer. */
    private final class Search<A> {
        private final String operation;
        private final Repeating repeating;
        private final Deadline deadline;
        private final Function<Host, Mono<A>> asking;
        private final Map<Host, KmipException> failures = new LinkedHashMap<>();
        private int rounds;

        Search(String operation, Repeating repeating, Deadline deadline, Function<Host, Mono<A>> asking) {
            this.operation = operation;
            this.repeating = repeating;
            this.deadline = deadline;
            this.asking = asking;
        }

        Mono<A> round() {
            rounds++;
            return among(inTurn());
        }

        private Mono<A> among(List<Host> left) {
            if (left.isEmpty()) {
                return again();
            }
            Host first = left.get(0);
            List<Host> others = left.subList(1, left.size());
            if (first.breaker().nanosLeft() > 0) {
                // Another request may have tried the host since this one did.
                first.breaker().last().ifPresent(why -> failures.put(first, why));
                return among(others);
            }
            return asking.apply(first)
                    .doOnNext(answer -> answered(first))
                    .doOnError(refusal -> !(refusal instanceof NoAnswer), refusal -> answered(first))
                    .onErrorResume(NoAnswer.class, noAnswer -> next(first, noAnswer, others));
        }

        private void answered(Host host) {
            lastGood = hosts.indexOf(host);
            host.breaker().succeeded();
        }

        /** Asks the next host, unless the failed one may have carried out an operation that must not happen twice. */
        private Mono<A> next(Host failed, NoAnswer noAnswer, List<Host> others) {
            KmipException failure = noAnswer.failure();
            boolean unsent =
                    noAnswer.when() == NoAnswer.When.UNSENT || noAnswer.when() == NoAnswer.When.ON_AN_ENDED_CONNECTION;
            boolean ofTheHost = failure.isTransient() || failure instanceof TlsRefused;
            if (noAnswer.when() == NoAnswer.When.NOT_TAKEN || !ofTheHost) {
                return Mono.error(failure);
            }
            if (deadline.nanosLeft() == 0) {
                // Our own time ran out. An earlier failure of this host explains more, so it is kept.
                failures.putIfAbsent(failed, failure);
                return Mono.error(unsent ? all() : failure);
            }
            failures.put(failed, failure);
            failed.breaker().failed(failure);
            return unsent || repeating == Repeating.HARMLESS ? among(others) : Mono.error(failure);
        }

        private Mono<A> again() {
            long rest = hosts.stream()
                    .filter(host -> !host.breaker().isOpen())
                    .filter(host ->
                            failures.get(host) == null || failures.get(host).isTransient())
                    .mapToLong(host -> host.breaker().nanosLeft())
                    .min()
                    .orElse(Long.MAX_VALUE);
            return rounds >= MOST_ROUNDS || rest >= deadline.nanosLeft()
                    ? Mono.error(all())
                    : Mono.delay(Duration.ofNanos(rest), timers).then(Mono.defer(this::round));
        }

        private KmipException all() {
            if (failures.isEmpty()) {
                throw new IllegalStateException("no host failed, and none answered");
            }
            List<KmipException> each = List.copyOf(failures.values());
            KmipException last = each.get(each.size() - 1);
            if (each.size() == 1) {
                return last;
            }
            String names = hosts.stream().map(host -> host.address().toString()).collect(Collectors.joining(", "));
            KmipException all = new Unreachable(
                    new Attempt(operation, names),
                    "no host answers: "
                            + each.stream().map(Throwable::getMessage).collect(Collectors.joining("; ")),
                    last.hint(),
                    last);
            each.stream().filter(one -> one != last).forEach(all::addSuppressed);
            return all;
        }
    }
}
