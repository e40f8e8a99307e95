package io.tidemark.pipeline.cli.tde;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.tools.tde.WalConversion;
import io.tidemark.pipeline.tools.tde.WalConversion.Segment;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The parameters of {@code tde decrypt-wal} and {@code tde encrypt-wal}. */
final class TdeSegmentOptions {
    @Parameters(
            paramLabel = "SEGMENT",
            description = "The whole segment. The cluster's segments must have the size of this file.")
    String file = "";

    @Option(
            names = "--name",
            paramLabel = "24HEX",
            description =
                    "The segment's name, if the file has another one. It gives the timeline and the position. Add .partial "
                            + "for a segment that was not written to its end.")
    @Nullable
    String name;

    @Mixin
    TdeDirectoryOption pgTde = new TdeDirectoryOption();

    @Mixin
    TdeOutputOption output = new TdeOutputOption();

    WalConversion conversion(CommandContext context) {
        return new WalConversion(pgTde.open(context), context.files());
    }

    Segment segment(CommandContext context) {
        Path path = context.workingDirectory().resolve(file).normalize();
        String named = name == null ? String.valueOf(path.getFileName()) : name;
        return new Segment(
                path,
                WalFileName.parse(named)
                        .filter(parsed ->
                                parsed instanceof WalFileName.Segment || parsed instanceof WalFileName.Partial)
                        .orElseThrow(() -> new UsageError(
                                "'" + Printable.of(named)
                                        + "' is not the name of a segment, which says where its bytes are in the WAL",
                                "--name with 24 hexadecimal digits")));
    }
}
