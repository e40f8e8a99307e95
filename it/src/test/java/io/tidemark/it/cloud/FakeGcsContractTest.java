package io.tidemark.it.cloud;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.StoreUnsuitable;
import io.tidemark.sinks.cloud.CloudSettings.Login;
import io.tidemark.sinks.cloud.CloudSettings.Vendor;
import io.tidemark.sinks.testing.cloud.CloudClient;
import io.tidemark.sinks.testing.cloud.CloudContract;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class FakeGcsContractTest extends CloudContract {
    private Emulator emulator;
    private CloudClient client;
    private int made;

    @BeforeAll
    void start(@TempDir Path directory) {
        emulator = Emulator.fakeGcs(directory);
    }

    @AfterAll
    void stop() {
        if (emulator != null) {
            emulator.close();
        }
    }

    @Override
    protected ObjectStore emptyStore() throws Exception {
        String name = "store-" + ++made;
        emulator.newBucket(name);
        client = new CloudClient(emulator.endpoint());

        return opened(name);
    }

    private ObjectStore opened(String name) {
        return client.open(Vendor.GOOGLE, Login.NONE, name).store("prod");
    }

    @Override
    protected CloudClient client() {
        return client;
    }

    @Test
    void placeThatDoesNotExist_isNoAbsence() {
        assertThatThrownBy(() -> opened("missing").stat(ObjectName.of("a")).block())
                .isInstanceOf(StoreUnsuitable.class);
        assertThatThrownBy(() -> collect(opened("missing").get(ObjectName.of("a"))))
                .isInstanceOf(StoreUnsuitable.class);
    }
}
