package io.tidemark.pipeline.search.keys;

import io.tidemark.pipeline.keys.tde.PrincipalKeyUse;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.search.keys.AuditedSystem.Backup;
import io.tidemark.pipeline.search.keys.AuditedSystem.Capture;
import io.tidemark.pipeline.search.keys.AuditedSystem.Reading;
import io.tidemark.pipeline.search.keys.AuditedSystem.Stretch;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The consequences for one system if a principal key is destroyed in its KMS.
 *
 * @param keys the keys with this name; several if a name was used again
 * @param backups that could not be restored with their own internal keys any more; see {@link #loses}
 * @param wal that could not be read any more. If another key opens it, too, this is true only if that one is gone; nobody asks
 *     the KMS for it
 * @param servers that use the key, as far as the repository shows
 * @param leftOver nodes that have files of dropped databases under the key. Their servers do not ask for it
 * @param restores backups that could still be restored, but no longer with the origin's own keys
 * @param lastChange the last change of any principal key; null if none is known. A standby that has replayed it needs only the
 *     keys that its primary uses
 */
public record DestroyedKeyEffects(
        List<PrincipalKeyUse> keys,
        List<Backup> backups,
        List<Stretch> wal,
        List<Server> servers,
        List<Server> leftOver,
        List<Restore> restores,
        @Nullable LoggedChange lastChange) {
    public DestroyedKeyEffects {
        keys = List.copyOf(keys);
        backups = List.copyOf(backups);
        wal = List.copyOf(wal);
        servers = List.copyOf(servers);
        leftOver = List.copyOf(leftOver);
        restores = List.copyOf(restores);
    }

    /**
     * A node whose server uses the key.
     *
     * @param files the node's key files that are wrapped with it
     * @param seen the time up to which this is known
     */
    public record Server(Node node, List<String> files, Instant seen) {
        public Server {
            files = List.copyOf(files);
        }
    }

    /**
     * A backup that needs the key if it is restored with the origin's own keys.
     *
     * @param from the change whose replay needs the key, so that recovery to an earlier target does not need it; null if every
     *     target needs it
     */
    public record Restore(BackupLabel backup, @Nullable LoggedChange from) {}

    public static DestroyedKeyEffects of(AuditedSystem system, KeyName name) {
        List<Stretch> wal = system.wal().stream()
                .filter(stretch -> stretch.reading() == Reading.PRINCIPAL_KEY
                        && stretch.keys().stream().anyMatch(name::isOf))
                .toList();
        List<Backup> backups = system.backups().stream()
                .filter(backup -> backup.needs().stream().anyMatch(name::isOf)
                        || wal.stream().anyMatch(backup::replays))
                .toList();
        return new DestroyedKeyEffects(
                keys(system, name),
                backups,
                wal,
                servers(system, name),
                leftOver(system, name),
                restores(system, name, backups),
                system.changes().isEmpty()
                        ? null
                        : system.changes().get(system.changes().size() - 1));
    }

    /** Returns whether rows of one of {@link #backups} become unreadable. All others are stored decrypted from pg_tde. */
    public boolean loses(Backup backup) {
        return backup.asFound() != 0 || wal.stream().anyMatch(backup::replays);
    }

    /** Returns whether anything here names the key. */
    public boolean isKnown() {
        return !keys.isEmpty() || !servers.isEmpty() || !restores.isEmpty();
    }

    /** Returns whether everything stored can still be restored as usual without the key, and no server is known to use it. */
    public boolean isSafe() {
        return backups.isEmpty() && wal.isEmpty() && servers.isEmpty() && restores.isEmpty();
    }

    private static List<PrincipalKeyUse> keys(AuditedSystem system, KeyName name) {
        return system.uses().filter(name::isOf).distinct().toList();
    }

    /** Returns the newest capture of each node. */
    private static Collection<Capture> newest(AuditedSystem system) {
        Map<Node, Capture> newest = new TreeMap<>();
        system.captures()
                .forEach(capture -> newest.merge(
                        capture.node(),
                        capture,
                        (one, other) -> Comparator.comparing(Capture::written).compare(one, other) > 0 ? one : other));
        return newest.values();
    }

    private static Set<String> filesUnder(KeyName name, Capture capture) {
        Set<String> files = new TreeSet<>();
        capture.principals().forEach((file, use) -> {
            if (name.isOf(use)) {
                files.add(file);
            }
        });
        return files;
    }

    private static List<Server> leftOver(AuditedSystem system, KeyName name) {
        List<Server> nodes = new ArrayList<>();
        for (Capture capture : newest(system)) {
            Set<String> files = filesUnder(name, capture);
            files.retainAll(capture.leftOver());
            if (!files.isEmpty()) {
                nodes.add(new Server(capture.node(), List.copyOf(files), capture.written()));
            }
        }
        return nodes;
    }

    private static List<Server> servers(AuditedSystem system, KeyName name) {
        List<Server> servers = new ArrayList<>();
        newest(system).forEach(capture -> {
            Set<String> files = filesUnder(name, capture);
            Instant seen = capture.written();
            // Add these to the files from the capture. It may be newer than WAL that was waiting to be archived.
            for (LoggedChange change : since(system, capture).values()) {
                change.named().filter(name::isOf).ifPresent(use -> files.add(change.file()));
                seen = change.archived().isAfter(seen) ? change.archived() : seen;
            }
            files.removeAll(capture.leftOver());
            if (!files.isEmpty()) {
                servers.add(new Server(capture.node(), List.copyOf(files), seen));
            }
        });
        return servers;
    }

    /**
     * Returns the last change of each key file in the WAL that the node has archived after this capture. Streamed WAL does not say
     * which node it comes from, so it counts for each of them.
     */
    private static Map<String, LoggedChange> since(AuditedSystem system, Capture capture) {
        Map<String, LoggedChange> last = new LinkedHashMap<>();
        system.changes().stream()
                .filter(change -> (change.node().isEmpty()
                                || change.node().equals(capture.node().name()))
                        && change.archived().isAfter(capture.written()))
                .forEach(change -> last.put(change.file(), change));
        return last;
    }

    private static List<Restore> restores(AuditedSystem system, KeyName name, List<Backup> dead) {
        List<Restore> restores = new ArrayList<>();
        for (Backup backup : system.backups()) {
            if (dead.contains(backup)) {
                continue;
            }
            if (backup.principals().stream().anyMatch(name::isOf)) {
                restores.add(new Restore(backup.label(), null));
                continue;
            }
            system.changes().stream()
                    .filter(change -> isReplayed(change, backup)
                            && change.named().filter(name::isOf).isPresent())
                    .findFirst()
                    .ifPresent(change -> restores.add(new Restore(backup.label(), change)));
        }
        return restores;
    }

    /**
     * Returns whether a restore of the backup may replay the change. Later timelines count, although not all of them may
     * descend from the backup's.
     */
    private static boolean isReplayed(LoggedChange change, Backup backup) {
        return change.timeline().compareTo(backup.timeline()) >= 0
                && !change.lsn().isBefore(backup.redo());
    }
}
