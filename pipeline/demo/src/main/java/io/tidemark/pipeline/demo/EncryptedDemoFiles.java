package io.tidemark.pipeline.demo;

import static io.tidemark.pipeline.demo.DemoOutput.fill;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.demo.SimulatedPgTde.Direction;
import io.tidemark.pipeline.demo.scratch.ScratchDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The steps that a server with pg_tde would do itself, for the demos that simulate it. */
final class EncryptedDemoFiles {
    /** The beginning of every ship's name in the data. Ciphertext contains these four bytes only rarely and by chance. */
    private static final byte[] MARKER = "MV A".getBytes(StandardCharsets.US_ASCII);

    private static final int SEGMENT_BYTES = 16 << 20;

    private final DemoCluster cluster;
    private final SimulatedPgTde old;
    private final Path shipped;
    private List<Long> relations = List.of();
    private long database;

    /**
     * Makes the server copy its segments into a directory instead of archiving them. They are plain, and must be encrypted first.
     *
     * @param old has the principal key of the cluster before its restore
     */
    EncryptedDemoFiles(DemoCluster cluster, SimulatedPgTde old) {
        this.cluster = cluster;
        this.old = old;
        this.shipped = cluster.scratch().given("shipped");
        cluster.server().configure(Map.of("archive_command", "cp %p " + shipped + "/%f"));
    }

    private Path data() {
        return cluster.server().dataDirectory();
    }

    /** Stops the server and encrypts its files. Returns how many files of relations were encrypted. */
    int encrypt(Instant now) {
        relations = cluster.ask(HarbourData::relations);
        database = cluster.ask(HarbourData::databaseOid);
        cluster.server().stop();
        WalSegmentName first = segments(data().resolve("pg_wal")).get(0);
        old.install(data(), database, relations, first, new WalSegmentSize(SEGMENT_BYTES), now);
        giveAll(data().resolve("pg_tde"));
        old.walFiles(data());
        return old.relations(data(), Direction.ENCRYPT);
    }

    /** Decrypts the files, and starts the server again. */
    void decrypt() {
        old.walFiles(data());
        old.relations(data(), Direction.DECRYPT);
        cluster.server().start();
    }

    private void giveAll(Path directory) {
        try (Stream<Path> files = Files.walk(directory)) {
            files.forEach(cluster.scratch().account()::give);
        } catch (IOException e) {
            throw new PostgresFailed("cannot list " + directory, e);
        }
    }

    private static List<WalSegmentName> segments(Path directory) {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.matches("[0-9A-F]{24}"))
                    .sorted()
                    .map(WalSegmentName::parse)
                    .toList();
        } catch (IOException e) {
            throw new PostgresFailed("cannot list " + directory, e);
        }
    }

    /** Encrypts each new segment as the cluster's WAL keys say, archives it, and returns the number of segments. */
    int pushSegments() {
        Path raw = cluster.scratch().given("raw");
        List<WalSegmentName> names = segments(shipped);
        for (WalSegmentName name : names) {
            try {
                byte[] plain = Files.readAllBytes(shipped.resolve(name.toString()));
                Path file = cluster.scratch().givenFile("raw/" + name, old.wal(data(), name, plain));
                DemoCluster.said(
                        "archive-push of " + name, cluster.product().in(data()).run("archive-push", file.toString()));
                Files.delete(shipped.resolve(name.toString()));
            } catch (IOException e) {
                throw new PostgresFailed("cannot read " + shipped.resolve(name.toString()), e);
            }
        }
        ScratchDirectory.delete(raw);
        return names.size();
    }

    /** @throws IntegrityFailed if ships' names can be read in an encrypted table or in the repository */
    void requireNothingPlain() {
        Path base = data().resolve("base/" + database);
        for (long relation : relations) {
            requireNothingPlain(base.resolve(Long.toString(relation)));
        }
        try (Stream<Path> files = Files.walk(cluster.directory().resolve("repository"))) {
            files.filter(Files::isRegularFile).forEach(EncryptedDemoFiles::requireNothingPlain);
        } catch (IOException e) {
            throw new PostgresFailed("cannot read the repository", e);
        }
    }

    private static void requireNothingPlain(Path file) {
        try {
            byte[] content = Files.readAllBytes(file);
            int found = 0;
            for (int at = 0; at + MARKER.length <= content.length; at++) {
                found += isMarker(content, at) ? 1 : 0;
            }
            // Ciphertext contains the four bytes by chance now and then. A page with ships has dozens of them.
            if (found > 2 + content.length / (256L << 20)) {
                throw new IntegrityFailed(file + " holds names of ships that can be read");
            }
        } catch (IOException e) {
            throw new PostgresFailed("cannot read " + file, e);
        }
    }

    private static boolean isMarker(byte[] content, int at) {
        for (int i = 0; i < MARKER.length; i++) {
            if (content[at + i] != MARKER[i]) {
                return false;
            }
        }
        return true;
    }

    /**
     * Starts the restored server, and waits for the end of its recovery. First decrypts the restored files, as a server with pg_tde does
     * when it reads them. Also changes {@code restore_command}, so that segments from {@code archive-get}, which encrypts them, are
     * decrypted for this server.
     *
     * @param ring the key ring with the new principal key
     */
    void recover(Path ring, String key) {
        Path restored = data();
        SimulatedPgTde played = new SimulatedPgTde(ring, key, cluster.random());
        played.relations(restored, Direction.DECRYPT);
        played.walFiles(restored);
        String fetch = shell(restoreCommand());
        String read = cluster.product().launcher() + " tde --config "
                + cluster.product().configuration();
        Path script = cluster.scratch()
                .readableFile("read-as-pg_tde", fill("""
                %1$s || exit
                case $1 in *.*) exit 0 ;; esac
                %2$s decrypt-wal "$2" --name "$1" --pg-tde pg_tde --output "$2.plain" && mv "$2.plain" "$2" || exit 205
                """, fetch, read).getBytes(StandardCharsets.UTF_8));
        try {
            Files.writeString(
                    restored.resolve("postgresql.auto.conf"),
                    "restore_command = 'sh " + script + " %f %p'\n",
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new PostgresFailed("cannot write to postgresql.auto.conf", e);
        }
        cluster.server().start();
        cluster.write(HarbourData::awaitPromotion);
    }

    /** Returns the line of {@code postgresql.auto.conf} that tells the restored server how to get its WAL. */
    private String restoreCommand() {
        Path settings = data().resolve("postgresql.auto.conf");
        try {
            return Files.readAllLines(settings).stream()
                    .filter(line -> line.startsWith("restore_command"))
                    .findFirst()
                    .orElseThrow(() -> new PostgresFailed("no restore_command in " + settings));
        } catch (IOException e) {
            throw new PostgresFailed("cannot read " + settings, e);
        }
    }

    /**
     * Returns the command from a line of postgresql.auto.conf as a shell command. The file's name and the target path are its
     * first two arguments.
     */
    private static String shell(String line) {
        String value =
                line.substring(line.indexOf('\'') + 1, line.lastIndexOf('\'')).replace("''", "'");
        return value.replace("\"%p\"", "\"$2\"").replace("%f", "\"$1\"").replace("%%", "%");
    }
}
