package io.tidemark.pipeline.check.server;

import io.tidemark.pipeline.base.config.HostFiles;
import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.check.probe.Finding;
import java.nio.file.Files;
import java.util.Optional;

/** Under CloudNativePG, the server's commands are the operator's, and nobody may change them. They call the plugins in the pod. Blocks. */
final class OperatorCommand {
    private OperatorCommand() {}

    /** Returns the finding about {@code archive_command} or {@code restore_command}; empty if it is not the operator's. */
    static Optional<Finding> finding(String name, String command) {
        if (!command.startsWith("/controller/manager wal-")) {
            return Optional.empty();
        }
        return Optional.of(
                Files.exists(HostFiles.at("/plugins/tidemark"))
                        ? Finding.ok(name, "CloudNativePG's, which calls Tidemark's plugin")
                        : Finding.failed(
                                name,
                                FailureKind.USAGE,
                                "it is CloudNativePG's, and Tidemark's plugin does not run here",
                                "add the plugin to the Cluster, and run check in the container tidemark of an instance; see docs/platforms/cloudnativepg.md"));
    }
}
