package io.tidemark.pipeline.backup.source;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.backup.run.EntrySort;
import io.tidemark.pipeline.backup.run.Evidence;
import io.tidemark.pipeline.backup.run.FinalCheck;
import io.tidemark.pipeline.backup.run.SortedEntry;
import io.tidemark.pipeline.backup.tde.SeenKeys;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.postgres.PgControl;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.Node;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.BackupKind;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Footer;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Tablespace;
import io.tidemark.pipeline.repository.catalog.manifest.WalPoint;
import io.tidemark.pipeline.repository.catalog.server.StoredConfiguration;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Compares a backup with what its server said: the server's manifest must name exactly the files that arrived, with the same
 * checksums. Also decides about pages that may be torn, because the WAL is complete now.
 */
final class OnlineFinalCheck implements FinalCheck {
    /** Source: PostgreSQL 17, build_backup_content (xlogbackup.c). */
    private static final Pattern START = Pattern.compile("(?m)^START WAL LOCATION: ([0-9A-F]+/[0-9A-F]+) \\(file ");

    private static final Pattern FROM = Pattern.compile("(?m)^BACKUP FROM: (primary|standby)$");

    private final Header header;
    private final OnlineReading reading;
    private final ServerManifest manifest;
    private final SeenKeys keys;
    private final boolean hasConfiguration;
    private EntrySort.@Nullable Merge said;

    OnlineFinalCheck(
            Header header, OnlineReading reading, ServerManifest manifest, SeenKeys keys, boolean hasConfiguration) {
        this.hasConfiguration = hasConfiguration;
        this.header = header;
        this.reading = reading;
        this.manifest = manifest;
        this.keys = keys;
    }

    /**
     * Returns our manifest's header. The server's messages, its backup label and its control file must agree.
     *
     * @param startTime by the server's clock, before the backup began
     * @param stopTime by the server's clock, after it ended
     * @throws IntegrityFailed if two of them disagree
     */
    static Header header(
            OnlineKeys keys, BackupLabel label, Node node, OnlineReading reading, Instant startTime, Instant stopTime) {
        OnlineServer server = keys.server();
        PgControl control = reading.headerFiles().control();
        server.shape().require(control);
        SystemIdentifier system = new SystemIdentifier(control.systemIdentifier());
        if (!system.equals(server.system())) {
            throw new IntegrityFailed(server.where() + " belongs to system " + server.system()
                    + ", and the control file that it sent to system " + system);
        }
        String backupLabel = reading.headerFiles().backupLabel();
        requireSame("START WAL LOCATION", reading.begun().start(), position(found(START, backupLabel)));
        String from = found(FROM, backupLabel);
        return new Header(
                label,
                BackupKind.FULL,
                null,
                DataDirectory.facts(server.postgres(), control),
                node,
                from.equals("standby") ? BackupOrigin.STANDBY : BackupOrigin.PRIMARY,
                reading.begun().timeline(),
                reading.begun().start(),
                new WalPoint(reading.begun().start(), startTime),
                new WalPoint(reading.ended().stop(), stopTime),
                backupLabel,
                reading.headerFiles().tablespaceMap(),
                server.directoryMode(),
                keys.libraries(),
                server.encrypting(),
                null);
    }

    /** Parses an LSN. Up to PostgreSQL 18 the lower half has no leading zeros; since then it has. */
    private static Lsn position(String printed) {
        try {
            return Lsn.parse(printed);
        } catch (IllegalArgumentException e) {
            throw new IntegrityFailed("the server's backup_label says START WAL LOCATION: " + printed, e);
        }
    }

    private static String found(Pattern line, String backupLabel) {
        Matcher matcher = line.matcher(backupLabel);
        if (!matcher.find()) {
            throw new IntegrityFailed("the server's backup_label has no line like " + line);
        }
        return matcher.group(1);
    }

    private static void requireSame(String what, Lsn said, Lsn label) {
        if (!said.equals(label)) {
            throw new IntegrityFailed("the server says " + what + " " + said + ", and its backup_label " + label);
        }
    }

    @Override
    public Header header() {
        return header;
    }

    @Override
    public List<Tablespace> tablespaces() {
        return reading.tablespaces();
    }

    @Override
    public SeenKeys keys() {
        return keys;
    }

    @Override
    public StoredFile finalLine(StoredFile file) {
        return reading.torn().finalLine(file, header.stop().lsn());
    }

    @Override
    public void require(ManifestLine.Entry entry, Evidence evidence) throws IOException {
        if (entry instanceof StoredFile
                && !entry.path().equals(ServerManifest.PATH)
                && !isOwnWal(entry.path())
                && !(hasConfiguration && entry.path().equals(StoredConfiguration.PATH))) {
            SortedEntry next = nextOfManifest().orElse(null);
            if (next == null || !next.path().equals(entry.path())) {
                throw new IntegrityFailed("the server sent "
                        + (next == null || next.path().compareTo(entry.path()) > 0
                                ? entry.path() + ", which its manifest does not name"
                                : "no " + next.path() + ", which its manifest names"));
            }
            requireEqual(entry.path(), evidence, next.evidence());
        }
    }

    private boolean isOwnWal(FilePath path) {
        WalSegmentName own = header.ownWal();
        return own != null && path.equals(LastWalOfStandby.pathOf(own));
    }

    @Override
    public void requireWhole(Footer footer) throws IOException {
        Optional<SortedEntry> more = nextOfManifest();
        if (more.isPresent()) {
            throw new IntegrityFailed("the server sent no " + more.get().path() + ", which its manifest names");
        }
    }

    /**
     * Returns the next file in the server's manifest that is also an entry of the backup. Files that are in the header instead
     * are compared here.
     */
    private Optional<SortedEntry> nextOfManifest() throws IOException {
        EntrySort.Merge sorted = said;
        if (sorted == null) {
            sorted = manifest.sorted();
            said = sorted;
        }
        while (true) {
            Optional<SortedEntry> next = sorted.next();
            Optional<Evidence.Sent> arrived =
                    next.flatMap(entry -> reading.headerFiles().sent(entry.path()));
            if (arrived.isEmpty()) {
                return next;
            }
            requireEqual(
                    next.orElseThrow().path(), arrived.get(), next.orElseThrow().evidence());
        }
    }

    private static void requireEqual(FilePath path, Evidence arrived, Evidence said) {
        if (!arrived.equals(said)) {
            throw new IntegrityFailed(
                    path + " is not what the server's manifest says: " + arrived + " arrived, it names " + said,
                    "start the backup again; if it happens again, look at the server's memory and network");
        }
    }
}
