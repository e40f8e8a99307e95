package io.tidemark.pipeline.check.host;

import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.config.Advice;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Tells users of pg_tde which of PostgreSQL's tools for standbys they must not use. Each node makes its own key for a new relation.
 * A rewind copies single blocks from the other node, so it can leave a file under two keys, and nothing notices that before a
 * query reads the block. Blocks.
 */
final class RewoundNode {
    /** Source: PostgreSQL 17, createBackupLabel (pg_rewind.c). The server renames the label when recovery begins. */
    private static final Pattern REWOUND = Pattern.compile("(?m)^BACKUP METHOD: pg_(tde_)?rewind$");

    private static final String REBUILD = "tidemark restore --delta --same-cluster";

    private RewoundNode() {}

    static Finding finding(String probe, Path dataDirectory) {
        return Stream.of("backup_label", "backup_label.old")
                        .map(dataDirectory::resolve)
                        .anyMatch(RewoundNode::isOfRewind)
                ? Finding.warning(
                        probe,
                        "this data directory was rewound, so its encrypted relations may have blocks under another node's key",
                        "stop the server and run `tidemark tde checksums` on the directory; " + REBUILD
                                + " rebuilds it safely")
                : Finding.advice(
                        Advice.REWIND,
                        probe,
                        "pg_rewind and pg_tde_rewind are unsafe here, and so is pg_createsubscriber if WAL is encrypted;"
                                + " this holds for pg_tde up to 2.2.0, and for a later one unless its release notes say otherwise",
                        REBUILD + " lets an old primary rejoin");
    }

    private static boolean isOfRewind(Path label) {
        try {
            return REWOUND.matcher(Files.readString(label, StandardCharsets.ISO_8859_1))
                    .find();
        } catch (IOException none) {
            return false;
        }
    }
}
