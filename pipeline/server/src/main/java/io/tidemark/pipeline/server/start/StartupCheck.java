package io.tidemark.pipeline.server.start;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.base.failure.PostgresFailed;
import io.tidemark.pipeline.restore.plan.LostState;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.server.archiving.ArchiveProof;
import io.tidemark.pipeline.server.corrections.DatabaseStates;
import io.tidemark.pipeline.server.start.ServerStart.Outcome;
import io.tidemark.pipeline.server.start.ServerStart.Started;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tries the databases and the archiving of a server that has reached its target, and makes the result of the start. Blocks.
 *
 * @param output where the server's own output goes
 * @param notes what the user should know before the notes of the trial
 */
record StartupCheck(StartRecord record, Recovered recovered, Path output, List<String> notes) {

    /** Returns the result for a server that is left stopped. */
    Outcome stopped() {
        requireUsable(Map.of(), "is stopped", notes, null);
        return new Outcome(
                new Started(
                        recovered,
                        null,
                        output,
                        List.of(),
                        notes,
                        null,
                        record.commands().shown(),
                        null),
                null);
    }

    /** @param resume the command that ends a pause; null if SQL does */
    Outcome running(Logins logins, ArchiveProof proof, @Nullable String resume) {
        if (logins.server().port().isEmpty()) {
            throw new PostgresFailed(
                    "PostgreSQL has reached the target, and has ended since then", "its log is " + output);
        }
        int port = Integer.parseInt(logins.server().port());
        DatabaseTrial.Subject subject = new DatabaseTrial.Subject(
                record.directory(), record.databases().emptied(), record.order().libraries());
        DatabaseTrial.Outcome tried =
                new DatabaseTrial(subject, logins.all(), DatabaseTrial.Purpose.SERVICE).run(logins.firstDatabases());
        List<String> all = Stream.concat(notes.stream(), tried.notes().stream()).toList();
        ArchiveProof.Archiving archiving = record.order().lineage() == Destination.Lineage.SAME_CLUSTER
                ? proof.of(record.directory(), recovered.timeline(), logins.failures())
                : null;
        boolean mayNotArchive = archiving != null && archiving.state() != ArchiveProof.State.WORKS;
        requireUsable(
                tried.unusable(),
                "runs on port " + port,
                all,
                mayNotArchive ? requireNonNull(archiving).text() : null);
        return new Outcome(
                new Started(recovered, port, output, tried.usable(), all, archiving, null, resume),
                mayNotArchive && record.order().mustArchive() && recovered.timeline() != null
                        ? new PostgresFailed(
                                "the server has reached the target and runs on port " + port
                                        + ", but nothing shows that it archives",
                                "no new restore is needed. `tidemark check` says what to change")
                        : null);
    }

    private void requireUsable(
            Map<String, String> failing, String state, List<String> known, @Nullable String warning) {
        SortedMap<String, String> unusable = new TreeMap<>(failing);
        Collection<DatabaseStates.Unchecked> closed =
                record.databases().unchecked().values();
        closed.forEach(one ->
                unusable.put(one.name(), "it allows no connections, because it could not be checked: " + one.why()));
        if (unusable.isEmpty()) {
            return;
        }
        List<String> details = new ArrayList<>();
        unusable.forEach((database, why) -> details.add("database " + database + ": " + why));
        known.forEach(note -> details.add("note: " + note));
        Optional.ofNullable(warning).ifPresent(text -> details.add("warning: " + text));
        throw new PostgresFailed(
                "the server has reached the target and " + state + ", but " + Plural.of(unusable.size(), "database")
                        + " cannot be used: " + LostState.named(unusable.keySet()),
                "if a locale or a library is missing, install it and "
                        + (closed.isEmpty()
                                ? "restart the server"
                                : "run the same command again while the server runs. That stops the server, and checks these databases")
                        + "; no new restore is needed. Its log is " + output,
                null,
                details,
                null);
    }
}
