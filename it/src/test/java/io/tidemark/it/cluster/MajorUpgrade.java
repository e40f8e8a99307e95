package io.tidemark.it.cluster;

import io.tidemark.it.child.PostgresClients;
import io.tidemark.pipeline.demo.scratch.PostgresServer;
import io.tidemark.pipeline.demo.scratch.Programs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A real {@code pg_upgrade} of a cluster's server. It copies the files, so it can be rolled back. The new server gets the settings of the old
 * one and is not started. Telling Tidemark, as with {@code init --new-system}, is left to the test.
 *
 * <p>An encrypted cluster is upgraded to the installed version with pg_tde. If it has that version already, it still gets a new system
 * identifier, but pg_upgrade refuses tablespaces.
 */
public final class MajorUpgrade {
    /** The newest version whose pg_upgrade can be installed. */
    public static final int NEWEST = 18;

    /** The last line that initdb writes into postgresql.conf. */
    private static final String LAST_DEFAULT = "# Add settings for extensions here";

    private final Cluster cluster;
    private final int oldMajor;
    private final Path oldPlace;
    private final Path oldData;
    private final PostgresServer server;

    private MajorUpgrade(Cluster cluster, Path oldPlace, Path oldData, int major, String data) throws IOException {
        this.cluster = cluster;
        this.oldMajor = cluster.major();
        this.oldPlace = oldPlace;
        this.oldData = oldData;
        cluster.major(cluster.isEncrypted() ? PgTde.installed().major() : major);
        cluster.newDirectory(data);
        this.server = cluster.serverOn(data);
        upgrade();
    }

    /** Stops a server and moves its data directory aside. The upgraded one takes its path, so Tidemark's configuration stays right. */
    public static MajorUpgrade inPlace(Cluster cluster, PostgresServer old, int major) throws IOException {
        old.stop();
        Path place = old.dataDirectory();
        return new MajorUpgrade(
                cluster,
                place,
                moveAside(cluster, place),
                major,
                cluster.directory().relativize(place).toString());
    }

    /** Stops a server, and upgrades it into a new data directory of this name. */
    public static MajorUpgrade into(Cluster cluster, PostgresServer old, int major, String data) throws IOException {
        old.stop();
        return new MajorUpgrade(cluster, old.dataDirectory(), old.dataDirectory(), major, data);
    }

    /** Returns the upgraded server. */
    public PostgresServer server() {
        return server;
    }

    /** Returns where the old data directory is, until a rollback. */
    public Path oldData() {
        return oldData;
    }

    /** Stops the upgraded server, and puts the old data directory back. Returns the old server, which is not started. */
    public PostgresServer rollBack() throws IOException {
        server.stop();
        if (!oldData.equals(oldPlace)) {
            moveAside(cluster, oldPlace);
            Files.move(oldData, oldPlace);
        }
        cluster.major(oldMajor);
        return cluster.serverOn(cluster.directory().relativize(oldPlace).toString());
    }

    private static Path moveAside(Cluster cluster, Path data) throws IOException {
        return Files.move(
                data, data.resolveSibling("aside-" + cluster.environment().nextName()));
    }

    private void upgrade() throws IOException {
        Path data = server.dataDirectory();
        cluster.environment()
                .templates()
                .initialize(
                        server,
                        cluster.postgres(cluster.major()),
                        cluster.directory().resolve("password"),
                        List.of("--wal-segsize=" + segmentMegabytes()));
        if (cluster.isEncrypted()) {
            server.configure(Map.of("shared_preload_libraries", "pg_tde"));
        }
        Path programs = programs(cluster.major());
        // The old server runs for a moment, in a directory that the configuration may not name. So its WAL waits.
        Programs.Outcome outcome = cluster.programs()
                .with(Map.of("PGPASSWORD", Cluster.PASSWORD))
                .run(
                        List.of(
                                programs.resolve(cluster.isEncrypted() ? "pg_tde_upgrade" : "pg_upgrade")
                                        .toString(),
                                "--old-bindir=" + programs(oldMajor),
                                "--new-bindir=" + programs,
                                "--old-datadir=" + oldData,
                                "--new-datadir=" + data,
                                "--old-options=-c archive_command=",
                                "--username=postgres",
                                "--no-sync"),
                        cluster.newDirectory("upgrade-" + cluster.environment().nextName()),
                        Duration.ofMinutes(5));
        if (!outcome.succeeded()) {
            throw new AssertionError("pg_upgrade failed\n" + outcome.said() + logs(data));
        }
        String settings = Files.readString(oldData.resolve("postgresql.conf"));
        Files.writeString(
                data.resolve("postgresql.conf"),
                settings.substring(settings.lastIndexOf(LAST_DEFAULT)),
                StandardOpenOption.APPEND);
        for (String file : List.of("postgresql.auto.conf", "pg_hba.conf", "pg_ident.conf")) {
            Files.write(data.resolve(file), Files.readAllBytes(oldData.resolve(file)));
        }
    }

    private Path programs(int major) {
        return (cluster.isEncrypted() ? cluster.postgres(major) : PostgresClients.installation(major)).resolve("bin");
    }

    private long segmentMegabytes() throws IOException {
        try (Stream<Path> files = Files.list(oldData.resolve("pg_wal"))) {
            return Files.size(files.filter(file -> file.getFileName().toString().matches("[0-9A-F]{24}"))
                            .findFirst()
                            .orElseThrow())
                    >> 20;
        }
    }

    private static String logs(Path data) throws IOException {
        StringBuilder ends = new StringBuilder();
        try (Stream<Path> files = Files.walk(data)) {
            for (Path log : files.filter(file -> file.toString().matches(".*/pg_upgrade_output.d/.*\\.(log|txt)"))
                    .toList()) {
                String all = Files.readString(log, StandardCharsets.ISO_8859_1);
                ends.append('\n').append(log).append(":\n").append(all.substring(Math.max(0, all.length() - 1_500)));
            }
        }
        return ends.toString();
    }
}
