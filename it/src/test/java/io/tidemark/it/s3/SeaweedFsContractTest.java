package io.tidemark.it.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.sinks.ConditionTrial;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectName;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;

final class SeaweedFsContractTest extends ServerContract {

    private final S3Servers servers;

    SeaweedFsContractTest(S3Servers servers) {
        this.servers = servers;
    }

    @Override
    S3Server server() {
        return servers.seaweedFs();
    }

    /** The server's token for the second page is wrong if the prefix ends in the middle of a name. */
    @Test
    void list_ofMoreThanAPage_isSorted_alsoForAPartOfAName() {
        List<String> all = Stream.concat(
                        Stream.of("wal/2.history", "wal/2/a", "wal/3/a"),
                        IntStream.range(1000, 2050).mapToObj(number -> "wal/2x" + number))
                .toList();
        // A busy server answers some of the first puts with 500. The product repeats those too.
        Flux.fromIterable(all)
                .flatMap(
                        name -> store().putIfAbsent(ObjectName.of(name), ObjectBody.of(new byte[1]))
                                .retryWhen(ConditionTrial.WHILE_UNAVAILABLE),
                        8)
                .then()
                .block(Duration.ofMinutes(3));

        assertThat(names("")).isEqualTo(all.stream().sorted().toList());
        assertThat(names("wal/2"))
                .isEqualTo(all.stream()
                        .filter(name -> name.startsWith("wal/2"))
                        .sorted()
                        .toList());
    }
}
