package io.tidemark.pipeline.server.start;

import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.postgres.PostmasterPid;
import io.tidemark.pipeline.postgres.RunningServer;
import io.tidemark.pipeline.restore.directory.DirectoryTree;
import io.tidemark.pipeline.restore.settings.Gate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A server without background workers, on a socket that only its owner can reach. Blocks. */
record PrivateServer(ServerProcess process, Path socketDirectory) {
    private static final String PREFIX = "tidemark-closed";

    /** Goes on with a recovery that an interrupted run has begun. It stops any other server on the directory. */
    static PrivateServer start(StartRecord record, RecoveryWatch watch, Path log) {
        Path data = record.directory();
        record.closeGate(Gate.NO_LOGINS_OR_WORKERS);
        try {
            if (RunningServer.runsIn(data)) {
                ServerProcess earlier = ServerProcess.running(List.of(), data, log);
                Path sockets = Path.of(earlier.socketDirectory());
                boolean isOurs = runsIn(data);
                if (isOurs && record.recovered() == null && Files.exists(sockets)) {
                    return new PrivateServer(earlier, sockets);
                }
                watch.stop(earlier);
                if (isOurs) {
                    removeSocketDirectory(sockets);
                }
            }
            record.signalRecovery();
            Path sockets = Files.createTempDirectory(PREFIX);
            Path rules = Files.writeString(sockets.resolve("pg_hba.conf"), "local all all trust\n");
            return new PrivateServer(
                    ServerProcess.launch(record.commands().inPrivate(sockets, rules), data, log), sockets);
        } catch (IOException e) {
            throw new PostgresFailed("no directory for a private socket can be made: " + SystemWords.of(e), e);
        }
    }

    static boolean runsIn(Path data) {
        return RunningServer.runsIn(data)
                && PostmasterPid.ifReadable(data)
                        .map(file -> Path.of(file.socketDirectory()).getFileName())
                        .filter(name -> name.toString().startsWith(PREFIX))
                        .isPresent();
    }

    /** Does nothing while the server runs. */
    void cleanUp() {
        if (!process.isRunning()) {
            removeSocketDirectory(socketDirectory);
        }
    }

    private static void removeSocketDirectory(Path directory) {
        try {
            DirectoryTree.remove(directory);
        } catch (IOException stays) {
            // It is a temporary directory with one line in it.
        }
    }
}
