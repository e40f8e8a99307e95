package io.tidemark.sinks.s3;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ObjectName;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

/** Deleting many objects with one request. */
@Tag("slow")
final class DeleteObjectsTest {
    @Test
    void keyThatIsRefusedInAnAnswerWithStatus200_failsTheCall() {
        try (Scripted scripted = new Scripted(WriteOptions.PLAIN)) {
            Mono<Void> deleted = scripted.store().deleteAll(List.of(ObjectName.of("a"), ObjectName.of("undeletable")));

            assertThatThrownBy(() -> deleted.block(Duration.ofMinutes(1)))
                    .isInstanceOf(AccessRefused.class)
                    .hasMessageContaining("p/prod/undeletable: AccessDenied");
        }
    }
}
