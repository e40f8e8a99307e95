package io.tidemark.pipeline.cli.keys;

import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.console.Console;
import io.tidemark.pipeline.cli.console.Console.Weight;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.maintenance.keyset.RotationReport;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.runtime.report.Printable;
import java.util.List;

/** Writes the report of {@code keys rotate} and {@code keys recipients --apply}. */
final class RotationText {
    private RotationText() {}

    static ExitCode tell(Console console, boolean json, RotationReport report) {
        if (json) {
            console.out().json(new Result(report, ShownRecipient.of(report.recipients())));
        } else {
            print(console.report(!report.behind().isEmpty() ? Weight.NEEDS_A_PERSON : Weight.GOOD), report);
        }
        return report.behind().isEmpty() ? ExitCode.DONE : ExitCode.STORE;
    }

    private static void print(Output out, RotationReport report) {
        switch (report.outcome()) {
            case ROTATED ->
                out.println("keyset generation " + report.generation() + " made: " + Plural.of(report.keys(), "key")
                        + ", the newest encrypts from now on");
            case READDRESSED ->
                out.println("keyset generation " + report.generation() + " made with the same "
                        + Plural.of(report.keys(), "key") + ", for the configured recipients");
            case UNCHANGED ->
                out.println("keyset generation " + report.generation()
                        + " already has exactly the configured recipients: nothing was changed");
            case COMPLETED ->
                out.println("keyset generation " + report.generation()
                        + " had not reached every repository: it has now, and no further key was made");
        }
        report.recipients().forEach(recipient -> out.println("recipient " + RecoverySheet.describe(recipient)));
        for (RotationReport.Behind behind : report.behind()) {
            out.println("repository \"" + behind.repository() + "\" was not updated: " + Printable.of(behind.why()));
        }
        if (report.outcome() == RotationReport.Outcome.ROTATED
                || report.outcome() == RotationReport.Outcome.COMPLETED) {
            out.println("a retired key still decrypts older backups and WAL: after a compromise this is not enough");
            out.println("a removed recipient can decrypt the older generations until `tidemark keys prune`");
        }
    }

    private record Result(@Json.Inline RotationReport report, List<ShownRecipient> recipients) {}
}
