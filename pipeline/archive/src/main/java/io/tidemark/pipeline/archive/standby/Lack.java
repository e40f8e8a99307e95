package io.tidemark.pipeline.archive.standby;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import io.tidemark.pipeline.repository.catalog.view.CommitsAfter;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Why a promotion could lose commits of one repository.
 *
 * @param words a sentence for people
 * @param reach the end of the repository's WAL; {@link Lsn#INVALID} if it is not known whether the standby lacks anything
 * @param latest the time of the latest missing commit that was read; null if none was
 */
public record Lack(String words, Lsn reach, @Nullable Instant latest) {
    public static Lack unknown(String words) {
        return new Lack(words, Lsn.INVALID, null);
    }

    public static Lack ofHistory(String repository, TimelineId timeline) {
        return new Lack(
                "repository \"" + repository + "\" has timeline " + timeline.number()
                        + ", whose history cannot be read",
                LogSpan.END,
                null);
    }

    /** Returns whether the repository was seen to have more than the standby. {@code --standby} excuses only the other lacks. */
    public boolean isSeen() {
        return reach.isValid();
    }

    public static String words(List<Lack> lacks) {
        return lacks.stream().map(Lack::words).collect(Collectors.joining("; "));
    }

    public static Lsn reach(List<Lack> lacks) {
        return lacks.stream().map(Lack::reach).max(Lsn::compareTo).orElse(Lsn.INVALID);
    }

    /** Returns the lack for the commits that a search has found. */
    public static Lack of(String repository, CommitsAfter search, CommitsAfter.Found found) {
        return new Lack(
                "repository \"" + repository + "\" has " + (found.isComplete() ? "" : "at least ")
                        + Plural.of(found.count(), "commit") + " after " + search.position()
                        + (found.latest() == null || !found.isComplete()
                                ? ""
                                : ", up to " + HostTime.exact(found.latest())),
                search.reach(),
                found.latest());
    }

    /** Returns the lack for a search that has failed, with the WAL that it has listed so far. */
    public static Lack of(String repository, CommitsAfter search, Throwable failure) {
        Lsn reach = search.reach();
        String what = reach.isValid()
                ? " has WAL from " + search.position() + " to " + reach + ", which cannot be read: "
                : " cannot be read: ";
        return new Lack("repository \"" + repository + '"' + what + SystemWords.of(failure), reach, null);
    }
}
