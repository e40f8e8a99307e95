package io.tidemark.pipeline.cli.tde;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.catalog.manifest.RelationSegment;
import io.tidemark.pipeline.tools.tde.RelationOpening;
import io.tidemark.pipeline.tools.tde.RelationOpening.Form;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "decrypt-relation",
        description =
                "Decrypts one file of a table, index or sequence that pg_tde has encrypted. The checksum of each page is"
                        + " verified before anything is written. Exits with 4 if pages are damaged or the file belongs to another"
                        + " relation, and with 5 if its key is missing.",
        footer = {
            "tidemark tde decrypt-relation data/base/5/16432 --pg-tde data/pg_tde --output 16432.plain",
            "tidemark tde decrypt-relation f --path base/5/16432_fsm.1 --pg-tde pg_tde > plain"
        })
final class TdeDecryptRelationCommand implements Verb {
    /** The parts of {@code pg_tblspc/<tablespace>/<version>/<database>/<file>}. */
    private static final int MOST_PARTS = 5;

    @Parameters(paramLabel = "FILE", description = "The file, of any fork and segment.")
    String file = "";

    @Option(
            names = "--path",
            paramLabel = "PATH",
            description =
                    "The file's path in its data directory, such as base/5/16432_fsm.1, if it is now in another place. Only this path says which relation it belongs to, and which blocks it has.")
    @Nullable
    String path;

    @Mixin
    TdeDirectoryOption pgTde = new TdeDirectoryOption();

    @Mixin
    TdeOutputOption output = new TdeOutputOption();

    @Override
    public ExitCode run(CommandContext context) {
        Path given = context.workingDirectory().resolve(file).normalize();
        RelationSegment relation = relation(given);
        RelationOpening opening = new RelationOpening(pgTde.open(context), context.files());
        if (await(opening.decrypt(given, relation, output.destination(context))) == Form.PLAIN) {
            context.console()
                    .remark(given + " was plain already: pg_tde has no key for relation " + relation.locator()
                            + ", and the pages are valid");
        }
        return ExitCode.DONE;
    }

    private RelationSegment relation(Path given) {
        String where = path;
        Optional<RelationSegment> found = where == null ? ofItsPlace(given) : at(where);
        return found.orElseThrow(() -> new UsageError(
                (where == null ? "where " + given + " is" : "'" + where + "'")
                        + " does not say which relation's file it is",
                "--path base/5/16432, as it was in the data directory"));
    }

    /**
     * Recognises the relation by the end of the absolute path. This works as long as the file is in its data directory or in a
     * copy of it.
     */
    private static Optional<RelationSegment> ofItsPlace(Path given) {
        int parts = given.getNameCount();
        for (int length = Math.min(parts, MOST_PARTS); length > 1; length--) {
            Optional<RelationSegment> found =
                    at(given.subpath(parts - length, parts).toString());
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }

    private static Optional<RelationSegment> at(String path) {
        try {
            return RelationSegment.at(FilePath.of(path));
        } catch (IllegalArgumentException noPath) {
            return Optional.empty();
        }
    }
}
