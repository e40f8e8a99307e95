package io.tidemark.pipeline.cli.kmip;

import io.tidemark.kmip.UniqueIdentifier;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.keys.kmip.KmipService;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.tools.kmip.KeyCreation.Made;
import io.tidemark.pipeline.tools.kmip.KeyCreation.Mode;
import io.tidemark.pipeline.tools.kmip.KeyCreation.Then;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options and output of {@code kmip create} and {@code kmip register}. */
final class KmipMadeText {
    @Mixin
    KmipServerOption server = new KmipServerOption();

    @Option(
            names = "--name",
            required = true,
            paramLabel = "NAME",
            description = "The name of the key, 1 to 250 bytes. Refused if a key has this name already, because pg_tde "
                    + "cannot use two keys with one name.")
    @Nullable
    String name;

    @Option(
            names = "--activate",
            description =
                    "Activate the key, so that the server can encrypt and decrypt with it. pg_tde does not need this.")
    boolean activate;

    @Option(names = "--dry-run", description = "Print the plan and make nothing.")
    boolean dryRun;

    @Option(names = "--json", description = "Print one JSON object; never with the key's bytes.")
    boolean json;

    String name() {
        return name == null ? "" : name;
    }

    Then then() {
        return activate ? Then.ACTIVATE : Then.LEAVE;
    }

    Mode mode() {
        return dryRun ? Mode.PLAN : Mode.RUN;
    }

    private record Report(
            String provider,
            boolean done,
            String name,
            int bits,
            @Nullable KmipKey key,
            @Nullable String checkValue,
            List<String> othersOfThatName) {}

    ExitCode tell(CommandContext context, KmipService service, Made made) {
        Output out = context.console().out();
        KmipKey key = made.entry() == null ? null : KmipKey.of(made.entry());
        String checkValue = Objects.toString(made.checkValue(), null);
        ExitCode code = made.twins().isEmpty() ? ExitCode.DONE : ExitCode.KEYS;
        if (json) {
            List<String> twins =
                    made.twins().stream().map(UniqueIdentifier::value).toList();
            out.json(new Report(service.provider(), key != null, name(), made.bits(), key, checkValue, twins));
            return code;
        }
        if (key == null) {
            out.println("to be made at provider " + service.provider() + ": AES " + made.bits() + ", named \""
                    + Printable.of(name()) + "\", "
                    + (activate ? "activated" : "left Pre-Active, as pg_tde leaves its keys"));
        } else {
            key.print(out);
        }
        if (checkValue != null) {
            KmipKey.line(out, "check value", checkValue);
        }
        if (!made.twins().isEmpty()) {
            out.println("another key of that name was made at the same time: " + made.twins()
                    + "; pg_tde uses neither until one is destroyed");
        }
        return code;
    }
}
