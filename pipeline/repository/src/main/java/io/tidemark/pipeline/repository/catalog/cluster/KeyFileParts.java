package io.tidemark.pipeline.repository.catalog.cluster;

import static java.util.Objects.requireNonNullElse;

import io.tidemark.crypto.DamagedTdeFile;
import io.tidemark.crypto.UnknownTdeVersion;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.RelationKeyFile;
import io.tidemark.crypto.tde.keys.WalKeyFile;
import io.tidemark.pipeline.postgres.PreloadedLibraries;
import io.tidemark.pipeline.repository.catalog.cluster.ReplayedChange.Kind;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The files of pg_tde that a restored server reads. A cluster from which pg_tde was removed may have any rest of them, and needs none. */
record KeyFileParts(Header backup, BackupListing listing, ClusterFiles files, KnownKeyFiles known) {
    static final FilePath DIRECTORY = FilePath.of("pg_tde");

    private static final String WAL_KEYS = "wal_keys";

    /** @param databases those that the cluster has. DROP DATABASE leaves the files of others behind */
    List<MissingPart> missing(Set<Long> databases) {
        boolean isInUse = listing.hasEncryptedRelations()
                || listing.hasEncryptedWal()
                || new PreloadedLibraries(requireNonNullElse(backup.libraries(), "")).has(DIRECTORY.name());
        List<MissingPart> missing = new ArrayList<>();
        if (!isInUse && !known.encryptsWal()) {
            return missing;
        }
        Set<String> before = known.before();
        if (before.contains(WAL_KEYS) || listing.hasEncryptedWal() || known.encryptsWal()) {
            require(WAL_KEYS, PrincipalKeyHeader.Info.SERVER, missing);
        }
        Set<Long> owners = new TreeSet<>(databases);
        owners.add(PrincipalKeyHeader.Info.DEFAULT);
        for (long owner : owners) {
            String name = owner + "_keys";
            if (before.contains(name) || listing.encryptedDatabases().contains(owner)) {
                require(name, owner, missing);
            }
        }
        return missing;
    }

    /** Requires a key file, and the file with the provider of its principal key. */
    private void require(String name, long owner, List<MissingPart> missing) {
        if (!has(name)) {
            missing.add(MissingPart.of(
                    DIRECTORY + "/" + name,
                    Kind.PRINCIPAL_KEY.any(),
                    Kind.RELATION_KEY.of(owner),
                    Kind.DATABASE.of(owner)));
            return;
        }
        files.beginning(DIRECTORY.child(name))
                .flatMap(bytes -> header(name, bytes))
                .map(header -> (header.info().provider() < 0 ? PrincipalKeyHeader.Info.SERVER : owner) + "_providers")
                .filter(providers -> !has(providers))
                .ifPresent(providers -> missing.add(MissingPart.of(
                        DIRECTORY + "/" + providers, Kind.PRINCIPAL_KEY.any(), Kind.DATABASE.of(owner))));
    }

    private boolean has(String name) {
        return listing.hasFile(DIRECTORY + "/" + name) && !known.isGone(name);
    }

    /** A backup reports a damaged key file by itself. */
    private static Optional<PrincipalKeyHeader> header(String name, byte[] file) {
        ByteBuffer header = ByteBuffer.wrap(file, 0, Math.min(file.length, PrincipalKeyHeader.BYTES));
        try {
            return name.equals(WAL_KEYS)
                    ? WalKeyFile.readUndamaged(header).header()
                    : RelationKeyFile.readUndamaged(header).header();
        } catch (DamagedTdeFile | UnknownTdeVersion unreadable) {
            return Optional.empty();
        }
    }
}
