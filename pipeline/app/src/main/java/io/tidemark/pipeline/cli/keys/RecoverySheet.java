package io.tidemark.pipeline.cli.keys;

import io.tidemark.crypto.keyset.Recipient;
import io.tidemark.crypto.keyset.RecoveryRecipient;
import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.ProxySettings;
import io.tidemark.pipeline.base.config.RepositoryPlace;
import io.tidemark.pipeline.base.config.TdeSettings;
import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.check.sheet.SheetOperation;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.keys.RecipientKey;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.maintenance.init.InitReport;
import io.tidemark.pipeline.maintenance.reencrypt.ReencryptionReport;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.restore.plan.PatroniSigns;
import io.tidemark.pipeline.runtime.cluster.DataDirectorySystem;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.setup.units.ServerService;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Writes the recovery sheet that {@code init} prints. It contains everything that a recovery needs, except for the keys
 * themselves.
 */
public final class RecoverySheet {
    /** The settings that say where a repository is, and how its store is spoken to. */
    private static final Pattern PLACE = Pattern.compile(
            ".*\\.(required|directory|bucket|container|account|prefix|region|endpoint|addressing|trust|requester-pays|conditional-writes|identity|client-id"
                    + "|sftp\\.(host|port|user|path|fingerprint))");

    /** The settings that name the credentials for Azure or Google Cloud. No variable can stand in for them. */
    private static final Pattern CREDENTIALS = Pattern.compile(".*\\.(azure\\.key|azure\\.sas|gcs\\.credentials)");

    private RecoverySheet() {}

    /** Prints the sheet, and records what it names. */
    public static void print(InitReport report, CommandContext context) {
        lines(report, context.effective()).forEach(context.console().out()::println);
        record(report, context);
    }

    /** Lets {@code check} compare the site with this sheet from now on. */
    public static void record(InitReport report, CommandContext context) {
        new SheetOperation(context.site(), context.configuration().cluster(report.cluster()))
                .recordPrinting()
                .forEach(why -> context.console()
                        .remark("check cannot tell when this sheet is out of date: " + Printable.of(why)));
    }

    /** @param configuration says where the repositories are */
    public static List<String> lines(InitReport report, EffectiveConfiguration configuration) {
        List<String> lines = new ArrayList<>(List.of("Tidemark recovery sheet", ""));
        lines.add("cluster       " + report.cluster());
        lines.add("uuid          " + report.uuid());
        lines.add("root          " + report.root());
        Path data = configuration.configuration().cluster(report.cluster()).dataDirectory();
        if (data != null && DataDirectorySystem.read(data).isPresent()) {
            lines.add("server        PostgreSQL " + DataDirectorySystem.postgres(data)
                    + (Files.isDirectory(data.resolve(TdeFiles.DIRECTORY)) ? " with" : " without") + " pg_tde, in "
                    + Printable.of(data.toString()));
        }
        lines.add("keyset        generation " + report.generation() + ", made " + HostTime.exact(report.created()));
        for (InitReport.Made made : report.repositories()) {
            lines.add("repository    " + made.name() + "  " + Printable.of(made.location()) + "  ("
                    + made.outcome().name().toLowerCase(Locale.ROOT) + ")");
        }
        report.recipients().forEach(recipient -> lines.add("recipient     " + describe(recipient)));
        SheetKeyServices.of(configuration, data).forEach(line -> lines.add(Printable.of(line)));
        lines.add("");
        Optional<RecoveryRecipient> recovery = report.recipients().stream()
                .filter(RecoveryRecipient.class::isInstance)
                .map(RecoveryRecipient.class::cast)
                .findFirst();
        if (recovery.isEmpty()) {
            lines.add(
                    "There is NO RECOVERY KEY. If the keys above are lost, every backup of this cluster is lost, and");
            lines.add("nobody can help. `tidemark keys recovery-key` makes one, `tidemark keys rotate` adds it.");
            return lines;
        }
        lines.add("Print this sheet; it holds no secret. Keep it and the private recovery key "
                + recovery.get().id());
        lines.add("away from this host and the repositories. With both you can restore when all else is lost.");
        lines.add("");
        InitReport.Made first = report.repositories().get(0);
        RepositoryPlace place = configuration
                .configuration()
                .repositories(List.of(first.name()))
                .get(0)
                .place();
        lines.addAll(KubernetesSheet.lines(report, place, settingsOf(first.name(), configuration), configuration));
        lines.addAll(restore(report, first.name(), place, configuration));
        for (InitReport.Made other :
                report.repositories().subList(1, report.repositories().size())) {
            lines.add("");
            lines.add("Repository " + other.name()
                    + " may have newer data. Add these lines to each restore, after its first line.");
            lines.add("If " + first.name() + " is lost, remove its lines, and add --repository " + other.name() + ".");
            settingsOf(other.name(), configuration).forEach(setting -> lines.add(option(setting)));
        }
        lines.add("");
        lines.addAll(withoutTidemark(report, place));
        return lines;
    }

