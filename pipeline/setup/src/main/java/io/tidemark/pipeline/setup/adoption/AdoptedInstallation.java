package io.tidemark.pipeline.setup.adoption;

import static io.tidemark.pipeline.restore.saved.OfferedSettings.hasAnyOf;
import static io.tidemark.pipeline.restore.saved.OfferedSettings.isIn;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.keyset.RecoveryPublicKey;
import io.tidemark.pipeline.base.config.Configuration;
import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.SecretReference;
import io.tidemark.pipeline.base.config.Settings;
import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.base.config.reading.ConfigurationDraft;
import io.tidemark.pipeline.base.config.reading.ConfigurationEdit;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.keys.ConfiguredKeys;
import io.tidemark.pipeline.keys.RecipientKey;
import io.tidemark.pipeline.keys.tde.KeyServerOfPgTde;
import io.tidemark.pipeline.repository.stage.NewFile;
import io.tidemark.pipeline.restore.saved.OfferedSettings;
import io.tidemark.pipeline.setup.ChangedConfiguration;
import io.tidemark.pipeline.setup.HostZone;
import io.tidemark.pipeline.setup.NewInstallation;
import io.tidemark.pipeline.setup.keys.KeyFiles;
import io.tidemark.pipeline.setup.keys.RepositoryKeyPlace;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The configuration and the keys with which a new host takes over a repository. Nothing is written before {@link #makeKeys}, and never
 * to a place that the saved settings name. The configuration is written last, so the next run completes one that was interrupted. The
 * methods block.
 */
public final class AdoptedInstallation {
    private static final String HEADING =
            "# Written by tidemark setup --adopt. `tidemark config reference` explains every setting.\n";
    private static final String RECIPIENTS = "keys.recipients";

    private final AdoptionSources from;
    private final String own;
    private final KeyFiles files;
    private final Map<String, String> present = new LinkedHashMap<>();
    private final Map<String, String> settings = new LinkedHashMap<>();
    private final Map<String, String> harmless = new LinkedHashMap<>();
    private final Map<String, String> sensitive = new LinkedHashMap<>();
    private final Map<Path, RecoveryPublicKey> publicKeys = new LinkedHashMap<>();
    private final List<String> unusable;
    private final Set<String> leftOut;
    private @Nullable RepositoryKeyPlace ownKey;

    /** Whether the saved programs, SQL, addresses and files are taken. */
    public enum Trust {
        YES,
        NO
    }

    /** @param leftOut settings, or groups of them, that are not taken from the backup */
    public AdoptedInstallation(AdoptionSources from, Trust trust, Set<String> leftOut) {
        this.from = from;
        this.own = "cluster." + from.cluster() + ".";
        this.files = new KeyFiles(from.file());
        this.leftOut = Set.copyOf(leftOut);
        present.putAll(from.present().given());
        settings.putAll(present);
        settings.putAll(from.typed());
        // The recovery key goes back to its safe.
        settings.keySet().removeIf(key -> key.startsWith("keys.recovery-"));
        String directory = from.server().dataDirectory().toString();
        if (!directory.equals(settings.put(own + "data-directory", directory))
                || !settings.containsKey(own + "connection")) {
            settings.put(
                    own + "connection",
                    from.typed().getOrDefault(own + "connection", from.server().connection()));
        }
        OfferedSettings offered = new OfferedSettings(from.saved(), from.cluster(), settings);
        unusable = offered.unusable();
        if (!from.keepsFile()) {
            takeCredentials();
        }
        harmless.putAll(offered.harmless());
        sensitive.putAll(trust == Trust.YES ? offered.sensitive() : Map.of());
        for (Map<String, String> saved : List.of(harmless, sensitive)) {
            saved.keySet().removeIf(key -> !fitsHere(key) || leftOut.stream().anyMatch(part -> isIn(key, part)));
        }
        if (hasAnyOf(settings.keySet(), RECIPIENTS)) {
            completeGivenRecipients();
        } else {
            chooseRecipients(trust == Trust.YES ? from.otherRecoveryKeys() : List.of());
        }
        takeSaved();
    }

    /** A file that is kept has its own repositories and keys. If it has other clusters too, all that they share stays as it is. */
    private boolean fitsHere(String key) {
        if (key.equals(own + "receive.connection")) {
            // Without the setting, the receiver uses the new server's connection.
            return !requireNonNull(from.saved().values().get(key))
                    .equals(from.saved().values().get(own + "connection"));
        }
        boolean hasOthers = from.present().configuration().clusters().keySet().stream()
                .anyMatch(name -> !name.equals(from.cluster()));
        return key.startsWith(own)
                || !from.keepsFile()
                || !hasOthers && !OfferedSettings.isServer(OfferedSettings.partOf(key));
    }

    private void takeCredentials() {
        for (String key : List.copyOf(settings.keySet())) {
            String group = OfferedSettings.partOf(key) + ".s3.";
            if (key.equals(group + "bucket")
                    && !settings.containsKey(group + "access-key")
                    && !settings.containsKey(group + "profile")) {
                settings.putAll(files.takeBucketCredentials(Setting.split(key).get(1), from.environment()));
            }
        }
    }

    private boolean has(String group) {
        return hasAnyOf(settings.keySet(), group)
                || hasAnyOf(harmless.keySet(), group)
                || hasAnyOf(sensitive.keySet(), group);
    }

    /** The user's own recipients may name files that were lost with the old host. */
    private void completeGivenRecipients() {
        for (int i = 0; hasAnyOf(settings.keySet(), RECIPIENTS + "." + i); i++) {
            String recipient = RECIPIENTS + "." + i + ".";
            String provider = settings.get(recipient + "provider");
            String recovery = settings.get(recipient + "recovery");
            String file = settings.get("keys.provider." + provider + ".file");
            if (ownKey == null && file != null && !settings.containsKey(recipient + "key")) {
                ownKey = new RepositoryKeyPlace.InFile(requireNonNull(provider), Path.of(file));
            } else if (recovery != null && from.recoveryKey() != null && publicKeys.isEmpty()) {
                publicKeys.put(Path.of(recovery), from.recoveryKey());
            }
        }
    }

    private void chooseRecipients(List<RecoveryPublicKey> otherRecoveryKeys) {
        Map<String, String> saved = new HashMap<>(from.saved().values());
        saved.entrySet().removeIf(one -> !OfferedSettings.isValid(one.getKey(), one.getValue()));
        List<Map<String, String>> savedOnes = new ArrayList<>();
        for (int i = 0; hasAnyOf(saved.keySet(), RECIPIENTS + "." + i); i++) {
            String prefix = RECIPIENTS + "." + i + ".";
            Map<String, String> recipient = new LinkedHashMap<>();
            for (String field : List.of("provider", "key")) {
                Optional.ofNullable(saved.get(prefix + field)).ifPresent(value -> recipient.put(field, value));
            }
            if (recipient.containsKey("provider")) {
                savedOnes.add(recipient);
            }
        }
        List<Map<String, String>> recipients = new ArrayList<>();
        // The restored server may have another key server than the lost one, or none.
        if (!hasAnyOf(settings.keySet(), KeyServerOfPgTde.GROUP)) {
            if (from.recipients().atServers().stream()
                    .anyMatch(key -> KeyServerOfPgTde.PROVIDER.equals(key.provider()))) {
                recipients.add(newKey(KeyFiles.PROVIDER));
            }
            if (!(ownKey instanceof RepositoryKeyPlace.AtServer)) {
                sensitive.keySet().removeIf(key -> isIn(key, KeyServerOfPgTde.GROUP));
            }
        }
        savedOnes.forEach(one -> inFile(one, saved).ifPresent(recipients::add));
        from.recipients().atServers().stream()
                .filter(key -> ownKey == null || !ownKey.provider().equals(key.provider()))
                .forEach(key -> atServer(key, savedOnes).ifPresent(recipients::add));
        // The provider of a removed recipient must not be needed on this host.
        savedOnes.stream()
                .map(one -> one.get("provider"))
                .filter(provider -> recipients.stream().noneMatch(kept -> provider.equals(kept.get("provider"))))
                .filter(provider -> !standsInForPgTde(provider))
                .forEach(provider -> sensitive.keySet().removeIf(key -> isIn(key, "keys.provider." + provider)));
        if (recipients.isEmpty()) {
            recipients.add(newKey(KeyFiles.PROVIDER));
        }
        Optional.ofNullable(from.recoveryKey()).ifPresent(key -> publicKeys.put(files.publicRecoveryKey(), key));
        otherRecoveryKeys.forEach(
                key -> publicKeys.put(from.file().resolveSibling("recovery-" + key.id() + ".pub"), key));
        publicKeys.keySet().forEach(file -> recipients.add(Map.of("recovery", file.toString())));
        for (int i = 0; i < recipients.size(); i++) {
            String prefix = RECIPIENTS + "." + i + ".";
            recipients.get(i).forEach((field, value) -> settings.put(prefix + field, value));
        }
    }

    private boolean standsInForPgTde(String provider) {
        return harmless.entrySet().stream()
                .anyMatch(one -> isIn(one.getKey(), own + "tde.providers")
                        && one.getValue().equals(provider));
    }

    /** Returns what becomes of a saved recipient whose key was in a file: it stays, a new key takes its place, or it was removed since. */
    private Optional<Map<String, String>> inFile(Map<String, String> recipient, Map<String, String> saved) {
        String provider = requireNonNull(recipient.get("provider"));
        String group = "keys.provider." + provider;
        boolean isGiven = hasAnyOf(settings.keySet(), group);
        String file = (isGiven ? settings : saved).get(group + ".file");
        if (file == null) {
            return Optional.empty();
        }
        boolean isCurrent = KnownRecipients.checkValue(Path.of(file), recipient.get("key"), from.files())
                .filter(from.recipients()::has)
                .isPresent();
        boolean isNamed =
                from.recipients().files().stream().anyMatch(key -> key.name().equals(provider));
        // A key at the place for a new one is that of an interrupted run, or the user has brought it back.
        boolean isLost = !isCurrent || files.repositoryKey().equals(Path.of(file));
        if (ownKey == null && !isGiven && isLost && (isNamed || isCurrent)) {
            return Optional.of(
                    isCurrent ? take(new RepositoryKeyPlace.InFile(provider, Path.of(file))) : newKey(provider));
        }
        return Optional.of(recipient).filter(any -> has(group) && (isCurrent || isGiven && isNamed));
    }

    /** Returns the settings for a recipient of the keyset, if its server is known. The provider may have been renamed. */
    private Optional<Map<String, String>> atServer(RecipientKey key, List<Map<String, String>> saved) {
        return Stream.concat(
                        Stream.of(key.provider()),
                        saved.stream()
                                .filter(one -> key.name().equals(one.get("key")))
                                .map(one -> one.get("provider")))
                .filter(provider -> has("keys.provider." + provider + "." + key.kind()))
                .findFirst()
                .map(provider -> {
                    Map<String, String> recipient = new LinkedHashMap<>(Map.of("provider", provider));
                    recipient.put("key", key.name());
                    if (key.check() == null) {
                        recipient.put("how", "encrypt");
                    }
                    return recipient;
                });
    }

    /** @param ofFile the name of the provider, if the key is to be in a file */
    private Map<String, String> newKey(String ofFile) {
        return take(from.placeForAKey(ofFile, leftOut));
    }

    private Map<String, String> take(RepositoryKeyPlace place) {
        ownKey = place;
        Map<String, String> withSaved = place.settings(sensitive);
        sensitive.keySet().removeIf(key -> isIn(key, "keys.provider." + place.provider()));
        // What only the saved settings say, such as a further host, needs the user's confirmation.
        withSaved.forEach((withSaved.equals(place.settings(Map.of())) ? settings : sensitive)::putIfAbsent);
        return place.recipient();
    }

    private void takeSaved() {
        harmless.entrySet()
                .removeIf(one -> isIn(one.getKey(), own + "rehearse.repositories")
                                && !has("repository." + one.getValue())
                        || isIn(one.getKey(), own + "tde.providers") && !has("keys.provider." + one.getValue()));
        Map<String, Integer> items = new HashMap<>();
        for (Map<String, String> saved : List.of(harmless, sensitive)) {
            // The items of a list get new numbers, because some may be missing.
            saved.forEach((key, value) -> {
                String list = key.replaceFirst("\\.[0-9]+$", "");
                boolean isItem = !list.equals(key) && Settings.isListOfValues(list);
                settings.putIfAbsent(isItem ? list + "." + (items.merge(list, 1, Integer::sum) - 1) : key, value);
            });
        }
        // Only the node of this name may write to such a bucket, and this host has replaced it.
        harmless.entrySet().stream()
                .filter(one -> one.getKey().endsWith(".s3.single-writer"))
                .forEach(one -> settings.putIfAbsent(own + "node", one.getValue()));
        if (from.saved().values().isEmpty()
                && !(from.keepsFile() && hasAnyOf(present.keySet(), "cluster." + from.cluster()))) {
            settings.putIfAbsent(own + "time-zone", HostZone.name(ZoneId.systemDefault()));
            settings.putIfAbsent(own + "backup.schedule", NewInstallation.SCHEDULE);
            if (!from.keepsFile()) {
                settings.putIfAbsent("backup.format", Integer.toString(from.backupFormat()));
            }
        }
        Set<String> clusters = from.present().configuration().clusters().keySet();
        if (clusters.size() == 1 && !clusters.contains(from.cluster())) {
            settings.putIfAbsent(
                    Configuration.DEFAULT_CLUSTER.key(), clusters.iterator().next());
        }
    }

    /** Returns the saved numbers, times and choices that are taken. */
    public Map<String, String> harmless() {
        return Collections.unmodifiableMap(harmless);
    }

    /** Returns the saved programs, SQL, addresses and files that are taken. */
    public Map<String, String> sensitive() {
        return Collections.unmodifiableMap(sensitive);
    }

    /** Returns the keys of saved settings that this version cannot use. */
    public List<String> unusable() {
        return unusable;
    }

    /** Returns the key that this host makes if it is missing; empty if all repository keys are elsewhere. */
    public Optional<RepositoryKeyPlace> repositoryKey() {
        return Optional.ofNullable(ownKey);
    }

    public Set<Path> credentialFiles() {
        return files.credentialFiles();
    }

    /** Returns the saved settings that name a file or a variable which this host lacks, each with that name. */
    public Map<String, String> missing() {
        Map<String, String> missing = new LinkedHashMap<>();
        sensitive.forEach((key, value) -> {
            Object named = OfferedSettings.parsed(key, value);
            if (named instanceof SecretReference.OfEnvironment variable) {
                if (!from.environment().containsKey(variable.name())) {
                    missing.put(key, "the variable " + variable.name());
                }
            } else {
                Path file = named instanceof SecretReference.OfFile secret
                        ? secret.path()
                        : named instanceof Path path ? path : null;
                // Tidemark makes its memory itself, and the path of an SFTP repository is on another host.
                if (file != null && !key.equals("keys.memory") && !key.endsWith(".sftp.path") && !Files.exists(file)) {
                    missing.put(key, file.toString());
                }
            }
        });
        return missing;
    }

    public EffectiveConfiguration.Text text() {
        if (from.keepsFile()) {
            Map<String, String> changes = new LinkedHashMap<>(settings);
            changes.entrySet().removeAll(present.entrySet());
            return ConfigurationEdit.with(from.present().file(), changes);
        }
        ConfigurationDraft draft = new ConfigurationDraft();
        settings.forEach((key, value) -> draft.setLines(key, value).ifPresent(expected -> {
            throw new UsageError(key + ": expected " + expected);
        }));
        return new EffectiveConfiguration.Text(from.file().toString(), HEADING + draft.yaml());
    }

    /**
     * Writes the credentials, and makes the keys that are missing.
     *
     * @param keys of this configuration
     */
    public void makeKeys(Supplier<ConfiguredKeys> keys, SecureRandom random) {
        repositoryKey().ifPresent(place -> place.create(keys, random));
        try {
            files.writeCredentials();
            for (Map.Entry<Path, RecoveryPublicKey> key : publicKeys.entrySet()) {
                KeyFiles.createIfMissing(key.getKey(), key.getValue().toPem().getBytes(StandardCharsets.US_ASCII));
            }
        } catch (IOException e) {
            throw new StoreFailed("cannot write the keys beside " + from.file() + ": " + SystemWords.of(e), e);
        }
    }

    public void write() {
        if (!Files.exists(from.file())) {
            NewFile.write(from.file(), text().content());
        } else if (!text().content().equals(from.present().file().content())) {
            ChangedConfiguration.replace(from.present().file(), text());
        }
    }
}
