package io.tidemark.sinks.testing;

import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import reactor.blockhound.BlockingOperationError;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;

final class BlockHoundRulesTest {
    /** Maven's own process has BlockHound switched off. That must not reach the processes of the tests. */
    @Test
    void blockingCall_onAThreadThatMustNotBlock_fails() {
        StepVerifier.create(Mono.fromRunnable(() -> LockSupport.parkNanos(1)).subscribeOn(Schedulers.parallel()))
                .verifyError(BlockingOperationError.class);
    }
}
