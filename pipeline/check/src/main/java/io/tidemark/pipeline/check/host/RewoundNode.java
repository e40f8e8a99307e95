package io.tidemark.pipeline.check.host;

import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.RewindAdvice;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds a node with pg_tde that was rewound. Each node makes its own key for a new relation.
 * A rewind copies single blocks from the other node, so it can leave a file under two keys, and nothing notices that before a
 * query reads the block. Blocks.
 */
final class RewoundNode {
    /** Source: PostgreSQL 17, createBackupLabel (pg_rewind.c). The server renames the label when recovery begins. */
    private static final Pattern REWOUND = Pattern.compile("(?m)^BACKUP METHOD: pg_(tde_)?rewind$");

    private RewoundNode() {}

    static Optional<Finding> finding(String probe, Path dataDirectory) {
        return Stream.of("backup_label", "backup_label.old")
                .map(dataDirectory::resolve)
                .filter(RewoundNode::isOfRewind)
                .findFirst()
                .map(label -> Finding.warning(
                        probe,
                        "this data directory was rewound, so its encrypted relations may have blocks under another node's key."
                                + " Rewinds by pg_rewind are unsafe here. From pg_tde 2.2.1 on, pg_tde_rewind re-encrypts the blocks, but the directory does not show which one ran",
                        "stop the server and run `tidemark tde checksums` on the directory; " + RewindAdvice.REBUILD
                                + " rebuilds it safely"));
    }

    private static boolean isOfRewind(Path label) {
        try {
            return REWOUND.matcher(WholeFile.SMALL.text(label)).find();
        } catch (IOException none) {
            return false;
        }
    }
}
