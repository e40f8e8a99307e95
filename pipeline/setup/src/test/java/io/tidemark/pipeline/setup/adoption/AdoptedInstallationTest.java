package io.tidemark.pipeline.setup.adoption;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.tidemark.crypto.keyset.RecoveryPrivateKey;
import io.tidemark.crypto.keyset.RecoveryPublicKey;
import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.keys.RecipientKey;
import io.tidemark.pipeline.keys.tde.KeyServerOfPgTde;
import io.tidemark.pipeline.repository.catalog.heads.SavedSettings;
import io.tidemark.pipeline.restore.saved.RestoredServer;
import io.tidemark.pipeline.setup.LocalServer;
import io.tidemark.pipeline.setup.adoption.AdoptedInstallation.Trust;
import io.tidemark.pipeline.setup.keys.KeyFiles;
import io.tidemark.pipeline.setup.keys.RepositoryKeyPlace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.scheduler.Schedulers;

final class AdoptedInstallationTest {
    private static final List<String> SHEET = List.of(
            "cluster.prod.root=" + "0".repeat(32), "repository.far.s3.bucket=backups", "keys.recovery-key=/safe/key");
    private static final List<String> KMS = List.of(
            "keys.provider.kms.kmip.hosts.0=kms.example.com",
            "keys.provider.kms.kmip.certificate=/lost/client.crt",
            "keys.provider.kms.kmip.key=/lost/client.key",
            "keys.provider.kms.kmip.trust=/lost/ca.crt",
            "keys.provider.kms.kmip.deadline=20s",
            "cluster.prod.tde.providers.theirs=kms",
            "keys.recipients.0.provider=kms",
            "keys.recipients.0.key=tidemark");

    private final RecoveryPublicKey brought = newKey();
    private final RecoveryPublicKey other = newKey();
    private String present = "";
    private List<RecipientKey> daily = List.of(new RecipientKey("file", "daily", null, null, "0123456789"));
    private List<RecipientKey> removed = List.of();
    private @Nullable KeyServerOfPgTde keyServer;

    @TempDir
    private Path etc;

    private static RecoveryPublicKey newKey() {
        try (RecoveryPrivateKey key = RecoveryPrivateKey.generate(new SecureRandom())) {
            return key.publicKey();
        }
    }

    private EffectiveConfiguration read(EffectiveConfiguration.Text text) {
        return ConfigurationReader.readAgain(text, List.of(), Map.of(), etc);
    }

    private AdoptedInstallation adopting(Trust trust, List<String> saved, String... leftOut) {
        Path file = etc.resolve("tidemark.yaml");
        return new AdoptedInstallation(
                new AdoptionSources(
                        file,
                        read(new EffectiveConfiguration.Text(file.toString(), present)),
                        "prod",
                        new LocalServer(Path.of("/new/data"), "host=/new"),
                        RestoredServer.byKey(SHEET),
                        new SavedSettings(RestoredServer.byKey(saved), List.of(), List.of(brought, other, newKey())),
                        2,
                        brought,
                        known(),
                        keyServer,
                        null,
                        Map.of("AWS_ACCESS_KEY_ID", "id", "AWS_SECRET_ACCESS_KEY", "hunter2"),
                        Schedulers.immediate()),
                trust,
                Set.of(leftOut));
    }

    private KnownRecipients known() {
        List<RecipientKey> current = new ArrayList<>(daily);
        Stream.of(brought, other)
                .forEach(key -> current.add(new RecipientKey("recovery", "recovery", null, key.id(), null)));
        return new KnownRecipients(current, removed);
    }

    private static RecipientKey atKms(String provider, String key) {
        return new RecipientKey("kmip", key, provider, "1", "9876543210");
    }

    private Map<String, String> settings(AdoptedInstallation installation) {
        Map<String, String> settings = new LinkedHashMap<>();
        read(installation.text()).lines().stream()
                .filter(line -> line.origin().isGiven())
                .forEach(line -> settings.put(line.key(), line.value()));
        return settings;
    }

