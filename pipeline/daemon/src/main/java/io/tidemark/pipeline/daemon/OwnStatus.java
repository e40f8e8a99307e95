package io.tidemark.pipeline.daemon;

import io.tidemark.pipeline.base.config.ProductVersion;
import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.daemon.DaemonSetup.Kind;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/** The part of {@code daemon status} about this process. */
record OwnStatus(Kind kind, long pid, Instant since, Path socket) implements StatusReport.Status {
    /** Returns one line about this daemon for others. It begins with the kind. */
    String line() {
        return kind.word() + ", process " + pid + " since " + UtcTime.format(since) + ", version "
                + ProductVersion.text();
    }

    @Override
    public List<String> text() {
        return List.of(
                "daemon           process " + pid + " since " + HostTime.exact(since) + ", version "
                        + ProductVersion.text(),
                "started          " + (kind == Kind.SERVICE ? "as a service" : "in the background, by a command"),
                "socket           " + socket);
    }

    @Override
    public Record json() {
        return new Shown(/* running= */ true, ProductVersion.text(), pid, since, kind.word(), socket);
    }

    private record Shown(boolean running, String version, long pid, Instant since, String started, Path socket) {}
}
