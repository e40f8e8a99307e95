package io.tidemark.pipeline.cli.tde;

import picocli.CommandLine.Command;

@Command(
        name = "tde",
        header = "Shows and decrypts pg_tde's own files.",
        description =
                "Inspects and decrypts pg_tde's key files and the data that it encrypts, on the server's host or any other.",
        subcommands = {
            TdeKeysCommand.class,
            TdeProvidersCommand.class,
            TdeDecryptWalCommand.class,
            TdeEncryptWalCommand.class,
            TdeDecryptRelationCommand.class,
            TdeChecksumsCommand.class,
            TdeChangeProviderCommand.class,
            TdeArchiveDecryptCommand.class,
            TdeRestoreEncryptCommand.class
        })
public final class TdeCommand {}
