package io.tidemark.pipeline.workflow.keys;

import static io.tidemark.pipeline.base.control.Await.await;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.keyset.FileRecipient;
import io.tidemark.crypto.keyset.ProviderRecipient;
import io.tidemark.crypto.keyset.Recipient;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.KeyProviderSettings;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.keys.RecipientChoice;
import io.tidemark.pipeline.keys.RecipientKey;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.provider.KeyProvider;
import io.tidemark.pipeline.keys.provider.KeyReference;
import io.tidemark.pipeline.keys.provider.KeyState;
import io.tidemark.pipeline.keys.tde.KeyServerOfPgTde;
import io.tidemark.pipeline.maintenance.change.RunMode;
import io.tidemark.pipeline.maintenance.init.Initialise;
import io.tidemark.pipeline.maintenance.keyset.KeysetPruning;
import io.tidemark.pipeline.maintenance.keyset.KeysetStatus;
import io.tidemark.pipeline.runtime.Occasion;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.setup.ChangedConfiguration;
import io.tidemark.pipeline.setup.adoption.KnownRecipients;
import io.tidemark.pipeline.setup.keys.KeyFiles;
import io.tidemark.pipeline.setup.keys.MovedConfiguration;
import io.tidemark.pipeline.setup.keys.RepositoryKeyPlace;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Moves the repository key of all clusters of a configuration to the key server of one cluster's pg_tde, or into a file. It changes the
 * configuration, rotates and prunes. Where the keysets have the key already, as on further nodes or after new certificates, only the
 * configuration changes. One use.
 */
public final class KeyMove {
    private static final String BY_HAND =
            "where the configuration comes from, add the new provider, and name it in keys.recipients in place of the old one. Run"
                    + " `tidemark keys rotate --create-keys` and `tidemark keys prune --yes` for each cluster. Then remove the old provider, and destroy its key";

    private final Site site;
    private final EffectiveConfiguration file;
    private final RepositoryKeyPlace place;
    private final MovedConfiguration moved;
    private final boolean changesKeysets;

    /**
     * @param generation the only one that its repositories have now
     * @param leftovers what their stores keep of the others
     */
    public record Moved(String cluster, int generation, List<KeysetPruning.Leftovers> leftovers) {}

    /**
     * Plans the move, and changes nothing.
     *
     * @param keyFile null for pg_tde's key server
     */
    public KeyMove(Site site, ClusterSettings cluster, @Nullable Path keyFile) {
        this.site = site;
        this.file =
                ConfigurationReader.readAgain(site.effective().file(), List.of(), Map.of(), site.workingDirectory());
        requireKeysInTheFile();
        if (keyFile == null) {
            place = atServer(cluster);
        } else {
            place = new RepositoryKeyPlace.InFile(providerOf(keyFile), keyFile);
        }
        this.moved = new MovedConfiguration(file, place);
        this.changesKeysets = inEachCluster(moved.during(), this::mustChange).contains(true);
    }

    private void requireKeysInTheFile() {
        if (file.configuration().keys().recipients().isEmpty()
                || site.effective().lines().stream()
                        .anyMatch(line -> line.key().startsWith("keys.recipients.")
                                && (line.origin().isOption() || line.origin().isEnvironment()))) {
            throw new UsageError(
                    "keys move changes keys.recipients in " + file.file().name() + ", and they are not set there",
                    BY_HAND + ". After a disaster recovery: `tidemark setup --adopt`");
        }
    }

    private String providerOf(Path keyFile) {
        Map<String, KeyProviderSettings> providers = file.configuration().keys().providers();
        return providers.values().stream()
                .filter(one -> one instanceof KeyProviderSettings.FromFile own
                        && own.file().equals(keyFile))
                .map(KeyProviderSettings::name)
                .findFirst()
                .orElseGet(() -> IntStream.iterate(1, i -> i + 1)
                        .mapToObj(i -> KeyFiles.PROVIDER + (i == 1 ? "" : "-" + i))
                        .filter(name -> !providers.containsKey(name))
                        .findFirst()
                        .orElseThrow());
    }

    /** A recipient of the keyset stays if the server has its key. Otherwise the key gets a name that none has had. */
    private RepositoryKeyPlace atServer(ClusterSettings cluster) {
        List<KeyServerOfPgTde> servers =
                KeyServerOfPgTde.of(cluster, site.configuration().keys());
        if (servers.isEmpty()) {
            throw new UsageError(
                    "cluster " + cluster.name()
                            + " has no pg_tde on this host whose keys are at a KMIP server or in Vault",
                    "run this on the server's host, for a cluster that has. To move the key into a file, add --key-file FILE");
        }
        KeyServerOfPgTde server = servers.stream()
                .filter(one -> one.isFollowedBy(file.given()))
                .findFirst()
                .orElse(servers.get(0));
        Site trial =
                siteWith(new MovedConfiguration(file, new RepositoryKeyPlace.AtServer(server, "unknown")).during());
        try {
            KnownRecipients known =
                    new KeysOperation(trial, trial.configuration().cluster(cluster.name())).recipients();
            return new RepositoryKeyPlace.AtServer(
                    server,
                    known.atServers().stream()
                            .filter(key -> server.provider().equals(key.provider())
                                    && isUsable(trial.keys().provider(server.provider()), key))
                            .map(RecipientKey::name)
                            .findFirst()
                            .orElseGet(() -> RepositoryKeyPlace.nameAtAServer(
                                    cluster.name(), requireNonNull(cluster.dataDirectory()), known::hasOrHad)));
        } catch (KeysFailed closed) {
            throw withRecoveryKey(closed);
        } finally {
            trial.close();
        }
    }