    @Test
    void programsSqlAndAddresses_areTakenOnlyWithTrust() {
        List<String> sensitive = List.of(
                "notify.program=/tmp/program",
                "notify.webhook=file:/tmp/url",
                "cluster.prod.rehearse.pg-bin=/tmp/bin",
                "cluster.prod.rehearse.sql.one=SELECT\n\ttrue",
                "cluster.prod.rehearse.server-settings.0=archive_command=program",
                "cluster.prod.receive.connection=host=elsewhere",
                "cluster.prod.backup.config-files.0=/etc/shadow",
                "repository.theirs.s3.bucket=theirs",
                "repository.theirs.required=false",
                "repository.far.s3.encryption=kms",
                "repository.far.s3.kms-key=alias/theirs",
                "proxy.url=http://proxy.example.com:3128",
                "daemon.metrics=0.0.0.0:9797");
        Map<String, String> expected = RestoredServer.byKey(sensitive);

        assertThat(settings(adopting(Trust.YES, sensitive))).containsAllEntriesOf(expected);
        expected.remove("repository.far.s3.encryption");
        assertThat(settings(adopting(Trust.NO, sensitive)).keySet()).doesNotContainAnyElementsOf(expected.keySet());
    }

    @Test
    void forgedSettings_changeNeitherTheSheetsRepositoryNorTheServer_norAnotherCluster() {
        AdoptedInstallation installation = adopting(
                Trust.YES,
                List.of(
                        "repository.far.s3.bucket=theirs",
                        "repository.far.s3.endpoint=https://theirs.example.com",
                        "repository.far.s3.secret-key=file:/theirs",
                        "cluster.prod.root=" + "f".repeat(32),
                        "cluster.prod.data-directory=/theirs",
                        "cluster.prod.connection=host=theirs",
                        "cluster.theirs.retention.keep-last=1",
                        "cluster.prod.rehearse.sql.a: b\nnotify:\n  program: /theirs\n#=SELECT 1",
                        "keys.recovery-key=/theirs",
                        "keys.recipients.0.recovery=/theirs",
                        "of.a.later.version=on",
                        "backup.format=99"));

        assertThat(installation.text().content()).doesNotContain("theirs", "ffff", "hunter2", "/safe/key");
        assertThat(installation.unusable()).hasSize(3).contains("of.a.later.version", "backup.format");
    }

    @Test
    void keys_areWrittenBesideTheConfiguration_andOnlyOnce() throws IOException {
        Path elsewhere = etc.resolve("elsewhere");
        List<String> saved = List.of("keys.provider.daily.file=" + elsewhere, "keys.recipients.0.provider=daily");

        adopting(Trust.YES, saved).makeKeys(() -> fail("no server is asked"), new SecureRandom());
        byte[] key = Files.readAllBytes(etc.resolve("box.key"));
        adopting(Trust.YES, saved).makeKeys(() -> fail("no server is asked"), new SecureRandom());

        assertThat(etc.resolve("box.key")).hasBinaryContent(key);
        assertThat(etc.toFile().list())
                .containsOnly(
                        "box.key",
                        "far.access-key",
                        "far.secret-key",
                        "recovery.key.pub",
                        "recovery-" + other.id() + ".pub");
        assertThat(adopting(Trust.NO, saved).text().content())
                .contains("provider: daily")
                .doesNotContain(other.id());
    }

    @Test
    void repositoryKeyAtAKms_staysThere_unlessTheKmsIsLeftOut() {
        daily = List.of(atKms("kms", "tidemark"));
        AdoptedInstallation kept = adopting(Trust.YES, KMS);

        assertThat(settings(kept)).containsAllEntriesOf(RestoredServer.byKey(KMS));
        assertThat(kept.repositoryKey()).isEmpty();
        assertThat(kept.missing().values()).containsOnly("/lost/client.crt", "/lost/client.key", "/lost/ca.crt");
        for (AdoptedInstallation without :
                List.of(adopting(Trust.NO, KMS), adopting(Trust.YES, KMS, "keys.provider.kms"))) {
            assertThat(without.text().content()).doesNotContain("kms");
            assertThat(settings(without)).containsEntry("keys.recipients.0.provider", "box");
        }
    }

    @Test
    void keyAtAKms_thatWasReplacedAfterTheLastBackup_isTakenFromTheKeyset() {
        daily = List.of(atKms("kms", "newer"));

        assertThat(settings(adopting(Trust.YES, KMS))).containsEntry("keys.recipients.0.key", "newer");
    }

