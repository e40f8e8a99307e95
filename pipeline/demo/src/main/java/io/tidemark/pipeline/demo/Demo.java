package io.tidemark.pipeline.demo;

import io.tidemark.pipeline.base.failure.NotInThisVersion;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.host.Installation;
import io.tidemark.pipeline.demo.scratch.PostgresArchive;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs one of the demos on the calling thread, and prints each step. A demo fails with {@link IntegrityFailed} if restored rows differ
 * from the original ones. An interrupt stops it; it then ends its processes and removes its files.
 */
public final class Demo {
    private final Installation installation;
    private final Leftovers leftovers;
    private final Clock clock;
    private final SecureRandom random;
    private final DemoOutput output;

    /** Whether the scratch directory is removed at the end. */
    public enum Leftovers {
        REMOVE,
        KEEP
    }

    /**
     * @param installation the running Tidemark. The demo may work with a copy of it.
     * @param lines receives the output, line by line
     */
    public Demo(
            Installation installation, Leftovers leftovers, Clock clock, SecureRandom random, Consumer<String> lines) {
        this.installation = installation;
        this.leftovers = leftovers;
        this.clock = clock;
        this.random = random;
        this.output = new DemoOutput(lines, clock);
    }

    /** Undoes a mistake, and brings a lost host back. */
    public void plain() {
        run(cluster -> new UndoDemo(cluster, output).perform(includedPostgres()));
    }

    /** Restores a cluster in pg_tde's format under another principal key. */
    public void encrypted() {
        run(cluster -> new EncryptedDemo(cluster, output).perform(includedPostgres()));
    }

    /**
     * Works with an S3 server and a KMIP server.
     *
     * @param postgres the directory of the programs of a PostgreSQL with pg_tde; null to simulate pg_tde
     * @param permission receives a sentence that names what has to be fetched, and throws an exception to refuse
     */
    public void stack(@Nullable Path postgres, Consumer<String> permission) {
        run(cluster -> {
            EncryptedServer server = postgres == null
                    ? new SimulatedServer(cluster, output, includedPostgres())
                    : new PgTdeServer(cluster, output, postgres);
            try (StackServers servers = new StackServers(cluster, output)) {
                new StackDemo(cluster, output, server, servers).perform(permission);
            }
        });
    }

    private void run(Consumer<DemoCluster> story) {
        try (DemoCluster cluster = DemoCluster.set(installation, leftovers, clock, random)) {
            story.accept(cluster);
        } catch (PostgresFailed e) {
            if (Thread.currentThread().isInterrupted() || output.chapter() == 0) {
                throw e;
            }
            // The output of a failed program does not fit into the single line of an error message.
            output.say(String.valueOf(e.getMessage()));
            throw new PostgresFailed(
                    "the demo stopped in its chapter " + output.chapter() + "; its last output is above",
                    leftovers == Leftovers.KEEP
                            ? "look into what was kept"
                            : "demo --keep leaves everything to look at",
                    e);
        }
    }

    private static PostgresArchive includedPostgres() {
        PostgresArchive archive = PostgresArchive.onClassPath()
                .orElseThrow(() -> new PostgresFailed(
                        "this installation does not include a PostgreSQL for the demo",
                        "run deploy/bin/tidemark demo in a source tree; the build puts PostgreSQL there"));
        if (!"amd64".equals(System.getProperty("os.arch"))) {
            throw new NotInThisVersion(
                    "the demo's PostgreSQL is built for amd64, and this machine is " + System.getProperty("os.arch"));
        }
        return archive;
    }
}
