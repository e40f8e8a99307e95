package io.tidemark.pipeline.engine.operation.upkeep;

import static io.tidemark.pipeline.control.Await.await;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.catalog.spans.LogSpan;
import io.tidemark.pipeline.config.ClusterSettings;
import io.tidemark.pipeline.config.RepositorySettings;
import io.tidemark.pipeline.engine.Site;
import io.tidemark.pipeline.event.Progress;
import io.tidemark.pipeline.failure.SystemWords;
import io.tidemark.pipeline.failure.TidemarkException;
import io.tidemark.pipeline.inspect.keys.AuditedRepository;
import io.tidemark.pipeline.inspect.keys.AuditedSystem;
import io.tidemark.pipeline.inspect.keys.Destruction;
import io.tidemark.pipeline.inspect.keys.KeyName;
import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.QueryResult;
import io.tidemark.pipeline.postgres.SessionMode;
import io.tidemark.pipeline.restore.scratch.ScratchServer;
import io.tidemark.pipeline.tde.PrincipalKeyUse;
import io.tidemark.pipeline.tde.TdeDirectory;
import io.tidemark.pipeline.tde.TdeFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Finds out what needs a key of a KMIP server as a principal key, in all configured clusters. pg_tde looks for its keys by name, and a provider can move
 * to another server. So every use of the name counts. The methods block.
 */
public final class PrincipalKeyNeeds {
    /** The receiver of streamed WAL replays nothing, and has no position. A role without the privilege sees no state. */
    private static final String STANDBYS = """
            SELECT 'standby ' || application_name, replay_lsn FROM pg_catalog.pg_stat_replication
             WHERE (replay_lsn IS NOT NULL OR state IS NULL)
               AND pid NOT IN (SELECT active_pid FROM pg_catalog.pg_replication_slots WHERE active AND (slot_type = 'logical' OR slot_name = %1$s))
            UNION ALL
            SELECT 'the standby of slot ' || slot_name, restart_lsn FROM pg_catalog.pg_replication_slots
             WHERE slot_type = 'physical' AND NOT active AND restart_lsn IS NOT NULL AND slot_name <> %1$s""";

    private final Site site;
    private final ClusterSettings cluster;
    private final Predicate<String> isName;
    private final List<Need> needs = new ArrayList<>();

    /** How certain a need is. */
    public enum Kind {
        /** A server asks for the key when it starts. */
        LIVE,
        /** A restore or a standby may ask for it. */
        EARLIER,
        /** Something could not be examined. */
        UNKNOWN
    }

    public record Need(Kind kind, String text) {}

    private PrincipalKeyNeeds(Site site, ClusterSettings cluster, Predicate<String> isName) {
        this.site = site;
        this.cluster = cluster;
        this.isName = isName;
    }

    /**
     * Returns the needs, the most certain first; none only if everything was examined.
     *
     * @param isName whether the key has this name
     */
    public static List<Need> of(Site site, Predicate<String> isName, Progress progress) {
        return site.configuration().clusters().values().stream()
                .flatMap(cluster -> new PrincipalKeyNeeds(site, cluster, isName).find(progress).stream())
                .distinct()
                .sorted(Comparator.comparing(Need::kind))
                .toList();
    }

    private List<Need> find(Progress progress) {
        TdeFiles present = keyFilesOfPrimary();
        List<AuditedSystem> systems = new ArrayList<>();
        for (RepositorySettings repository : site.configuration().repositories(List.of())) {
            AuditedRepository audit = new KeysOperation(site, cluster).audit(repository, progress);
            if (audit.failure() != null) {
                add(
                        Kind.UNKNOWN,
                        "repository \"" + repository.name() + "\" cannot be read: " + SystemWords.of(audit.failure()));
            }
            // The repository also remembers nodes that are gone, so the primary's own files say better what is live.
            audit.systems()
                    .forEach(system -> inRepository(
                            system,
                            present == null && audit.production().is(system.system()) ? Kind.LIVE : Kind.EARLIER));
            systems.addAll(audit.systems().stream()
                    .filter(system -> audit.production().is(system.system()))
                    .toList());
        }
        if (present != null && present.hasKeys()) {
            onStandbys(systems);
        }
        return needs;
    }

