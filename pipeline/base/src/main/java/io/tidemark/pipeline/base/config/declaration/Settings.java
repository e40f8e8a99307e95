package io.tidemark.pipeline.base.config.declaration;

import io.tidemark.pipeline.base.config.BackupDefaults;
import io.tidemark.pipeline.base.config.RecipientSettings.OfProvider.How;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.config.SecretReference;
import io.tidemark.pipeline.base.config.TdeSettings;
import io.tidemark.pipeline.base.config.declaration.Setting.Disclosure;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The list of all settings. Each one is declared once, and reading, checking, {@code config show}, docs/reference/configuration.md and
 * the template all use this list.
 */
public final class Settings {
    public static final Setting<String> DEFAULT_CLUSTER = new Setting<>(
            "default-cluster",
            new SettingType.NameText("a cluster"),
            null,
            Disclosure.OPEN,
            "The cluster of commands without `--cluster`, if several are configured. `setup` sets it to the first one when it adds a second.",
            "prod");

    public static final Setting<Path> DATA_DIRECTORY = new Setting<>(
            "cluster.*.data-directory",
            new SettingType.AbsolutePath(),
            null,
            Disclosure.OPEN,
            "The cluster's data directory on this host. Archiving and backups need it; a restore does not.",
            "/var/lib/postgresql/17/main");

    public static final Setting<String> ROOT = new Setting<>(
            "cluster.*.root",
            new SettingType.HexDigits(32),
            null,
            Disclosure.OPEN,
            "The identifier that `init` printed as `root:`. With it, Tidemark accepts only a keyset that contains the cluster's first key."
                    + " So nobody who can write to the repository can replace the keyset with a forged one.",
            "3f0c5a1be2d84c6f9a7b1d2e3c4f5a6b");

    public static final Setting<String> NODE = new Setting<>(
            "cluster.*.node",
            new SettingType.NodeText(),
            null,
            Disclosure.OPEN,
            "The name of this data directory among the servers of its replication group. Without it, the name is made of the host's name"
                    + " and a digest of the directory's real path.",
            "db1-main");

    public static final Setting<String> CONNECTION = new Setting<>(
            "cluster.*.connection",
            new SettingType.ConnectionText(),
            null,
            Disclosure.NOT_IN_ERRORS,
            "How to reach the server: libpq's keywords or a URI. For everything that is left out, libpq's PG* variables and defaults apply,"
                    + " except that over TCP the default of sslmode is verify-full. Do not write a password here: put it into a password file"
                    + " (~/.pgpass, passfile=) or into the variable PGPASSWORD. The password of an encrypted sslkey belongs in a service file, as"
                    + " sslpassword.",
            "host=/var/run/postgresql");

    public static final Setting<TdeSettings.State> TDE_STATE = new Setting<>(
            "cluster.*.tde.state",
            new Choice<>(List.of(
                    new Choice.Word<>("auto", TdeSettings.State.AUTO),
                    new Choice.Word<>("off", TdeSettings.State.OFF))),
            "auto",
            Disclosure.OPEN,
            "Whether Tidemark looks for pg_tde in the data directory. `auto`: if the directory contains pg_tde's keys,"
                    + " Tidemark decrypts WAL and pages with them, checks and compresses them, and stores them encrypted with the"
                    + " repository's keys. `off`: Tidemark treats WAL and pages as plain; it then refuses encrypted WAL.",
            "auto");

    public static final Setting<String> TDE_PROVIDER = new Setting<>(
            "cluster.*.tde.providers.*",
            new SettingType.NameText("a provider"),
            null,
            Disclosure.OPEN,
            "The provider under `keys.provider` that Tidemark uses in place of a key provider of pg_tde. The last part of the setting is"
                    + " the provider's name in pg_tde. Needed only if pg_tde's own settings do not work for Tidemark: the server has another address"
                    + " from here, or needs another client certificate, or its certificate is not valid (pg_tde may not verify it, Tidemark always"
                    + " does).",
            "kms");

    public static final Setting<TdeSettings.InternalKeys> TDE_INTERNAL_KEYS = new Setting<>(
            "cluster.*.tde.keep-internal-keys",
            new Choice<>(List.of(
                    new Choice.Word<>("true", TdeSettings.InternalKeys.KEPT),
                    new Choice.Word<>("false", TdeSettings.InternalKeys.LEFT_OUT))),
            "true",
            Disclosure.OPEN,
            "Whether the repository also stores pg_tde's internal keys, encrypted. `true`: a restore can give each relation its old key even"
                    + " if the principal key is lost. `false`: that needs the principal key. In both cases the repository key alone reads every"
                    + " row, so destroying a principal key does not make backups unreadable.",
            "true");

