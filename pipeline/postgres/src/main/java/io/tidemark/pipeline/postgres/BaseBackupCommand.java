package io.tidemark.pipeline.postgres;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Options of {@code BASE_BACKUP}. WAL is never requested, because a restore takes it from the archive.
 *
 * @param label the text that appears in backup_label; without line breaks
 * @param maxRateKiB KiB a second, 32 to 1 048 576; null for no limit
 */
public record BaseBackupCommand(
        String label,
        CheckpointMode checkpoint,
        @Nullable Integer maxRateKiB,
        ManifestChecksums manifestChecksums,
        ServerVerification verification) {

    /** How fast the server writes the checkpoint from which the backup begins. */
    public enum CheckpointMode {
        FAST,
        SPREAD
    }

    /** Checksums of files in the server's manifest. */
    public enum ManifestChecksums {
        NONE,
        CRC32C,
        SHA224,
        SHA256,
        SHA384,
        SHA512
    }

    /** Whether the server verifies the checksums of the pages that it sends. */
    public enum ServerVerification {
        ON,
        OFF
    }

    /** Returns the command as PostgreSQL 15 and later understand it. */
    String text() {
        return "BASE_BACKUP ( LABEL '" + label.replace("'", "''") + "', PROGRESS, CHECKPOINT '"
                + checkpoint.name().toLowerCase(Locale.ROOT) + "', WAIT false, "
                + (maxRateKiB == null ? "" : "MAX_RATE " + maxRateKiB + ", ")
                + "TABLESPACE_MAP, VERIFY_CHECKSUMS " + (verification == ServerVerification.ON)
                + ", MANIFEST 'yes', MANIFEST_CHECKSUMS '" + manifestChecksums + "' )";
    }

    public BaseBackupCommand {
        if (maxRateKiB != null && (maxRateKiB < 32 || maxRateKiB > 1_048_576)) {
            throw new IllegalArgumentException("not a rate from 32 to 1048576 KiB/s: " + maxRateKiB);
        }
        if (label.isEmpty() || label.length() > 1024 || label.chars().anyMatch(c -> c < ' ')) {
            throw new IllegalArgumentException("not a backup label: " + label);
        }
    }
}
