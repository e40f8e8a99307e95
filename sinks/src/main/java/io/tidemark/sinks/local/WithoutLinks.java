package io.tidemark.sinks.local;

import io.tidemark.sinks.StoreLibraries;
import io.tidemark.sinks.StoreUnsuitable;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Gives files their names on a file system that has no hard links. This is a class of its own, so that others load no native library. */
final class WithoutLinks {

    private static final AtomicReference<@Nullable ExclusiveRename> LOADED = new AtomicReference<>();

    private WithoutLinks() {}

    /**
     * Renames a file, unless the name is taken. Blocks.
     *
     * @return whether the file has the name now
     * @throws StoreUnsuitable if the file system cannot do this either
     */
    static boolean renameIfFree(Path from, Path to) {
        ExclusiveRename call = LOADED.get();
        if (call == null) {
            call = StoreLibraries.create(
                    ExclusiveRename.class,
                    "io.tidemark.sinks.libc.RenameAt2",
                    "a directory without hard links",
                    "com/sun/jna/Native.class");
            LOADED.set(call);
        }
        try {
            call.rename(from, to);
            return true;
        } catch (FileAlreadyExistsException e) {
            return false;
        } catch (IOException e) {
            throw FileFailure.ofFeature("link or rename", to, e);
        }
    }
}
