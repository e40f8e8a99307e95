package io.tidemark.pipeline.daemon;

import io.tidemark.pipeline.base.config.DaemonRules;
import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.MetricsAddress;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.repository.json.Json;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds the configuration in force, and watches its files: the configuration file and all files that it names, such as keys,
 * certificates and credentials. When one of them changes, or when somebody asks for it, everything is read again. If the new
 * configuration cannot be used, this is reported, and the old one stays in force.
 */
final class ConfigurationWatch implements StatusReport {

    private final DaemonSetup setup;
    private final DaemonWork work;
    private final EventLog events;
    private final Clock clock;

    private @Nullable EffectiveConfiguration inForce;
    private @Nullable Instant read;
    private @Nullable Refused refused;
    private Map<Path, String> known = Map.of();
    private Map<Path, String> lastSeen = Map.of();

    private record Refused(Instant time, String error) {}

    ConfigurationWatch(DaemonSetup setup, DaemonWork work, EventLog events, Clock clock) {
        this.setup = setup;
        this.work = work;
        this.events = events;
        this.clock = clock;
    }

    /**
     * Reads the configuration for the first time. Blocks.
     *
     * @throws TidemarkException if it cannot be used
     */
    synchronized void begin() {
        use();
        Objects.requireNonNull(inForce)
                .remarks()
                .forEach(remark ->
                        events.report(Event.of(DaemonEvent.WITHOUT_EFFECT).with("what", remark)));
    }

    /** Returns the settings of the daemon itself. */
    synchronized DaemonRules rules() {
        return Objects.requireNonNull(inForce, "begin() comes first")
                .configuration()
                .daemon();
    }

    synchronized List<Path> dataDirectories() {
        return Objects.requireNonNull(inForce, "begin() comes first").configuration().clusters().values().stream()
                .flatMap(cluster -> Stream.ofNullable(cluster.dataDirectory()))
                .toList();
    }

    /**
     * Reads and applies the configuration. The states of the files are taken before the files are read, so that the next look
     * notices a change in between.
     */
    private void use() {
        Map<Path, String> before = states(inForce);
        known = before;
        lastSeen = before;
        EffectiveConfiguration next = setup.reading().get();
        Map<Path, String> named = states(next);
        named.put(setup.configurationFile(), before.get(setup.configurationFile()));
        known = named;
        lastSeen = named;
        work.configure(next);
        inForce = next;
        read = clock.instant();
        refused = null;
    }

    /** Reads the configuration again, even if no file has changed. Blocks. */
    synchronized void readAgain(String why) {
        try {
            use();
            events.report(Event.of(DaemonEvent.CONFIGURATION_READ).with("why", why));
        } catch (TidemarkException e) {
            String text = String.join("; ", lines(e));
            refused = new Refused(clock.instant(), text);
            work.configurationRefused();
            events.report(Event.of(DaemonEvent.CONFIGURATION_REFUSED).with("error", text));
        }
    }

    private static List<String> lines(TidemarkException e) {
        List<String> all = new ArrayList<>();
        all.add(String.valueOf(e.getMessage()));
        all.addAll(e.details());
        return all;
    }

    /**
     * Reads the configuration again if a file has changed and has then stayed the same for one look. A file that is still being
     * written could be a valid configuration with fewer repositories. Blocks.
     */
    synchronized void look() {
        Map<Path, String> now = new TreeMap<>();
        known.keySet().forEach(file -> now.put(file, ReadFileState.orWhyNot(file)));
        if (!now.equals(known) && now.equals(lastSeen)) {
            List<String> changed = new ArrayList<>();
            now.forEach((file, state) -> {
                if (!state.equals(known.get(file))) {
                    changed.add(file.toString());
                }
            });
            readAgain("changed: " + String.join(", ", changed));
        } else {
            lastSeen = now;
        }
    }

    private Map<Path, String> states(@Nullable EffectiveConfiguration configuration) {
        Map<Path, String> states = new TreeMap<>();
        states.put(setup.configurationFile(), ReadFileState.orWhyNot(setup.configurationFile()));
        if (configuration != null) {
            configuration.namedFiles().forEach(file -> states.put(file, ReadFileState.orWhyNot(file)));
        }
        return states;
    }

    @Override
    public synchronized Status now() {
        MetricsAddress metrics = setup.kind() == DaemonSetup.Kind.SERVICE && inForce != null ? rules().metrics() : null;
        return new Shown(setup.configurationFile(), read, refused, metrics == null || metrics.isOff() ? null : metrics);
    }

    private record Shown(
            Path file,
            @Nullable Instant read,
            @Nullable Refused refused,
            @Nullable MetricsAddress metrics) implements Status {
        private static String url(MetricsAddress metrics) {
            String host = metrics.host().indexOf(':') < 0 ? metrics.host() : "[" + metrics.host() + "]";
            return "http://" + host + ":" + metrics.port() + "/metrics";
        }

        @Override
        public Place place() {
            return refused == null ? Place.REST : Place.FIRST;
        }

        @Override
        public List<String> text() {
            List<String> lines = new ArrayList<>();
            lines.add("configuration    " + file + (read == null ? "" : ", read " + HostTime.exact(read)));
            if (refused != null) {
                lines.add("  a newer one was refused at " + HostTime.exact(refused.time()) + ": " + refused.error());
            }
            if (metrics != null) {
                lines.add("metrics          " + url(metrics));
            }
            return lines;
        }

        @Override
        public Record json() {

            return new Fields(new InFile(file.toString(), read, refused), metrics == null ? null : url(metrics));
        }

        private record Fields(
                InFile configuration,
                @Json.IfPresent @Nullable String metrics) {}

        private record InFile(
                String file,
                @Nullable Instant read,
                @Json.IfPresent @Nullable Refused refused) {}
    }
}
