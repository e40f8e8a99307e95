package io.tidemark.pipeline.check.host;

import static io.tidemark.crypto.postgres.RelFileLocator.DEFAULT_TABLESPACE;

import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.crypto.tde.keys.RelationKeyFile;
import io.tidemark.crypto.tde.keys.WalKeyFile;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.ServerState;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds encrypted relations under a server that runs without pg_tde. Such a server takes encrypted pages for plain ones. It
 * reads noise, and writes plain pages between the encrypted ones; these pages are lost when pg_tde is loaded again. Blocks.
 */
final class UnloadedTde {
    private static final String LIBRARIES = "shared_preload_libraries";

    private UnloadedTde() {}

    /**
     * Returns empty if pg_tde is loaded, or nothing is encrypted. It also returns empty if the role may not see which libraries
     * are loaded.
     */
    static Optional<Finding> finding(String probe, Path dataDirectory, ServerState server) {
        if (server.setting(LIBRARIES).orElse("pg_tde").contains("pg_tde")) {
            return Optional.empty();
        }
        List<Path> there = encrypted(dataDirectory);
        return there.isEmpty()
                ? Optional.empty()
                : Optional.of(Finding.failed(
                        probe,
                        FailureKind.INTEGRITY,
                        "the server runs WITHOUT pg_tde, which has keys for " + Plural.of(there.size(), "relation")
                                + " here, "
                                + there.get(0)
                                + " first: it reads garbage from them, and everything that it writes there is lost",
                        "stop the server, add pg_tde to " + LIBRARIES + ", "
                                + ShownCommand.of("tde", "checksums", dataDirectory) + ", then start it"));
    }

    /** What can be said about key files that may be left over from an uninstalled pg_tde. */
    enum Uninstalled {
        NO,
        /** Nothing is encrypted, but the server has not said which libraries it loads. */
        PERHAPS,
        YES
    }

    /** @param server null if it was not reached */
    static Uninstalled uninstalled(Path dataDirectory, TdeFiles found, @Nullable ServerState server) {
        Optional<String> libraries = server == null ? Optional.empty() : server.setting(LIBRARIES);
        try {
            return libraries.filter(names -> names.contains("pg_tde")).isPresent() || isNeeded(dataDirectory, found)
                    ? Uninstalled.NO
                    : libraries.isPresent() ? Uninstalled.YES : Uninstalled.PERHAPS;
        } catch (TidemarkException damaged) {
            // The other checks report the damage.
            return Uninstalled.NO;
        }
    }

    private static boolean isNeeded(Path dataDirectory, TdeFiles found) {
        return !found.unreadable().isEmpty()
                || found.encryptsWal()
                || hasEncryptedWalToArchive(dataDirectory.resolve("pg_wal"), found)
                || !encrypted(dataDirectory).isEmpty();
    }

    /** Returns the command that puts the key files out of sight. Backups then keep them as ordinary files. */
    static String moveAway(Path dataDirectory) {
        return "mv " + ShellWord.of(dataDirectory.resolve(TdeFiles.DIRECTORY)) + " "
                + ShellWord.of(dataDirectory.resolve(TdeFiles.DIRECTORY + ".removed"));
    }

    private static boolean hasEncryptedWalToArchive(Path wal, TdeFiles found) {
        WalKeyFile keys = found.walKeys().orElse(null);
        if (keys == null) {
            return false;
        }
        try (DirectoryStream<Path> waiting = Files.newDirectoryStream(wal.resolve("archive_status"), "*.ready")) {
            for (Path ready : waiting) {
                String file = String.valueOf(ready.getFileName()).replace(".ready", "");
                String name = file.replace(".partial", "");
                if (WalSegmentName.isName(name)) {
                    WalSegmentName segment = WalSegmentName.parse(name);
                    WalSegmentSize size = new WalSegmentSize(Math.toIntExact(Files.size(wal.resolve(file))));
                    if (WalRangeTable.locked(keys)
                            .hasEncrypted(new WalLocation(segment.timeline(), segment.start(size)), size.bytes())) {
                        return true;
                    }
                }
            }
            return false;
        } catch (IOException | IllegalArgumentException doubt) {
            return true;
        }
    }

    /**
     * Returns the files of encrypted relations. The keys of dropped databases remain in the key files, so only relations whose
     * file exists count. A damaged key file hides only its own relations.
     */
    private static List<Path> encrypted(Path dataDirectory) {
        TdeFiles files = keyFiles(dataDirectory.resolve(TdeFiles.DIRECTORY));
        List<Path> there = new ArrayList<>();
        List<TidemarkException> damaged = new ArrayList<>();
        for (long database : files.databases()) {
            try {
                files.relationKeys(database)
                        .ifPresent(keys ->
                                keys.entries().forEach(entry -> there.addAll(files(dataDirectory, database, entry))));
            } catch (TidemarkException failure) {
                damaged.add(failure);
            }
        }
        if (there.isEmpty() && !damaged.isEmpty()) {
            throw damaged.get(0);
        }
        return there;
    }

    /** Reads the key files without any precautions: nothing writes them while pg_tde is not loaded. */
    private static TdeFiles keyFiles(Path pgTde) {
        Map<String, byte[]> contents = new HashMap<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(pgTde, "*_keys")) {
            for (Path file : files) {
                contents.put(file.getFileName().toString(), WholeFile.KEYS.bytes(file));
            }
        } catch (NoSuchFileException | NotDirectoryException without) {
            return TdeFiles.none();
        } catch (IOException e) {
            throw new PostgresFailed("cannot read the key files in " + pgTde + ": " + e, e);
        }
        return TdeFiles.of(contents, Instant.EPOCH);
    }

    private static List<Path> files(Path dataDirectory, long database, RelationKeyFile.Entry entry) {
        List<Path> places = entry.tablespace() == DEFAULT_TABLESPACE
                ? List.of(dataDirectory.resolve("base"))
                : versions(dataDirectory.resolve("pg_tblspc/" + entry.tablespace()));
        return places.stream()
                .map(place -> place.resolve(database + "/" + entry.relation()))
                .filter(Files::isRegularFile)
                .map(dataDirectory::relativize)
                .toList();
    }

    /** A tablespace has one directory for each major version that has used it. */
    private static List<Path> versions(Path tablespace) {
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> versions = Files.newDirectoryStream(tablespace, "PG_*")) {
            versions.forEach(found::add);
        } catch (IOException gone) {
            return List.of();
        }
        return found;
    }
}
