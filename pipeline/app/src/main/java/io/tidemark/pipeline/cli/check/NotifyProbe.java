package io.tidemark.pipeline.cli.check;

import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.daemon.notify.Destinations;
import io.tidemark.pipeline.setup.units.Systemctl;

/** Checks whether the configured notifications would be sent. It sends none. */
record NotifyProbe(Destinations destinations, ServiceProbe service) implements Probe {
    @Override
    public void examine(ProbeReport report) {
        try {
            destinations.requireUsable();
        } catch (TidemarkException unusable) {
            report.add(Finding.failed(report.probe(), unusable).asWarning());
            return;
        }
        if (!service.runs()) {
            report.warn(
                    "notifications are configured, but this user has no service running to send them",
                    Systemctl.serviceAdvice());
        } else if (!service.readsThisFile()) {
            report.warn(
                    "notifications are configured in " + service.file() + ", but the service reads another file",
                    "write them into the file that `tidemark daemon status` names");
        } else {
            report.ok("the service sends notifications; `tidemark notify test` tries them");
        }
    }
}
