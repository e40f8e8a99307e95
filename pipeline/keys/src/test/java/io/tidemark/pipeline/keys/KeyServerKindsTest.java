package io.tidemark.pipeline.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.keyset.RecipientKind;
import io.tidemark.pipeline.base.config.KeyServerKind;
import io.tidemark.pipeline.base.config.KeySettings;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.keys.provider.KeySource;
import io.tidemark.pipeline.keys.server.ExaminedServer;
import io.tidemark.pipeline.keys.server.ServerSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.scheduler.Schedulers;

/** Each registered kind of key server has what no compiler asks for. */
final class KeyServerKindsTest {
    private static final Path ROOT = Path.of(System.getProperty("tidemark.root"));

    @AutoClose
    private final KeyServers servers = new KeyServers(
            () -> {
                throw new AssertionError("a provider has connected before its first request");
            },
            Schedulers.immediate(),
            new SecureRandom(),
            Map.of(),
            EventLog::silent,
            Clock.systemUTC(),
            () -> null);

    static Stream<Named<KeyServerKind>> kinds() {
        return new KeyServerKinds().kinds().stream().map(kind -> Named.of(kind.word(), kind));
    }

    /** Returns a configuration with the example of each setting. */
    private static KeySettings examples(KeyServerKind kind) {
        List<String> set = kind.settings().stream()
                .map(setting -> setting.pattern().replace("*", "ours").replace("#", "0") + "=" + setting.example())
                .toList();
        return read(set);
    }

    private static KeySettings read(List<String> set) {
        return ConfigurationReader.read("/dev/null", set, Map.of(), ROOT)
                .configuration()
                .keys();
    }

    @Test
    void everyServerOfTheFormat_isRegistered() {
        assertThat(Stream.concat(kinds().map(Named::getName), Stream.of("file", "recovery")))
                .containsExactlyInAnyOrderElementsOf(Stream.of(RecipientKind.values())
                        .map(RecipientKind::word)
                        .toList());
    }

    /** This is the order of the findings in the JSON of {@code check}. */
    @Test
    void kmipServers_areExaminedBeforeVault_whateverTheirNames() {
        List<String> set = List.of(
                "keys.provider.a.vault.address=https://vault.example.com",
                "keys.provider.a.vault.token-file=/token",
                "keys.provider.b.kmip.hosts=kms.example.com",
                "keys.provider.b.kmip.certificate=/client.pem",
                "keys.provider.b.kmip.trust=/authority.pem");
        ConfiguredKeys keys =
                new ConfiguredKeys(read(set), Map.of(), new SecureRandom(), Schedulers.immediate(), servers);

        assertThat(keys.examined()).map(ExaminedServer::provider).containsExactly("b", "a");
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void examples_giveAProvider_thatIsWhatItsKindSays(KeyServerKind kind) {
        KeySettings keys = examples(kind);
        ServerSettings settings = (ServerSettings) keys.providers().get("ours");

        KeySource source = servers.source(settings, keys.cache());

        assertThat(kind.settings()).allMatch(one -> one.pattern().startsWith("keys.provider.*." + kind.word() + "."));
        assertThat(source.kind().word()).isEqualTo(kind.word());
        assertThat(source.provider().name()).isEqualTo("ours");
        assertThat(source.wrapper() != null).isEqualTo(kind.encrypts());
        assertThat(servers.examined(settings).provider()).isEqualTo("ours");
        assertThat(servers.examined(settings).examinedHosts()).isNotEmpty();
    }

    /** The daemon compares configurations, and keeps one client for equal settings. */
    @ParameterizedTest
    @MethodSource("kinds")
    void settings_thatAreReadAgain_areEqual(KeyServerKind kind) {
        assertThat(examples(kind)).isEqualTo(examples(kind));
    }

    @ParameterizedTest
    @MethodSource("kinds")
    void word_isInTheFormat_andInTheProgramThatProvesIt(KeyServerKind kind) throws IOException {
        assertThat(Files.readAllLines(ROOT.resolve("docs/FORMAT.md")))
                .anyMatch(line -> line.contains("{\"provider\":") && line.contains("`" + kind.word() + "`"));
        assertThat(Files.readAllLines(ROOT.resolve("deploy/recover.py")))
                .anyMatch(line -> line.contains("kind, kinds, how =") && line.contains('"' + kind.word() + '"'));
    }
}
