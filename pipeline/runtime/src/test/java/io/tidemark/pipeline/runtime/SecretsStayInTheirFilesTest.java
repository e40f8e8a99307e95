package io.tidemark.pipeline.runtime;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.kmip.tls.KmipTls;
import io.tidemark.kmip.tls.TlsFiles;
import io.tidemark.kmip.tls.TlsOptions;
import io.tidemark.pipeline.base.config.Configuration;
import io.tidemark.pipeline.base.config.RepositoryPlace;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.keys.ConfiguredKeys;
import io.tidemark.pipeline.keys.KeyServers;
import io.tidemark.pipeline.keys.provider.KeyReference;
import io.tidemark.pipeline.postgres.ConnectionSettings;
import io.tidemark.pipeline.postgres.PostgresClient;
import io.tidemark.pipeline.postgres.SessionMode;
import io.tidemark.pipeline.postgres.wire.EventLoops;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.sinks.decorator.RetryPolicy;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.scheduler.Schedulers;

/** No message quotes the content of a file with secrets, also if a setting names that file by mistake. */
@Tag("slow")
final class SecretsStayInTheirFilesTest {
    private static final String CANARY = "wJalrXUtnFEMI/K7MDENG+bPxRfiCYEXAMPLEKEY";
    private static final int PART = 8;
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final EventLoops LOOPS = EventLoops.open(1);

    @TempDir
    Path directory;

    @AfterAll
    static void end() {
        LOOPS.close().block();
    }

    /** Reads a file, and fails with the message that a user would see. */
    private interface Reader {
        void read(Path file) throws Exception;
    }

    private static Map<String, byte[]> contents() {
        Map<String, byte[]> contents = new TreeMap<>();
        List<String> texts = List.of(
                CANARY + "\n",
                CANARY + "\r\n" + CANARY,
                CANARY + " " + CANARY,
                CANARY + ": " + CANARY,
                CANARY + " = " + CANARY,
                "[" + CANARY + "]\n" + CANARY + "=" + CANARY + "\n",
                "[prod]\n" + CANARY + "=" + CANARY + "\n",
                "[prod]\nport=" + CANARY + "\n",
                "{\"" + CANARY + "\": \"" + CANARY + "\"}",
                "*:*:*:*:" + CANARY + "\n",
                "-----BEGIN " + CANARY + "-----\n" + CANARY + "\n-----END " + CANARY + "-----\n",
                "-----BEGIN PRIVATE KEY-----\n" + CANARY + "\n-----END PRIVATE KEY-----\n",
                "-----BEGIN CERTIFICATE-----\n" + CANARY + "\n-----END CERTIFICATE-----\n",
                "-----BEGIN RSA PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\nDEK-Info: " + CANARY + "," + CANARY + "\n\n"
                        + CANARY + "\n-----END RSA PRIVATE KEY-----\n",
                "keys: { provider: { box: { file: " + CANARY + " } } }\n" + CANARY,
                "grüße " + CANARY);
        for (String text : texts) {
            contents.put(text, text.getBytes(UTF_8));
            contents.put("UTF-16 " + text, text.getBytes(UTF_16));
            contents.put("Latin-1 " + text, ("\u00fc" + text).getBytes(ISO_8859_1));
        }
        return contents;
    }

    private Map<String, Reader> readers() {
        Map<String, Reader> readers = new TreeMap<>();
        readers.put("access key", file -> bucket(file, "access-key"));
        readers.put("secret key", file -> bucket(file, "secret-key"));
        readers.put("trust of a bucket", file -> bucket(file, "trust"));
        readers.put("key file", file -> keys("keys.provider.box.file=" + file));
        readers.put("public half of a recovery key", file -> keys("keys.recipients.0.recovery=" + file));
        readers.put("Vault's token", file -> keys(vault("token-file", file)));
        readers.put("Vault's trust", file -> keys(vault("trust", file)));
        readers.put("certificates of KMIP", file -> KmipTls.read(TlsFiles.trusting(file), TlsOptions.STANDARD));
        readers.put("configuration", file -> ConfigurationReader.read(file.toString(), List.of(), Map.of(), directory));
        readers.put("password file", file -> postgres("passfile=" + file, Map.of()));
        readers.put("service file", file -> postgres("service=prod", Map.of("PGSERVICEFILE", file.toString())));
        readers.put("roots of PostgreSQL", file -> postgres("sslmode=verify-ca sslrootcert=" + file, Map.of()));
        readers.put(
                "key of PostgreSQL", file -> postgres("sslmode=require sslcert=" + file + " sslkey=" + file, Map.of()));
        return readers;
    }