    public static final Setting<ZoneId> TIME_ZONE = new Setting<>(
            "cluster.*.time-zone",
            new ZoneName(),
            "UTC",
            Disclosure.OPEN,
            "The time zone of `backup.schedule`. The days, weeks, months and years of `retention` also begin in it.",
            "Europe/Berlin");

    public static final Setting<Path> DIRECTORY = new Setting<>(
            "repository.*.directory",
            new SettingType.AbsolutePath(),
            null,
            Disclosure.OPEN,
            "A local directory as the repository. Its file system must have hard links, or a rename that replaces nothing;"
                    + " `init` creates the cluster's own"
                    + " directory in it.",
            "/var/lib/tidemark");

    public static final Setting<Requirement> REQUIRED = new Setting<>(
            "repository.*.required",
            new Choice<>(List.of(
                    new Choice.Word<>("true", Requirement.REQUIRED), new Choice.Word<>("false", Requirement.OPTIONAL))),
            "true",
            Disclosure.OPEN,
            "Whether archiving succeeds only after the file is stored durably in this repository too. A repository that is not required may"
                    + " lag behind; `info` shows this.",
            "true");

    public static final Setting<Path> PROVIDER_FILE = new Setting<>(
            "keys.provider.*.file",
            new SettingType.AbsolutePath(),
            null,
            Disclosure.NOT_IN_ERRORS,
            "A file with a key: 32 bytes, raw or as hex digits or in base64. Or a key ring of pg_tde, which may have many keys. The file must be readable only by its owner (and by its group, if it belongs to root).",
            "/etc/tidemark/box.key");

    public static final Setting<String> RECIPIENT_PROVIDER = new Setting<>(
            "keys.recipients.#.provider",
            new SettingType.NameText("a provider under keys.provider"),
            null,
            Disclosure.NOT_IN_ERRORS,
            "A key that can decrypt the repository's keyset, by its provider. If the provider has several keys, `key` says which one.",
            "box");

    public static final Setting<String> RECIPIENT_KEY = new Setting<>(
            "keys.recipients.#.key",
            new SettingType.KeyName(),
            null,
            Disclosure.OPEN,
            "The name of the key at that provider. Needed for Vault and KMIP, and for a key ring with several keys. Use a key that belongs"
                    + " to Tidemark, never one of pg_tde's: `init --create-keys` creates it.",
            "tidemark-prod");

    public static final Setting<How> RECIPIENT_HOW = new Setting<>(
            "keys.recipients.#.how",
            new Choice<>(List.of(new Choice.Word<>("get", How.GET), new Choice.Word<>("encrypt", How.ENCRYPT))),
            "get",
            Disclosure.OPEN,
            "How a key on a KMIP server is used. `get`: Tidemark fetches the key and encrypts the keyset itself. `encrypt`: the key never"
                    + " leaves its server; Tidemark sends the keyset there to encrypt and to decrypt it (AES-GCM, KMIP 1.4 or newer).",
            "get");

    public static final Setting<Path> RECIPIENT_RECOVERY = new Setting<>(
            "keys.recipients.#.recovery",
            new SettingType.AbsolutePath(),
            null,
            Disclosure.NOT_IN_ERRORS,
            "The public recovery key. The private key is kept in a safe. `keys recovery-key` creates the pair.",
            "/etc/tidemark/recovery.key.pub");

    public static final Setting<Path> RECOVERY_KEY = new Setting<>(
            "keys.recovery-key",
            new SettingType.AbsolutePath(),
            null,
            Disclosure.NOT_IN_ERRORS,
            "The private recovery key, taken out of its safe. It decrypts the keyset if the repository keys"
                    + " are lost. Give it on the command line of a restore; it works only together with cluster.<name>.root.",
            "/run/safe/recovery.pem");

    public static final Setting<SecretReference> RECOVERY_PASSPHRASE = new Setting<>(
            "keys.recovery-passphrase",
            new SettingType.Secret(),
            null,
            Disclosure.NOT_IN_ERRORS,
            "Where the passphrase of keys.recovery-key is, if that file is encrypted.",
            "file:/run/safe/passphrase");