    /** Returns the page for the person who receives an export, and has neither the site's configuration nor its keys. */
    public static List<String> ofExport(
            InitReport report, ReencryptionReport.Export export, EffectiveConfiguration configuration) {
        List<String> lines = new ArrayList<>(List.of(
                "Tidemark export: give this page to its receiver. It changes nothing on the cluster's own hosts.",
                "",
                "backup        " + export.backup() + " of cluster " + report.cluster(),
                "server        PostgreSQL " + export.postgres() + (export.encrypted() ? " with pg_tde" : ""),
                "root          " + report.root()));
        report.recipients().forEach(recipient -> lines.add("recipient     " + describe(recipient)));
        List<String> settings = new ArrayList<>(List.of("cluster." + report.cluster() + ".root=" + report.root()));
        settings.addAll(settingsOf(report.repositories().get(0).name(), configuration));
        String options = "--to /PATH/DATA --immediate --start";
        if (export.encrypted() && export.needs().isEmpty()) {
            options += " --principal-key keyring:exported --create-principal-key"
                    + (export.keepsInternalKeys() ? "" : " --new-internal-keys");
            settings.add("keys.provider.keyring.file=/PATH/keyring");
        }
        lines.addAll(
                List.of(
                        "",
                        "Install Tidemark and that server. Correct the repository's place if it has moved. Then, as PostgreSQL's user:"));
        lines.addAll(command(options, settings));
        if (report.recipients().stream().noneMatch(RecoveryRecipient.class::isInstance)) {
            // Without a recovery key, the receiver needs one of the recipients' own keys.
            lines.set(
                    lines.size() - 1,
                    "   "
                            + configuration.lines().stream()
                                    .filter(line -> line.origin().isGiven()
                                            && line.key().matches("keys\\.(provider|recipients)\\..*"))
                                    .map(line ->
                                            " --set " + Printable.of(ShellWord.of(line.key() + "=" + line.shown())))
                                    .collect(Collectors.joining()));
        }
        lines.add("Do not send the key together with the export.");
        return lines;
    }

    /** Returns the lines that ask for the root in the configuration. */
    public static List<String> rootLines(InitReport report) {
        return List.of(
                "",
                "Write this into the configuration of every host of the cluster, so that nobody who can write a",
                "repository can put another keyset in its place:",
                "",
                "  cluster:",
                "    " + report.cluster() + ":",
                "      root: " + report.root());
    }

    /** The command reads no configuration file, because the new host may have one of another cluster or user. Files of this host, such as credentials, are left out, because they may be lost. */
    private static List<String> restore(
            InitReport report, String repository, RepositoryPlace place, EffectiveConfiguration configuration) {
        List<String> settings = new ArrayList<>(List.of("cluster." + report.cluster() + ".root=" + report.root()));
        settings.addAll(settingsOf(repository, configuration));
        settings.addAll(ciphers(configuration));
        Path data = configuration.configuration().cluster(report.cluster()).dataDirectory();
        List<String> lines = new ArrayList<>(List.of(
                "On a new host, install Tidemark and PostgreSQL. Then, as PostgreSQL's user:",
                "",
                "A DRILL makes a copy, which leaves production and the repository alone."));
        if (place instanceof RepositoryPlace.Bucket) {
            lines.add("  export AWS_ACCESS_KEY_ID=ID AWS_SECRET_ACCESS_KEY=SECRET");
        }
        lines.addAll(command("--to /PATH/DATA --start", settings));
        lines.add("");
        lines.add("THE REAL CASE replaces the lost host"
                + (place instanceof RepositoryPlace.Bucket ? ", after the same export" : "")
                + ". The second command protects the new one.");
        lines.add("On Debian, first remove the package's empty cluster:");
        lines.add("  pg_dropcluster --stop " + debianCluster(data));
        lines.add("Then:");
        lines.addAll(command(
                "--to " + (data == null ? "/PATH/DATA" : Printable.of(ShellWord.of(data.toString()))) + " --take-over",
                settings));
        lines.add("  tidemark setup --adopt --cluster " + report.cluster());
        if (data != null && Files.exists(data.resolve(PatroniSigns.FILE))) {
            lines.add("This cluster runs under Patroni, which these two commands do not start. Keep patroni.yml with");
            lines.add(
                    "this sheet, and follow \"After the loss of all nodes\" in docs/platforms/patroni-with-a-kms.md.");
        } else {
            lines.addAll(handOver(data));
        }
        lines.add("");
        lines.add("This sheet may be old. To ask the repository for today's version and data directory,");
        lines.add("replace the first line of a restore by: tidemark info --config /dev/null --settings \\");
        lines.add("If the key has a passphrase, add --set keys.recovery-passphrase=file:/PATH/passphrase");
        ProxySettings proxy = configuration.configuration().proxy();
        if (proxy != null) {
            lines.add("If the new host needs the proxy too, add --set " + ShellWord.of("proxy.url=" + proxy.url()));
            if (proxy.password() != null) {
                lines.add("  --set " + ShellWord.of("proxy.user=" + proxy.user())
                        + " --set proxy.password=file:/PATH/password");
            }
        }
        if (place instanceof RepositoryPlace.Sftp sftp) {
            lines.add("/PATH/ssh.key is any private key without a passphrase that may log in at "
                    + sftp.settings().server() + ".");
            if (sftp.settings().knownHosts() != null) {
                lines.add("/PATH/known_hosts must have that server's key; ssh adds it at the first login.");
            }
        }
        lines.add("If pg_tde's key server or key ring is lost too, add these options to the restore. They create");
        lines.add("a new principal key in /PATH/keyring, outside of the data directory. Back that file up.");
        lines.add("  " + newPrincipalKey(report, configuration) + " \\");
        lines.add("    --set keys.provider.keyring.file=/PATH/keyring");
        return lines;
    }

