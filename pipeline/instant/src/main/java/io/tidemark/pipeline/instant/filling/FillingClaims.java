package io.tidemark.pipeline.instant.filling;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.base.control.Await.sequential;
import static io.tidemark.pipeline.base.control.Together.together;

import io.tidemark.crypto.CryptoException;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.control.Await;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.maintenance.change.MarkWriter;
import io.tidemark.pipeline.maintenance.expire.Claims;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.ClaimName;
import io.tidemark.pipeline.repository.filling.FillingDirectory;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.sinks.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Puts and ends claims in the repositories of one cluster. The methods block.
 *
 * @param opening opens a repository; the subscriber closes it
 */
public record FillingClaims(
        Site site, List<RepositorySettings> repositories, Function<RepositorySettings, Mono<Repository>> opening) {
    /** A repository that hangs holds up neither a restore nor the end of a filling for longer. */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /** @param names empty for all repositories */
    public static FillingClaims of(Site site, ClusterSettings cluster, List<String> names) {
        return new FillingClaims(
                site, site.configuration().repositories(names), repository -> site.open(cluster, repository));
    }

    /** Returns the repositories, with this one first. */
    List<RepositorySettings> beginningWith(String first) {
        return repositories.stream()
                .sorted(Comparator.comparing(repository -> !repository.name().equals(first)))
                .toList();
    }

    /** Claims the backup in one repository. Returns why none has taken the claim; empty after a success. */
    public Optional<String> claimInOne(ClaimName claim, Path directory, String preferred) {
        List<String> failures = new ArrayList<>();
        for (RepositorySettings repository : beginningWith(preferred)) {
            Optional<String> failure = attempt(repository, open -> claim(open, claim, directory));
            if (failure.isEmpty()) {
                return failure;
            }
            failures.add(failure.get());
        }
        return Optional.of(String.join("; ", failures));
    }

    /** Claims it in each repository that has it and takes the claim. */
    void claimInAll(ClaimName claim, Path directory) {
        var unused = inAll(open -> claim(open, claim, directory));
    }

    private void claim(Repository repository, ClaimName claim, Path directory) {
        if (!claims().claim(repository, claim, host(), directory)) {
            throw new IntegrityFailed("it does not have backup " + claim.label());
        }
    }

    private static String host() {
        try {
            return WholeFile.SMALL.utf8(Path.of("/proc/sys/kernel/hostname")).strip();
        } catch (IOException unknown) {
            return "unknown";
        }
    }

    /** Returns a sentence if the claim may be left somewhere. */
    public Optional<String> release(ClaimName claim) {
        List<String> failures = inAll(open -> claims().release(open, claim));
        return failures.isEmpty()
                ? Optional.empty()
                : Optional.of("the claim on backup " + claim.label() + " may be left, and would keep it from expiry ("
                        + String.join("; ", failures) + "): end it with "
                        + ShownCommand.of("filling", "--release", claim.id()));
    }

    /** Returns the claims of all fillings. Fails if a repository cannot be asked. */
    public List<Claims.Listed> list() {
        List<Claims.Listed> all = new ArrayList<>();
        for (RepositorySettings settings : repositories) {
            try (Repository repository = await(opening.apply(settings))) {
                Claims.in(repository).forEach(claim -> all.add(Claims.read(repository, claim)));
            }
        }
        return all;
    }

    /** Ends the claims of a filling that no longer exists. Returns them. */
    public List<Claims.Listed> release(String id) {
        List<Claims.Listed> found =
                list().stream().filter(claim -> claim.id().equals(id)).toList();
        if (found.isEmpty()) {
            throw new UsageError(
                    "no repository has a claim with the id '" + id + "'", "`tidemark filling --claims` lists them");
        }
        found.forEach(FillingClaims::requireGone);
        for (RepositorySettings settings : repositories) {
            try (Repository repository = await(opening.apply(settings))) {
                Claims.in(repository).stream()
                        .filter(claim -> claim.id().equals(id))
                        .forEach(claim -> claims().release(repository, claim));
            }
        }
        return found;
    }

    /** Ends the claims that were made for a directory of this host, whose own record is lost. Returns a sentence if one may be left. */
    Optional<String> releaseAllOf(Path directory) {
        List<String> failures = inAll(open -> {
            for (ClaimName claim : Claims.in(open)) {
                Claims.Listed listed = Claims.read(open, claim);
                if (host().equals(listed.host()) && directory.toString().equals(listed.directory())) {
                    claims().release(open, claim);
                }
            }
        });
        return failures.isEmpty() ? Optional.empty() : Optional.of(leftBecause(String.join("; ", failures)));
    }

    static String leftBecause(@Nullable String why) {
        return "the claim on the backup is left (" + why + "): `tidemark filling --claims` lists it";
    }

    private static void requireGone(Claims.Listed claim) {
        if (claim.directory() == null || !host().equals(claim.host())) {
            return;
        }
        FillingDirectory filling = new FillingDirectory(Path.of(claim.directory()));
        try {
            if (!filling.hasRecord()
                    || filling.isFilled()
                    || filling.isStray()
                    || !filling.record().claim().id().equals(claim.id())) {
                return;
            }
        } catch (IOException | IntegrityFailed unusable) {
            return;
        }
        throw new RefusedForSafety(
                "the filling of '" + claim.directory() + "' still needs backup " + claim.backup(),
                "let it end, or remove a copy with " + ShownCommand.of("filling", "--discard", claim.directory()));
    }

    private Claims claims() {
        return new Claims(MarkWriter.of(site));
    }

    private List<String> inAll(Consumer<Repository> step) {
        return awaitList(together(repositories.stream()
                .map(repository -> sequential(() -> attempt(repository, step).orElse(null)))
                .toList()));
    }

    /** Returns why the step has failed. */
    private Optional<String> attempt(RepositorySettings settings, Consumer<Repository> step) {
        String name = "repository \"" + settings.name() + "\"";
        return Await.within(
                PATIENCE,
                () -> {
                    try (Repository repository = await(opening.apply(settings))) {
                        step.accept(repository);
                        return Optional.<String>empty();
                    } catch (StoreException | TidemarkException | CryptoException failure) {
                        return Optional.of(name + ": " + failure.getMessage());
                    }
                },
                () -> Optional.of(name + " has not answered within " + PATIENCE.toSeconds() + " s"));
    }
}
