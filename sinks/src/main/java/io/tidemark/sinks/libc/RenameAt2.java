package io.tidemark.sinks.libc;

import com.sun.jna.Function;
import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;
import io.tidemark.sinks.local.ExclusiveRename;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Calls {@code renameat2(RENAME_NOREPLACE)}. A file system that does not have it answers "Invalid argument". Source: rename(2). */
public final class RenameAt2 implements ExclusiveRename {

    private static final int AT_FDCWD = -100;
    private static final int RENAME_NOREPLACE = 1;
    private static final int ENOENT = 2;
    private static final int EEXIST = 17;

    private final Function renameat2;
    private final Function strerror;

    public RenameAt2() {
        NativeLibrary libc = NativeLibrary.getProcess();
        renameat2 = libc.getFunction("renameat2");
        strerror = libc.getFunction("strerror");
    }

    @Override
    public void rename(Path from, Path to) throws IOException {
        if (renameat2.invokeInt(new Object[] {AT_FDCWD, name(from), AT_FDCWD, name(to), RENAME_NOREPLACE}) == 0) {
            return;
        }
        int error = Native.getLastError();
        throw switch (error) {
            case EEXIST -> new FileAlreadyExistsException(to.toString());
            case ENOENT -> new NoSuchFileException(to.toString());
            default ->
                new FileSystemException(
                        from.toString(), to.toString(), strerror.invokeString(new Object[] {error}, /* wide= */ false));
        };
    }

    /** Encodes a path as Java's own calls do. */
    private static byte[] name(Path path) {
        return Native.toByteArray(path.toString(), System.getProperty("sun.jnu.encoding"));
    }
}
