package io.tidemark.pipeline.backup.source;

import io.tidemark.pipeline.backup.request.BackupPlan;
import io.tidemark.pipeline.backup.request.SourceFailure;
import io.tidemark.pipeline.backup.run.Evidence;
import io.tidemark.pipeline.backup.run.FileStat;
import io.tidemark.pipeline.backup.run.FinalCheck;
import io.tidemark.pipeline.backup.tde.SeenKeys;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Footer;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredDirectory;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Tablespace;
import io.tidemark.pipeline.repository.catalog.server.StoredConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Compares a backup with its stopped directory: no entry was changed, no server ran, and all planned files are there. */
record StoppedFinalCheck(BackupSource source, BackupPlan plan, FoundConfiguration configuration) implements FinalCheck {
    @Override
    public Header header() {
        return plan.header();
    }

    @Override
    public List<Tablespace> tablespaces() {
        return source.tablespaces();
    }

    @Override
    public SeenKeys keys() {
        return source.keys();
    }

    /** Nobody writes to the directory, so a page with a wrong checksum is bad. */
    @Override
    public StoredFile finalLine(StoredFile file) {
        return file;
    }

    @Override
    public void require(ManifestLine.Entry entry, Evidence evidence) {
        if (configuration.stored() != null && entry.path().equals(StoredConfiguration.PATH)) {
            return;
        }
        try {
            requireSame(entry, evidence);
        } catch (IOException e) {
            throw SourceFailure.ofSource(e);
        }
    }

    @Override
    public void requireWhole(Footer footer) {
        try {
            source.requireStillStopped();
        } catch (IOException e) {
            throw SourceFailure.ofSource(e);
        }
        if (footer.files() != plan.files() + (configuration.stored() == null ? 0 : 1)
                || footer.bytes() != plan.bytes() + configuration.bytes()) {
            throw new RefusedForSafety(source.directory().root() + " had " + plan.files() + " files of " + plan.bytes()
                    + " bytes when the backup began, and " + footer.files() + " of " + footer.bytes()
                    + " when it was read: the directory is not stopped");
        }
    }

    private void requireSame(ManifestLine.Entry entry, Evidence evidence) throws IOException {
        Path onDisk = entry.path().under(source.directory().root());
        // Directories that are kept without content may be links; the walk recorded their target.
        Path looked = entry instanceof StoredDirectory && Files.isSymbolicLink(onDisk) ? onDisk.toRealPath() : onDisk;
        if (!new Evidence.Untouched(FileStat.of(looked)).equals(evidence)) {
            throw new RefusedForSafety(onDisk + " changed during the backup: the directory is not stopped");
        }
    }
}
