package io.tidemark.pipeline.workflow.keys;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.sequential;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.archive.Origin;
import io.tidemark.pipeline.archive.WalOperations;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.keys.tde.TdeDirectory;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.keys.tde.replay.KeyChange;
import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.QueryResult;
import io.tidemark.pipeline.postgres.ServerSigns;
import io.tidemark.pipeline.postgres.SessionMode;
import io.tidemark.pipeline.postgres.SqlText;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.runtime.cluster.DataDirectorySystem;
import io.tidemark.pipeline.search.keys.AuditedSystem;
import io.tidemark.pipeline.workflow.keys.KeyNeed.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import reactor.core.publisher.Mono;

/** The principal keys that the servers of one cluster ask for at a start, also after a crash. The methods block. */
final class ServerNeeds {
    /** The receiver of streamed WAL replays nothing, and has no position. A role without the privilege sees no state. */
    private static final String STANDBYS = """
            SELECT 'standby ' || application_name, replay_lsn FROM pg_catalog.pg_stat_replication
             WHERE (replay_lsn IS NOT NULL OR state IS NULL)
               AND pid NOT IN (SELECT active_pid FROM pg_catalog.pg_replication_slots WHERE active AND (slot_type = 'logical' OR slot_name = %1$s))
            UNION ALL
            SELECT 'the standby of slot ' || slot_name, restart_lsn FROM pg_catalog.pg_replication_slots
             WHERE slot_type = 'physical' AND NOT active AND restart_lsn IS NOT NULL AND slot_name <> %1$s""";

    /** A rotation does not wait until its record is written. A position that is only a page header ahead counts as written. */
    private static final String WRITTEN = "SELECT pg_catalog.pg_current_wal_lsn() - '%s'::pg_catalog.pg_lsn >= -40";

    private static final int MOST_LOOKS = 150;
    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(200);

    private final Site site;
    private final ClusterSettings cluster;
    private final List<Map.Entry<String, KeyNeed>> named = new ArrayList<>();
    private final List<KeyNeed> unknown = new ArrayList<>();
    private List<QueryResult.Row> standbys = List.of();
    private Duration checkpointTimeout = Duration.ZERO;
    private int localStandbys;
    private boolean knowsPrimary;

    /** Reads the configured data directory, and those of the cluster's standbys on this host. */
    ServerNeeds(Site site, ClusterSettings cluster) {
        this.site = site;
        this.cluster = cluster;
        Path directory = cluster.dataDirectory();
        if (directory == null || !Files.isReadable(directory.resolve(PgControl.PATH))) {
            doubt("its data directory is not on this host, or this user cannot read it");
            return;
        }
        try {
            Origin origin = Origin.of(cluster);
            boolean hasKeys = readKeyFiles(directory);
            knowsPrimary = !origin.isStandby();
            if (!knowsPrimary) {
                doubt("this host has a standby, and its primary may have newer keys");
            } else if (hasKeys) {
                askPrimary();
            }
            if (hasKeys) {
                readWal(origin);
                readLocalStandbys(origin);
            }
        } catch (IOException | TidemarkException failure) {
            doubt(SystemWords.of(failure));
        }
    }

    /** Whether the primary's own files were read. They then decide which keys are in use, because the repository also names nodes that are gone. */
    boolean knowsPrimary() {
        return knowsPrimary;
    }

    private boolean readKeyFiles(Path directory) {
        TdeFiles files = TdeDirectory.read(directory, TdeFiles.Scope.WAL).inUse();
        files.unreadable().forEach((file, why) -> doubt(SystemWords.of(why)));
        new TreeMap<>(files.headers())
                .entrySet().stream()
                        .collect(Collectors.groupingBy(
                                file -> file.getValue().info().name(),
                                Collectors.mapping(Map.Entry::getKey, Collectors.joining(", "))))
                        .forEach((key, under) ->
                                need(key, Kind.LIVE, "the server in " + directory + " uses it for " + under));
        return files.hasKeys();
    }

