package io.tidemark.pipeline.restore.saved;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.postgres.PreloadedLibraries;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.heads.SavedSettings;
import io.tidemark.pipeline.repository.catalog.holdings.Inventory;
import io.tidemark.pipeline.repository.catalog.holdings.RootInfo;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What the backups in a repository tell about the host that took them.
 *
 * @param backup the newest backup whose settings name recipients; otherwise the newest one with settings, or else the newest one
 * @param settings {@link SavedSettings#NONE} if no backup has any
 * @param format of that backup
 * @param passedOver a sentence for each newer backup that cannot be read, and for newer settings that are not used
 */
public record NewestSettings(Header backup, SavedSettings settings, int format, List<String> passedOver) {
    public NewestSettings {
        passedOver = List.copyOf(passedOver);
    }

    /** Reads the manifests themselves, and no index. Fails if the repository has no backup that can be read. */
    public static NewestSettings in(Repository repository) {
        List<RootInfo.Backup> backups = Inventory.all(repository).stream()
                .flatMap(system -> system.backups().stream())
                .filter(backup -> backup.header() != null || backup.state() == RootInfo.State.UNREADABLE)
                .sorted(Comparator.comparing(RootInfo.Backup::label).reversed())
                .toList();
        List<String> passedOver = new ArrayList<>();
        List<NewestSettings> withoutRecipients = new ArrayList<>();
        for (RootInfo.Backup backup : backups) {
            Optional<NewestSettings> read =
                    Optional.ofNullable(backup.header()).flatMap(header -> read(repository, header, passedOver));
            if (read.isEmpty()) {
                passedOver.add("backup " + backup.label() + " cannot be read, and may have newer settings");
            } else if (read.get().namesRecipients()) {
                return read.get().insteadOf(firstWithSettings(withoutRecipients));
            } else {
                withoutRecipients.add(read.get());
            }
        }
        return firstWithSettings(withoutRecipients)
                .or(() -> withoutRecipients.stream().findFirst())
                .orElseThrow(() -> new RefusedForSafety(
                        repository + " has no backup that can be read", "`tidemark info` shows what it has"));
    }

    /** A configuration that is written for a recovery has no recipients. It has no schedule and no retention rules either. */
    private boolean namesRecipients() {
        return settings.values().keySet().stream().anyMatch(key -> key.startsWith("keys.recipients."));
    }

    private static Optional<NewestSettings> firstWithSettings(List<NewestSettings> all) {
        return all.stream().filter(NewestSettings::hasSettings).findFirst();
    }

    private NewestSettings insteadOf(Optional<NewestSettings> newer) {
        List<String> all = new ArrayList<>(passedOver);
        newer.ifPresent(one -> all.add("backup " + one.backup.label()
                + " is newer, but its settings are not used: they have no keys.recipients, as during a recovery"));
        return new NewestSettings(backup, settings, format, all);
    }

    private static Optional<NewestSettings> read(Repository repository, Header header, List<String> passedOver) {
        try {
            Facts facts = await(repository
                    .objects()
                    .facts(ObjectNames.manifest(header.cluster().systemIdentifier(), header.label())));
            return Optional.of(new NewestSettings(
                    header, SavedSettings.of(facts).orElse(SavedSettings.NONE), facts.format(), passedOver));
        } catch (RuntimeException why) {
            if (why instanceof IntegrityFailed || Unreadable.isAboutOneObject(why)) {
                return Optional.empty();
            }
            throw why;
        }
    }

    public boolean hasSettings() {
        return !settings.values().isEmpty();
    }

    /** Returns whether the server had loaded pg_tde. The backup of a stopped server does not tell. */
    public boolean loadedPgTde() {
        return new PreloadedLibraries(Objects.requireNonNullElse(backup.libraries(), "")).has("pg_tde");
    }

    /** Returns the settings of a repository if they are newer than the known ones; otherwise those. */
    public static @Nullable NewestSettings newer(@Nullable NewestSettings known, Repository repository) {
        try {
            NewestSettings found = in(repository);
            return known == null
                            || Comparator.comparing(NewestSettings::namesRecipients)
                                            .thenComparing(one -> one.backup.label())
                                            .compare(found, known)
                                    > 0
                    ? found
                    : known;
        } catch (RefusedForSafety hasOnlyWal) {
            return known;
        }
    }
}
