package io.tidemark.pipeline.check.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.config.KeySettings;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.keys.ConfiguredKeys;
import io.tidemark.pipeline.keys.KeyServers;
import io.tidemark.pipeline.keys.vault.ScriptedVault;
import io.tidemark.pipeline.postgres.wire.EventLoops;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.scheduler.Schedulers;

final class KeyEndTest {
    @TempDir
    Path directory;

    private final EventLoops loops = EventLoops.open(1);
    private final ScriptedVault vault = new ScriptedVault();
    private final KeyServers servers = new KeyServers(
            () -> loops,
            Schedulers.boundedElastic(),
            new SecureRandom(),
            Map.of(),
            EventLog::silent,
            Clock.systemUTC(),
            () -> null);

    @AfterEach
    void close() {
        servers.close();
        vault.close();
        loops.close().block();
    }

    @Test
    void serverThatIsAway_isAskedForOneRepositoryKeyOnly() throws IOException {
        vault.play("503 Service Unavailable", "{\"errors\":[\"Vault is sealed\"]}");

        assertThat(KeyEnd.ofRepository(twoKeys())).isEmpty();

        assertThat(vault.requests()).isNotEmpty().allMatch(request -> request.contains("/first-key"));
    }

    @Test
    void serverThatLacksOneKey_isAskedForTheNextOneToo() throws IOException {
        vault.play("404 Not Found", "{\"errors\":[]}");

        assertThat(KeyEnd.ofRepository(twoKeys())).isEmpty();

        assertThat(vault.requests()).anyMatch(request -> request.contains("/second-key"));
    }

    private ConfiguredKeys twoKeys() throws IOException {
        Path token = Files.writeString(directory.resolve("token"), "s.first");
        Files.setPosixFilePermissions(token, PosixFilePermissions.fromString("rw-------"));
        List<String> set = List.of(
                "keys.provider.bao.vault.address=http://127.0.0.1:" + vault.port(),
                "keys.provider.bao.vault.token-file=" + token,
                "keys.recipients.0.provider=bao",
                "keys.recipients.0.key=first-key",
                "keys.recipients.1.provider=bao",
                "keys.recipients.1.key=second-key");
        KeySettings settings = ConfigurationReader.read(null, set, Map.of(), directory)
                .configuration()
                .keys();
        return new ConfiguredKeys(settings, Map.of(), new SecureRandom(), Schedulers.boundedElastic(), servers);
    }
}
