package io.tidemark.pipeline.check.health;

import io.tidemark.pipeline.base.config.Concern;
import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.check.probe.Verdict;
import io.tidemark.pipeline.postgres.pgwal.WaitingWal;
import io.tidemark.pipeline.repository.filling.FillingDirectory;
import io.tidemark.pipeline.repository.filling.FillingStatus;

/** Judges the filling of an instant recovery. */
record FillingHealth(Findings found) {
    void judge(FillingStatus filling) {
        ShownCommand resume = ShownCommand.of("filling", "--continue", filling.directory());
        if (filling.state() == FillingStatus.State.STOPPED) {
            found.fail(
                    Concern.FILLING_STUCK,
                    FailureKind.POSTGRES,
                    "the filling does not run, so the server cannot read its tables"
                            + (filling.problem() == null ? "" : ": " + filling.problem()),
                    "run " + resume + ", and start the server");
        } else if (!filling.damagedFiles().isEmpty()) {
            found.fail(
                    Concern.FILLING_STUCK,
                    FailureKind.INTEGRITY,
                    "no repository can deliver some pages of " + String.join(", ", filling.damagedFiles())
                            + ", and reading them fails",
                    "repair the backup with `tidemark verify --repair`, or drop or truncate the relations, which `tidemark check` names");
        } else if (filling.problem() != null) {
            found.fail(
                    Concern.FILLING_STUCK,
                    FailureKind.STORE,
                    "the filling gets no pages, so reads of the server wait or fail: " + filling.problem(),
                    "remove the cause; the filling then goes on by itself");
        }
        if (filling.state() == FillingStatus.State.ENDING) {
            found.warn(
                    Concern.FILLING_UNFINISHED,
                    "all pages are here, but the filling has not cleaned up, and no backup can be taken",
                    resume + " does that, unless a copy of the directory that began earlier still runs");
        } else if (filling.state() == FillingStatus.State.STRAY) {
            found.warn(
                    Concern.FILLING_STRAY,
                    FillingDirectory.NAME
                            + " was copied from another data directory, as a rewind does. This one does not need it",
                    ShownCommand.of("filling", "--remove-stray", filling.directory()) + " removes it");
        } else if (filling.state() != FillingStatus.State.FINISHED) {
            found.warn(
                    Concern.FILLING_UNFINISHED,
                    "an instant recovery still lacks " + WaitingWal.size(filling.missingBytes())
                            + ", and no backup can be taken",
                    filling.state() == FillingStatus.State.ON_DEMAND
                            ? ShownCommand.of("filling", "--fill", filling.directory()) + " fetches them"
                            : "take one after " + ShownCommand.of("filling", "--wait", filling.directory()));
        }
        found.otherwise(Verdict.OK, Concern.FILLING_UNFINISHED, Concern.FILLING_STUCK, Concern.FILLING_STRAY);
    }
}
