package io.tidemark.pipeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tidemark.crypto.KeyAccess;
import io.tidemark.crypto.SecretBytes;
import io.tidemark.pipeline.backup.run.EarlierLost;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.restore.request.SourceLost;
import io.tidemark.sinks.StoreUnavailable;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Hooks;
import reactor.core.publisher.Operators;
import reactor.test.publisher.TestPublisher;
import reactor.util.context.Context;

final class LateFailuresTest {
    private final List<Throwable> logged = new ArrayList<>();

    @AfterEach
    void uninstall() {
        Hooks.resetOnErrorDropped();
    }

    @Test
    void laterFailuresOfRequestsThatRanSideBySide_areLoggedOnlyIfTheyAreBugs() {
        new LateFailures(logged::add).install();
        // Answers that are already on their way arrive despite the cancellation.
        List<TestPublisher<String>> running = Stream.generate(
                        () -> TestPublisher.<String>createNoncompliant(TestPublisher.Violation.DEFER_CANCELLATION))
                .limit(4)
                .toList();
        AtomicReference<Throwable> reported = new AtomicReference<>();
        var unused = Flux.merge(running).subscribe(null, reported::set);
        IntegrityFailed first = new IntegrityFailed("a pack is corrupt");
        IllegalStateException bug = new IllegalStateException("a bug");

        running.get(0).error(first);
        running.get(1).error(new IntegrityFailed("its next range is corrupt too"));
        running.get(2).error(new StoreUnavailable("the connection was closed", null));
        running.get(3).error(bug);

        assertThat(reported).hasValue(first);
        assertThat(logged).containsExactly(bug);
    }

    @Test
    void detourThatSeveralStepsAskFor_isNotLogged() {
        new LateFailures(logged::add).install();
        StoreUnavailable lost = new StoreUnavailable("the connection was closed", null);

        Operators.onErrorDropped(new SourceLost(lost), Context.empty());
        Operators.onErrorDropped(new EarlierLost(lost), Context.empty());

        assertThat(logged).isEmpty();
    }

    @Test
    void cancelledStep_thatMeetsTheWipedKeyOfItsOperation_isNotLogged() {
        new LateFailures(logged::add).install();
        SecretBytes key = SecretBytes.copyOf(new byte[32]);
        key.close();

        Operators.onErrorDropped(catchThrowable(() -> key.copy(KeyAccess.insecure())), Context.empty());

        assertThat(logged).isEmpty();
    }

    @Test
    void cancellation_thatReachesAStepWhichHasEnded_isNotLogged() {
        new LateFailures(logged::add).install();

        Operators.onErrorDropped(new CancellationException("a segment is archived again"), Context.empty());

        assertThat(logged).isEmpty();
    }
}
