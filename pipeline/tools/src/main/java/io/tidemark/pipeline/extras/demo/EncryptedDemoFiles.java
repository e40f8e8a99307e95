package io.tidemark.pipeline.extras.demo;

import static io.tidemark.pipeline.extras.demo.DemoOutput.fill;

import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.extras.demo.SimulatedPgTde.Direction;
import io.tidemark.pipeline.extras.scratch.PostgresServer;
import io.tidemark.pipeline.extras.scratch.Programs;
import io.tidemark.pipeline.extras.scratch.ScratchDirectory;
import io.tidemark.pipeline.failure.IntegrityFailed;
import io.tidemark.pipeline.failure.PostgresFailed;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The files of {@link EncryptedDemo}, and the steps that a server with pg_tde would do itself. */
final class EncryptedDemoFiles {
    private static final String OLD_RING = "principal-keys.ring";
    private static final String NEW_RING = "new-principal-keys.ring";
    private static final String OLD_KEY = "harbour-2026";
    private static final String NEW_KEY = "harbour-2027";
    /** The beginning of every ship's name in the data. Ciphertext contains these four bytes only rarely and by chance. */
    private static final byte[] MARKER = "MV A".getBytes(StandardCharsets.US_ASCII);

    private static final int SEGMENT_BYTES = 16 << 20;
    private static final String RELATIONS = """
            WITH own AS (SELECT oid, reltoastrelid FROM pg_class WHERE relnamespace = 'public'::regnamespace)
            SELECT relfilenode FROM pg_class
            WHERE relfilenode <> 0 AND (oid IN (SELECT oid FROM own) OR oid IN (SELECT reltoastrelid FROM own)
                OR oid IN (SELECT indexrelid FROM pg_index WHERE indrelid IN (SELECT reltoastrelid FROM own)))
            """;

    private final DemoCluster cluster;
    private final SimulatedPgTde old;
    private final Path shipped;
    private final List<Long> relations = new ArrayList<>();
    private long database;

    EncryptedDemoFiles(DemoCluster cluster) {
        this.cluster = cluster;
        this.shipped = cluster.given("shipped");
        this.old = new SimulatedPgTde(
                cluster.givenFile(OLD_RING, SimulatedPgTde.newKeyRing(OLD_KEY, cluster.random())),
                OLD_KEY,
                cluster.random());
    }

    private Path data() {
        return cluster.server().dataDirectory();
    }

    Path keyFiles() {
        return data().resolve("pg_tde");
    }

    Path restoredKeyFiles() {
        return cluster.restoredDirectory().resolve("pg_tde");
    }

    /**
     * Makes the server copy its segments into a directory instead of archiving them. They are plain, and must be encrypted
     * first.
     */
    void collectSegments(PostgresServer server) {
        server.configure(Map.of("archive_command", "cp %p " + shipped + "/%f"));
    }

    /** Finds out the file numbers of the tables, their indexes and their TOAST tables. */
    void findRelations(Connection session) {
        try (Statement statement = session.createStatement()) {
            try (ResultSet rows = statement.executeQuery(RELATIONS)) {
                while (rows.next()) {
                    relations.add(rows.getLong(1));
                }
            }
            try (ResultSet row =
                    statement.executeQuery("SELECT oid FROM pg_database WHERE datname = current_database()")) {
                row.next();
                database = row.getLong(1);
            }
        } catch (SQLException e) {
            throw new PostgresFailed("the server refused a question of the demo: " + e.getMessage(), e);
        }
    }

    /** Encrypts the stopped cluster, and returns how many files of relations were encrypted. */
    int encrypt(Instant now) {
        WalSegmentName first = segments(data().resolve("pg_wal")).get(0);
        old.install(data(), database, relations, first, new WalSegmentSize(SEGMENT_BYTES), now);
        giveAll(keyFiles());
        old.walFiles(data());
        return old.relations(data(), Direction.ENCRYPT);
    }

    void decrypt() {
        old.walFiles(data());
        old.relations(data(), Direction.DECRYPT);
    }

    private void giveAll(Path directory) {
        try (Stream<Path> files = Files.walk(directory)) {
            files.forEach(cluster.account()::give);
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

    /** Encrypts each segment as the cluster's WAL keys say, archives it, and returns the number of segments. */
    int pushSegments() {
        Path raw = cluster.given("raw");
        List<WalSegmentName> names = segments(shipped);
        for (WalSegmentName name : names) {
            try {
                byte[] plain = Files.readAllBytes(shipped.resolve(name.toString()));
                Path file = cluster.givenFile("raw/" + name, old.wal(data(), name, plain));
                Programs.Outcome pushed = cluster.product().in(data()).run("archive-push", file.toString());
                if (!pushed.succeeded()) {
                    throw new PostgresFailed("archive-push of " + name + " ended with exit code " + pushed.exit() + "\n"
                            + pushed.said());
                }
            } catch (IOException e) {
                throw new PostgresFailed("cannot read " + shipped.resolve(name.toString()), e);
            }
        }
        ScratchDirectory.delete(raw);
        return names.size();
    }

    void deleteDataAndKeys() {
        ScratchDirectory.delete(data());
        ScratchDirectory.delete(shipped);
        try {
            Files.delete(cluster.directory().resolve(OLD_RING));
        } catch (IOException e) {
            throw new PostgresFailed("cannot delete the key ring", e);
        }
    }

    /** Makes a key ring with a new key, and returns its name for the option {@code --principal-key}. */
    String newPrincipalKey() {
        Path ring = cluster.givenFile(NEW_RING, SimulatedPgTde.newKeyRing(NEW_KEY, cluster.random()));
        cluster.addProvider("ring", ring);
        return "ring:" + NEW_KEY;
    }

    String restore(String restorePoint, String key) {
        return cluster.restore(restorePoint, "--principal-key", key);
    }

    /** @throws IntegrityFailed if ships' names can be read in an encrypted table or in the repository */
    void requireNothingPlain() {
        Path base = cluster.restoredDirectory().resolve("base/" + database);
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
     * Decrypts the restored files, as a server with pg_tde does when it reads them. Also changes {@code restore_command}, so
     * that segments from {@code archive-get}, which encrypts them, are decrypted for this server.
     */
    void readAsPgTde() {
        Path restored = cluster.restoredDirectory();
        SimulatedPgTde played = new SimulatedPgTde(cluster.directory().resolve(NEW_RING), NEW_KEY, cluster.random());
        played.relations(restored, Direction.DECRYPT);
        played.walFiles(restored);
        String fetch = shell(cluster.restoreCommand());
        String read = cluster.product().launcher() + " tde --config "
                + cluster.product().configuration();
        Path script = cluster.program("read-as-pg_tde", fill("""
                #!/bin/sh
                %1$s || exit
                case $1 in *.*) exit 0 ;; esac
                %2$s decrypt-wal "$2" --name "$1" --pg-tde pg_tde --output "$2.plain" && mv "$2.plain" "$2" || exit 205
                """, fetch, read));
        try {
            Files.writeString(
                    restored.resolve("postgresql.auto.conf"),
                    "restore_command = '" + script + " %f %p'\n",
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new PostgresFailed("cannot write to postgresql.auto.conf", e);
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
