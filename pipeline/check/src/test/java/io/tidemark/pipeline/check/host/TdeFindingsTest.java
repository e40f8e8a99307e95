package io.tidemark.pipeline.check.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.crypto.tde.TdeSet;
import io.tidemark.pipeline.base.config.Advice;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.TdeSettings;
import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.check.Probing;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.ServerState;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.pipeline.keys.provider.FileKeyProvider;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import io.tidemark.pipeline.postgres.ArchiverState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.scheduler.Schedulers;

/** What check reports about a server that pg_tde encrypts. */
final class TdeFindingsTest {
    private static final Clock CLOCK = Clock.fixed(Instant.parse("2026-12-18T03:00:00Z"), ZoneOffset.UTC);

    private final TdeSet set = TdeSet.bundled("basic");
    private TdeSettings settings = TdeSettings.STANDARD;
    private @Nullable ServerState loaded;

    @TempDir
    Path data;

    @TempDir
    Path memory;

    @TempDir
    Path proc;

    @BeforeEach
    void server() throws IOException {
        Path pgTde = Files.createDirectories(data.resolve("pg_tde"));
        try (Stream<Path> files = Files.list(set.root().resolve(set.keyDirectory()))) {
            for (Path file : files.toList()) {
                Files.copy(file, pgTde.resolve(file.getFileName().toString()));
            }
        }
        ring(set.file("keyring.per"));
    }

    private void ring(byte[] content) throws IOException {
        Path ring = data.resolve("keyring.per");
        Files.write(ring, content);
        Files.setPosixFilePermissions(ring, PosixFilePermissions.fromString("rw-------"));
    }

    /** Leaves out the advice that every encrypted cluster gets. */
    private List<Finding> findings() {
        return all().stream()
                .filter(finding -> !finding.text().startsWith("pg_rewind and"))
                .toList();
    }

    private List<Finding> all() {
        PrincipalKeys keys = new PrincipalKeys(
                provider -> new FileKeyProvider(provider.name(), data.resolve("keyring.per"), Schedulers.immediate()));
        return Probing.findings(
                "data directory",
                report -> new TdeFindings(
                                new ClusterSettings("prod", data, null, null, null, settings),
                                keys,
                                List.of(),
                                memory,
                                new KeysInMemory(proc),
                                CLOCK,
                                Schedulers.immediate())
                        .examine(data, loaded, report::add));
    }

    @Test
    void providerOfAnUnknownType_isNamed_andIsNoDamage() throws IOException {
        Path file = data.resolve("pg_tde/1664_providers");
        byte[] providers = Files.readAllBytes(file);
        providers[1156] = 4;
        Files.write(file, providers);

        assertThat(findings())
                .isNotEmpty()
                .allSatisfy(finding ->
                        assertThat(finding.text()).contains("has type 4").doesNotContain("damaged"));
    }

    @Test
    void directoryOfTheFork_isAWarning() throws IOException {
        Files.move(data.resolve("pg_tde"), data.resolve("open_pg_tde"));

        assertThat(findings()).singleElement().satisfies(finding -> {
            assertThat(finding.verdict()).isEqualTo(Verdict.WARN);
            assertThat(finding.text()).contains("open_pg_tde");
        });
    }

    @Test
    void availableKeys_areOk() {
        assertThat(findings()).singleElement().satisfies(finding -> {
            assertThat(finding.verdict()).isEqualTo(Verdict.OK);
            assertThat(finding.text()).contains("every principal key can be fetched");
        });
    }

    @Test
    void rewinds_areCalledUnsafe_andOneThatHasHappenedIsAWarning() throws IOException {
        assertThat(all())
                .anyMatch(finding -> finding.text().startsWith("pg_rewind and pg_tde_rewind are unsafe here")
                        && finding.text().contains("pg_tde up to 2.2.0"));

        Files.writeString(
                data.resolve("backup_label.old"), "CHECKPOINT LOCATION: 0/3000060\nBACKUP METHOD: pg_rewind\n");

        assertThat(findings())
                .anyMatch(finding -> finding.verdict() == Verdict.WARN
                        && finding.text().contains("was rewound")
                        && finding.text().contains("From pg_tde 2.2.1 on, pg_tde_rewind re-encrypts"));
    }

