package io.tidemark.pipeline.check.store;

import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.repository.catalog.Systems;
import io.tidemark.pipeline.repository.catalog.production.LocalSystem;
import java.util.List;
import reactor.core.publisher.Mono;

/** Checks whether each repository accepts the WAL and backups of this system. Two clusters must not share one root.
 *
 * @param system of the server or of the data directory; empty if neither is known
 */
public record AdmissionProbe(Mono<LocalSystem> system, List<CheckedRepository> repositories) implements Probe {

    @Override
    public void examine(ProbeReport report) {
        LocalSystem known = Probe.known(system).orElse(null);
        if (known == null) {
            report.skip("neither a server nor a data directory identifies the system");
            return;
        }
        for (CheckedRepository repository : repositories) {
            try {
                awaitDone(Systems.requireAdmitted(
                        repository.root().store(), known.system(), known.postgres(), repository.opening()));
                report.ok(repository + " takes system " + known.system());
            } catch (IntegrityFailed refused) {
                report.fail(refused);
            } catch (RuntimeException notThere) {
                report.skip(repository + " cannot be listed");
            }
        }
    }
}
