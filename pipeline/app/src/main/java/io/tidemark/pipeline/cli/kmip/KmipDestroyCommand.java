package io.tidemark.pipeline.cli.kmip;

import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "destroy",
        description =
                "Destroys a key permanently. Everything that only this key decrypts is lost: tables and WAL of pg_tde, their"
                        + " backups, and repositories without another recipient. Prints only a plan without --yes.",
        footer = {
            "tidemark kmip destroy 6b7fd2ae-7f5a-4f0e-b0f9-2f0a8f5b1a11 --dry-run",
            "tidemark kmip destroy 6b7fd2ae-7f5a-4f0e-b0f9-2f0a8f5b1a11 --yes"
        })
final class KmipDestroyCommand implements Verb {
    private static final List<String> CONSEQUENCES = List.of(
            "nobody can restore the key; only a backup of the key server itself may still have it",
            "everything that only this key decrypts is lost: tables and WAL of pg_tde, all their backups, and",
            "repositories whose keyset has no other recipient and no recovery key",
            "servers do not destroy an active key: revoke it first");

    @Mixin
    KmipEnding ending = new KmipEnding();

    @Override
    public ExitCode run(CommandContext context) {
        return ending.run(context, "kmip destroy", "destroyed", CONSEQUENCES, null);
    }
}
