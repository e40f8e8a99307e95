package io.tidemark.pipeline.cli.check;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.Configuration;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.setup.units.ServerService;
import io.tidemark.pipeline.setup.units.UnitOrder;
import java.util.Optional;
import java.util.stream.Collectors;

/** Checks that systemd runs the server, and stops it before what its last segment needs. It says nothing on a host without systemd. */
record UnitProbe(Configuration configuration, ClusterSettings cluster) implements Probe {
    @Override
    public void examine(ProbeReport report) {
        Optional<ServerService> server =
                Optional.ofNullable(cluster.dataDirectory()).map(ServerService::of);
        server.flatMap(ServerService::neededHandOver)
                .ifPresent(command -> report.warn(
                        "the server runs outside of its unit, so systemd cannot stop or restart it, and may kill it at shutdown",
                        "hand it over, which restarts it: " + command));
        UnitOrder order = UnitOrder.of(configuration, cluster);
        if (!order.missing().isEmpty()) {
            report.warn(
                    "the units are not ordered, so the last segment may not be archived at shutdown: "
                            + order.missing().entrySet().stream()
                                    .map(unit -> unit.getKey() + " lacks " + String.join(" and ", unit.getValue()))
                                    .collect(Collectors.joining("; ")),
                    String.join(" && ", order.commands()));
        }
        Optional.ofNullable(order.reversed())
                .ifPresent(unit -> report.warn(
                        "tidemark.service is ordered after " + unit
                                + ", so the receiver ends before the server's last commits",
                        "remove that After= or Before= line, and check again"));
        if (report.isEmpty()) {
            server.flatMap(ServerService::unit).ifPresent(unit -> report.ok(unit + " stops before its repositories"));
        }
    }
}
