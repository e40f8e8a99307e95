package io.tidemark.pipeline.cli.backup;

import io.tidemark.pipeline.backup.request.BackupPlan;
import io.tidemark.pipeline.backup.request.BackupResult;
import io.tidemark.pipeline.backup.request.BackupResult.BadFile;
import io.tidemark.pipeline.backup.request.BackupResult.Reading;
import io.tidemark.pipeline.backup.source.OnlineBackup;
import io.tidemark.pipeline.backup.source.OnlineServer;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.cli.text.Amounts;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Tablespace;
import io.tidemark.pipeline.repository.catalog.manifest.PageSpan;
import io.tidemark.pipeline.runtime.report.Printable;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Describes a finished or planned backup for people. */
final class BackupReport {
    private static final int SHOWN_BAD_FILES = 20;

    private BackupReport() {}

    static List<String> text(BackupPlan plan, List<String> repositories) {
        List<String> lines = new ArrayList<>();
        lines.add("would back up:");
        lines.addAll(cluster(plan.header()));
        for (Tablespace tablespace : plan.tablespaces()) {
            lines.add("  tablespace    " + tablespace.oid() + " at "
                    + Printable.of(tablespace.location().toString()));
        }
        lines.add("  files         " + plan.files() + " in " + plan.directories() + " directories, "
                + Amounts.size(plan.bytes()));
        lines.add("  repositories  " + String.join(", ", repositories));
        lines.addAll(EncryptionReport.planned(plan.encryption()));
        lines.addAll(EncryptionReport.checksums(plan.header()));
        plan.warnings().forEach(warning -> lines.add("  left out      " + Printable.of(warning)));
        return lines;
    }

    static List<String> text(OnlineBackup.Plan plan, List<String> repositories) {
        OnlineServer server = plan.server();
        List<String> lines = new ArrayList<>();
        lines.add("would back up:");
        lines.add("  server        " + Printable.of(server.where()) + ", a " + server.origin());
        lines.add("  cluster       " + server.system() + ", PostgreSQL " + server.postgres());
        lines.add("  databases     about " + Amounts.size(plan.databaseBytes()));
        lines.add(reading(plan.reading()));
        lines.add("  repositories  " + String.join(", ", repositories));
        lines.addAll(EncryptionReport.planned(plan.encryption()));
        plan.notIncluded().forEach(file -> lines.add("  left out      " + Printable.of(file)));
        return lines;
    }

    static List<String> text(BackupResult result) {
        List<String> lines = new ArrayList<>();
        lines.add("backup " + result.header().label());
        BackupLabel parent = result.header().parent();
        lines.add("  kind          " + result.header().backup()
                + (parent == null ? ": " + Printable.of(result.whyFull()) : ", built on " + parent));
        lines.addAll(cluster(result.header()));
        lines.add("  files         " + result.footer().files() + ", "
                + Amounts.size(result.footer().bytes()) + ", stored in " + Amounts.size(result.storedBytes()));
        lines.add("  took          " + Amounts.time(result.took()) + rate(result));
        Reading reading = result.reading();
        if (reading != null) {
            lines.add(reading(reading));
            BackupResult.Summaries summaries = reading.summaries();
            if (summaries != null && parent != null) {
                lines.add(changes(summaries));
            }
        }
        lines.add("  repositories  " + String.join(", ", result.repositories()));
        result.dropped().forEach((name, why) -> lines.add("  not in        " + name + ": " + Printable.of(why)));
        lines.addAll(EncryptionReport.text(result.encryption()));
        lines.addAll(EncryptionReport.checksums(result.header()));
        result.warnings().forEach(warning -> lines.add("  left out      " + Printable.of(warning)));
        badFiles(result, lines);
        return lines;
    }

    /** Adds a line for each path of {@code backup.exclude}. A wrong name leaves nothing out, so the line says if the path is not there. */
    static List<String> withExcluded(List<String> report, ClusterSettings cluster) {
        List<String> lines = new ArrayList<>(report);
        Path data = cluster.dataDirectory();
        for (String path : cluster.excluded()) {
            boolean isAbsent = data != null
                    && Files.isDirectory(data)
                    && Files.notExists(data.resolve(path), LinkOption.NOFOLLOW_LINKS);
            lines.add("  excluded      " + Printable.of(path + (isAbsent ? ", which is not in " + data : "")));
        }
        return lines;
    }

    private static String changes(BackupResult.Summaries summaries) {
        String why = summaries.changesWhy();
        return "  changes       "
                + (why == null
                        ? "from WAL summaries, which saved reading " + Amounts.size(summaries.skippedBytes())
                        : "found by comparing pages: " + Printable.of(why));
    }

    private static String reading(Reading reading) {
        return "  read          "
                + (reading.way() == BackupResult.Way.FILES
                        ? "from the server's files"
                        : "over the connection: " + Printable.of(reading.why()));
    }

    private static List<String> cluster(Header header) {
        return List.of(
                "  cluster       " + header.cluster().systemIdentifier() + ", PostgreSQL "
                        + header.cluster().postgres() + ", timeline "
                        + header.timeline().number(),
                "  start         " + header.start().lsn(),
                "  stop          " + header.stop().lsn() + ", "
                        + HostTime.spaced(header.stop().time()));
    }

    private static String rate(BackupResult result) {
        long millis = result.took().toMillis();
        return millis == 0 ? "" : ", " + Amounts.rate(result.footer().bytes() * 1000.0 / millis);
    }

    private static void badFiles(BackupResult result, List<String> lines) {
        Optional.ofNullable(result.lacks()).ifPresent(parts -> lines.add("  LACKS         " + Printable.of(parts)));
        result.badFiles().stream()
                .limit(SHOWN_BAD_FILES)
                .forEach(file -> lines.add("  BAD BLOCKS    " + Printable.of(file.path()) + ": " + blocks(file)));
        long more = result.badFileCount() - SHOWN_BAD_FILES;
        if (more > 0) {
            lines.add("  BAD BLOCKS    in " + Plural.of(more, "more file") + "; --json lists them");
        }
    }

    private static String blocks(BadFile file) {
        List<String> spans = new ArrayList<>();
        for (PageSpan span :
                file.blocks().subList(0, Math.min(SHOWN_BAD_FILES, file.blocks().size()))) {
            long last = span.firstPage() + span.count() - 1;
            spans.add(span.count() == 1 ? Long.toString(last) : span.firstPage() + "-" + last);
        }
        return String.join(", ", spans) + (file.blocks().size() > SHOWN_BAD_FILES ? ", …" : "");
    }
}
