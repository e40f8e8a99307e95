package io.tidemark.pipeline.restore.tde;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitFirst;

import io.tidemark.crypto.KeyMismatch;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.crypto.tde.keys.ProviderFile.Options;
import io.tidemark.crypto.tde.keys.ProviderFile.Provider;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.provider.KeyReference;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.restore.request.KeyChoice;
import io.tidemark.pipeline.restore.tde.KeyAnswer.State;
import io.tidemark.pipeline.restore.tde.KeyDemands.Demand;
import io.tidemark.pipeline.restore.tde.KeyDemands.Source;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Asks for the origin's principal keys as the restored server will, because a missing key would stop the server in the middle of its
 * recovery. A record of a provider is kept if it gives all its keys. Otherwise a later record takes its place that gives more of them.
 * Must be closed, to wipe the keys.
 */
final class NeededKeys implements AutoCloseable {
    private final KeySources sources;
    private final KeyChoice choice;
    private final CopyRings rings;
    private final LaterProviders later;

    /** The keys as the server gets them. */
    private final PrincipalKeys server;

    /** Many databases may have the same key. It is fetched once, and checked against the header of each. */
    private final Map<Question, FetchedKey> fetched = new HashMap<>();

    private final Map<Question, KeyAnswer> refused = new HashMap<>();

    private record Question(Provider provider, String key) {}

    /** A key server that is down costs a timeout for each question. */
    private final Map<Options, KeyAnswer> silent = new HashMap<>();

    NeededKeys(KeySources sources, KeyChoice choice, CopyRings rings, LaterProviders later) {
        this.sources = sources;
        this.choice = choice;
        this.rings = rings;
        this.later = later;
        this.server = rings.asServer(later.behind(sources.origins().orNone()));
    }

    /**
     * What was found for one record of a provider.
     *
     * @param chosen the record that the server gets; null if there is none
     * @param keys one for each demand
     * @param why why the origin's record is not kept; null if it is
     */
    record Found(
            Source source,
            @Nullable Provider chosen,
            List<NeededKey> keys,
            @Nullable String why) {
        /** Returns the record that takes the place of the origin's. */
        Optional<Provider> replacement() {
            return Optional.ofNullable(why == null ? null : chosen);
        }
    }

    /** @param files say why a provider is not described */
    Found of(Source source, Predicate<Demand> stays, TdeFiles files) {
        Provider own = source.provider();
        if (own == null) {
            return undescribed(source, stays, files);
        }
        Choice best = new Choice(own, source.demands());
        String why = best.firstFailure();
        if (why != null) {
            awaitFirst(
                    later.of(source.place()).filter(other -> !other.equals(own)),
                    other -> rings.bringsFilesOf(other) && best.compare(other));
        }
        if (!best.isComplete() && choice.origins().contains(KeyChoice.Origins.AT_STAND_INS)) {
            var unused = standIn(own, source.demands().get(0)).map(best::compare);
        }
        List<NeededKey> keys = new ArrayList<>();
        for (Demand demand : source.demands()) {
            keys.add(needed(demand, own.name(), stays, judged(best.provider, demand)));
        }
        return new Found(source, best.provider, keys, best.provider.equals(own) ? null : why);
    }

    /** Asks the key rings in the copy once more, so that they know which keys they must have, and no others. */
    void fillRings(List<Found> all) {
        rings.forget();
        for (Found found : all) {
            Provider chosen = found.chosen();
            if (chosen != null && rings.isInCopy(chosen)) {
                found.source().demands().forEach(demand -> ask(server, chosen, demand));
            }
        }
    }

    /** The provider of a key in the WAL may be in a segment that cannot be read now. */
    private static Found undescribed(Source source, Predicate<Demand> stays, TdeFiles files) {
        List<NeededKey> keys = new ArrayList<>();
        for (Demand demand : source.demands()) {
            State state = source.written() == null && demand.header() != null ? State.MISSING : State.UNREACHABLE;
            KeyAnswer answer = new KeyAnswer(state, 0, PrincipalKeys.undescribed(demand.key(), files));
            keys.add(needed(demand, "provider " + source.place().id(), stays, answer));
        }
        return new Found(source, null, keys, null);
    }

    private static NeededKey needed(Demand demand, String provider, Predicate<Demand> stays, KeyAnswer answer) {
        return new NeededKey(
                List.of(demand.use()),
                Set.of(demand.key().database()),
                demand.place().owner(),
                provider,
                demand.key().name(),
                stays.test(demand),
                answer);
    }

