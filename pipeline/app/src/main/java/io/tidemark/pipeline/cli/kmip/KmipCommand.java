package io.tidemark.pipeline.cli.kmip;

import picocli.CommandLine.Command;

/**
 * The group of {@code kmip} commands. There is no {@code rekey}, because it gives the key's name to another key, and pg_tde
 * finds its keys by name.
 */
@Command(
        name = "kmip",
        header = "Checks KMIP servers and manages their keys.",
        description = "Checks KMIP servers, manages their keys, and shows KMIP messages.",
        subcommands = {
            KmipQueryCommand.class,
            KmipLocateCommand.class,
            KmipGetCommand.class,
            KmipExportCommand.class,
            KmipCreateCommand.class,
            KmipRegisterCommand.class,
            KmipActivateCommand.class,
            KmipRevokeCommand.class,
            KmipDestroyCommand.class,
            KmipDecodeCommand.class
        })
public final class KmipCommand {}
