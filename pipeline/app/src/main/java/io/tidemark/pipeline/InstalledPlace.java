package io.tidemark.pipeline;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.host.Installation;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Finds the launcher that has started this program, and its jars. In an installation they are in {@code lib/} beside {@code
 * bin/}, in a source tree in {@code pipeline/target/tidemark/lib}.
 *
 * <p>The launcher says where it is. Java could say where our classes come from, but if they were loaded from a class-data
 * archive, it names the jar that was there when the archive was made.
 */
final class InstalledPlace {
    private InstalledPlace() {}

    static Installation ofThisProcess() {
        String said = System.getProperty("tidemark.launcher", "");
        if (said.isEmpty()) {
            throw new UsageError("this command needs to know its launcher: start it with bin/tidemark");
        }
        Path launcher = Path.of(said);
        return Installation.librariesOf(launcher)
                .map(place -> new Installation(lasting(launcher), place))
                .orElseThrow(() -> new UsageError("no jars belong to " + launcher));
    }

    /**
     * Returns a path of the launcher that is still valid after an update, since a restored server keeps it in its
     * restore_command for years. If several versions are installed side by side, the link {@code current} leads to the one in
     * use.
     */
    static Path lasting(Path launcher) {
        Path link = launcher.resolveSibling("../../current").normalize();
        Path byLink = link.resolve("bin").resolve(launcher.getFileName());
        return Files.isSymbolicLink(link) && Files.isExecutable(byLink) ? byLink : launcher;
    }
}
