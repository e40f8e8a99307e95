package io.tidemark.sinks.testing.cloud;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.sinks.ConditionTrial;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.testing.ObjectStoreContract;
import io.tidemark.sinks.upload.PartMemory;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;

/** What the stores in Azure and Google Cloud promise beyond {@link ObjectStoreContract}. */
public abstract class CloudContract extends ObjectStoreContract {
    /** Returns the client of the store that was made last. */
    protected abstract CloudClient client();

    @Test
    public void put_ofSeveralParts_readsBack_isNotReplaced_andGivesItsMemoryBack() {
        for (int size :
                new int[] {CloudClient.PART_BYTES, 2 * CloudClient.PART_BYTES, 2 * CloudClient.PART_BYTES + 1}) {
            byte[] content = random(size);
            ObjectName name = ObjectName.of("long/" + size);

            assertThat(now(store().putIfAbsent(name, ObjectBody.of(() -> buffers(content, 300_001)))))
                    .isEqualTo(PutOutcome.CREATED);
            assertThat(put(name.value(), random(size + 1))).isEqualTo(PutOutcome.PRESENT);

            assertThat(Arrays.equals(read(name.value()), content))
                    .as("%d bytes", size)
                    .isTrue();
        }
        assertThat(client().memory.free()).isEqualTo(PartMemory.BYTES);
    }

    @Test
    public void put_whoseBodyFailsAfterSomeParts_showsNothing_andTheNameStaysFree() {
        IllegalStateException broken = new IllegalStateException("the source broke");
        ObjectBody body = ObjectBody.of(() ->
                buffers(random(2 * CloudClient.PART_BYTES + 1), 1 << 20).concatWith(Flux.error(broken)));

        assertThatThrownBy(() -> now(store().putIfAbsent(ObjectName.of("half"), body)))
                .isSameAs(broken);

        assertThat(stat("half")).isNull();
        assertThat(names("")).isEmpty();
        assertThatThrownBy(() -> read("half")).isInstanceOf(ObjectMissing.class);
        assertThat(put("half", bytes("whole"))).isEqualTo(PutOutcome.CREATED);
        assertThat(read("half")).isEqualTo(bytes("whole"));
    }

    @Test
    public void conditionTrial_passes() {
        assertThat(now(new ConditionTrial(store()).run(ObjectName.of("trial")).thenReturn("passed")))
                .isEqualTo("passed");
        assertThat(names("")).isEmpty();
    }
}
