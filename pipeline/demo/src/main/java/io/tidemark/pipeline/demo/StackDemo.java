package io.tidemark.pipeline.demo;

import static io.tidemark.pipeline.demo.DemoOutput.count;
import static io.tidemark.pipeline.demo.DemoOutput.fill;
import static io.tidemark.pipeline.demo.DemoOutput.mebibytes;

import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/**
 * The demo of the whole stack: an encrypted cluster, its keys at a KMIP server, and its repository in a bucket. It rotates keys, searches
 * the bucket for plaintext, loses the KMS and the host, and restores with the recovery key.
 */
final class StackDemo {
    private static final int SHIPS = 2_000;
    private static final int CALLS_BEFORE = 5_000;
    private static final int CALLS_AFTER = 1_000;
    private static final String BUCKET = "backups";
    private static final String NEW_KEY = "recovered";
    private static final int EXIT_WITHOUT_KEYS = 5;

    private final DemoCluster cluster;
    private final DemoOutput output;
    private final EncryptedServer server;
    private final StackServers servers;

    StackDemo(DemoCluster cluster, DemoOutput output, EncryptedServer server, StackServers servers) {
        this.cluster = cluster;
        this.output = output;
        this.server = server;
        this.servers = servers;
    }

    /** @param permission as for {@link Demo#stack} */
    void perform(Consumer<String> permission) {
        StackPrograms programs = new StackPrograms(cluster, output);
        programs.missing().ifPresent(permission);
        output.title("Tidemark demo: pg_tde, a KMS and a bucket, in " + cluster.directory());
        output.chapter("Three servers on this host");
        server.create();
        programs.fetchMissing();
        ProviderFile.KmipOptions kms = servers.startKms(programs.python());
        try (DemoBuckets buckets = servers.startS3(programs.minio())) {
            backUp(kms, buckets);
            rotate();
            search(buckets);
        }
        List<TableState> last = cluster.ask(HarbourData::states);
        loseKmsAndHost();
        restore();
        output.compare(last, cluster.ask(HarbourData::states));
        output.verdict("Every row is back without the KMS.");
        if (cluster.isKept()) {
            output.title("Kept in " + cluster.directory()
                    + ": tidemark.yaml, s3/, kms/, restored/, log/. The servers are stopped.");
        }
    }

    private void backUp(ProviderFile.KmipOptions kms, DemoBuckets buckets) {
        output.chapter("Make the keys at the KMS, and back up into the bucket");
        buckets.create(BUCKET);
        DemoConfiguration configuration = cluster.configuration();
        configuration.repository("bucket", servers.repository(BUCKET));
        configuration.provider(
                "kms",
                fill(
                        "{ kmip: { hosts: [ \"%s:%d\" ], certificate: %s, key: %s, trust: %s } }",
                        kms.host(), kms.port(), kms.certPath(), kms.keyPath(), kms.caPath()));
        configuration.repositoryKey("{ provider: kms, key: tidemark-harbour }");
        server.useKeyAt(kms);
        cluster.init(output, "--create-keys");
        cluster.start();
        cluster.write(data -> data.open(SHIPS, CALLS_BEFORE));
        server.backUp();
    }

    private void rotate() {
        output.chapter("Rotate keys while the server works");
        output.quote(cluster.show(output, "keys", "rotate"), "keyset ");
        server.rotatePrincipalKey();
        cluster.write(data -> {
            data.portCalls(CALLS_AFTER);
            data.corrections(7);
        });
        server.archiveEverything();
        output.say(fill(
                "%s more ships come in. Their WAL is archived under the new key; no new backup is needed.",
                count(CALLS_AFTER)));
    }

    /** A search that can find nothing would prove nothing, so it first looks into a bucket that has the text. */
    private void search(DemoBuckets buckets) {
        String name = cluster.ask(data -> data.text("SELECT name FROM ship WHERE id = 1"));
        output.chapter("Search the bucket for the name of a ship, \"" + name + "\"");
        buckets.create("exports");
        buckets.put(
                "exports",
                "ships.txt",
                cluster.ask(data -> data.text("SELECT string_agg(ship::text, E'\\n') FROM ship")));
        if (buckets.search("exports", name).matches().isEmpty()) {
            throw new IntegrityFailed("the demo's search does not find \"" + name + "\" in a plain export");
        }
        DemoBuckets.Search backups = buckets.search(BUCKET, name);
        if (!backups.matches().isEmpty()) {
            throw new IntegrityFailed("\"" + name + "\" can be read in the bucket, in " + backups.matches());
        }
        output.say(fill(
                "It is in a plain export of the table, and in none of Tidemark's %d objects (%s).",
                backups.objects(), mebibytes(backups.bytes())));
    }

    private void loseKmsAndHost() {
        output.chapter("Take the KMS away, and lose the host");
        servers.killKms();
        cluster.loseHost();
        output.command("tidemark restore", List.of("--to", DemoCluster.RESTORED));
        Programs.Outcome refused = cluster.product().run("restore", "--to", DemoCluster.RESTORED);
        if (refused.exit() != EXIT_WITHOUT_KEYS) {
            throw new PostgresFailed(
                    "without a key, the restore ended with exit code " + refused.exit() + "\n" + refused.said());
        }
        output.say("It refuses with exit code " + refused.exit() + ": without a key, the bucket is of no use.");
    }

    private void restore() {
        output.chapter("Restore with the recovery key from the safe, under a new principal key");
        Path ring = cluster.directory().resolve("safe/keyring");
        cluster.prepareNewHost();
        cluster.configuration().provider("keyring", "{ file: " + ring + " }");
        server.recover(ring, NEW_KEY, List.of("--principal-key", "keyring:" + NEW_KEY, "--create-principal-key"));
    }
}
