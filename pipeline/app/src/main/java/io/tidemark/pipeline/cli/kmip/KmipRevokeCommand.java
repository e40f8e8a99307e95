package io.tidemark.pipeline.cli.kmip;

import io.tidemark.kmip.message.operation.Revoke;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.workflow.keys.KeyRetirement;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "revoke",
        description =
                "Revokes a key permanently: it becomes deactivated or compromised. Servers may then refuse to return it, and a"
                        + " pg_tde cluster that needs it no longer starts. Prints only a plan without --yes.",
        footer = {
            "tidemark kmip revoke --name tidemark-2024 --reason superseded --dry-run",
            "tidemark kmip revoke --name tidemark-2024 --reason superseded --yes"
        })
final class KmipRevokeCommand implements Verb {
    @Option(
            names = "--reason",
            required = true,
            paramLabel = "REASON",
            description =
                    "unspecified, key-compromise, ca-compromise, affiliation-changed, superseded, cessation-of-operation, "
                            + "privilege-withdrawn.")
    @Nullable
    String reason;

    @Option(names = "--message", paramLabel = "TEXT", description = "A remark for the server's records.")
    String message = "";

    @Mixin
    KmipEnding ending = new KmipEnding();

    @Override
    public ExitCode run(CommandContext context) {
        Revoke.Reason why = KmipWords.parse("--reason", Revoke.Reason.values(), reason == null ? "" : reason);
        return ending.run(
                context, "kmip revoke", "revoked", consequences(why), new KeyRetirement.Revocation(why, message));
    }

    private static List<String> consequences(Revoke.Reason why) {
        boolean compromise = why == Revoke.Reason.KEY_COMPROMISE || why == Revoke.Reason.CA_COMPROMISE;
        return List.of(
                "it becomes " + (compromise ? "Compromised" : "Deactivated") + ", and no command makes it active again",
                "servers may refuse to return it (Cosmian KMS does this with deactivated keys): a pg_tde cluster "
                        + "that",
                "uses it no longer starts, nor does one that is restored from a backup made under it",
                "the key is not destroyed: if the server exports it, it still decrypts its data");
    }
}