    public static final Setting<Path> MEMORY_DIRECTORY = new Setting<>(
            "keys.memory",
            new SettingType.AbsolutePath(),
            null,
            Disclosure.OPEN,
            "A directory where this host remembers three things between commands: the newest generation of the keyset that"
                    + " it has used, so that nothing is encrypted with an older one if a repository is rolled back; the repositories"
                    + " that accept its cluster, so that archiving a segment needs no listing; and that the principal key of pg_tde"
                    + " cannot be reached, so that for a minute the next segments do not wait for it as long as the first one did."
                    + " Without it, tidemark in $XDG_STATE_HOME or in ~/.local/state. If the directory cannot be written, archiving"
                    + " still works, but lists the repository each time.",
            "/var/lib/postgresql/tidemark-state");

    public static final Setting<Duration> CACHE_LIFETIME = new Setting<>(
            "keys.cache.lifetime",
            new SettingType.Time("0s", "1d"),
            "5m",
            Disclosure.OPEN,
            "How long a command or the daemon keeps a key of a key server (KMIP, Vault) in memory, so that it asks the server only once."
                    + " This includes pg_tde's principal keys. A key that is in use is fetched again before this time has passed. 0s: the server is asked each time.",
            "15m");

    public static final Setting<Duration> CACHE_STALE_FOR = new Setting<>(
            "keys.cache.stale-for",
            new SettingType.Time("0s", "7d"),
            "1h",
            Disclosure.OPEN,
            "How much longer than its lifetime a key is used while its server does not answer. This does not apply if the server answers"
                    + " that it denies the key, no longer has it or has another one, nor if the server cannot prove who it is.",
            "4h");

    public static final Setting<Duration> PUSH_DEADLINE = new Setting<>(
            "archive-push.deadline",
            new SettingType.Time("1s", "1d"),
            "60s",
            Disclosure.OPEN,
            "The longest time that archive-push takes. If the file is not stored durably by then, it ends with exit code 10, and PostgreSQL"
                    + " tries again.",
            "60s");

    public static final Setting<Duration> GET_DEADLINE = new Setting<>(
            "archive-get.deadline",
            new SettingType.Time("1s", "1d"),
            "5m",
            Disclosure.OPEN,
            "The longest time that archive-get takes. If it does not know by then whether the file exists, it ends with an exit code that"
                    + " stops recovery.",
            "5m");

    public static final Setting<Duration> GET_PATIENCE = new Setting<>(
            "archive-get.patience",
            new SettingType.Time("0s", "1d"),
            "5m",
            Disclosure.OPEN,
            "How long archive-get waits for a segment that is missing although later ones exist. A standby does not wait, and its promotion waits"
                    + " without a limit.",
            "5m");

    public static final Setting<BackupDefaults.Checkpoint> BACKUP_CHECKPOINT = new Setting<>(
            "backup.checkpoint",
            new Choice<>(List.of(
                    new Choice.Word<>("spread", BackupDefaults.Checkpoint.SPREAD),
                    new Choice.Word<>("fast", BackupDefaults.Checkpoint.FAST))),
            "spread",
            Disclosure.OPEN,
            "How the server writes the checkpoint with which a backup begins. `spread` puts little load on its disks and takes minutes (see"
                    + " checkpoint_timeout and checkpoint_completion_target); `fast` begins at once.",
            "spread");

    public static final Setting<Long> BACKUP_MAX_RATE = new Setting<>(
            "backup.max-rate",
            new SettingType.Rate("32KiB", "1GiB"),
            null,
            Disclosure.OPEN,
            "The most that the server sends in one second, so that a backup does not slow down the server's users. Without it, the server"
                    + " sends as fast as the repositories can store.",
            "50MiB");

    public static final Setting<Duration> BACKUP_ARCHIVE_TIMEOUT = new Setting<>(
            "backup.archive-timeout",
            new SettingType.Time("1s", "7d"),
            "5m",
            Disclosure.OPEN,
            "A backup is complete only when its WAL is in the repositories. If none of this WAL arrives for this long, the backup fails and"
                    + " says why.",
            "5m");

    public static final Setting<BackupDefaults.Reading> BACKUP_READ = ReadingSettings.READ;
    public static final Setting<BackupDefaults.Changes> BACKUP_CHANGES = ReadingSettings.CHANGES;
    public static final Setting<Integer> BACKUP_FORMAT = ReadingSettings.FORMAT;

    public static final Setting<Long> RESTORE_RANGE_SIZE = new Setting<>(
            "restore.range-size",
            new SettingType.Size("256KiB", "64MiB"),
            "8MiB",
            Disclosure.OPEN,
            "The most that a restore reads from a pack in one request. A pack is an object with the data of many files;"
                    + " data that is adjacent there is fetched together. Small files are read 256KiB at a time.",
            "16MiB");

