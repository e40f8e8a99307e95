package io.tidemark.pipeline.daemon.fetch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.base.failure.Busy;
import io.tidemark.pipeline.repository.stage.DurableFile.Admission;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/**
 * Two servers of one data directory, one after the other. The restore_command of the first one must not write any more when the
 * second one has asked.
 */
final class LatestCallsTest {
    private static final Path DESTINATION = Path.of("pg_wal", "RECOVERYXLOG");

    private final LatestCalls calls = new LatestCalls();
    private final Disposable.Composite running = Disposables.composite();
    private final List<String> done = new ArrayList<>();
    private final List<Admission> admissions = new ArrayList<>();

    @Test
    void callThatALaterOneFollows_mayNoLongerPutItsFileThere() {
        running.add(calls.run(DESTINATION, this::hanging).subscribe(answer -> {}, error -> done.add("first ended")));
        running.add(calls.run(DESTINATION, this::hanging).subscribe());

        assertThat(done).containsExactly("first ended");
        assertThatThrownBy(() -> admissions.get(0).admit(() -> done.add("first renamed")))
                .isInstanceOf(Busy.class);
        assertThat(done).containsExactly("first ended");
    }

    @Test
    void laterCall_waitsForARenameThatHasBegun() throws IOException {
        running.add(calls.run(DESTINATION, this::hanging).subscribe(answer -> {}, error -> {}));

        admissions.get(0).admit(() -> {
            running.add(calls.run(DESTINATION, admission -> Mono.fromRunnable(() -> done.add("second works")))
                    .subscribe());
            done.add("first renamed");
        });

        assertThat(done).containsExactly("first renamed", "second works");
    }

    @Test
    void callsForOtherDestinations_doNotDisturbEachOther() throws IOException {
        running.add(calls.run(DESTINATION, this::hanging).subscribe());
        running.add(
                calls.run(Path.of("pg_wal", "RECOVERYHISTORY"), this::hanging).subscribe());

        admissions.get(0).admit(() -> done.add("renamed"));

        assertThat(done).containsExactly("renamed");
    }

    private Mono<String> hanging(Admission admission) {
        admissions.add(admission);
        return Sinks.<String>one().asMono();
    }
}
