package io.tidemark.pipeline.cli.kmip;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.crypto.keyset.CheckValue;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.engine.CommandContext;
import io.tidemark.pipeline.extras.kmip.KeyFetch;
import io.tidemark.pipeline.extras.kmip.KeyFetch.How;
import io.tidemark.pipeline.extras.kmip.KeyFetch.Shown;
import io.tidemark.pipeline.failure.UsageError;
import io.tidemark.pipeline.keys.kmip.KeyLookup;
import io.tidemark.pipeline.keys.kmip.KmipService;
import io.tidemark.pipeline.keys.kmip.Peril;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import reactor.core.publisher.Mono;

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

    @Option(names = "--json", description = "Report as one JSON object; never with the key's bytes.")
    boolean json;

    Mono<ExitCode> run(CommandContext context, String command, How how) {
        KeyLookup.Choice choice = key.choice(command);
        Path file = file(context.workingDirectory());
        KmipService service = server.service(context);
        return new KeyFetch(service, new KeyLookup(service), context.clock(), context.files())
                .fetch(choice, how, file)
                .map(shown -> {
                    if (json) {
                        context.console().out().println(json(service, shown));
                    } else {
                        print(context.console().out(), shown);
                    }
                    return ExitCode.DONE;
                });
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

    private static void print(PrintStream out, Shown shown) {
        KmipKeyText.print(out, shown.entry());
        KmipKeyText.line(out, "length", shown.bytes() + " bytes");
        CheckValue check = shown.checkValue();
        KmipKeyText.line(
                out, "check value", check == null ? "none: it is no AES key of 16 or 32 bytes" : check.toString());
        Stream.of(Peril.values())
                .filter(shown.perils()::contains)
                .forEach(peril -> KmipKeyText.line(out, "mind", peril.words()));
        if (shown.revealed() != null) {
            KmipKeyText.line(out, "revealed", "in " + shown.revealed() + ", which its owner alone can read");
        }
    }

    private static JsonObject json(KmipService service, Shown shown) {
        JsonObject json = new JsonObject();
        json.addProperty("provider", service.provider());
        json.add("key", KmipKeyText.json(shown.entry()));
        json.addProperty("bytes", shown.bytes());
        CheckValue check = shown.checkValue();
        json.addProperty("checkValue", check == null ? null : check.toString());
        JsonArray perils = new JsonArray();
        Stream.of(Peril.values())
                .filter(shown.perils()::contains)
                .map(KmipWords::option)
                .forEach(perils::add);
        json.add("perils", perils);
        Path revealed = shown.revealed();
        json.addProperty("revealed", revealed == null ? null : revealed.toString());
        return json;
    }
}
