package io.tidemark.pipeline.restore.tde;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.provider.KeyProvider;
import io.tidemark.pipeline.keys.provider.KeyReference;
import io.tidemark.pipeline.keys.tde.DatabaseKeys;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.keys.tde.replay.KeyChange;
import io.tidemark.pipeline.keys.tde.replay.ReplayedKeys;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.restore.request.KeyChoice;
import io.tidemark.pipeline.restore.run.TdeOrigin;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Finds the principal keys that a restored server will ask for, if databases have providers of their own. */
final class NeededKeysTest {
    @TempDir
    private Path directory;

    /** Two databases each have a provider "own", and one of these has the key "main". */
    @Test
    void keyOfOneDatabase_isNotTakenForItsNamesakeOfAnother() {
        Map<String, byte[]> files = new HashMap<>();
        try (SecretBytes main = SecretBytes.copyOf(new byte[16]);
                SecretBytes first = SecretBytes.copyOf(new byte[32])) {
            Path one = DatabaseKeys.ring(directory.resolve("77.per"), "main", main);
            Path other = DatabaseKeys.ring(directory.resolve("78.per"), "first", first);
            files.putAll(DatabaseKeys.files(77, one, "main", main, List.of()));
            files.putAll(DatabaseKeys.files(78, other, "first", first, List.of()));
        }
        KeyChange rotation = new KeyChange(Lsn.parse("0/3000050"), KeyChange.What.ROTATE_KEY, 78, 1, "main");

        List<NeededKey> needed = needed(DatabaseKeys.asDescribed(), files, rotation);

        assertThat(needed).hasSize(3);
        assertThat(needed.get(0).line()).isEqualTo("\"main\" of own (database 77), for 77_keys");
        assertThat(needed.get(1).line()).isEqualTo("\"first\" of own (database 78), for 78_keys");
        assertThat(needed.get(2).line())
                .startsWith("\"main\" of own (database 78), for WAL from 0/3000050 on: MISSING");
        assertThat(Json.of(needed.get(2).report())).contains("\"database\":78,");
    }

    /**
     * Percona's documentation allows pg_tde only Locate and Get at the KMIP server. The server then does not tell the key's
     * name, but the restored server gets the key.
     */
    @Test
    void keyWhoseServerDoesNotTellItsName_isFoundWithADoubt() {
        Map<String, byte[]> files;
        try (SecretBytes main = SecretBytes.copyOf(new byte[16])) {
            files = DatabaseKeys.files(77, directory.resolve("77.per"), "main", main, List.of());
        }
        PrincipalKeys principals = new PrincipalKeys(provider -> new Silent(provider.name()));
        KeyChange rotation = new KeyChange(Lsn.parse("0/3000050"), KeyChange.What.ROTATE_KEY, 77, 1, "next");

        List<NeededKey> needed = needed(principals, files, rotation);

        assertThat(needed).hasSize(2);
        assertThat(needed.get(1).line())
                .isEqualTo("\"next\" of own (database 77), for WAL from 0/3000050 on: a key is there, and nothing shows"
                        + " that it is this one: the server does not tell its name");
        assertThat(Json.of(needed.get(1).report()))
                .contains("\"available\":true", "\"doubt\":\"the server does not tell its name\"");
    }

    /** An absent token or certificate is reported as an absent file, but says nothing about the key. */
    @ParameterizedTest
    @CsvSource({
        "ABSENT, false, MISSING",
        "STATE, false, MISSING",
        "ABSENT, true, UNREACHABLE",
        "DENIED, false, UNREACHABLE",
        "UNREACHABLE, false, UNREACHABLE"
    })
    void refusalOfAKeyServer_provesALoss_onlyIfItIsAboutTheKey(
            Reason reason, boolean aboutAFile, KeyAnswer.State state) {
        ProviderFile.Provider vault = new ProviderFile.Provider(
                -1, "vault", new ProviderFile.VaultOptions("https://vault.example", "kv", "/token", null, null));

        assertThat(KeyAnswer.refused(
                                vault,
                                new KeysFailed(
                                        reason, "no", null, aboutAFile ? new NoSuchFileException("/token") : null))
                        .state())
                .isEqualTo(state);
    }

    private List<NeededKey> needed(PrincipalKeys principals, Map<String, byte[]> contents, KeyChange change) {
        TdeFiles files = TdeFiles.of(contents, Instant.EPOCH);
        TimelineId timeline = new TimelineId(1);
        LaterKeyFiles later = new LaterKeyFiles(
                files,
                files,
                files,
                List.of(),
                new ReplayedKeys(List.of(change), List.of(), null, null),
                LaterKeyFiles.Providers.NONE,
                timeline,
                timeline);
        KeySources sources =
                TdeOrigin.keySources(principals, Map.of(), Silent::new, new SecureRandom(), Schedulers.immediate());
        CopyRings rings = new CopyRings(directory.resolve("copy"), path -> Mono.empty(), path -> Mono.empty());
        KeyDemands demands = new KeyDemands(files, later, any -> true);
        try (NeededKeys asking = new NeededKeys(sources, KeyChoice.ORIGINS, rings, later.laterProviders())) {
            return NeededKey.merged(demands.sources().stream()
                    .flatMap(source -> asking.of(source, demands::stays, files).keys().stream())
                    .toList());
        }
    }

    /** Returns the key that it finds, without its name. */
    private record Silent(String name) implements KeyProvider {
        @Override
        public Mono<FetchedKey> fetch(KeyReference reference) {
            return Mono.error(() -> new KeysFailed(Reason.UNNAMED, "the server does not tell its name", null, null));
        }
    }
}