    private static List<String> handOver(@Nullable Path data) {
        return Optional.ofNullable(data)
                .flatMap(directory -> ServerService.of(directory).handOver())
                .map(command ->
                        List.of("Last, as a user with sudo, " + ServerService.HAND_OVER, "  " + Printable.of(command)))
                .orElse(List.of(
                        "Under systemd, also run the command that setup prints to hand the server over to its unit."));
    }

    private static List<String> command(String options, List<String> settings) {
        List<String> lines = new ArrayList<>(List.of("  tidemark restore --config /dev/null " + options + " \\"));
        settings.forEach(setting -> lines.add(option(setting)));
        lines.add("    --set keys.recovery-key=/PATH/recovery.key");
        return lines;
    }

    /** Returns the settings without which the key server of pg_tde does not answer. */
    static List<String> ciphers(EffectiveConfiguration configuration) {
        return configuration.lines().stream()
                .filter(line ->
                        line.key().startsWith("keys.tde.") && line.origin().isGiven())
                .map(line -> line.key() + "=" + line.value())
                .toList();
    }

    private static String newPrincipalKey(InitReport report, EffectiveConfiguration configuration) {
        // If the repository does not keep pg_tde's internal keys, they are lost together with the principal key.
        boolean kept =
                configuration.configuration().cluster(report.cluster()).tde().internalKeys()
                        == TdeSettings.InternalKeys.KEPT;
        return "--principal-key keyring:recovered --create-principal-key" + (kept ? "" : " --new-internal-keys");
    }

    private static List<String> withoutTidemark(InitReport report, RepositoryPlace place) {
        List<String> lines = new ArrayList<>(List.of(
                "To open one object without Tidemark, you need Python 3.11, its package cryptography, zstd,",
                "and the script recover.py from Tidemark's package."));
        String root =
                place instanceof RepositoryPlace.Directory ? ShellWord.of(place.of(report.cluster())) : "/PATH/COPY";
        if (!(place instanceof RepositoryPlace.Directory)) {
            lines.add("First copy " + Printable.of(place.of(report.cluster())) + " into the directory /PATH/COPY.");
        }
        lines.add("  python3 /PATH/recover.py " + Printable.of(root) + " NAME \\");
        lines.add("    --recovery-key /PATH/recovery.key --root " + report.root() + " > OUT");
        return lines;
    }

    public static String describe(Recipient recipient) {
        return Printable.of(RecipientKey.of(recipient).described());
    }

    public static Record json(InitReport report) {
        return new Sheet(
                report,
                "cluster." + report.cluster() + ".root=" + report.root(),
                ShownRecipient.of(report.recipients()));
    }

    private record Sheet(@Json.Inline InitReport report, String setting, List<ShownRecipient> recipients) {}

    /** Returns the settings with which another host reaches a repository. */
    static List<String> settingsOf(String repository, EffectiveConfiguration configuration) {
        List<String> settings = new ArrayList<>();
        configuration.lines().stream()
                .filter(line -> line.origin().isGiven() && line.key().startsWith("repository." + repository + "."))
                .forEach(line -> {
                    if (PLACE.matcher(line.key()).matches()) {
                        settings.add(line.key() + "=" + line.value());
                    } else if (CREDENTIALS.matcher(line.key()).matches()) {
                        settings.add(line.key() + "=file:/PATH/credentials");
                    } else if (line.key().endsWith(".sftp.key")) {
                        settings.add(line.key() + "=file:/PATH/ssh.key");
                    } else if (line.key().endsWith(".sftp.known-hosts")) {
                        settings.add(line.key() + "=/PATH/known_hosts");
                    }
                });
        return settings;
    }

    private static String option(String setting) {
        return "    --set " + Printable.of(ShellWord.of(setting)) + " \\";
    }

    /** Returns the version and the name of the cluster that Debian's package makes. */
    private static String debianCluster(@Nullable Path data) {
        return (data != null && DataDirectorySystem.read(data).isPresent()
                        ? Integer.toString(DataDirectorySystem.postgres(data))
                        : "VERSION")
                + " main";
    }
}
