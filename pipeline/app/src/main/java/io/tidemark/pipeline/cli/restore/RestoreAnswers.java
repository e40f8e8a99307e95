package io.tidemark.pipeline.cli.restore;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.text.Confirmation;
import io.tidemark.pipeline.restore.Objection;
import io.tidemark.pipeline.restore.RestoreCaller;
import io.tidemark.pipeline.restore.saved.SavedRepository;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.search.before.Candidates;

/** Answers the questions of a restore from the command's options, or passes them on to the person at the terminal. */
record RestoreAnswers(CommandContext context, RestoreCommand options) implements RestoreCaller {
    @Override
    public void warn(String text) {
        context.console().err().println(Printable.of("tidemark: warning: " + text));
    }

    @Override
    public boolean accepts(Objection objection) {
        String text = String.valueOf(objection.refusal().getMessage());
        return switch (objection.kind()) {
            case REPOSITORY_NOT_ASKED -> false;
            case BACKUP_NOT_CLAIMED -> options.instant.withoutClaim;
            case COPY_IN_OWN_DIRECTORY -> options.asked.asCopy;
            case INVALID_DATABASE -> options.allowInvalidDatabase;
            case REPOSITORY_LEFT -> {
                if (options.despiteNotice) {
                    warn(text);
                }
                yield options.despiteNotice || isConfirmed(text + ". Restore the old data all the same?");
            }
            case NOT_A_COPY -> options.yes || isConfirmed(text + ". Replace it all the same?");
            case OLD_HOST ->
                options.yes
                        || await(Confirmation.at(context)
                                .ask(
                                        "restore --take-over",
                                        "Is the old primary stopped for good, and has no standby taken its place?",
                                        "nothing was restored")
                                .thenReturn(true));
        };
    }

    @Override
    public boolean trusts(SavedRepository repository) {
        return !options.dryRun && isConfirmed("Is this repository yours, and should it be asked?");
    }

    @Override
    public Candidates.Choice choice() {
        return options.yes ? CandidateQuestion.listing(context) : CandidateQuestion.asking(context);
    }

    private boolean isConfirmed(String question) {
        return awaitOptional(Confirmation.at(context).line(Printable.of(question) + " [y/N] "))
                .filter(answer -> answer.matches("(?i)y|yes"))
                .isPresent();
    }
}
