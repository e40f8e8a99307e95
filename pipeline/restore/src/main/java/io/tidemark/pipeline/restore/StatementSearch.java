package io.tidemark.pipeline.restore;

import static io.tidemark.pipeline.base.control.Await.await;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.recovery.BranchUndecided;
import io.tidemark.pipeline.restore.request.RecoveryGoal;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.runtime.server.LiveServer;
import io.tidemark.pipeline.runtime.server.ServerAnswer;
import io.tidemark.pipeline.search.before.ArchiveWait;
import io.tidemark.pipeline.search.before.Candidates;
import io.tidemark.pipeline.search.before.StatementAbsent;
import io.tidemark.pipeline.search.before.TurningPoint;
import io.tidemark.pipeline.search.before.TurningPointSearch;
import io.tidemark.pipeline.search.before.UndonePeriod;
import io.tidemark.pipeline.search.before.UndoneStatement;
import io.tidemark.pipeline.search.find.WrittenTransaction;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import reactor.core.publisher.Mono;

/**
 * Chooses the repository in which the statement of {@code --before} is searched.
 *
 * @param systems where to search, in this order
 */
record StatementSearch(
        Site site,
        ClusterSettings cluster,
        List<RepositorySettings> repositories,
        Function<RepositorySettings, Mono<Repository>> openings,
        RecoveryGoal goal,
        List<SystemIdentifier> systems) {

    /**
     * Finds the last moment before a statement, in the first repository that contains the statement. An optional repository may
     * lack the newest one, so it is asked only if the required ones were searched and do not have any. A repository is searched only when it has
     * the last WAL of the server.
     *
     * @param choice is asked if it is not certain which transaction ran the statement
     * @return if none contains it, fails with the first doubt, or else with the first "not found"; if none could be searched,
     *     with the failure of the first one
     */
    TurningPoint find(UndoneStatement statement, Candidates.Choice choice) {
        AtomicBoolean asked = new AtomicBoolean();
        Candidates.Choice once = candidates -> {
            asked.set(true);
            return choice.of(candidates);
        };
        return search(
                statement.reach(),
                asked::get,
                (repository, along) ->
                        TurningPointSearch.find(repository, systems, along, statement, once, site.cpu()));
    }

    /** Does the same for the transactions of a period. */
    UndonePeriod.Found find(UndonePeriod period, UndoneStatement.Reach reach) {
        return search(
                reach,
                () -> false,
                (repository, along) -> TurningPointSearch.find(repository, systems, along, period, site.cpu()));
    }

    /** Does the same for one transaction, whose commit is known to be archived. */
    WrittenTransaction find(long xid, Lsn commit) {
        return search(
                UndoneStatement.Reach.ARCHIVE,
                () -> false,
                (repository, along) -> TurningPointSearch.find(repository, systems, along, xid, commit, site.cpu()));
    }

    /** @param wasAsked whether a person has seen the matches of one repository */
    private <T> T search(
            UndoneStatement.Reach reach,
            BooleanSupplier wasAsked,
            BiFunction<Repository, TurningPointSearch.Along, T> search) {
        List<RepositorySettings> sorted = repositories.stream()
                .sorted(Comparator.comparing(settings -> settings.requirement() != Requirement.REQUIRED))
                .toList();
        boolean hasRequired = sorted.get(0).requirement() == Requirement.REQUIRED;
        LiveServer server = site.server(cluster);
        // Today's server says nothing about an earlier state of a bucket.
        ServerAnswer answer = site.asOf().isPresent() ? ServerAnswer.NOT_ASKED : server.ask();
        ArchiveWait wait = new ArchiveWait(
                server, reach == UndoneStatement.Reach.SERVER ? answer : ServerAnswer.NOT_ASKED, site.files());
        TurningPointSearch.Along along = new TurningPointSearch.Along(
                goal.timeline(), goal.timeline() != null || goal.follow() == RecoveryGoal.Follow.LATEST, answer);
        RuntimeException first = null;
        RefusedForSafety notThere = null;
        RefusedForSafety doubt = null;
        for (RepositorySettings settings : sorted) {
            if (hasRequired && settings.requirement() != Requirement.REQUIRED && (notThere == null || doubt != null)) {
                throw doubt != null ? doubt : mayLag(settings, requireNonNull(first));
            }
            Mono<Repository> opening = openings.apply(settings);
            try (Repository repository = await(opening)) {
                wait.require(repository, systems, goal.timeline());
                return search.apply(repository, along);
            } catch (BranchUndecided undecided) {
                throw undecided.refusal();
            } catch (StatementAbsent absent) {
                notThere = notThere == null ? absent.refusal() : notThere;
            } catch (RuntimeException failure) {
                if (wasAsked.getAsBoolean()) {
                    // A repository that lags may have only one of the candidates, and must not decide instead.
                    throw failure;
                }
                first = first == null ? failure : first;
                if (doubt == null && failure instanceof RefusedForSafety refused) {
                    doubt = refused;
                }
            }
        }
        throw doubt != null ? doubt : notThere != null ? notThere : requireNonNull(first);
    }

    private static RefusedForSafety mayLag(RepositorySettings optional, Throwable why) {
        return new RefusedForSafety(
                "repository \"" + optional.name()
                        + "\" is optional and may lack the newest statement of this kind, and no required"
                        + " repository can be searched: " + why.getMessage(),
                "bring that repository back, or search what this one has: --repository "
                        + ShellWord.of(optional.name()),
                why);
    }
}
