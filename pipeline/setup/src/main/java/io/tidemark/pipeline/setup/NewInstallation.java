package io.tidemark.pipeline.setup;

import static io.tidemark.pipeline.base.control.Await.await;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.tidemark.pipeline.base.config.BackupDefaults;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.ProxySettings;
import io.tidemark.pipeline.base.config.Settings;
import io.tidemark.pipeline.base.config.declaration.Names;
import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.base.config.reading.ConfigurationDraft;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.keys.tde.KeyServerOfPgTde;
import io.tidemark.pipeline.maintenance.keyset.RecoveryKeyPair;
import io.tidemark.pipeline.repository.stage.NewFile;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.setup.keys.KeyFiles;
import io.tidemark.pipeline.setup.keys.RecoveryKeySource;
import io.tidemark.pipeline.setup.keys.RepositoryKeyPlace;
import io.tidemark.pipeline.setup.keys.WritablePlace;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The keys and the configuration that {@code setup} makes. Files that exist stay as they are, and the configuration is written last.
 * So a run that was interrupted is completed by the next one. The methods block.
 */
public final class NewInstallation {
    public static final String SCHEDULE = "30 2 * * *";
    public static final String WINDOW = "14d";

    private static final String HEADING =
            "# Written by tidemark setup. `tidemark config reference` explains every setting.\n";

    /** The settings of a key server that stands in for a provider of pg_tde, or follows it. The provider {@code box} is the key file. */
    private static final Pattern KEY_SERVER = Pattern.compile("keys\\.provider\\.(?!box\\.)[^.]+\\.(kmip|vault)\\..+");

    private static final String RECIPIENT = "keys.recipients.0.";

    private final Path file;
    private final String cluster;
    private final ConfigurationDraft draft = new ConfigurationDraft();
    private final KeyFiles keys;
    private final Path dataDirectory;

    /** The user's settings for the repository key at pg_tde's server. They are not valid by themselves. */
    private final Map<String, String> ofKeyServer = new LinkedHashMap<>();

    private RepositoryKeyPlace repositoryKey;

    /**
     * @param file where the configuration goes; the keys go beside it
     * @param given values of {@code --set}, which win over those that are proposed here
     */
    public NewInstallation(
            Path file,
            String cluster,
            LocalServer server,
            RepositoryAddress repository,
            List<String> given,
            Map<String, String> environment) {
        this.file = file;
        this.cluster = cluster;
        this.keys = new KeyFiles(file);
        this.dataDirectory = server.dataDirectory();
        this.repositoryKey = new RepositoryKeyPlace.InFile(KeyFiles.PROVIDER, keys.repositoryKey());
        given.forEach(this::setGiven);
        proposed(cluster, server, given).forEach(this::set);
        repository.settings().forEach((name, value) -> set("repository." + repository.name() + "." + name, value));
        if (repository.name().equals("s3")
                && !draft.has("repository.s3.s3.access-key")
                && !draft.has("repository.s3.s3.profile")) {
            keys.takeBucketCredentials("s3", environment).forEach(this::set);
        }
        if (!draft.has(ProxySettings.URL.key()) && usesHttp(repository)) {
            ProxyVariables.in(environment).ifPresent(this::takeProxy);
        }
        if (repository.name().equals("sftp")) {
            takeSshFiles(environment);
        }
        // A new repository has no hosts with an older Tidemark.
        set("backup.format", "2");
    }

    /**
     * Chooses the place of the repository key. Call it once.
     *
     * @param servers those that have pg_tde's keys
     * @param keyFile null unless the user has asked for one
     */
    public void placeRepositoryKey(List<KeyServerOfPgTde> servers, @Nullable Path keyFile) {
        if (keyFile == null && !servers.isEmpty()) {
            repositoryKey = new RepositoryKeyPlace.AtServer(
                    servers.get(0),
                    requireNonNullElse(
                            ofKeyServer.remove(RECIPIENT + "key"),
                            RepositoryKeyPlace.nameAtAServer(cluster, dataDirectory, name -> false)));
            ofKeyServer.forEach(this::set);
        } else if (!ofKeyServer.isEmpty()) {
            throw new UsageError(
                    "--set " + ofKeyServer.keySet().iterator().next()
                            + " is for a repository key at pg_tde's key server, and this one is in a file",
                    "leave it out");
        } else if (keyFile != null) {
            repositoryKey = new RepositoryKeyPlace.InFile(KeyFiles.PROVIDER, keyFile);
        }
    }

    /** Returns the settings that a new cluster gets, unless {@code --set} has given others. */
    static Map<String, String> proposed(String cluster, LocalServer server, List<String> given) {
        if (!Names.isName(cluster)) {
            throw new UsageError(
                    "--cluster is not the name of a cluster",
                    "use lower-case letters, digits and hyphens, and begin with a letter");
        }
        String own = "cluster." + cluster + ".";
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put(own + "data-directory", server.dataDirectory().toString());
        settings.put(own + "connection", server.connection());
        settings.put(own + "time-zone", HostZone.name(ZoneId.systemDefault()));
        settings.put(own + "backup.schedule", SCHEDULE);
        if (given.stream().noneMatch(assignment -> assignment.startsWith(own + "retention."))) {
            settings.put(own + "retention.window", WINDOW);
        }
        server.logDirectory()
                .filter(logs -> ClusterSettings.EXCLUDE.type().parse(logs).isPresent())
                .ifPresent(logs -> settings.put(own + "backup.exclude.0", logs));
        return settings;
    }