    private static String[] vault(String setting, Path file) {
        return new String[] {
            "keys.provider.box.vault.address=https://127.0.0.1:1",
            "keys.provider.box.vault.token-file=" + file,
            "keys.provider.box.vault." + setting + "=" + file
        };
    }

    private Configuration configuration(String... set) {
        return ConfigurationReader.read(null, List.of(set), Map.of("TIDEMARK_CONFIG", ""), directory)
                .configuration();
    }

    private void bucket(Path file, String setting) throws IOException {
        List<String> set =
                new ArrayList<>(List.of("repository.a.s3.bucket=b", "repository.a.s3.endpoint=http://127.0.0.1:1"));
        Path good = secret("good", "AKIDEXAMPLE00001".getBytes(UTF_8));
        set.add("repository.a.s3.access-key=file:" + (setting.equals("access-key") ? file : good));
        set.add("repository.a.s3.secret-key=file:" + (setting.equals("secret-key") ? file : good));
        if (setting.equals("trust")) {
            set.add("repository.a.s3.trust=" + file);
        }
        RepositoryPlace place = configuration(set.toArray(String[]::new))
                .repositories()
                .get("a")
                .place();
        Duration moment = Duration.ofMillis(1);
        Engine engine = new Engine(Clock.systemUTC(), Map.of(), () -> "tidemark of a test");
        Buckets buckets = new Buckets(engine, new RetryPolicy(moment, moment, moment, moment), 1 << 20, () -> null);
        try {
            var unused = buckets.store((RepositoryPlace.Bucket) place, "prod")
                    .stat(ObjectNames.index("x"))
                    .block(PATIENCE);
        } finally {
            buckets.close();
            engine.files().dispose();
        }
    }

    private void keys(String... set) {
        Configuration configuration = configuration(set);
        KeyServers servers = new KeyServers(
                () -> LOOPS,
                Schedulers.boundedElastic(),
                new SecureRandom(),
                Map.of(),
                EventLog::silent,
                Clock.systemUTC(),
                () -> null);
        ConfiguredKeys keys = new ConfiguredKeys(
                configuration.keys(), Map.of(), new SecureRandom(), Schedulers.boundedElastic(), servers);
        if (configuration.keys().providers().containsKey("box")) {
            keys.provider("box").fetch(KeyReference.named("k")).block(PATIENCE).close();
        } else {
            assertThat(keys.recipients()).isNotEmpty();
        }
    }

    private static void postgres(String conninfo, Map<String, String> environment) {
        var unused = new PostgresClient(LOOPS, Schedulers.boundedElastic(), new SecureRandom())
                .connect(
                        ConnectionSettings.parse(
                                "host=127.0.0.1 port=1 user=me dbname=db sslmode=disable " + conninfo, environment),
                        SessionMode.SQL)
                .block(PATIENCE);
    }

    private Path secret(String name, byte[] content) throws IOException {
        return Files.setPosixFilePermissions(
                Files.write(directory.resolve(name), content), PosixFilePermissions.fromString("rw-------"));
    }

    private static String everything(Throwable failure) {
        StringWriter text = new StringWriter();
        failure.printStackTrace(new PrintWriter(text, true));
        for (Throwable at = failure; at != null; at = at.getCause()) {
            if (at instanceof TidemarkException ours) {
                text.append(ours.details().toString()).append(ours.hint().toString());
            }
        }
        return text.toString();
    }

    @Test
    void aFileOfSecrets_thatIsWrong_isNeverQuotedByWhoeverReadsIt() throws Exception {
        List<String> leaks = new ArrayList<>();
        for (var reader : readers().entrySet()) {
            for (var content : contents().entrySet()) {
                String said = "";
                try {
                    reader.getValue().read(secret("secret", content.getValue()));
                } catch (Exception failure) {
                    said = everything(failure);
                }
                for (int i = 0; i + PART <= CANARY.length(); i++) {
                    if (said.contains(CANARY.substring(i, i + PART))) {
                        leaks.add(reader.getKey() + " <- " + content.getKey() + ": "
                                + said.lines().findFirst().orElse(""));
                        break;
                    }
                }
            }
        }
        assertThat(leaks).isEmpty();
    }
}
