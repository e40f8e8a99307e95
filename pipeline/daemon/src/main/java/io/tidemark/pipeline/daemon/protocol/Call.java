package io.tidemark.pipeline.daemon.protocol;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * One call of a command, as the process of the caller saw it.
 *
 * @param installation real path of the directory with the jars of the caller's program
 * @param workingDirectory relative paths among the arguments start there
 * @param place identifies the working directory; in another mount namespace, the same name may mean another directory
 * @param process number of the caller's process, which shows whether a server or a person has called
 * @param arguments all words of the command line after the program's name
 * @param environment the caller's variables whose names begin with {@code TIDEMARK_}
 */
public record Call(
        Path installation,
        Path workingDirectory,
        Place place,
        long process,
        List<String> arguments,
        Map<String, String> environment) {

    /** Device and inode of a directory, which do not depend on mounts. */
    public record Place(long device, long inode) {
        /** Whether a path leads to this directory. Blocks. */
        public boolean isAt(Path directory) throws IOException {
            Map<String, Object> here = Files.readAttributes(directory, "unix:dev,ino");
            return Long.valueOf(device).equals(here.get("dev"))
                    && Long.valueOf(inode).equals(here.get("ino"));
        }

        @Override
        public String toString() {
            return device + ":" + inode;
        }
    }

    public Call {
        arguments = List.copyOf(arguments);
        environment = Map.copyOf(environment);
    }
}