    public static final Setting<Integer> RESTORE_PARALLEL = new Setting<>(
            "restore.parallel",
            new WholeNumber(1, 256, null),
            "8",
            Disclosure.OPEN,
            "How many such requests a restore sends at the same time, so that it does not wait for the store's delay each time. It sends"
                    + " fewer and smaller ones if limits.memory is not enough.",
            "16");

    public static final Setting<Long> RESTORE_INSTANT_ABOVE = new Setting<>(
            "restore.instant-above",
            new SettingType.Size("8KiB", "1GiB"),
            "1MiB",
            Disclosure.OPEN,
            "An instant recovery starts the server without the relation files above this size. Lower it if the cluster has very many"
                    + " smaller ones.",
            "128KiB");

    /** All settings, in the order in which the documentation shows them. */
    public static final List<Setting<?>> ALL = all(List.of(
            DEFAULT_CLUSTER,
            DATA_DIRECTORY,
            ROOT,
            NODE,
            CONNECTION,
            TDE_STATE,
            TDE_PROVIDER,
            TDE_INTERNAL_KEYS,
            TIME_ZONE,
            DIRECTORY,
            REQUIRED,
            PROVIDER_FILE,
            RECIPIENT_PROVIDER,
            RECIPIENT_KEY,
            RECIPIENT_HOW,
            RECIPIENT_RECOVERY,
            RECOVERY_KEY,
            RECOVERY_PASSPHRASE,
            MEMORY_DIRECTORY,
            CACHE_LIFETIME,
            CACHE_STALE_FOR,
            PUSH_DEADLINE,
            GET_DEADLINE,
            GET_PATIENCE,
            BACKUP_CHECKPOINT,
            BACKUP_MAX_RATE,
            BACKUP_ARCHIVE_TIMEOUT,
            BACKUP_READ,
            BACKUP_CHANGES,
            BACKUP_FORMAT,
            RESTORE_RANGE_SIZE,
            RESTORE_PARALLEL,
            RESTORE_INSTANT_ABOVE));

    private Settings() {}

    /**
     * Inserts the settings that are declared in other classes: those of schedule and retention after the other ones of a
     * cluster, those of buckets after the other ones of a repository, those of key servers after the key file, and those of the
     * process at the end.
     */
    private static List<Setting<?>> all(List<Setting<?>> others) {
        List<Setting<?>> all = new ArrayList<>();
        for (Setting<?> setting : others) {
            all.add(setting);
            if (setting.pattern().equals(TIME_ZONE.pattern())) {
                all.addAll(ScheduleSettings.ALL);
                all.addAll(RetentionSettings.ALL);
            } else if (setting.pattern().equals(PROVIDER_FILE.pattern())) {
                all.addAll(KeyServerSettings.ALL);
            } else if (setting.pattern().equals(REQUIRED.pattern())) {
                all.addAll(RetentionSettings.OF_REPOSITORIES);
                all.addAll(BucketSettings.ALL);
            }
        }
        all.addAll(LimitSettings.ALL);
        all.addAll(DaemonSettings.ALL);
        all.addAll(SiteSettings.ALL);
        return List.copyOf(all);
    }

    public static Optional<Setting<?>> of(List<String> key) {
        for (Setting<?> setting : ALL) {
            if (Setting.fits(Setting.split(setting.pattern()), key)) {
                return Optional.of(setting);
            }
        }
        return Optional.empty();
    }

    /** Returns whether the key names a list of values, such as {@code keys.provider.<name>.kmip.hosts}. */
    public static boolean isListOfValues(String key) {
        for (Setting<?> setting : ALL) {
            String pattern = setting.pattern();
            if (pattern.endsWith(".#")
                    && Setting.fits(Setting.split(pattern.substring(0, pattern.length() - 2)), Setting.split(key))) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the key is the beginning of longer keys. */
    public static boolean isGroup(List<String> key) {
        return !below(key).isEmpty();
    }

    /**
     * Returns the parts that may follow a key, in order. {@code <name>} stands for a name that the user chooses, {@code 0} for
     * the number of a list item.
     */
    public static List<String> below(List<String> key) {
        List<String> next = new ArrayList<>();
        for (Setting<?> setting : ALL) {
            List<String> pattern = Setting.split(setting.pattern());
            if (pattern.size() > key.size() && Setting.fits(pattern.subList(0, key.size()), key)) {
                String part = pattern.get(key.size());
                String shown = part.equals("*") ? "<name>" : part.equals("#") ? "0" : part;
                if (!next.contains(shown)) {
                    next.add(shown);
                }
            }
        }
        return next;
    }
}