    @Test
    void keyFile_thatWasReplacedAfterTheLastBackup_isNotTakenAgain() throws IOException {
        Path old = etc.resolve("box.key");
        KeyFiles.createKeyIfMissing(old, new SecureRandom());
        removed = List.of(new RecipientKey(
                "file",
                "daily",
                null,
                null,
                KnownRecipients.checkValue(old, null, Schedulers.immediate()).orElseThrow()));

        assertThat(adopting(Trust.YES, List.of("keys.provider.daily.file=" + old, "keys.recipients.0.provider=daily"))
                        .repositoryKey())
                .contains(new RepositoryKeyPlace.InFile("daily", etc.resolve("box-2.key")));
    }

    @Test
    void keyAtPgTdesServer_followsTheRestoredServer_toAnotherKmsOrIntoAFile() {
        List<String> saved = KMS.stream()
                .filter(one -> !one.contains(".tde."))
                .map(one -> one.replaceAll("(?<=provider[.=])kms", "pg-tde"))
                .toList();
        daily = List.of(atKms("pg-tde", "tidemark"));

        assertThat(adopting(Trust.YES, saved).text().content())
                .contains("provider: box")
                .doesNotContain("pg-tde");

        keyServer = new KeyServerOfPgTde(
                "pg-tde",
                "in Vault",
                Map.of(
                        "keys.provider.pg-tde.vault.address",
                        "https://new.example.com",
                        "keys.provider.pg-tde.vault.token-file",
                        "/token"),
                Map.of());
        AdoptedInstallation atVault = adopting(Trust.YES, saved);
        assertThat(atVault.text().content())
                .contains("provider: pg-tde", "new.example.com")
                .doesNotContain("kmip", "box");
        assertThat(atVault.missing()).isEmpty();
        List<String> withNode = List.of(
                "keys.provider.pg-tde.vault.address=https://new.example.com",
                "keys.provider.pg-tde.vault.nodes.0=https://theirs.example.com");
        assertThat(adopting(Trust.YES, withNode).sensitive()).containsValue("https://theirs.example.com");
        assertThat(settings(adopting(Trust.YES, withNode))).containsEntry("keys.recipients.0.provider", "pg-tde");
        assertThat(adopting(Trust.NO, withNode).text().content())
                .contains("new.example.com")
                .doesNotContain("theirs");

        daily = List.of(new RecipientKey("file", "box", null, null, "0123456789"));
        assertThat(adopting(Trust.YES, List.of("keys.provider.box.file=/lost", "keys.recipients.0.provider=box"))
                        .text()
                        .content())
                .contains("provider: pg-tde")
                .doesNotContain("box");
    }

    @Test
    void sheetsRepositoryUnderAnotherName_isNotAddedASecondTime() {
        Map<String, String> settings = settings(adopting(
                Trust.YES, List.of("repository.old.s3.bucket=backups", "repository.old.retention.keep-last=3")));

        assertThat(settings)
                .containsEntry("repository.far.retention.keep-last", "3")
                .doesNotContainKey("repository.old.s3.bucket");
    }

    @Test
    void listWithAnItemThatWasNotSaved_getsNewNumbers() {
        assertThat(settings(adopting(Trust.YES, List.of("cluster.prod.rehearse.server-settings.1=work_mem=1GB"))))
                .containsEntry("cluster.prod.rehearse.server-settings.0", "work_mem=1GB");
    }

    @Test
    void withoutSavedSettings_backupsAreScheduled_butNoneExpires() {
        Map<String, String> settings = settings(adopting(Trust.YES, List.of()));

        assertThat(settings)
                .containsEntry("cluster.prod.backup.schedule", "30 2 * * *")
                .containsEntry("backup.format", "2");
        assertThat(settings.keySet()).noneMatch(key -> key.contains("retention"));
    }

    @Test
    void fileOfAnotherCluster_getsOnlyTheNewCluster() {
        present = """
                # my comment
                cluster:
                  sales: { data-directory: /sales }
                repository:
                  far: { s3: { bucket: backups } }
                keys:
                  provider: { box: { file: /etc/box.key } }
                  recipients: [ { provider: box } ]
                """;

        AdoptedInstallation installation = adopting(
                Trust.YES, List.of("cluster.prod.retention.window=9d", "backup.format=2", "notify.program=/bin/true"));

        assertThat(installation.text().content().lines())
                .containsSubsequence(present.lines().toList());
        assertThat(settings(installation))
                .containsEntry("default-cluster", "sales")
                .containsEntry("cluster.prod.retention.window", "9d")
                .doesNotContainKeys("backup.format", "notify.program", "keys.recovery-key");
    }
}
