package io.tidemark.pipeline.restore.settings;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.repository.stage.DurableFile;
import io.tidemark.pipeline.restore.files.RestoredPaths;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.function.UnaryOperator;

/** Changes the {@code postgresql.auto.conf} of a server that may be running. Texts are in Latin-1, which keeps every byte. Blocks. */
final class AutoConfFile {
    private AutoConfFile() {}

    /**
     * {@code ALTER SYSTEM} takes no lock that another program could respect. So the file is replaced only if it is still the same, and read again afterwards.
     *
     * @param change must not change its own result
     */
    static void change(Path dataDirectory, UnaryOperator<String> change) throws IOException {
        Path named = RestoredPaths.AUTO_CONF.under(dataDirectory);
        if (!Files.exists(named)) {
            return;
        }
        Path file = named.toRealPath();
        for (String text = read(file); !change.apply(text).equals(text); text = read(file)) {
            replace(file, text, change.apply(text));
        }
    }

    private static void replace(Path file, String before, String after) throws IOException {
        // Backups leave out files with this prefix.
        Path temporary = Files.createTempFile(requireNonNull(file.getParent()), "pgsql_tmp.tidemark", "");
        try {
            Files.setPosixFilePermissions(temporary, Files.getPosixFilePermissions(file));
            Files.writeString(
                    temporary, after, StandardCharsets.ISO_8859_1, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
            if (read(file).equals(before)) {
                Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
                DurableFile.syncDirectoryOf(file);
            }
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    private static String read(Path file) throws IOException {
        return WholeFile.SETTINGS.text(file);
    }
}