    @Test
    void missingKeys_areReportedWithTheirFileAndProvider() throws IOException {
        Files.delete(data.resolve("keyring.per"));

        assertThat(findings()).hasSizeGreaterThan(1).allSatisfy(finding -> {
            assertThat(finding.verdict()).isEqualTo(Verdict.FAIL);
            assertThat(finding.failure()).isInstanceOf(KeysFailed.class);
            assertThat(finding.text())
                    .matches("pg_tde/\\w+_keys needs principal key \"\\S+\" of provider \"\\S+\": .*keyring.per.*");
        });
    }

    /** Tidemark gets the key from the configured provider, but the server itself needs the file at its own path. */
    @Test
    void fileThatTheServerNeedsAndThatIsMissing_isAWarning_evenIfTidemarkUsesAnotherProvider() {
        settings = new TdeSettings(
                TdeSettings.State.AUTO, new TreeMap<>(Map.of("lab", "ring")), TdeSettings.InternalKeys.KEPT);

        assertThat(findings())
                .filteredOn(finding -> finding.verdict() == Verdict.WARN)
                .singleElement()
                .satisfies(finding -> assertThat(finding.text())
                        .contains("missing on this host", "/srv/tidemark-fixtures/basic.keyring of provider \"lab\""));
    }

    @Test
    void otherKeyOfTheSameName_isReported() throws IOException {
        byte[] wrong = set.file("keyring.per");
        for (int key = 256; key < wrong.length; key += 292) {
            wrong[key] ^= 1;
        }
        ring(wrong);

        assertThat(findings())
                .isNotEmpty()
                .allSatisfy(finding -> assertThat(finding.text()).contains("not the one that wrapped"));
    }

    @Test
    void serverWithKeys_thatTheConfigurationIgnores_isAWarning() {
        settings = new TdeSettings(TdeSettings.State.OFF, new TreeMap<>(), TdeSettings.InternalKeys.KEPT);

        assertThat(findings())
                .singleElement()
                .satisfies(finding -> assertThat(finding.verdict()).isEqualTo(Verdict.WARN));
    }

