package io.tidemark.pipeline.backup.request;

import com.google.gson.annotations.SerializedName;
import io.tidemark.pipeline.backup.tde.TdeSummary;
import io.tidemark.pipeline.base.config.BackupDefaults;
import io.tidemark.pipeline.base.hint.Message;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Footer;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.manifest.PageSpan;
import io.tidemark.pipeline.repository.json.Json;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * A finished backup.
 *
 * @param whyFull why this backup does not build on an earlier one; empty if it does
 * @param footer counts of files, bytes and bad blocks
 * @param storedBytes size of its packs in a repository
 * @param badFiles files with bad blocks, at most {@link #MAX_BAD_FILES}; the footer counts all blocks
 * @param badFileCount how many files have bad blocks
 * @param lacks the parts of its cluster that it does not have, for people; null if it has all
 * @param encryption what became of files that pg_tde encrypts
 * @param plainTables reads the user's unencrypted tables from the stored catalogs; may be empty
 * @param warnings entries that were not backed up, at most {@link BackupPlan#MAX_WARNINGS}
 * @param repositories names of the repositories that have the backup
 * @param dropped optional repositories that do not have it, with the reason
 * @param reading how the data of a running server was read; null for a stopped directory
 */
public record BackupResult(
        Header header,
        String whyFull,
        Footer footer,
        long storedBytes,
        List<BadFile> badFiles,
        long badFileCount,
        @Nullable String lacks,
        TdeSummary encryption,
        Mono<TdeSummary.Files> plainTables,
        List<String> warnings,
        List<String> repositories,
        Map<String, String> dropped,
        Duration took,
        @Nullable Reading reading) {
    public static final int MAX_BAD_FILES = 1000;

    /** @param blocks block numbers, counted from the start of the relation fork */
    public record BadFile(@SerializedName("file") String path, List<PageSpan> blocks) {
        public BadFile {
            blocks = List.copyOf(blocks);
        }
    }

    /** How the data of a running server is read. */
    public enum Way {
        /** Tidemark reads the files on the server's host. */
        FILES,
        /** The server sends them over the replication protocol. */
        CONNECTION
    }

    /**
     * @param why why the server has to send the data; empty if Tidemark reads the files
     * @param summaries null if they were not asked for
     */
    public record Reading(Way way, String why, @Nullable Summaries summaries) {
        public static final Reading FILES = new Reading(Way.FILES, "", null);

        public static Reading connection(String why) {
            return new Reading(Way.CONNECTION, why, null);
        }

        public Reading with(Summaries used) {
            return new Reading(way, why, used);
        }
    }

    /**
     * What became of {@code backup.changes: summaries}.
     *
     * @param changes how the changed pages were found in the end
     * @param changesWhy why the summaries were not used; null if they were
     * @param skippedBytes pages that were not read because of the summaries. Files that nobody has touched do not count
     */
    public record Summaries(
            BackupDefaults.Changes changes,
            @Json.IfPresent @Message @Nullable String changesWhy,
            long skippedBytes) {}

    public BackupResult {
        badFiles = List.copyOf(badFiles);
        warnings = List.copyOf(warnings);
        repositories = List.copyOf(repositories);
        dropped = Map.copyOf(dropped);
    }

    /** Whether the backup has found no damage in the server's files. */
    public boolean isSound() {
        return footer.badBlocks() == 0 && lacks == null && encryption.faults().isEmpty();
    }

    /** Emits the same, but with the unencrypted tables in place of all unencrypted relations, if they can be read. The repository must be open. */
    public Mono<BackupResult> withPlainTables() {
        return plainTables
                .map(tables -> new BackupResult(
                        header,
                        whyFull,
                        footer,
                        storedBytes,
                        badFiles,
                        badFileCount,
                        lacks,
                        encryption.with(tables),
                        Mono.empty(),
                        warnings,
                        repositories,
                        dropped,
                        took,
                        reading))
                .defaultIfEmpty(this);
    }
}
