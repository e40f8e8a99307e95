package io.tidemark.pipeline.setup.units;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.Configuration;
import io.tidemark.pipeline.base.config.ReceiveRules;
import io.tidemark.pipeline.base.config.RepositoryPlace;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.maintenance.init.MountPoints;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The drop-ins that let the shares and the receiver start before PostgreSQL, and stop after it. They only order, so a unit that fails
 * neither stops the server nor keeps it from starting. Source: systemd.unit(5).
 *
 * @param missing for each unit, the lines that its section {@code [Unit]} lacks
 * @param reversed the server's unit, if the service is ordered after it and must come before it; otherwise null
 */
public record UnitOrder(
        Map<String, List<String>> missing, @Nullable String reversed) {
    private static final String SERVICE = "tidemark.service";
    private static final String AFTER = "After";

    /** Asks systemd. Optional repositories do not count, because no segment waits for them. Blocks. */
    public static UnitOrder of(Configuration configuration, ClusterSettings cluster) {
        return of(
                Systemctl.onThisHost(),
                Optional.ofNullable(cluster.dataDirectory())
                        .flatMap(data -> ServerService.of(data).unit()),
                configuration.repositories(List.of()).stream()
                        .filter(RepositorySettings::required)
                        .map(RepositorySettings::place)
                        .toList(),
                cluster.receive().runner());
    }

    static UnitOrder of(
            Systemctl systemd,
            Optional<String> serverUnit,
            List<RepositoryPlace> places,
            ReceiveRules.Runner receiver) {
        Optional<Systemctl.Unit> server = serverUnit.flatMap(name -> systemd.unit(name, AFTER, "Before"));
        Optional<Systemctl.Unit> service = systemd.unit(SERVICE, AFTER);
        Map<String, List<String>> missing = new LinkedHashMap<>();
        if (server.isEmpty() && service.isEmpty()) {
            return new UnitOrder(missing, null);
        }
        for (Systemctl.Unit mount : lateMounts(systemd, places)) {
            server.ifPresent(unit -> order(unit, mount.name(), missing));
            service.ifPresent(unit -> order(unit, mount.name(), missing));
            // NFS with the option bg has no time limit. This one only ends the wait of others, and the mount keeps
            // trying.
            if (Stream.of("TimeoutUSec", "JobRunningTimeoutUSec")
                    .map(mount::text)
                    .allMatch("infinity"::equals)) {
                missing.put(mount.name(), List.of("JobRunningTimeoutSec=90"));
            }
        }
        if (!places.stream().allMatch(RepositoryPlace.Directory.class::isInstance)) {
            server.filter(unit -> !unit.words(AFTER).contains("network-online.target"))
                    .ifPresent(unit -> order(unit, "network.target", missing));
        }
        if (receiver == ReceiveRules.Runner.SERVICE && server.isPresent() && service.isPresent()) {
            // systemd would break a cycle by not starting one of the two.
            List<String> later = server.get().words("Before");
            if (later.contains(SERVICE)
                    || !Collections.disjoint(later, service.get().words(AFTER))) {
                return new UnitOrder(missing, server.get().name());
            }
            order(server.get(), SERVICE, missing);
        }
        return new UnitOrder(missing, null);
    }

    private static void order(Systemctl.Unit unit, String earlier, Map<String, List<String>> missing) {
        if (!unit.words(AFTER).contains(earlier)) {
            missing.computeIfAbsent(unit.name(), name -> new ArrayList<>()).add(AFTER + "=" + earlier);
        }
    }

    /** Every service comes after the usual local disks, but not after shares and mounts with the option nofail. */
    private static List<Systemctl.Unit> lateMounts(Systemctl systemd, List<RepositoryPlace> places) {
        return places.stream()
                .flatMap(place -> place instanceof RepositoryPlace.Directory local
                        ? Stream.of(local.directory(), MountPoints.real(local.directory()))
                        : Stream.empty())
                .flatMap(directory -> IntStream.rangeClosed(1, directory.getNameCount())
                        .mapToObj(names -> "/" + directory.subpath(0, names)))
                .distinct()
                .flatMap(point -> systemd.unit(point, "Before", "TimeoutUSec", "JobRunningTimeoutUSec").stream())
                .filter(mount -> mount.name().endsWith(".mount")
                        && !mount.words("Before").contains("local-fs.target"))
                .toList();
    }

    /** Returns the commands that write the drop-ins. They append, so that the lines for other clusters stay. */
    public List<String> commands() {
        List<String> commands = new ArrayList<>();
        missing.forEach((unit, lines) -> {
            String directory = "/etc/systemd/system/" + unit + ".d";
            commands.add("sudo mkdir -p " + ShellWord.of(directory) + " && printf '%s\\n' '[Unit]' "
                    + lines.stream().map(ShellWord::of).collect(Collectors.joining(" ")) + " | sudo tee -a "
                    + ShellWord.of(directory + "/tidemark.conf"));
        });
        if (!commands.isEmpty()) {
            commands.add("sudo systemctl daemon-reload");
        }
        return commands;
    }
}
