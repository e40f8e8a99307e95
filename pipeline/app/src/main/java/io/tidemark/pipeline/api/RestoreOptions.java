package io.tidemark.pipeline.api;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.hint.OwnCommand;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.restore.RestoreOrder;
import io.tidemark.pipeline.restore.host.ServerPrograms;
import io.tidemark.pipeline.restore.host.StartCommand;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.KeyChoice;
import io.tidemark.pipeline.restore.request.RecoveryTarget;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.server.start.ServerStart;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * What to restore, and where. By default that is the latest state, as a copy that does not archive. Each method returns a changed copy. A wrong
 * value fails the plan, before anything is written.
 */
public final class RestoreOptions {
    private final Supplier<RestoreRequest> request;
    private final RestoreOrder.Sources sources;
    private final Set<RestoreObjection> accepted;

    private RestoreOptions(
            Supplier<RestoreRequest> request, RestoreOrder.Sources sources, Set<RestoreObjection> accepted) {
        this.request = request;
        this.sources = sources;
        this.accepted = accepted;
    }

    /** @param directory the new data directory, which must be absent or empty */
    public static RestoreOptions into(Path directory) {
        return new RestoreOptions(
                () -> RestoreRequest.latest(directory.toAbsolutePath()),
                new RestoreOrder.Sources(List.of(), null, RestoreOrder.Saved.UNDECIDED),
                Set.of());
    }

    /** Recovers all commits up to and including this moment. */
    public RestoreOptions toTime(Instant time) {
        return with(asked -> asked.withTarget(new RecoveryTarget.Time(time.truncatedTo(ChronoUnit.MICROS))));
    }

    /** @param lsn such as {@code 16/B374D848} */
    public RestoreOptions toLsn(String lsn) {
        return with(asked -> asked.withTarget(new RecoveryTarget.Position(Lsn.parse(lsn))));
    }

    /** @param name as given to {@code pg_create_restore_point} */
    public RestoreOptions toRestorePoint(String name) {
        return with(asked -> asked.withTarget(new RecoveryTarget.Name(name)));
    }

    public RestoreOptions onTimeline(long number) {
        return with(asked -> asked.withTimeline(TimelineId.of(number)));
    }

    /** Begins with this backup, instead of the newest one before the target. */
    public RestoreOptions fromBackup(String label) {
        return with(asked -> asked.withBackup(new BackupLabel(label)));
    }

    /** Restores a backup that lacks a part of its cluster, if no sound one leads to the target. A note of the plan names what it lacks. */
    public RestoreOptions allowingIncompleteBackup() {
        return with(asked -> asked.with(asked.goal().allowingIncomplete()));
    }

    /** Reads only this repository, instead of the one with the newest WAL. */
    public RestoreOptions fromRepository(String name) {
        return new RestoreOptions(request, new RestoreOrder.Sources(List.of(name), null, sources.saved()), accepted);
    }

    /** Also asks the repositories that the newest backup names, as {@code --trust-saved yes} does. Any node of the cluster can forge their addresses. */
    public RestoreOptions trustingSavedRepositories() {
        return new RestoreOptions(
                request, new RestoreOrder.Sources(sources.repositories(), null, RestoreOrder.Saved.TRUSTED), accepted);
    }

    /** Lets the restore go on despite an objection, which becomes a note of its plan. */
    public RestoreOptions despite(RestoreObjection objection) {
        Set<RestoreObjection> more = EnumSet.of(objection);
        more.addAll(accepted);
        return new RestoreOptions(request, sources, more);
    }

    /** Moves a tablespace, as {@code --tablespace-map} does. */
    public RestoreOptions withTablespace(Path from, Path to) {
        return with(asked -> {
            Map<Path, Path> locations = new HashMap<>(asked.destination().locations());
            locations.put(from, to.toAbsolutePath());
            return placed(asked, locations, asked.destination().lineage());
        });
    }

    /** Puts a cluster with pg_tde under an existing key of one of {@code keys.provider}, as {@code --principal-key} does. */
    public RestoreOptions withPrincipalKey(String provider, String key) {
        return with(
                asked -> asked.with(asked.destination().keys().withPrincipalKey(new KeyChoice.Named(provider, key))));
    }

    /** Lets the restored server take the place of its origin, so that archiving stays on. The origin must be stopped for good. */
    public RestoreOptions asSameCluster() {
        return with(asked -> placed(asked, asked.destination().locations(), Destination.Lineage.SAME_CLUSTER));
    }

    private static RestoreRequest placed(RestoreRequest asked, Map<Path, Path> locations, Destination.Lineage lineage) {
        Destination old = asked.destination();
        return new RestoreRequest(
                asked.goal(),
                new Destination(
                        old.directory(),
                        locations,
                        old.onto(),
                        old.old(),
                        lineage,
                        old.action(),
                        old.standby(),
                        old.keys(),
                        old.config()));
    }

    private RestoreOptions with(UnaryOperator<RestoreRequest> change) {
        return new RestoreOptions(() -> change.apply(request.get()), sources, accepted);
    }

    RestoreOrder order(ServerPrograms programs, ServerStart start) {
        return new RestoreOrder(asked(), sources, null, "", List.of(), programs, start, /* takesOver= */ false, null);
    }

    ServerStart start(ServerPrograms programs, Clock clock) {
        return new ServerStart(
                new StartCommand(asked().destination().config().debian()),
                programs,
                null,
                null,
                ServerStart.Stay.ONLY_TO_CORRECT,
                new ServerStart.Wishes(
                        OwnCommand.NONE,
                        accepts(RestoreObjection.OTHER_COLLATION),
                        /* setsArchivingUpLater= */ false,
                        clock));
    }

    private RestoreRequest asked() {
        try {
            return request.get();
        } catch (IllegalArgumentException wrong) {
            throw new UsageError("RestoreOptions: " + wrong.getMessage(), wrong);
        }
    }

    boolean accepts(RestoreObjection objection) {
        return accepted.contains(objection);
    }
}
