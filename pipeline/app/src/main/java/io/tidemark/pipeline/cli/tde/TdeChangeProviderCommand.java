package io.tidemark.pipeline.cli.tde;

import io.tidemark.crypto.keyset.CheckValue;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.Console.Weight;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.keys.TdeProviders.StandIns;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.tools.tde.ProviderChange;
import io.tidemark.pipeline.tools.tde.ProviderChange.Request;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "change-provider",
        description =
                "Changes where a stopped cluster finds a key provider of its pg_tde: a key ring that was moved, or another KMS for "
                        + "a restored copy. The new place must already have the keys in use, because this command does not copy them. Options that "
                        + "are not given stay as they are.",
        footer = {
            "tidemark tde change-provider $PGDATA ring path=/etc/postgresql/keyring.per --dry-run",
            "tidemark tde change-provider $PGDATA kms host=kms2.example.com",
            "tidemark tde change-provider $PGDATA ring --type vault-v2 url=https://v mountPath=m tokenPath=t"
        })
final class TdeChangeProviderCommand implements Verb {
    @Parameters(index = "0", paramLabel = "DATA_DIR", description = "The data directory; no server may run on it.")
    String directory = "";

    @Parameters(index = "1", paramLabel = "NAME", description = "pg_tde's name of the provider.")
    String name = "";

    @Parameters(
            index = "2..*",
            arity = "0..*",
            paramLabel = "OPTION=VALUE",
            description =
                    "An option of the provider, by pg_tde's name: path; url, mountPath, tokenPath, caPath, namespace; host, port,"
                            + " certPath, keyPath, caPath.")
    List<String> options = List.of();

    @Option(names = "--type", paramLabel = "TYPE", description = "Another kind: file, vault-v2 or kmip.")
    @Nullable
    String type;

    @Option(
            names = "--database",
            paramLabel = "OID",
            description = "The database that the provider belongs to. Default: a global provider.")
    long database = PrincipalKeyHeader.Info.SERVER;

    @Option(
            names = "--dry-run",
            description = "Look for the keys at the new place, print the plan, and change nothing.")
    boolean dryRun;

    @Option(
            names = "--without-proof",
            description =
                    "Do not check that the new place has the keys, for example if this host cannot reach it. Without them the "
                            + "server will not start.")
    boolean withoutProof;

    @Override
    public ExitCode run(CommandContext context) {
        context.doWithoutUnreadableDefault();
        Path data = context.workingDirectory().resolve(directory).normalize();
        Request request = new Request(database, name, type(), options());
        ProviderChange change = ProviderChange.plan(data, request);
        Map<String, CheckValue> proven =
                withoutProof ? Map.of() : change.prove(context.site().principalKeys(StandIns.of(Map.of()), data));
        if (!dryRun) {
            change.write();
        }
        print(dryRun ? context.console().text() : context.console().report(Weight.GOOD), change, proven);
        return ExitCode.DONE;
    }

    private ProviderFile.@Nullable Type type() {
        String given = type;
        return given == null
                ? null
                : Stream.of(ProviderFile.Type.values())
                        .filter(known -> known.toString().equals(given))
                        .findFirst()
                        .orElseThrow(() -> new UsageError("--type: expected file, vault-v2 or kmip"));
    }

    private Map<String, String> options() {
        Map<String, String> given = new HashMap<>();
        for (String option : options) {
            int equals = option.indexOf('=');
            if (equals < 1) {
                throw new UsageError("expected OPTION=VALUE, such as path=/etc/postgresql/keyring.per");
            }
            given.put(option.substring(0, equals), option.substring(equals + 1));
        }
        if (given.isEmpty()) {
            throw new UsageError("change-provider needs at least one OPTION=VALUE to change");
        }
        return given;
    }

    private void print(Output out, ProviderChange change, Map<String, CheckValue> proven) {
        out.println(Printable.of("was  " + text(change.before())));
        out.println(Printable.of((dryRun ? "to be  " : "now  ") + text(change.after())));
        proven.forEach((key, check) -> out.println(
                Printable.of("found there: " + key + ", check value " + check + ", which decrypts pg_tde's files")));
        if (withoutProof) {
            out.println("not checked whether the new place has the keys: without them the server will not start");
        }
        if (dryRun) {
            out.println("nothing was changed");
        }
    }

    private static String text(ProviderFile.Provider provider) {
        return provider.name() + "  " + provider.options().type() + "  "
                + new TreeMap<>(provider.options().fields())
                        .entrySet().stream()
                                .map(option -> option.getKey() + "=" + option.getValue())
                                .collect(Collectors.joining(" "));
    }
}
