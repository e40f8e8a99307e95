package io.tidemark.pipeline.cli.kmip;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.host.EnumWord;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.keys.kmip.KeyLookup;
import io.tidemark.pipeline.keys.kmip.KeyRisk;
import io.tidemark.pipeline.keys.kmip.KmipService;
import io.tidemark.pipeline.tools.kmip.KeyFetch;
import io.tidemark.pipeline.tools.kmip.KeyFetch.How;
import io.tidemark.pipeline.tools.kmip.KeyFetch.Shown;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options and output of {@code kmip get} and {@code kmip export}, which differ only in the KMIP operation. */
final class KmipFetchText {
    @Mixin
    KmipServerOption server = new KmipServerOption();

    @Mixin
    KmipKeyOption key = new KmipKeyOption();

    @Option(
            names = "--reveal",
            paramLabel = "FILE",
            description =
                    "Write the key's bytes into this new file, which only its owner can read. Without this option the "
                            + "bytes are not written anywhere.")
    @Nullable
    String reveal;

    @Option(names = "--json", description = "Print one JSON object; never with the key's bytes.")
    boolean json;

    private record Report(
            String provider,
            KmipKey key,
            int bytes,
            @Nullable String checkValue,
            List<String> perils,
            @Nullable Path revealed) {}

    ExitCode run(CommandContext context, String command, How how) {
        KeyLookup.Choice choice = key.choice(command);
        Path file = file(context.workingDirectory());
        KmipService service = server.service(context);
        Shown shown = new KeyFetch(service, context.clock()).fetch(choice, how, file);
        List<KeyRisk> risks = shown.risks().stream().sorted().toList();
        Report report = new Report(
                service.provider(),
                KmipKey.of(shown.entry()),
                shown.bytes(),
                Objects.toString(shown.checkValue(), null),
                risks.stream().map(EnumWord::of).toList(),
                file);
        Output out = context.console().out();
        if (json) {
            out.json(report);
            return ExitCode.DONE;
        }
        report.key().print(out);
        KmipKey.line(out, "length", shown.bytes() + " bytes");
        KmipKey.line(
                out,
                "check value",
                Objects.toString(shown.checkValue(), "none: it is not an AES key of 16 or 32 bytes"));
        risks.forEach(risk -> KmipKey.line(out, "mind", risk.words()));
        if (file != null) {
            KmipKey.line(out, "revealed", "in " + file + ", which its owner alone can read");
        }
        return ExitCode.DONE;
    }

    private @Nullable Path file(Path directory) {
        String given = reveal;
        if (given == null) {
            return null;
        }
        if (given.isEmpty() || given.equals("-")) {
            throw new UsageError("--reveal: expected the name of a new file: a key is not written to standard output");
        }
        return directory.resolve(given).normalize();
    }
}