    /** A server that does not answer must not count as one without the key. */
    private static boolean isUsable(KeyProvider provider, RecipientKey recipient) {
        try (FetchedKey key = await(provider.fetch(KeyReference.named(recipient.name())))) {
            return key.check().hex().equals(recipient.check())
                    && key.state() != KeyState.COMPROMISED
                    && key.state() != KeyState.DEACTIVATED;
        } catch (KeysFailed failure) {
            if (failure.isTransient()) {
                throw failure;
            }
            return false;
        }
    }

    private boolean mustChange(KeysOperation keys) {
        List<KeysetStatus> all = keys.status();
        for (KeysetStatus status : all) {
            if (status.failure() instanceof KeysFailed closed) {
                throw withRecoveryKey(closed);
            } else if (status.failure() instanceof RuntimeException failure) {
                throw failure;
            }
        }

        Predicate<Recipient> isOwn = recipient -> recipient instanceof ProviderRecipient atServer
                ? place instanceof RepositoryKeyPlace.AtServer wanted
                        && atServer.key().name().equals(wanted.key())
                : recipient instanceof FileRecipient && recipient.name().equals(place.provider());
        boolean hasOthers = all.stream()
                .flatMap(status -> status.generations().stream())
                .flatMap(generation -> generation.recipients().stream())
                .anyMatch(recipient -> !isOwn.test(recipient)
                        && (recipient instanceof FileRecipient
                                || recipient instanceof ProviderRecipient atServer
                                        && atServer.key().provider().equals(KeyServerOfPgTde.PROVIDER)));
        return hasOthers
                || all.stream().anyMatch(status -> status.recipients().stream().noneMatch(isOwn));
    }

    private static KeysFailed withRecoveryKey(KeysFailed closed) {
        return new KeysFailed(
                closed.reason(),
                "nothing was moved, because the keyset cannot be decrypted: " + closed.getMessage(),
                closed.hint().map(hint -> hint + ". ").orElse("")
                        + "If the present repository key is lost, add --set keys.recovery-key=/PATH/recovery.key",
                closed);
    }

    public RepositoryKeyPlace place() {
        return place;
    }

    /** Returns whether keysets are rotated or pruned. Nodes with the old configuration cannot archive after that. */
    public boolean changesKeysets() {
        return changesKeysets;
    }

    /** Returns the configuration file as it is, and as it will be. */
    public List<EffectiveConfiguration> configurations() {
        return List.of(
                file, ConfigurationReader.readAgain(moved.after(), List.of(), Map.of(), site.workingDirectory()));
    }

    /** Returns the key files that are no longer needed afterwards. A key ring that also serves pg_tde is not among them. */
    public List<Path> oldKeyFiles() {
        Set<String> kept =
                configurations().get(1).configuration().keys().providers().keySet();
        return moved.leaving().stream()
                .filter(one -> !kept.contains(one.name()))
                .flatMap(
                        one -> one instanceof KeyProviderSettings.FromFile old ? Stream.of(old.file()) : Stream.empty())
                .toList();
    }

    /** Returns the result for each cluster; none if only the configuration changes. */
    public List<Moved> run() {
        if (!ChangedConfiguration.isReplaceable(Path.of(file.file().name()))) {
            throw new UsageError(
                    "nothing was moved: user " + System.getProperty("user.name") + " may not replace "
                            + file.file().name(),
                    "let this user write the file and its directory. Or, " + BY_HAND);
        }
        Site during = siteWith(moved.during());
        try {
            place.create(during::keys, site.random());
        } finally {
            during.close();
        }
        if (!changesKeysets) {
            ChangedConfiguration.replace(file.file(), moved.after());
            return List.of();
        }
        ChangedConfiguration.replace(file.file(), moved.during());
        // The old keys decrypt the keysets, and only the remaining recipients get the new generation.
        Site after = siteWith(moved.after());
        try {
            List<RecipientChoice> recipients = after.keys().recipients();
            var unused = inEachCluster(
                    moved.during(), keys -> keys.changeRecipients(recipients, Initialise.RecoveryKey.REQUIRED));
        } finally {
            after.close();
        }
        List<Moved> result = inEachCluster(moved.after(), keys -> {
            int kept = keys.prune(RunMode.APPLY).kept();
            return new Moved(keys.cluster().name(), kept, keys.leftovers(kept));
        });
        ChangedConfiguration.replace(moved.during(), moved.after());
        return result;
    }

    private <T> List<T> inEachCluster(EffectiveConfiguration.Text text, Function<KeysOperation, T> step) {
        Site other = siteWith(text);
        try {
            return other.configuration().clusters().values().stream()
                    .map(cluster -> step.apply(new KeysOperation(other, cluster)))
                    .toList();
        } finally {
            other.close();
        }
    }

    /** The user's options stay, such as the recovery key, or credentials that may delete. */
    private Site siteWith(EffectiveConfiguration.Text text) {
        List<String> options = site.effective().lines().stream()
                .filter(line -> line.origin().isOption())
                .map(line -> line.key() + "=" + line.value())
                .toList();
        return site.with(
                ConfigurationReader.readAgain(text, options, site.engine().environment(), site.workingDirectory()),
                Occasion.COMMAND,
                site.events());
    }
}