    /** The replay of a rotation fetches the key that it names, even if the key files have a later one. */
    private void readWal(Origin origin) throws IOException {
        Lsn redo = PgControl.read(origin.directory()).redo();
        for (KeyChange change :
                new WalOperations(site, cluster).fetcher(origin, List.of()).localKeyChanges()) {
            if (change.what() == KeyChange.What.UNKNOWN) {
                doubt("this version does not know the record of pg_tde at " + change.lsn());
            } else if (change.needsKey() && !change.lsn().isBefore(redo)) {
                need(
                        change.name(),
                        Kind.LIVE,
                        "the server in " + origin.directory() + " would need it after a crash, to replay its WAL");
            } else if (change.needsKey() && !origin.isStandby()) {
                need(
                        change.name(),
                        Kind.EARLIER,
                        "WAL in " + origin.directory() + " names it, and may not be archived yet");
            }
        }
    }

    private void readLocalStandbys(Origin configured) throws IOException {
        for (Path other : ServerSigns.dataDirectories()) {
            if (Files.exists(other.resolve("standby.signal"))
                    && !Files.isSameFile(other, configured.directory())
                    && DataDirectorySystem.read(other).equals(Optional.of(configured.system()))) {
                readKeyFiles(other);
                readWal(Origin.find(other, other));
                localStandbys++;
            }
        }
    }

    private void askPrimary() {
        try {
            awaitDone(Mono.usingWhen(
                    site.postgres().connect(site.connection(cluster), SessionMode.SQL),
                    session -> sequential(() -> ask(session)),
                    PostgresConnection::close));
        } catch (TidemarkException failure) {
            doubt("its standbys are not known: " + SystemWords.of(failure));
        }
    }

    private PostgresConnection ask(PostgresConnection session) {
        standbys = await(session.query(String.format(
                        Locale.ROOT, STANDBYS, SqlText.literal(cluster.receive().slot()))))
                .rows();
        QueryResult.Row now = await(
                        session.query(
                                "SELECT pg_catalog.pg_current_wal_insert_lsn(), setting FROM pg_catalog.pg_settings WHERE name = 'checkpoint_timeout'"))
                .single();
        checkpointTimeout = Duration.ofSeconds(Long.parseLong(requireNonNull(now.text(1))));
        String written = String.format(Locale.ROOT, WRITTEN, Lsn.parse(requireNonNull(now.text(0))));
        for (int looks = 0; !"t".equals(await(session.query(written)).single().text(0)); looks++) {
            if (looks == MOST_LOOKS) {
                doubt("the server has not written its last WAL yet");
                break;
            }
            awaitDone(Mono.delay(BETWEEN_LOOKS, site.files()));
        }
        return session;
    }

    /** @param backups of production, in all repositories */
    Stream<KeyNeed> of(Predicate<String> isName, List<AuditedSystem.Backup> backups) {
        return Stream.of(
                        named.stream().filter(one -> isName.test(one.getKey())).map(Map.Entry::getValue),
                        unknown.stream(),
                        standbys.stream()
                                .flatMap(standby -> doubtOf(standby, backups).stream())
                                .map(text -> KeyNeed.of(cluster, Kind.UNKNOWN, text)))
                .flatMap(some -> some);
    }

    /**
     * A standby replays the same WAL as a restore, so it has needs of its own only before the backups. After a crash it begins at its last
     * restartpoint, which the primary cannot see. That is up to two checkpoint intervals behind its replay.
     */
    private Optional<String> doubtOf(QueryResult.Row standby, List<AuditedSystem.Backup> backups) {
        String position = standby.text(1);
        if (position == null) {
            return Optional.of(
                    "the position of " + standby.text(0) + " is not known, because the role lacks pg_read_all_stats");
        }
        if (backups.isEmpty()
                || backups.stream().anyMatch(backup -> Lsn.parse(position).isBefore(backup.redo()))) {
            return Optional.of(standby.text(0) + " is at " + position
                    + ", before the newest backup, and may still use earlier keys");
        }
        // The backup's own checkpoint may take a third interval.
        Instant settled = backups.stream()
                .map(backup -> backup.label().time())
                .min(Instant::compareTo)
                .orElseThrow()
                .plusSeconds(3 * checkpointTimeout.toSeconds());
        return standbys.size() > localStandbys && site.clock().instant().isBefore(settled)
                ? Optional.of("until " + HostTime.exact(settled) + ", " + standby.text(0)
                        + " may replay WAL from before the oldest backup if it crashes")
                : Optional.empty();
    }

    private void need(String key, Kind kind, String text) {
        named.add(Map.entry(key, KeyNeed.of(cluster, kind, text)));
    }

    private void doubt(String text) {
        unknown.add(KeyNeed.of(cluster, Kind.UNKNOWN, text));
    }
}
