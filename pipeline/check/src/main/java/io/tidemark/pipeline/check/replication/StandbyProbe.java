package io.tidemark.pipeline.check.replication;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.check.probe.ServerState;
import io.tidemark.pipeline.check.server.ServerAccess;
import io.tidemark.pipeline.postgres.SessionMode;
import io.tidemark.pipeline.postgres.Standbys;
import io.tidemark.pipeline.postgres.SynchronousStandbys;
import java.util.List;
import java.util.stream.Collectors;
import reactor.core.publisher.Mono;

/** Says what a connected receiver that is not synchronous does about commits, if synchronous_standby_names includes it. */
public record StandbyProbe(ServerAccess access, Mono<ServerState> server, String slot) implements Probe {
    @Override
    public void examine(ProbeReport report) {
        Probe.known(server)
                .filter(state -> !state.isStandby()
                        && SynchronousStandbys.parse(state.setting("synchronous_standby_names")
                                        .orElse(""))
                                .includes(slot))
                .ifPresent(state -> access.with(SessionMode.SQL, connection -> {
                    if (SlotProbe.slots(connection).stream()
                            .anyMatch(one -> one.name().equals(slot) && one.isActive())) {
                        judge(report, await(Standbys.of(connection)));
                    }
                }));
    }

    private void judge(ProbeReport report, Standbys standbys) {
        List<Standbys.Standby> others = standbys.inPlaceOf(slot);
        String names = others.stream().map(Standbys.Standby::name).collect(Collectors.joining(", "));
        if (standbys.setting().asksFor(slot) && !standbys.outrank(slot)) {
            report.ok("the receiver confirms commits, because synchronous_standby_names names it");
        } else if (others.isEmpty()) {
            report.warn(
                    "commits wait for the receiver \"" + slot
                            + "\", which confirms them at once: synchronous_standby_names includes it by *, and no other standby can take its place",
                    "start the synchronous standby, and the receiver yields to it. If commits must never return without that standby, write its name in place of *");
        } else if (others.get(0).flushed() == null) {
            report.skip(
                    "this role cannot see whether the receiver leaves commits to " + names,
                    "grant it the role pg_monitor");
        } else if (!standbys.outrank(slot)
                && standbys.candidates().stream().anyMatch(one -> one.name().equals(slot) && !one.yields())) {
            report.warn(
                    "the receiver \"" + slot + "\" may confirm commits, although " + names + " could take its place",
                    "run it without --synchronous, and let its role connect to a database, where it sees the standbys. Or write the standbys' names in place of * in synchronous_standby_names");
        } else {
            report.ok("the receiver leaves commits to " + names);
        }
    }
}
