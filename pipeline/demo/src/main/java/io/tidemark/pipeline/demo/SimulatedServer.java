package io.tidemark.pipeline.demo;

import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.tde.keys.KeyRing;
import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.demo.scratch.PostgresArchive;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The PostgreSQL that comes with Tidemark, whose files {@link SimulatedPgTde} encrypts. The principal key really is at the KMS. */
final class SimulatedServer implements EncryptedServer {
    static final String NOTICE = """
            pg_tde is SIMULATED: the demo itself encrypts the files and the WAL of a plain PostgreSQL in
            pg_tde's format, and decrypts them for the server. Everything else is real.""";

    private final DemoCluster cluster;
    private final DemoOutput output;
    private final PostgresArchive archive;
    private @Nullable EncryptedDemoFiles files;

    SimulatedServer(DemoCluster cluster, DemoOutput output, PostgresArchive archive) {
        this.cluster = cluster;
        this.output = output;
        this.archive = archive;
    }

    @Override
    public void create() {
        cluster.initialize(archive);
        output.say(NOTICE);
        output.say("If you have a PostgreSQL with pg_tde, name its programs with --pg-bin DIR.");
    }

    @Override
    public void useKeyAt(ProviderFile.KmipOptions kms) {
        cluster.show(output, "kmip", "create", "--name", FIRST_KEY);
        Path revealed = cluster.directory().resolve("work/principal.key");
        cluster.mustSucceed("kmip", "get", "--name", FIRST_KEY, "--reveal", revealed.toString());
        try (SecretBytes key = SecretBytes.copyOf(Files.readAllBytes(revealed))) {
            Files.delete(revealed);
            Path ring = cluster.scratch().givenFile("work/simulation.ring", KeyRing.record(FIRST_KEY, key));
            files = new EncryptedDemoFiles(
                    cluster,
                    new SimulatedPgTde(ring, FIRST_KEY, cluster.random(), new ProviderFile.Provider(-1, "kms", kms)));
        } catch (IOException e) {
            throw new PostgresFailed("cannot read " + revealed, e);
        }
    }

    private EncryptedDemoFiles files() {
        return Objects.requireNonNull(files, "the story needs a principal key before it has one");
    }

    @Override
    public void backUp() {
        files().encrypt(output.now());
        output.quote(cluster.show(output, "backup", "--from-directory", "data"), "files |pg_tde ");
        files().decrypt();
    }

    @Override
    public void rotatePrincipalKey() {
        output.say("Only the real pg_tde can rotate its principal key too.");
    }

    @Override
    public void archiveEverything() {
        cluster.write(HarbourData::archiveEverything);
        files().pushSegments();
    }

    @Override
    public void recover(Path ring, String key, List<String> options) {
        ScratchDirectory.delete(cluster.directory().resolve("work/simulation.ring"));
        String[] arguments = Stream.concat(Stream.of("--to", DemoCluster.RESTORED), options.stream())
                .toArray(String[]::new);
        output.quote(cluster.show(output, "restore", arguments), "restored ");
        files().recover(ring, key);
    }
}
