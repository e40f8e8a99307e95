package io.tidemark.sinks.s3;

import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.testing.ObjectStoreContract;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;

/** Runs the contract against a scripted server. The module {@code it} runs it against real ones. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
final class ScriptedContractTest extends ObjectStoreContract {
    private final Scripted scripted = new Scripted(WriteOptions.PLAIN);

    private int roots;

    @Override
    protected ObjectStore emptyStore() {
        roots++;
        return scripted.store("root-" + roots);
    }

    @AfterAll
    void strike() {
        scripted.close();
    }
}
