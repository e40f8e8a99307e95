package io.tidemark.pipeline.restore;

import static io.tidemark.pipeline.base.control.Await.await;
import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.config.KeySettings;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.failure.HintedMessage;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.hint.OwnCommand;
import io.tidemark.pipeline.keys.RootExpectation;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.restore.saved.NewestSettings;
import io.tidemark.pipeline.restore.saved.SavedRepository;
import io.tidemark.pipeline.runtime.Occasion;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.sinks.StoreException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a recovery by an old sheet from ending with old data. The newest backup names the repositories that the lost host wrote to. Any node can
 * have forged those addresses, so none is contacted before the caller has confirmed it, and each must have the root of the known repository.
 */
final class OtherRepositories {
    private final Site configured;
    private final String cluster;
    private final RestoreOrder order;
    private final RestoreCaller caller;
    private final List<String> named;
    private final Set<String> seen = new HashSet<>();
    private final List<String> answered = new ArrayList<>();
    private final List<String> notAsked = new ArrayList<>();
    private Site site;
    private @Nullable NewestSettings newest;
    private @Nullable String root;

    OtherRepositories(Site configured, String cluster, RestoreOrder order, RestoreCaller caller) {
        this.configured = configured;
        this.site = configured;
        this.cluster = cluster;
        this.order = order;
        this.caller = caller;
        this.named = order.sources().repositories();
    }

    /** Returns the site with each other repository that the caller has confirmed and that answers. The caller closes it if it is a new one. */
    Site search() {
        KeySettings keys = site.configuration().keys();
        boolean isFromSheet = keys.recipients().isEmpty() && keys.recoveryKey() != null;
        if (site.asOf().isPresent()
                || !(isFromSheet || order.takesOver() || order.sources().saved() != RestoreOrder.Saved.UNDECIDED)) {
            return site;
        }
        for (RepositorySettings one : site.configuration().repositories(List.of())) {
            if (named.isEmpty() || named.contains(one.name())) {
                ask(site, one.name(), order.sources().root())
                        .filter(why -> one.required())
                        .ifPresent(why -> notAsked.add("\"" + one.name() + "\" (" + why + ")"));
            }
        }
        for (Optional<SavedRepository> next = next(); next.isPresent(); next = next()) {
            offer(next.get());
        }
        return site;
    }

    /** An order that names its repositories does without all others. */
    Optional<Objection> objection() {
        if (!order.makesAPrimary() || !named.isEmpty() || notAsked.isEmpty() || answered.isEmpty()) {
            return Optional.empty();
        }
        String otherwise = order.sources().saved() == RestoreOrder.Saved.TRUSTED || seen.isEmpty()
                ? "Otherwise bring it back, or give its address and credentials with --set"
                : "If that address is yours: "
                        + order.request().command().offer(List.of(new OwnCommand.Option("--trust-saved", "yes")));
        return Optional.of(new Objection(
                Objection.Kind.REPOSITORY_NOT_ASKED,
                new RefusedForSafety(
                        "a required repository may have newer commits, and was not asked: "
                                + String.join(", ", notAsked),
                        "if it is lost for good, add --repository " + String.join(" --repository ", answered) + ". "
                                + otherwise)));
    }

    private Optional<SavedRepository> next() {
        return Optional.ofNullable(newest).stream()
                .flatMap(known -> SavedRepository.missingIn(site.effective(), known.settings(), cluster).stream())
                .filter(saved -> !seen.contains(saved.name()))
                .findFirst();
    }

    private void offer(SavedRepository saved) {
        seen.add(saved.name());
        caller.warn("the newest backup names another repository, which may have newer data: " + saved.described());
        Optional<String> why = Optional.of("its saved address is not confirmed");
        if ((named.isEmpty() || named.contains(saved.name())) && isTrusted(saved)) {
            why = add(saved);
            why.ifPresent(text -> caller.warn("repository \"" + saved.name() + "\" cannot be asked: " + text));
        } else if (named.isEmpty()) {
            caller.warn("it is asked only with --trust-saved yes");
        }
        why.filter(any -> saved.isRequired())
                .ifPresent(text -> notAsked.add("\"" + saved.name() + "\" (" + text + ")"));
    }

    private boolean isTrusted(SavedRepository saved) {
        return switch (order.sources().saved()) {
            case TRUSTED -> true;
            case NOT_TRUSTED -> false;
            case UNDECIDED -> order.makesAPrimary() && caller.trusts(saved);
        };
    }

    /** Adds a repository to the site, or returns why it cannot be used. */
    private Optional<String> add(SavedRepository saved) {
        Map<String, String> environment = site.engine().environment();
        List<String> set = Stream.concat(
                        site.effective().lines().stream()
                                .filter(line -> line.origin().isOption())
                                .map(line -> line.key() + "=" + line.value()),
                        saved.usableHere(environment).stream())
                .toList();
        try {
            Site wider = site.with(
                    ConfigurationReader.readAgain(site.effective().file(), set, environment, site.workingDirectory()),
                    Occasion.COMMAND,
                    site.events());
            Optional<String> why = ask(wider, saved.name(), RootExpectation.exactly(requireNonNull(root)));
            Site dropped = why.isPresent() ? wider : site;
            site = why.isPresent() ? site : wider;
            if (dropped != configured) {
                dropped.close();
            }
            return why;
        } catch (UsageError incomplete) {
            return Optional.of(HintedMessage.inOneLine(String.valueOf(incomplete.getMessage())));
        }
    }

    /** Reads the newest settings of a repository. Returns why it does not answer; empty if it does. */
    private Optional<String> ask(Site at, String name, @Nullable RootExpectation expected) {
        try (RestoreSources sources = new RestoreSources(
                        at, at.configuration().cluster(cluster), List.of(name), expected, List.of());
                Repository repository =
                        await(sources.opening(sources.repositories().get(0)))) {
            root = root == null ? repository.derivations().rootHex() : root;
            newest = NewestSettings.newer(newest, repository);
            answered.add(name);
            return Optional.empty();
        } catch (StoreException | TidemarkException failure) {
            return Optional.of(SystemWords.of(failure));
        }
    }
}
