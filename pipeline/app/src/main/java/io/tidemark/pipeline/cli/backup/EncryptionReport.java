package io.tidemark.pipeline.cli.backup;

import io.tidemark.pipeline.backup.tde.TdeSummary;
import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.keys.tde.PrincipalKeyUse;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.runtime.report.Printable;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Describes what a backup did with files that pg_tde encrypts, and with damaged pages. Empty if there is nothing to say. */
final class EncryptionReport {
    private static final int SHOWN = 20;
    private static final int NAMED_TABLES = 5;

    private EncryptionReport() {}

    /** Describes what is known before any file is read. */
    static List<String> planned(TdeSummary encryption) {
        List<String> lines = new ArrayList<>();
        if (!encryption.captures().isEmpty()) {
            lines.add(
                    "  pg_tde        encrypts this cluster; its relations would be decrypted, and encrypted with the repository's keys");
            keys(encryption, lines);
        }
        return lines;
    }

    static List<String> text(TdeSummary encryption) {
        List<String> lines = new ArrayList<>();
        if (!encryption.captures().isEmpty()) {
            lines.add("  pg_tde        " + Plural.of(encryption.opened(), "relation")
                    + " decrypted, and encrypted with the repository's keys");
            keys(encryption, lines);
            plain(encryption.plain(), lines);
        }
        named("ENCRYPTED    ", encryption.asFound(), encryption.asFoundCount(), lines);
        named(
                "NOT ENCRYPTED",
                encryption.plainWithKey(),
                encryption.plainWithKey().size(),
                lines);
        return lines;
    }

    static List<String> checksums(Header header) {
        return header.cluster().checksumVersion() == 0
                ? List.of("  checksums     none: the cluster has no data checksums, no page could be verified")
                : List.of();
    }

    private static void keys(TdeSummary encryption, List<String> lines) {
        Set<String> principals = new TreeSet<>();
        for (PrincipalKeyUse use : encryption.principals().values()) {
            principals.add("\"" + use.key() + "\" at " + use.provider());
        }
        principals.forEach(key -> lines.add("  key           " + Printable.of(key)));
        encryption.closed().forEach((file, why) -> lines.add("  KEYS MISSING  " + file + ": " + Printable.of(why)));
        encryption.faults().stream()
                .map(fault -> String.valueOf(fault.getMessage()))
                .filter(why -> !encryption.closed().containsValue(why))
                .limit(SHOWN)
                .forEach(why -> lines.add("  KEYS DAMAGED  " + Printable.of(why)));
    }

    /**
     * Most clusters leave some relations unencrypted on purpose. One line says so, for readers who believe that everything is
     * encrypted.
     */
    private static void plain(TdeSummary.Files plain, List<String> lines) {
        if (plain.count() > 0) {
            List<String> first = (plain.tables().isEmpty() ? plain.names() : plain.tables())
                    .stream().limit(NAMED_TABLES).toList();
            lines.add("  not encrypted " + plain.count()
                    + (plain.counted() == TdeSummary.Counted.TABLES
                            ? plain.count() == 1 ? " table" : " tables"
                            : " relations (indexes and rewritten catalogs included)")
                    + " on the server: " + Printable.of(String.join(", ", first))
                    + (plain.count() > first.size() ? " and more; --json lists them" : ""));
        }
    }

    private static void named(String what, List<String> files, long count, List<String> lines) {
        files.stream().limit(SHOWN).forEach(file -> lines.add("  " + what + " " + Printable.of(file)));
        if (count > SHOWN) {
            lines.add("  " + what + " and " + (count - SHOWN) + " more; --json lists them");
        }
    }
}
