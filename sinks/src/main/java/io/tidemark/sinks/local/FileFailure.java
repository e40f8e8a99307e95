package io.tidemark.sinks.local;

import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.DamagedObject;
import io.tidemark.sinks.StoreException;
import io.tidemark.sinks.StoreFull;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.StoreUnsuitable;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * Translates errors of the operating system into {@link StoreException}s.
 *
 * <p>Java reports most errors only as the text of {@code strerror}. The launcher sets a locale in which this text is English.
 * An unknown text becomes {@link StoreUnavailable}, so no error is ever mistaken for a missing object.
 */
final class FileFailure {

    private static final String DENIED = "Permission denied";
    private static final String PERMISSIONS =
            "the repository must belong to the user that PostgreSQL runs as; chown -R gives back what root has left there";

    private FileFailure() {}

    /** @param attempt what was tried, as a verb: {@code write} */
    static StoreException of(String attempt, Path path, IOException error) {
        String reason = reason(error);
        String message = attempt + " " + path + ": " + reason;
        return switch (reason) {
            case "No space left on device", "Disk quota exceeded", "File too large" ->
                new StoreFull(message + "\nHINT: make room, or raise the quota", error);
            case "Read-only file system", "Operation not permitted", DENIED ->
                new AccessRefused(message + "\nHINT: " + PERMISSIONS, error);
            case "Not a directory", "Is a directory" -> new DamagedObject(message, error);
            default ->
                reason.startsWith("Too many levels of symbolic links")
                        ? new DamagedObject(message + "\nHINT: links below a repository's root are not followed", error)
                        : new StoreUnavailable(message, error);
        };
    }

    /** As {@link #of}, for a call that some file systems do not have. Their refusal becomes {@link StoreUnsuitable}. */
    static StoreException ofFeature(String attempt, Path path, IOException error) {
        return switch (reason(error)) {
            case "Operation not permitted",
                    "Operation not supported",
                    "Function not implemented",
                    "Invalid argument",
                    "Invalid cross-device link",
                    "Inappropriate ioctl for device" ->
                new StoreUnsuitable(
                        attempt + " " + path + ": " + reason(error)
                                + "\nHINT: a repository needs hard links or renameat2(RENAME_NOREPLACE), and fsync of directories,"
                                + " within one file system",
                        error);
            default -> of(attempt, path, error);
        };
    }

    /** As {@link #of}, for root when it fails to give a file to the repository's owner, who then could not read the file. */
    static StoreException ofOwner(Path path, IOException error) {
        return switch (reason(error)) {
            case "Operation not permitted", "Operation not supported", "Invalid argument", DENIED ->
                new AccessRefused(
                        "give " + path + " to the repository's owner: " + reason(error)
                                + "\nHINT: root may not change owners there (NFS does so unless it is exported with no_root_squash):"
                                + " run the command as the repository's owner, with sudo -u",
                        error);
            default -> of("give to the repository's owner", path, error);
        };
    }

    private static String reason(IOException error) {
        if (error instanceof AccessDeniedException) {
            return DENIED;
        }
        if (error instanceof NoSuchFileException) {
            return "No such file or directory";
        }
        String text = error instanceof FileSystemException named ? named.getReason() : error.getMessage();
        return text == null ? error.getClass().getSimpleName() : text;
    }
}