    /** Returns null if the primary's files are not known. The repositories learn of a new key only with the next segment. */
    private @Nullable TdeFiles keyFilesOfPrimary() {
        Path directory = cluster.dataDirectory();
        if (directory == null || !Files.isReadable(directory.resolve(PgControl.PATH))) {
            add(Kind.UNKNOWN, "its data directory is not on this host, or this user cannot read it");
            return null;
        }
        try {
            TdeFiles files = TdeDirectory.read(directory, TdeFiles.Scope.WAL).inUse();
            files.unreadable().forEach((file, why) -> add(Kind.UNKNOWN, SystemWords.of(why)));
            List<String> under = files.headers().entrySet().stream()
                    .filter(file -> isName.test(file.getValue().info().name()))
                    .map(Map.Entry::getKey)
                    .sorted()
                    .toList();
            if (!under.isEmpty()) {
                add(Kind.LIVE, "the server in " + directory + " uses it for " + String.join(", ", under));
            }
            if (Files.notExists(directory.resolve("standby.signal"))) {
                return files;
            }
            add(Kind.UNKNOWN, "this host has a standby, and its primary may have newer keys");
        } catch (TidemarkException failure) {
            add(Kind.UNKNOWN, SystemWords.of(failure));
        }
        return null;
    }

    private void inRepository(AuditedSystem system, Kind ofServers) {
        system.doubts().stream().findFirst().ifPresent(doubt -> add(Kind.UNKNOWN, doubt));
        for (String name : names(system)) {
            Destruction found = Destruction.of(system, new KeyName(name));
            found.servers()
                    .forEach(server -> add(
                            ofServers,
                            "node " + server.node() + " had it when it was last seen, at "
                                    + server.seen().truncatedTo(ChronoUnit.SECONDS)));
            found.wal().stream()
                    .findFirst()
                    .ifPresent(wal -> add(Kind.EARLIER, "WAL from " + wal.first() + " on cannot be read without it"));
            Stream.concat(
                            found.backups().stream().map(AuditedSystem.Backup::label),
                            found.restores().stream().map(Destruction.Restore::backup))
                    .max(Comparator.naturalOrder())
                    .ifPresent(label -> add(Kind.EARLIER, "a restore of backup " + label + " needs it"));
        }
    }

    private List<String> names(AuditedSystem system) {
        return system.uses().map(PrincipalKeyUse::key).distinct().filter(isName).toList();
    }

    /** A standby replays the same WAL as a restore. So it has needs of its own only if it is behind the newest backup's start. */
    private void onStandbys(List<AuditedSystem> systems) {
        Lsn covered = systems.stream()
                .flatMap(system -> system.backups().stream())
                .map(AuditedSystem.Backup::redo)
                .max(Lsn::compareTo)
                .orElse(LogSpan.END);
        try {
            QueryResult standbys = await(Mono.usingWhen(
                    site.postgres().connect(site.connection(cluster), SessionMode.SQL),
                    session -> session.query(String.format(
                            Locale.ROOT,
                            STANDBYS,
                            ScratchServer.literal(cluster.receive().slot()))),
                    PostgresConnection::close));
            for (QueryResult.Row standby : standbys.rows()) {
                String position = standby.text(1);
                if (position == null) {
                    add(
                            Kind.UNKNOWN,
                            "the position of " + standby.text(0)
                                    + " is not known, because the role lacks pg_read_all_stats");
                } else if (Lsn.parse(position).isBefore(covered)) {
                    add(
                            Kind.UNKNOWN,
                            standby.text(0) + " is at " + position
                                    + ", before the newest backup, and may still use earlier keys");
                }
            }
        } catch (TidemarkException failure) {
            add(Kind.UNKNOWN, "its standbys are not known: " + SystemWords.of(failure));
        }
    }

    private void add(Kind kind, String text) {
        needs.add(new Need(kind, "cluster " + cluster.name() + ": " + text));
    }
}