    /** Returns the answer of a record, together with what Tidemark's own way to this provider shows. */
    private KeyAnswer judged(Provider provider, Demand demand) {
        KeyAnswer answer = answer(provider, demand);
        if (answer.isGiven()) {
            return answer;
        }
        boolean noRing =
                provider.options() instanceof ProviderFile.FileOptions && KeyAnswer.isAboutAbsentFile(answer.failure());
        if (rings.isInCopy(provider)) {
            answer = answer.as(State.MISSING);
        } else if (noRing
                || (answer.state() == State.UNREACHABLE
                        && sources.origins().standInFor(provider).isPresent())) {
            KeyAnswer ours = ask(sources.origins().orNone(), provider, demand);
            if (ours.isGiven()) {
                return answer.as(isUsable(provider, demand) ? State.ONLY_FOR_TIDEMARK : State.UNREACHABLE);
            }
            answer = ours.state() == State.MISSING && !noRing ? ours : answer;
        }
        // With --plain-wal the user says that the keys are not on this host.
        return choice.wal() == KeyChoice.Wal.PLAIN && (noRing || rings.isInCopy(provider))
                ? answer.as(State.UNREACHABLE)
                : answer;
    }

    /** Returns whether pg_tde could use the provider that stands in for this one. */
    private boolean isUsable(Provider provider, Demand demand) {
        try {
            return standIn(provider, demand).isPresent();
        } catch (UsageError notForPgTde) {
            return false;
        }
    }

    private Optional<Provider> standIn(Provider provider, Demand demand) {
        return sources.origins()
                .standInFor(provider)
                .map(sources.settings()::get)
                .map(ours -> new Provider(
                        provider.id(),
                        provider.name(),
                        ProviderForServer.options(ours, demand.key().name(), Set.of())));
    }

    private KeyAnswer answer(Provider provider, Demand demand) {
        Question question = new Question(provider, demand.key().name());
        KeyAnswer known = refused.getOrDefault(question, silent.get(provider.options()));
        if (known != null) {
            return known;
        }
        FetchedKey before = fetched.get(question);
        if (before != null) {
            return fits(before, demand.header()) ? KeyAnswer.given(before) : ask(server, provider, demand);
        }
        try {
            FetchedKey key = await(fetch(server, provider, demand));
            fetched.put(question, key);
            return KeyAnswer.given(key);
        } catch (KeysFailed why) {
            KeyAnswer answer = KeyAnswer.refused(provider, why);
            if (why.isTransient()) {
                silent.put(provider.options(), answer);
            } else if (why.reason() != KeysFailed.Reason.WRONG && why.reason() != KeysFailed.Reason.UNNAMED) {
                refused.put(question, answer);
            }
            return answer;
        }
    }

    private static boolean fits(FetchedKey key, @Nullable PrincipalKeyHeader header) {
        try {
            if (header != null) {
                header.verify(key.bytes());
            }
            return true;
        } catch (KeyMismatch another) {
            return false;
        }
    }

    private static KeyAnswer ask(PrincipalKeys keys, Provider provider, Demand demand) {
        try (FetchedKey key = await(fetch(keys, provider, demand))) {
            return KeyAnswer.given(key);
        } catch (KeysFailed why) {
            return KeyAnswer.refused(provider, why);
        }
    }

    private static Mono<FetchedKey> fetch(PrincipalKeys keys, Provider provider, Demand demand) {
        PrincipalKeyHeader header = demand.header();
        return header == null
                ? keys.fetch(provider, KeyReference.named(demand.key().name()))
                : keys.fetch(provider, header);
    }

    @Override
    public void close() {
        fetched.values().forEach(FetchedKey::close);
    }

    /** The best record so far for some keys. */
    private final class Choice {
        private final List<Demand> demands;
        private Provider provider;

        Choice(Provider provider, List<Demand> demands) {
            this.provider = provider;
            this.demands = demands;
        }

        @Nullable
        String firstFailure() {
            return answersOf(provider)
                    .filter(answer -> !answer.isGiven())
                    .map(KeyAnswer::why)
                    .findFirst()
                    .orElse(null);
        }

        boolean isComplete() {
            return answersOf(provider).allMatch(KeyAnswer::isGiven);
        }

        /**
         * Takes the other record if it is better, and returns whether all keys are given then. If both lead to the same key server, one
         * that gets an answer is better than one that gets none.
         */
        boolean compare(Provider other) {
            long more = given(other) - given(provider);
            if (more > 0
                    || (more == 0
                            && isSameServer(other.options(), provider.options())
                            && unanswered(other) < unanswered(provider))) {
                provider = other;
            }
            return isComplete();
        }

        private long given(Provider record) {
            return answersOf(record).filter(KeyAnswer::isGiven).count();
        }

        private long unanswered(Provider record) {
            return answersOf(record)
                    .filter(answer -> answer.state() == State.UNREACHABLE)
                    .count();
        }

        private Stream<KeyAnswer> answersOf(Provider record) {
            return demands.stream().map(demand -> answer(record, demand));
        }
    }

    private static boolean isSameServer(Options one, Options other) {
        return Stream.of("path", "host", "port", "url", "mountPath", "namespace")
                .allMatch(field ->
                        Objects.equals(one.fields().get(field), other.fields().get(field)));
    }
}
