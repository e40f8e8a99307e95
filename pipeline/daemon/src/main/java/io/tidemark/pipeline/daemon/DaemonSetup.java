package io.tidemark.pipeline.daemon;

import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.daemon.protocol.SocketPlace;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * How a daemon was started.
 *
 * @param places where a daemon of this user may have its socket; this daemon uses the first one
 * @param libraries the directory with this program's jars
 * @param configurationFile the configuration file, which may not exist
 * @param reading reads the configuration again each time
 * @param environment of this process
 */
public record DaemonSetup(
        Kind kind,
        List<SocketPlace> places,
        Path libraries,
        Path configurationFile,
        Supplier<EffectiveConfiguration> reading,
        Map<String, String> environment) {
    /** Who started the daemon. */
    public enum Kind {
        /** A user or the service manager. The daemon runs until it is told to end. */
        SERVICE,
        /** A command. The daemon ends by itself when it is no longer needed, and when a service starts. */
        BACKGROUND;

        String word() {
            return this == SERVICE ? "service" : "background";
        }
    }

    public DaemonSetup {
        places = List.copyOf(places);
        environment = Map.copyOf(environment);
    }

    SocketPlace place() {
        return places.get(0);
    }
}
