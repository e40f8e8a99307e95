package io.tidemark.pipeline.restore.config;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.repository.catalog.manifest.FileMode;
import io.tidemark.pipeline.repository.catalog.server.StoredConfiguration;
import io.tidemark.pipeline.repository.catalog.server.StoredConfiguration.Member;
import io.tidemark.pipeline.repository.catalog.server.StoredConfiguration.Role;
import io.tidemark.pipeline.restore.settings.AutoConf;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Keeps a copy that becomes one of Debian's clusters out of the way of the others: it gets a port that none of them has, and does not
 * start at boot. Blocks.
 *
 * @param cluster the copy's directory in {@code /etc/postgresql}
 */
record DebianCopy(Path cluster, int port) {
    private static final int FIRST_PORT = 5433;
    private static final int PORTS_TRIED = 1000;
    private static final String START = "start.conf";
    private static final String MANUAL =
            "# by tidemark restore: a copy does not start at boot. The values are auto, manual and disabled.\nmanual\n";

    /** @param origins the port of the origin */
    static DebianCopy of(ConfigPlaces places, DebianClusters clusters, int origins) {
        Path cluster = places.base();
        if (Files.exists(cluster.resolve(StoredConfiguration.SETTINGS))) {
            // An earlier restore has chosen, and no file is overwritten.
            return new DebianCopy(cluster, DebianClusters.portOf(cluster));
        }
        Set<Integer> taken = clusters.ports();
        // Only a copy that stands where its origin stood, on another host, may have the origin's port.
        IntStream own = places.hasMoved() ? IntStream.empty() : IntStream.of(origins);
        IntStream others = IntStream.range(FIRST_PORT, FIRST_PORT + PORTS_TRIED).filter(port -> port != origins);
        return new DebianCopy(
                cluster,
                IntStream.concat(own, others)
                        .filter(port -> !taken.contains(port) && isFree(port))
                        .findFirst()
                        .orElseThrow(() -> new RefusedForSafety(
                                "--with-config: none of the " + PORTS_TRIED + " ports from " + FIRST_PORT
                                        + " on is free for the copy",
                                "name another directory: --config-dir DIR")));
    }

    private static boolean isFree(int port) {
        try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return probe.isBound();
        } catch (IOException inUse) {
            return false;
        }
    }

    /**
     * Changes the files that the restore writes, and returns the note for the plan.
     *
     * @param settings the copy's {@code postgresql.conf} with all that it includes
     */
    String complete(Map<Path, Member> files, String settings) throws IOException {
        Member main = files.get(cluster.resolve(StoredConfiguration.SETTINGS));
        if (main != null && AutoConf.line("port", List.of(settings)).isEmpty() && port != DebianClusters.USUAL_PORT) {
            String text = main.text() + "\nport = " + port + "\n";
            files.put(main.path(), new Member(main.path(), main.role(), main.mode(), text, main.isInBackup()));
        }
        Path start = cluster.resolve(START);
        String note = "the copy gets port " + port;
        if (!Files.exists(start)) {
            files.put(start, new Member(start, Role.DEBIAN, new FileMode(0644), MANUAL, /* isInBackup= */ false));
            return note + ", and does not start at boot: " + start + " says manual";
        }
        files.remove(start);
        boolean isAuto = WholeFile.SMALL.text(start).lines().anyMatch(line -> line.matches("\\s*auto\\s*(#.*)?"));
        return isAuto ? note + ", and " + start + " starts it at boot: write manual there to prevent that" : note;
    }
}