    /** A server without the library takes encrypted relations for plain ones, and destroys them when it writes. */
    @Test
    void serverWithoutPgTde_onEncryptedRelations_isReportedAsDamage() throws IOException {
        loaded = server("auto_explain");
        assertThat(findings()).as("all of them were dropped").hasSize(1);
        Files.createDirectories(data.resolve("base/5"));
        Files.write(data.resolve("base/5/16445"), set.file("rel/16445"));

        assertThat(findings())
                .filteredOn(finding -> finding.verdict() == Verdict.FAIL)
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.kind()).isEqualTo(FailureKind.INTEGRITY);
                    assertThat(finding.text()).contains("WITHOUT pg_tde", "1 relation here", "base/5/16445");
                    assertThat(finding.hint()).contains("shared_preload_libraries", "tde checksums " + data);
                });
        loaded = server("pg_tde,auto_explain");
        assertThat(findings()).allMatch(finding -> finding.verdict() == Verdict.OK);
    }

    /** This finding comes first, and must not be lost if another file cannot be read. */
    @Test
    void serverWithoutPgTde_isReportedEvenIfAKeyFileIsDamaged() throws IOException {
        loaded = server("");
        Files.createDirectories(data.resolve("base/5"));
        Files.write(data.resolve("base/5/16445"), set.file("rel/16445"));
        Files.setPosixFilePermissions(data.resolve("keyring.per"), PosixFilePermissions.fromString("rw-r--r--"));

        assertThat(findings())
                .hasSizeGreaterThan(2)
                .allSatisfy(finding -> assertThat(finding.verdict()).isEqualTo(Verdict.FAIL));
        assertThat(findings().get(0).text()).contains("WITHOUT pg_tde");

        Files.write(data.resolve("pg_tde/wal_keys"), new byte[100]);
        Files.write(data.resolve("pg_tde/4_keys"), new byte[100]);

        List<Finding> damaged = findings();
        assertThat(damaged.get(0).text()).contains("WITHOUT pg_tde");
        assertThat(damaged)
                .anySatisfy(finding -> assertThat(finding.text())
                        .contains("archived still encrypted and not verified: pg_tde/wal_keys"));
    }

    private static ServerState server(String libraries) {
        return new ServerState(
                "/run/postgresql/.s.PGSQL.5432",
                "17.6",
                170_006,
                "tidemark",
                Set.of(),
                "postgres",
                ServerState.Recovery.PRIMARY,
                Map.of("shared_preload_libraries", libraries),
                Set.of(),
                null,
                OptionalLong.empty(),
                new ArchiverState(0, null, null, 0, null, null, CLOCK.instant()),
                CLOCK.instant(),
                CLOCK.instant(),
                Duration.ZERO);
    }

    @Test
    void directoryOfAKilledWrapper_isAWarning_butNotThatOfARunningOne() throws IOException {
        Path left = Files.createDirectories(memory.resolve("pg_tde_archiveAb12Cd"));
        Path used = Files.createDirectories(memory.resolve("pg_tde_restoreXy34Zt"));
        Files.setLastModifiedTime(left, FileTime.from(CLOCK.instant().minusSeconds(3600)));
        Files.setLastModifiedTime(used, FileTime.from(CLOCK.instant()));

        assertThat(findings())
                .filteredOn(finding -> finding.verdict() == Verdict.WARN)
                .singleElement()
                .satisfies(finding ->
                        assertThat(finding.text()).contains(left.toString()).doesNotContain(used.toString()));
    }

    /** A container without the right to lock memory, on a host that keeps core dumps. */
    @Test
    void serverWhoseKeysMayNotBeLocked_orAreDumped_isAWarning() throws IOException, InterruptedException {
        Process server = new ProcessBuilder("cat").directory(data.toFile()).start();
        try {
            Files.writeString(data.resolve("postmaster.pid"), server.pid() + "\n" + data + "\n");
            Files.createDirectories(proc.resolve("self"));
            Files.writeString(proc.resolve("self/smaps"), "KernelPageSize:       64 kB\n");
            Files.createDirectories(proc.resolve("sys/kernel"));
            Files.writeString(proc.resolve("sys/kernel/core_pattern"), "core\n");
            limits(server, "unlimited", "65536");

            assertThat(findings())
                    .filteredOn(finding -> finding.verdict() == Verdict.WARN)
                    .extracting(Finding::text)
                    .satisfiesExactly(
                            locked -> assertThat(locked).contains("may lock 65536 bytes", "at least 131072"),
                            dumped -> assertThat(dumped).endsWith("core_pattern is core"));

            limits(server, "0", "131072");
            assertThat(findings()).allMatch(finding -> finding.verdict() == Verdict.OK);

            limits(server, "unlimited", "unlimited");
            Files.writeString(proc.resolve("sys/kernel/core_pattern"), "|/bin/false\n");
            assertThat(findings()).allMatch(finding -> finding.verdict() == Verdict.OK);

            Files.writeString(proc.resolve("sys/kernel/core_pattern"), "/dev/null\n");
            assertThat(findings()).allMatch(finding -> finding.verdict() == Verdict.OK);
        } finally {
            server.destroyForcibly().waitFor();
        }
    }

    @Test
    void swapOnADisk_isAdvice() throws IOException {
        String inMemory = "Filename Type Size Used Priority\n/dev/zram0 partition 8388604 0 100\n";
        Files.writeString(proc.resolve("swaps"), inMemory);
        assertThat(new KeysInMemory(proc).findings("pg_tde", 1)).allMatch(finding -> finding.advice() == null);

        Files.writeString(proc.resolve("swaps"), inMemory + "/swap.img\tfile\t4194300\t0\t-2\n");

        assertThat(new KeysInMemory(proc).findings("pg_tde", 1)).singleElement().satisfies(finding -> {
            assertThat(finding.advice()).isEqualTo(Advice.SWAP);
            assertThat(finding.text()).contains("swaps to /swap.img:");
        });
    }

    private void limits(Process server, String core, String locked) throws IOException {
        Path limits = Files.createDirectories(proc.resolve(Long.toString(server.pid())))
                .resolve("limits");
        Files.writeString(limits, """
                Limit                     Soft Limit           Hard Limit           Units
                Max core file size        %-20s unlimited            bytes
                Max locked memory         %-20s unlimited            bytes
                """.formatted(core, locked));
    }

    @Test
    void serverWithoutPgTdeAndWithoutKeys_givesNoFinding() throws IOException {
        try (Stream<Path> files = Files.list(data.resolve("pg_tde"))) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }

        assertThat(findings()).isEmpty();
    }
}
