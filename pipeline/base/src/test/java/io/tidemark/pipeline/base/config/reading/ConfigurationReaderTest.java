package io.tidemark.pipeline.base.config.reading;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.tidemark.pipeline.base.config.ArchiveGetSettings;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.Configuration;
import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.KeyProviderSettings;
import io.tidemark.pipeline.base.config.Limits;
import io.tidemark.pipeline.base.config.MetricsAddress;
import io.tidemark.pipeline.base.config.RecipientSettings;
import io.tidemark.pipeline.base.config.RecipientSettings.OfProvider.How;
import io.tidemark.pipeline.base.config.RepositoryPlace;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.config.RetentionRules;
import io.tidemark.pipeline.base.config.ScheduleRules;
import io.tidemark.pipeline.base.config.SettingOrigin;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.failure.UsageError;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ConfigurationReaderTest {
    private static final Map<String, String> NO_ENVIRONMENT = Map.of();
    private static final String FULL = """
        cluster:
          prod:
            data-directory: /var/lib/postgresql/17/main
            root: 3F0c5a1be2d84c6f9a7b1d2e3c4f5a6b
            node: db1
            connection: host=/run/postgresql user=tidemark
            tde: { state: auto }
        repository:
          local: { directory: /var/lib/tidemark }
          away: { directory: /mnt/away, required: false }
        keys:
          provider:
            box: { file: /etc/tidemark/box.key }
          recipients:
            - { provider: box }
            - { recovery: /etc/tidemark/recovery.key.pub }
        archive-push: { deadline: 90s }
        archive-get: { deadline: 2m, patience: 0s }
        limits: { memory: 64MiB, workers: 3, upload: null }
        compression: { level: 9 }
        """;

    @TempDir
    Path directory;

    private Configuration read(String yaml, Map<String, String> environment, String... set) {
        return ConfigurationReader.read(file(yaml).toString(), List.of(set), environment, directory)
                .configuration();
    }

    private Path file(String yaml) {
        try {
            Path file = directory.resolve("tidemark.yaml");
            Files.write(file, yaml.getBytes(StandardCharsets.UTF_8));
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
            return file;
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private TidemarkException failure(String yaml, Map<String, String> environment, String... set) {
        return catchThrowableOfType(TidemarkException.class, () -> read(yaml, environment, set));
    }

    /** Returns all reported faults, line by line, without the name of the test's directory. */
    private List<String> faults(String yaml, Map<String, String> environment, String... set) {
        TidemarkException failure = failure(yaml, environment, set);
        List<String> lines = failure.details().isEmpty() ? List.of(failure.getMessage()) : failure.details();
        return lines.stream().map(line -> line.replace(directory + "/", "")).toList();
    }

    @Test
    void file_withEverySetting_isReadIntoRecords() {
        Configuration configuration = read(FULL, NO_ENVIRONMENT);

        assertThat(configuration.cluster(null))
                .isEqualTo(new ClusterSettings(
                        "prod",
                        Path.of("/var/lib/postgresql/17/main"),
                        "3f0c5a1be2d84c6f9a7b1d2e3c4f5a6b",
                        "db1",
                        "host=/run/postgresql user=tidemark"));
        assertThat(configuration.repositories(List.of()))
                .containsExactly(
                        new RepositorySettings(
                                "local",
                                new RepositoryPlace.Directory(Path.of("/var/lib/tidemark")),
                                Requirement.REQUIRED),
                        new RepositorySettings(
                                "away", new RepositoryPlace.Directory(Path.of("/mnt/away")), Requirement.OPTIONAL));
        assertThat(configuration.keys().providers().values())
                .containsExactly(new KeyProviderSettings.FromFile("box", Path.of("/etc/tidemark/box.key")));
        assertThat(configuration.keys().recipients())
                .containsExactly(
                        new RecipientSettings.OfProvider("box", null, How.GET),
                        new RecipientSettings.Recovery(Path.of("/etc/tidemark/recovery.key.pub")));
        assertThat(configuration.archivePush().deadline()).isEqualTo(Duration.ofSeconds(90));
        assertThat(configuration.archiveGet()).isEqualTo(new ArchiveGetSettings(Duration.ofMinutes(2), Duration.ZERO));
        assertThat(configuration.limits()).isEqualTo(new Limits(64L << 20, 3, null, null));
        assertThat(configuration.compression().level()).isEqualTo(9);
    }

    @Test
    void emptyFile_givesTheDefaults() {
        Configuration configuration = read("# nothing yet\n", NO_ENVIRONMENT);

        assertThat(configuration.archivePush().deadline()).isEqualTo(Duration.ofSeconds(60));
        assertThat(configuration.archiveGet())
                .isEqualTo(new ArchiveGetSettings(Duration.ofMinutes(5), Duration.ofMinutes(5)));
        assertThat(configuration.limits().memoryBytes()).isEqualTo(256L << 20);
        assertThat(configuration.limits().workers()).isPositive();
        assertThatThrownBy(() -> configuration.cluster(null)).isInstanceOf(UsageError.class);
        assertThatThrownBy(() -> configuration.repositories(List.of())).isInstanceOf(UsageError.class);
    }

    @Test
    void environmentIsOverTheFile_andOptionsAreOverBoth() {
        Map<String, String> environment = Map.of(
                "TIDEMARK_CLUSTER__PROD__DATA_DIRECTORY", "/from/environment",
                "TIDEMARK_CLUSTER__PROD__NODE", "from-environment",
                "TIDEMARK_KEYS__RECIPIENTS__1__RECOVERY", "/from/environment.pub",
                "TIDEMARK_JAVA_OPTS", "-Xmx1g",
                "TIDEMARKX__Y", "not ours");

        Configuration configuration = read(FULL, environment, "cluster.prod.node=a", "cluster.prod.node=from-option");

        assertThat(configuration.cluster(null).dataDirectory()).isEqualTo(Path.of("/from/environment"));
        assertThat(configuration.cluster(null).node()).isEqualTo("from-option");
        assertThat(configuration.keys().recipients())
                .endsWith(new RecipientSettings.Recovery(Path.of("/from/environment.pub")));
    }

    @Test
    void optionsAlone_withoutAFile_areAWholeConfiguration() {
        Configuration configuration = ConfigurationReader.read(
                        null,
                        List.of(
                                "cluster.prod.data-directory=data dir/ü=1",
                                "repository.r.directory=/repo",
                                "keys.provider.box.file=box.key",
                                "keys.recipients.0.provider=box"),
                        Map.of("TIDEMARK_CONFIG", ""),
                        directory)
                .configuration();

        assertThat(configuration.cluster("prod").dataDirectory()).isEqualTo(directory.resolve("data dir/ü=1"));
        assertThat(configuration.keys().recipients())
                .containsExactly(new RecipientSettings.OfProvider("box", null, How.GET));
    }

    @Test
    void clusterOption_withoutAConfiguredCluster_isEnough() {
        Configuration configuration = read("repository: { r: { directory: /repo } }", NO_ENVIRONMENT);

        assertThat(configuration.cluster("prod")).isEqualTo(new ClusterSettings("prod", null, null, null, null));
        assertThatThrownBy(() -> configuration.cluster("../x")).isInstanceOf(UsageError.class);
    }

    @Test
    void clusterOption_withAnUnknownName_isRefused() {
        Configuration configuration = read("cluster: { a: {}, b: {} }", NO_ENVIRONMENT);

        assertThat(configuration.cluster("b").name()).isEqualTo("b");
        assertThatThrownBy(() -> configuration.cluster("c"))
                .isInstanceOf(UsageError.class)
                .hasMessageContaining("a, b");
        assertThatThrownBy(() -> configuration.cluster(null)).hasMessageContaining("several");
    }

    @Test
    void unknownKey_isReportedWithItsLineAndTheMostSimilarKey() {
        assertThat(faults("cluster:\n  prod:\n    data-dirctory: /x\n", NO_ENVIRONMENT))
                .containsExactly("tidemark.yaml:3: no setting cluster.prod.data-dirctory;"
                        + " nearest: cluster.prod.data-directory");
    }

    @Test
    void unknownVariableAndOption_areErrorsToo() {
        assertThat(faults("", Map.of("TIDEMARK_LIMITS__MEMROY", "1"), "archive-push.dedline=1"))
                .containsExactly(
                        "environment TIDEMARK_LIMITS__MEMROY: no setting limits.memroy; nearest: limits.memory",
                        "--set: no setting archive-push.dedline; nearest: archive-push.deadline");
    }

    @Test
    void unknownKey_unlikeAnyOther_isReportedWithTheKnownOnes() {
        assertThat(faults("cluster: { prod: { a-very-different-thing: 1 } }", NO_ENVIRONMENT))
                .containsExactly("tidemark.yaml:1: no setting cluster.prod.a-very-different-thing;"
                        + " known below cluster.prod: data-directory, root, node, connection, tde,"
                        + " time-zone, backup, check, objectives, receive, rehearse, verify, retention");
    }

    @Test
    void settingOfACluster_withoutItsCluster_getsItsWholeName() {
        assertThat(faults("retention: { grace: 0s }", NO_ENVIRONMENT))
                .containsExactly(
                        "tidemark.yaml:1: no setting retention.grace; its whole name is cluster.<name>.retention.grace");
    }

    @Test
    void allFaults_areReportedAtOnce_withWhatWasExpected() {
        String yaml = """
            cluster:
              Prod: { root: 12 }
              prod:
                root: 12
                data-directory: relative/dir
            repository:
              local: { required: maybe }
            keys:
              recipients:
                - { provider: nobody }
                - { }
            archive-push: { deadline: 5 }
            limits: { memory: 256Mb, workers: 0 }
            compression: 3
            """;

        assertThat(faults(yaml, NO_ENVIRONMENT))
                .containsExactly(
                        "tidemark.yaml:2: cluster.Prod.root: \"Prod\" is not a valid name:"
                                + " expected a-z, then up to 62 of a-z, 0-9 and -",
                        "tidemark.yaml:4: cluster.prod.root: expected 32 hex digits, not \"12\"",
                        "tidemark.yaml:5: cluster.prod.data-directory: expected an absolute path, not \"relative/dir\"",
                        "tidemark.yaml:7: repository.local.required: expected true or false, not \"maybe\"",
                        "tidemark.yaml:12: archive-push.deadline: expected a duration from 1s to 1d, such as 5m"
                                + " (ms, s, m, h, d, w), not \"5\"",
                        "tidemark.yaml:13: limits.memory: expected a size from 16MiB to 1TiB, such as 256MiB"
                                + " (B, KiB, MiB, GiB, TiB), not \"256Mb\"",
                        "tidemark.yaml:13: limits.workers: expected auto, or a whole number from 1 to 256, not \"0\"",
                        "tidemark.yaml:14: compression is not a setting itself; below it: level",
                        "tidemark.yaml:7: repository.local.directory is missing",
                        "tidemark.yaml:10: keys.recipients.0.provider: no such provider under keys.provider",
                        "tidemark.yaml:11: keys.recipients.1: expected either provider or recovery");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "host=db1 password=hunter2",
                "host=db1 PASSWORD = 'hunter2'",
                "host=db1 sslpassword=hunter2",
                "postgresql://me:hunter2@db1/prod",
                "postgres://me:hunter2/slash@db1/prod",
                "postgresql://db1/prod?user=me&password=hunter2",
                "postgresql://db1/prod?pass%77ord=hunter2",
            })
    void connection_withAPassword_isRefused_andNotRepeated(String connection) {
        String yaml = "cluster: { prod: { connection: \"" + connection + "\" } }";

        assertThat(faults(yaml, NO_ENVIRONMENT))
                .singleElement()
                .satisfies(fault -> assertThat(fault)
                        .contains("cluster.prod.connection", "without a password", "PGPASSWORD")
                        .doesNotContain("hunter2"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "host=/run/postgresql user=me passfile=/etc/pass require_auth=password,scram-sha-256",
                "postgresql://me@db1:5432,[::1]:5433/prod?application_name=a:b@c",
                "postgresql://db1:5432/prod",
            })
    void connection_withoutAPassword_isTakenAsItIs(String connection) {
        String yaml = "cluster: { prod: { connection: \"" + connection + "\" } }";

        assertThat(read(yaml, NO_ENVIRONMENT).cluster("prod").connection()).isEqualTo(connection);
    }

    @Test
    void schedules_areReadAsInACrontab() {
        ScheduleRules rules = read("""
                cluster: { prod: { backup: { schedule: 30  2 * * MON-sat, full-schedule: "*/30 2 1,15 * *",
                  random-delay: 30m, prefer: standby } } }
                """, NO_ENVIRONMENT).cluster("prod").schedule();

        assertThat(rules.normal()).hasToString("30 2 * * MON-sat");
        assertThat(rules.full()).hasToString("*/30 2 1,15 * *");
        assertThat(rules.randomDelay()).isEqualTo(Duration.ofMinutes(30));
        assertThat(rules.preferred()).isEqualTo(ScheduleRules.Preferred.STANDBY);
        assertThat(read("cluster: { prod: {} }", NO_ENVIRONMENT).cluster("prod").schedule())
                .isEqualTo(ScheduleRules.NONE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "@daily",
                "30 2 * *",
                "30 2 * * * root",
                "60 2 * * *",
                "30 24 * * *",
                "0 0 0 * *",
                "0 0 30 2 *",
                "0 0 * 13 *",
                "0 0 * * 8",
                "0 0 * * sol",
                "5-1 * * * *",
                "5/2 * * * *",
                "*/0 * * * *",
                "1, * * * *",
                "99999999999 * * * *",
                "-1 * * * *",
                "1.5 * * * *"
            })
    void invalidSchedule_isRefused(String expression) {
        assertThat(faults("cluster: { a: { backup: { schedule: \"" + expression + "\" } } }", NO_ENVIRONMENT))
                .singleElement()
                .asString()
                .contains("cluster.a.backup.schedule: expected a cron expression of five fields");
    }

    @Test
    void retention_isReadWithItsTimeZone_andKeepsEverythingByDefault() {
        ClusterSettings cluster = read("""
                cluster: { prod: { time-zone: Europe/Berlin, retention: { keep-daily: 7, keep-weekly: 4, window: 14d } } }
                """, NO_ENVIRONMENT).cluster("prod");

        assertThat(cluster.zone()).isEqualTo(ZoneId.of("Europe/Berlin"));
        assertThat(cluster.retention())
                .isEqualTo(new RetentionRules(null, 7, 4, null, null, null, Duration.ofDays(14), Duration.ofDays(7)));
        assertThat(read("cluster: { prod: { retention: { grace: 1d } } }", NO_ENVIRONMENT)
                        .cluster("prod")
                        .retention()
                        .isPolicy())
                .isFalse();
        assertThat(faults(
                        "cluster: { a: { time-zone: CET, retention: { keep-last: 0, window: two weeks } } }",
                        NO_ENVIRONMENT))
                .satisfiesExactly(
                        one -> assertThat(one).contains("cluster.a.time-zone: expected UTC, or a region"),
                        two -> assertThat(two)
                                .contains("cluster.a.retention.keep-last: expected a whole number from 1"),
                        three -> assertThat(three).contains("cluster.a.retention.window: expected a duration"));
    }

    @Test
    void metrics_areShownAtANumericAddressOnly() {
        assertThat(read("", NO_ENVIRONMENT).daemon().metrics()).isEqualTo(new MetricsAddress("127.0.0.1", 9797));
        assertThat(read("daemon: { metrics: '[::1]:80' }", NO_ENVIRONMENT)
                        .daemon()
                        .metrics())
                .isEqualTo(new MetricsAddress("::1", 80));
        assertThat(read("daemon: { metrics: off }", NO_ENVIRONMENT)
                        .daemon()
                        .metrics()
                        .isOff())
                .isTrue();
        for (String wrong :
                List.of("localhost:9797", "127.0.0.1", "127.0.0.256:1", "1.2.3:4", "1.2.3.4:0", "[x::]:1")) {
            assertThat(faults("daemon: { metrics: '" + wrong + "' }", NO_ENVIRONMENT))
                    .as(wrong)
                    .hasSize(1);
        }
    }

    @Test
    void nullValue_hasNoEffect_butItsKeyMustExist() {
        assertThat(read("limits: { memory: null, upload: ~ }\narchive-push:\n", NO_ENVIRONMENT)
                        .limits()
                        .memoryBytes())
                .isEqualTo(256L << 20);
        assertThat(faults("limits: { memori: null }", NO_ENVIRONMENT)).hasSize(1);
    }

    @Test
    void scalars_areTextAsWritten_notYamlTypes() {
        assertThat(read("cluster: { prod: { node: 010 } }", NO_ENVIRONMENT)
                        .cluster("prod")
                        .node())
                .isEqualTo("010");
        assertThat(read("cluster: { prod: { node: 'null' } }", NO_ENVIRONMENT)
                        .cluster("prod")
                        .node())
                .isEqualTo("null");
    }

    @Test
    void yaml_thatIsMoreThanMappingsListsAndScalars_isRefusedWithItsLine() {
        assertThat(faults("limits: &a { memory: 64MiB }\n", NO_ENVIRONMENT))
                .singleElement()
                .asString()
                .startsWith("tidemark.yaml:1: anchors and aliases");
        assertThat(faults("limits:\n  memory: !!str 64MiB\n", NO_ENVIRONMENT))
                .containsExactly("tidemark.yaml:2: tags are not supported");
        assertThat(faults("limits: {}\n---\nlimits: {}\n", NO_ENVIRONMENT))
                .contains("tidemark.yaml:2: only one YAML document is allowed");
        assertThat(faults("limits:\n  memory: 64MiB\n  memory: 64MiB\n", NO_ENVIRONMENT))
                .containsExactly("tidemark.yaml:3: limits.memory is given twice");
        assertThat(faults("limits:\n  memory: 64MiB\nlimits:\n  workers: 1\n", NO_ENVIRONMENT))
                .containsExactly("tidemark.yaml:3: limits is given twice");
        assertThat(faults("- a\n", NO_ENVIRONMENT))
                .containsExactly("tidemark.yaml:1: expected a mapping of settings, not a list");
        assertThat(faults("just words\n", NO_ENVIRONMENT))
                .containsExactly("tidemark.yaml:1: expected a mapping of settings");
        assertThat(faults("cluster.prod.node: x\n", NO_ENVIRONMENT))
                .singleElement()
                .asString()
                .contains("is not a valid key");
        assertThat(faults("? [a]\n: b\n", NO_ENVIRONMENT))
                .singleElement()
                .asString()
                .contains("a key is a word");
        assertThat(faults("[".repeat(100_000), NO_ENVIRONMENT)).hasSize(1);
        assertThat(faults("a: " + "{ b: ".repeat(20_000), NO_ENVIRONMENT))
                .singleElement()
                .asString()
                .contains("levels deep");
        assertThat(faults("limits: { memory: \"64MiB }\n", NO_ENVIRONMENT))
                .singleElement()
                .asString()
                .contains("is not valid YAML");
        assertThat(faults("limits: \u0007\n", NO_ENVIRONMENT))
                .singleElement()
                .asString()
                .contains("is not valid YAML");
    }

    @Test
    void file_thatIsTooLongOrNotUtf8_isRefused() throws IOException {
        assertThat(faults("#".repeat(1 << 20) + "\n", NO_ENVIRONMENT))
                .singleElement()
                .asString()
                .contains("longer");

        Path file = file("");
        Files.write(file, new byte[] {'a', ':', ' ', (byte) 0xff, '\n'});

        assertThatThrownBy(() -> ConfigurationReader.read(file.toString(), List.of(), NO_ENVIRONMENT, directory))
                .hasMessageContaining("tidemark.yaml:1: has bytes that are not UTF-8");
    }

    @Test
    void file_thatOthersCanWrite_isRefused() throws IOException {
        for (String mode : new String[] {"rw-rw-r--", "rw-r--rw-"}) {
            Path file = file("");
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));

            assertThatThrownBy(() -> ConfigurationReader.read(file.toString(), List.of(), NO_ENVIRONMENT, directory))
                    .isInstanceOf(UsageError.class)
                    .hasMessageContaining("can be written by others");
        }
    }

    @Test
    void file_thatIsNamedButMissing_isAnError() {
        assertThatThrownBy(() -> ConfigurationReader.read("no.yaml", List.of(), NO_ENVIRONMENT, directory))
                .isInstanceOf(UsageError.class)
                .hasMessageContaining("no.yaml does not exist");
        assertThatThrownBy(() ->
                        ConfigurationReader.read(null, List.of(), Map.of("TIDEMARK_CONFIG", "no.yaml"), directory))
                .isInstanceOf(UsageError.class);
    }

    @Test
    void devNull_meansNoFile() {
        assertThat(ConfigurationReader.read(
                                "/dev/null",
                                List.of("compression.level=5"),
                                Map.of("TIDEMARK_CONFIG", "no.yaml"),
                                directory)
                        .configuration()
                        .compression()
                        .level())
                .isEqualTo(5);
    }

    @Test
    void valuesThatMayBeSecrets_areNotInErrors() {
        String secret = "5f0e1d2c3b4a59687786a5b4c3d2e1f05f0e1d2c3b4a59687786a5b4c3d2e1f0";
        String yaml = "keys:\n  provider:\n    box: { file: " + secret + " }\n    kms: { token: " + secret + " }\n";

        TidemarkException failure =
                failure(yaml, Map.of("TIDEMARK_KEYS__PROVIDER__BOX__SECRET", secret), secret, "password=" + secret);

        assertThat(failure.details()).hasSize(5);
        assertThat(failure.getMessage() + failure.details() + failure.hint()).doesNotContain(secret);
    }

    @Test
    void brokenYaml_isNotQuoted() {
        TidemarkException failure = failure("keys: { token: \"geheim\n", NO_ENVIRONMENT);

        assertThat(failure.getMessage()).doesNotContain("geheim");
    }

    @Test
    void keysAndUnits_areTheSameInATurkishLocale() {
        Locale before = Locale.getDefault();
        try {
            Locale.setDefault(Locale.forLanguageTag("tr-TR"));

            Configuration configuration = read(
                    "cluster: { prod: { root: 3F0C5A1BE2D84C6F9A7B1D2E3C4F5A6B } }",
                    Map.of(
                            "TIDEMARK_LIMITS__MEMORY", "32MiB",
                            "TIDEMARK_REPOSITORY__LI__DIRECTORY", "/ı/İ"));

            assertThat(configuration.limits().memoryBytes()).isEqualTo(32L << 20);
            assertThat(configuration.repositories().get("li").place())
                    .isEqualTo(new RepositoryPlace.Directory(Path.of("/ı/İ")));
            assertThat(configuration.cluster(null).root()).isEqualTo("3f0c5a1be2d84c6f9a7b1d2e3c4f5a6b");
        } finally {
            Locale.setDefault(before);
        }
    }

    @Test
    void unusualPaths_areNotChanged() {
        String odd = "/srv/a b/'quoted'/\"double\"/100%/ü/new\nline";

        Configuration configuration = read("", NO_ENVIRONMENT, "repository.r.directory=" + odd);

        assertThat(configuration.repositories().get("r").place().of("c")).isEqualTo(odd + "/c");
    }

    @Test
    void origins_sayFileAndLineVariableOptionAndDefault() {
        EffectiveConfiguration effective = ConfigurationReader.read(
                file("archive-get:\n  patience: 1m\n").toString(),
                List.of("compression.level=7"),
                Map.of("TIDEMARK_LIMITS__WORKERS", "2"),
                directory);

        assertThat(effective.lines())
                .contains(
                        new EffectiveConfiguration.Line(
                                "archive-get.patience",
                                "1m",
                                SettingOrigin.file(
                                        directory.resolve("tidemark.yaml").toString(), 2)),
                        new EffectiveConfiguration.Line("compression.level", "7", SettingOrigin.option()),
                        new EffectiveConfiguration.Line(
                                "limits.workers", "2", SettingOrigin.environment("TIDEMARK_LIMITS__WORKERS")),
                        new EffectiveConfiguration.Line("archive-push.deadline", "60s", SettingOrigin.BY_DEFAULT));
    }

    @Test
    void rehearsal_hasItsScheduleAndItsChecks_withTheirCommas() {
        ClusterSettings cluster = read("""
  cluster:
    prod:
      rehearse:
        schedule: 0 5 * * sun
        server-settings: ["shared_preload_libraries=a,b"]
        sql: { second: "shop: SELECT true, 2", first: SELECT true }
  """, NO_ENVIRONMENT).cluster("prod");

        assertThat(cluster.schedule().jobs()).containsOnlyKeys("rehearse");
        assertThat(cluster.schedule().isSet()).isFalse();
        assertThat(cluster.rehearsal().serverSettings()).containsExactly("shared_preload_libraries=a,b");
        assertThat(cluster.rehearsal().checks())
                .containsExactly(Map.entry("second", "shop: SELECT true, 2"), Map.entry("first", "SELECT true"));
        assertThatThrownBy(() -> read("cluster: { prod: { rehearse: { repositories: [gone] } } }", NO_ENVIRONMENT))
                .hasMessageContaining("there is no repository.gone");
    }
}
