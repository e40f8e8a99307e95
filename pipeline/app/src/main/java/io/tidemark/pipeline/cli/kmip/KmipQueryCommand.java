package io.tidemark.pipeline.cli.kmip;

import io.tidemark.kmip.client.KmipHost;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.keys.kmip.KmipService;
import io.tidemark.pipeline.tools.kmip.ServerDiagnosis;
import io.tidemark.pipeline.tools.kmip.ServerDiagnosis.Host;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "query",
        description =
                "Checks each host of a key service and prints one line for it. If the host can be used, the line has its KMIP"
                        + " versions, its vendor, the name by which it knows this client, how long both certificates are valid, and the"
                        + " time it took. Otherwise it says which check failed. Exits with 5 if a host cannot be used or a"
                        + " certificate has expired.",
        footer = {"tidemark kmip query", "tidemark kmip query --provider kms --detail", "tidemark kmip query --json"})
final class KmipQueryCommand implements Verb {
    @Mixin
    KmipServerOption server = new KmipServerOption();

    @Option(
            names = "--detail",
            description =
                    "Also print address, TLS version, cipher suite, operations, types, both certificates, and the "
                            + "time of each step.")
    boolean detail;

    @Option(names = "--json", description = "Print one line for each host, with all details as a JSON object.")
    boolean json;

    @Override
    public ExitCode run(CommandContext context) {
        KmipService service = server.service(context);
        ServerDiagnosis diagnosis = new ServerDiagnosis(service);
        ExitCode worst = ExitCode.DONE;
        // One host after the other, so that none slows down another.
        for (KmipHost address : service.hosts()) {
            Host host = diagnosis.ask(address);
            Instant now = context.clock().instant();
            if (json) {
                context.console().out().json(KmipHostReport.of(host, now));
            } else {
                new KmipHostText(host, now).print(context.console().out(), detail);
            }
            worst = ExitCode.first(worst, code(host, now));
        }
        return worst;
    }

    /** An expired certificate is an error even if the server still works with it, because after a restart it may refuse it. */
    private static ExitCode code(Host host, Instant now) {
        ServerDiagnosis.Found found = host.found();
        boolean good = found != null
                && found.report().serverCertificates().stream()
                        .noneMatch(one -> one.left(now).isNegative())
                && (host.ours() == null || !host.ours().left(now).isNegative());
        return good ? ExitCode.DONE : ExitCode.KEYS;
    }
}
