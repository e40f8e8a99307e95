package io.tidemark.pipeline.backup.run;

import io.tidemark.pipeline.backup.request.BackupEvent;
import io.tidemark.pipeline.backup.request.BackupResult;
import io.tidemark.pipeline.backup.request.BackupResult.BadFile;
import io.tidemark.pipeline.backup.tde.SeenKeys;
import io.tidemark.pipeline.backup.tde.TdeSummary;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.repository.catalog.manifest.FileState;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.catalog.manifest.RelationSegment;
import io.tidemark.pipeline.search.names.BackupNames;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects what a person has to know about the files of a finished backup: damaged pages, and what became of pg_tde's
 * encryption. Sees each entry once, while the manifest is written.
 */
final class EntryFindings {
    private final EventLog events;
    private final List<BadFile> badFiles = new ArrayList<>();
    private final List<String> asFound = new ArrayList<>();
    private final List<String> plain = new ArrayList<>();
    private long badFileCount;
    private long opened;
    private long asFoundCount;
    private long plainCount;

    EntryFindings(EventLog events) {
        this.events = events;
    }

    void add(ManifestLine.Entry entry) {
        if (entry instanceof StoredFile file) {
            reportBadBlocks(file);
            countEncryption(file);
        }
    }

    /** Returns files with bad blocks, at most {@link BackupResult#MAX_BAD_FILES} of them. */
    List<BadFile> badFiles() {
        return List.copyOf(badFiles);
    }

    /** Returns how many files have bad blocks. */
    long badFileCount() {
        return badFileCount;
    }

    /**
     * Returns what became of pg_tde's encryption.
     *
     * @param plainWithKey files that are not encrypted although pg_tde has a key for them
     */
    TdeSummary encryption(SeenKeys keys, List<String> plainWithKey) {
        return TdeSummary.of(keys)
                .with(
                        opened,
                        asFound,
                        asFoundCount,
                        plainWithKey,
                        new TdeSummary.Files(plain, List.of(), plainCount, TdeSummary.Counted.RELATIONS));
    }

    private void countEncryption(StoredFile file) {
        RelationSegment relation = file.relation();
        boolean isMain = relation != null && TdeSummary.isFirstFile(relation);
        if (file.state() == FileState.OPENED && isMain) {
            opened++;
        } else if (file.state() == FileState.AS_FOUND) {
            asFoundCount++;
            if (asFound.size() < TdeSummary.MOST_NAMES) {
                asFound.add(file.path().toString());
            }
        } else if (relation != null
                && isMain
                && file.size() > 0
                && relation.locator().relation() >= BackupNames.FIRST_OF_USERS) {
            plainCount++;
            if (plain.size() < TdeSummary.MOST_NAMES) {
                plain.add(file.path().toString());
            }
        }
    }

    private void reportBadBlocks(StoredFile file) {
        if (file.checksums().badBlocks() == 0) {
            return;
        }
        badFileCount++;
        events.report(Event.of(BackupEvent.BAD_BLOCKS)
                .with("file", file.path())
                .with("blocks", file.checksums().badBlocks())
                .with("first", file.checksums().bad().get(0).firstPage()));
        if (badFiles.size() < BackupResult.MAX_BAD_FILES) {
            badFiles.add(new BadFile(file.path().toString(), file.checksums().bad()));
        }
    }
}