    private void setGiven(String assignment) {
        int equals = assignment.indexOf('=');
        String key = assignment.substring(0, Math.max(0, equals));
        if (Settings.of(Setting.split(key)).isPresent()
                && (key.equals(RECIPIENT + "key")
                        || key.startsWith(KeyServerOfPgTde.GROUP + ".")
                                && KEY_SERVER.matcher(key).matches())) {
            ofKeyServer.put(key, assignment.substring(equals + 1));
            return;
        }
        if (Settings.of(Setting.split(key)).isEmpty()
                || key.startsWith("keys.provider.") && !KEY_SERVER.matcher(key).matches()
                || key.startsWith("keys.recipients.")) {
            throw new UsageError(
                    "setup cannot write --set " + key,
                    "`tidemark config reference` lists the settings. For keys in another KMS than pg_tde's, write the configuration yourself: docs/operate/kms.md");
        }
        set(key, assignment.substring(equals + 1));
    }

    private void set(String key, String value) {
        set(draft, key, value);
    }

    private static void set(ConfigurationDraft draft, String key, String value) {
        draft.set(key, value, "").ifPresent(expected -> {
            throw new UsageError(key + ": expected " + expected);
        });
    }

    private boolean usesHttp(RepositoryAddress repository) {
        return List.of("s3", "azure", "gcs").stream()
                        .anyMatch(kind -> draft.hasGroup("repository." + repository.name() + "." + kind))
                || draft.hasGroup("notify")
                || draft.hasGroup("proxy");
    }

    private void takeProxy(ProxyVariables proxy) {
        proxy.settings().forEach(this::set);
        String password = proxy.password();
        if (password != null && !draft.has(ProxySettings.PASSWORD.key())) {
            set(ProxySettings.PASSWORD.key(), keys.take("proxy.password", password));
        }
    }

    /** Proposes the files that {@code ssh} would use for this user, unless {@code --set} has named others. */
    private void takeSshFiles(Map<String, String> environment) {
        String own = "repository.sftp.sftp.";
        Path ssh = Path.of(environment.getOrDefault("HOME", System.getProperty("user.home")), ".ssh")
                .toAbsolutePath();
        if (!draft.has(own + "key")) {
            Path key = Stream.of("id_ed25519", "id_ecdsa", "id_rsa")
                    .map(ssh::resolve)
                    .filter(Files::exists)
                    .findFirst()
                    .orElseThrow(() -> new UsageError(
                            "setup needs a key to log in at the SFTP server, and " + ssh + " has none",
                            "make one with `ssh-keygen -t ed25519`, and install it with `ssh-copy-id`; or name one with --set "
                                    + own + "key=file:/PATH"));
            set(own + "key", "file:" + key);
        }
        if (!draft.has(own + "fingerprint")) {
            set(own + "known-hosts", ssh.resolve("known_hosts").toString());
        }
    }

    /** Lets incremental backups use the server's WAL summaries, unless {@code --set} has said otherwise. */
    public void useSummaries() {
        set(BackupDefaults.CHANGES.key(), "summaries");
    }

    /** Changes a setting of the cluster, unless {@code --set} has given it. */
    public void setOfCluster(String name, String value) {
        set("cluster." + cluster + "." + name, value);
    }

    public RepositoryKeyPlace repositoryKey() {
        return repositoryKey;
    }

    public Path publicRecoveryKey() {
        return keys.publicRecoveryKey();
    }

    /** Returns the files that get the credentials of the bucket and the proxy. */
    public Set<Path> credentialFiles() {
        return keys.credentialFiles();
    }

    public EffectiveConfiguration.Text text() {
        ConfigurationDraft whole = draft.copy();
        Map<String, String> ofKeys = new LinkedHashMap<>(repositoryKey.settings(Map.of()));
        repositoryKey.recipient().forEach((field, value) -> ofKeys.put(RECIPIENT + field, value));
        ofKeys.put("keys.recipients.1.recovery", publicRecoveryKey().toString());
        ofKeys.forEach((key, value) -> set(whole, key, value));
        return new EffectiveConfiguration.Text(file.toString(), HEADING + whole.yaml());
    }

    /** @param site of this configuration. The key server is asked first, so that its refusal leaves no file behind */
    public void makeKeys(RecoveryKeySource recovery, Site site) {
        if (recovery instanceof RecoveryKeySource.Undecided) {
            throw RecoveryKeySource.Undecided.refusal();
        }
        repositoryKey.create(site::keys, site.random());
        try {
            keys.writeCredentials();
            if (recovery instanceof RecoveryKeySource.MadeElsewhere given) {
                KeyFiles.createIfMissing(
                        publicRecoveryKey(), given.key().toPem().getBytes(StandardCharsets.US_ASCII));
            } else if (recovery instanceof RecoveryKeySource.MadeHere here) {
                Path privateRecoveryKey = here.privateKey();
                WritablePlace.makeDirectory(requireNonNull(privateRecoveryKey.getParent()));
                await(new RecoveryKeyPair(site.random(), site.files())
                        .make(privateRecoveryKey, null, publicRecoveryKey()));
            }
        } catch (IOException e) {
            throw new StoreFailed("cannot write the keys beside " + file + ": " + SystemWords.of(e), e);
        }
    }

    /** Writes the configuration, with the root that {@code init} has made. */
    public void write(String root) {
        setOfCluster("root", root);
        NewFile.write(file, text().content());
    }
}
