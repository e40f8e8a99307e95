package io.tidemark.pipeline.cli.setup;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.config.KeySettings;
import io.tidemark.pipeline.base.config.RecipientSettings;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.text.Confirmation;
import io.tidemark.pipeline.cli.text.ErrorText;
import io.tidemark.pipeline.daemon.RunningDaemon;
import io.tidemark.pipeline.daemon.protocol.SocketPlace;
import io.tidemark.pipeline.instant.filling.FillingOperation;
import io.tidemark.pipeline.keys.RecoveryKeyPlace;
import io.tidemark.pipeline.maintenance.init.InitOperation;
import io.tidemark.pipeline.maintenance.keyset.RotationReport;
import io.tidemark.pipeline.restore.saved.OfferedSettings;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.setup.adoption.AdoptedInstallation;
import io.tidemark.pipeline.setup.adoption.AdoptedInstallation.Trust;
import io.tidemark.pipeline.setup.adoption.AdoptionSources;
import io.tidemark.pipeline.setup.adoption.LostParts;
import io.tidemark.pipeline.setup.keys.RepositoryKeyPlace;
import io.tidemark.pipeline.setup.keys.WritablePlace;
import io.tidemark.sinks.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * {@code setup --adopt}: lets a restored server's host take over the repository. No saved address is contacted before the user has
 * confirmed it. The configuration is written when it is known to archive, because the server's archive_command reads it at once.
 */
final class Adoption {

    /** How the user answers. */
    enum Answers {
        ASKED,
        YES,
        DRY_RUN
    }

    private final CommandContext context;
    private final AdoptOptions options;
    private final Answers answers;
    private final AdoptionReader.Found found;
    private final AdoptionSources from;
    private final AdoptionText text;
    private final Set<String> leftOut;

    Adoption(CommandContext context, AdoptOptions options, Answers answers, AdoptionReader.Found found) {
        this.context = context;
        this.options = options;
        this.answers = answers;
        this.found = found;
        this.from = found.sources();
        this.text = new AdoptionText(from, found.newest(), (label, words) -> SetupSteps.line(context, label, words));
        this.leftOut = new HashSet<>(options.leftOut);
    }

    ExitCode run() {
        WritablePlace.require(requireNonNull(from.file().getParent()));
        AdoptedInstallation offered = installation(Trust.YES);
        SetupSteps planned = steps(installation(Trust.NO));
        planned.printPlaces();
        text.plan(offered);
        planned.printSettings();
        SetupSteps.line(
                context, "plan", "add this host's key, write the configuration, and take a backup. No backup expires");
        SetupSteps.line(
                context,
                "old key",
                "a key that this host does not keep will not decrypt what is stored from now on"
                        + ". If this host keeps a key at a key server, the lost host's certificate or token still gets it: revoke that");
        if (answers == Answers.DRY_RUN) {
            return ExitCode.DONE;
        }
        Trust trust = text.needsTrust(offered) ? options.trust().orElseGet(this::askForTrust) : Trust.YES;
        if (answers == Answers.ASKED) {
            awaitDone(Confirmation.at(context).ask("setup", "Adopt the repository?", LostParts.UNDONE));
        }
        goOnWithout(missingFiles(installation(trust)));
        makeKeys(installation(trust));
        Set<String> away = new HashSet<>();
        goOnWithout(unreachable(installation(trust), away));
        away.addAll(leftOut);
        AdoptedInstallation reachable = new AdoptedInstallation(from, trust, away);
        makeKeys(reachable);
        admitThisHost(reachable);
        AdoptedInstallation taken = installation(trust);
        taken.write();
        // The filling of an instant recovery must not depend on the recovery key, which goes back to its safe.
        FillingOperation.configure(
                from.server().dataDirectory(),
                List.of(
                        "--config",
                        from.file().toString(),
                        "--cluster",
                        with(taken, List.of()).cluster().name()));
        // The daemon of the restore has the settings of the sheet, and the recovery key in its memory.
        new RunningDaemon(SocketPlace.allOfThisProcess(System.getenv()), context.files()).stopInBackground();
        ExitCode end;
        try {
            end = steps(taken).finish(SetupSteps.Backup.ADOPTING);
        } finally {
            rememberRecoveryKey(with(taken, found.opening()).configuration().keys());
        }
        text.lacks(
                taken,
                new AdoptedInstallation(from, Trust.YES, Set.of()),
                with(taken, List.of()).effective());
        if (from.recoveryKey() != null && end == ExitCode.DONE) {
            SetupSteps.line(
                    context,
                    "then",
                    "take the recovery key back to its safe. "
                            + (leftOut.isEmpty() && trust == Trust.YES
                                    ? "The recovery sheet stays valid"
                                    : "`tidemark sheet` prints a new recovery sheet"));
        }
        return end;
    }

    /** Lets {@code check} warn for as long as the private key stays on this host. */
    private void rememberRecoveryKey(KeySettings keys) {
        Path privateKey = keys.recoveryKey();
        for (RecipientSettings recipient : keys.recipients()) {
            if (privateKey != null && recipient instanceof RecipientSettings.Recovery recovery) {
                try {
                    RecoveryKeyPlace.record(recovery.publicKey(), privateKey);
                    return;
                } catch (IOException e) {
                    context.console()
                            .remark("check cannot remind you of the private recovery key: " + SystemWords.of(e));
                }
            }
        }
    }

    private void makeKeys(AdoptedInstallation installation) {
        installation.makeKeys(
                () -> with(installation, List.of()).site().keys(),
                context.site().random());
    }

    private AdoptedInstallation installation(Trust trust) {
        return new AdoptedInstallation(from, trust, leftOut);
    }

    private CommandContext with(AdoptedInstallation installation, List<String> set) {
        return SetupSteps.with(context, installation.text(), set);
    }

    private SetupSteps steps(AdoptedInstallation installation) {
        return SetupSteps.adopting(with(installation, List.of()), from.server());
    }

    /** Returns empty if nobody is there to answer. */
    private Optional<Boolean> ask(String question) {
        return answers == Answers.YES
                ? Optional.empty()
                : awaitOptional(Confirmation.at(context).line(Printable.of(question) + " [y/N] "))
                        .map(answer -> answer.matches("(?i)y|yes"));
    }

    private Trust askForTrust() {
        return ask("Are these programs, SQL, addresses and files yours?")
                .map(yes -> yes ? Trust.YES : Trust.NO)
                .orElseThrow(() -> new UsageError(
                        LostParts.UNDONE
                                + ": the saved programs, SQL, addresses and files need a confirmation of their own",
                        "read them in the plan, and add --trust-saved yes. With --trust-saved no they are left out"));
    }

    /** Returns why each saved repository, key provider or proxy cannot work. A repository that is optional may wait for its files. */
    private static Map<String, String> missingFiles(AdoptedInstallation installation) {
        Map<String, String> why = new LinkedHashMap<>();
        installation.missing().forEach((key, name) -> {
            String part = OfferedSettings.partOf(key);
            if (OfferedSettings.isServer(part)
                    && !"false".equals(installation.sensitive().get(part + ".required"))) {
                why.merge(part, "this host lacks " + name, (first, next) -> first + ", " + name);
            }
        });
        return why;
    }

    /**
     * Returns why each saved repository or key server does not answer.
     *
     * @param away gets the optional repositories among them, which stay in the configuration
     */
    private Map<String, String> unreachable(AdoptedInstallation installation, Set<String> away) {
        installation.missing().keySet().stream()
                .map(OfferedSettings::partOf)
                .filter(OfferedSettings::isServer)
                .forEach(away::add);
        CommandContext trying = with(installation, List.of());
        Map<String, String> why = new HostAdmission(trying).failingProviders();
        for (RepositorySettings repository : trying.configuration().repositories(List.of())) {
            String part = "repository." + repository.name();
            try {
                if (!away.contains(part)) {
                    var unused = await(trying.site().hasMarker(trying.cluster(), repository));
                }
            } catch (TidemarkException | StoreException failure) {
                if (repository.required()) {
                    why.put(part, ErrorText.inOneLine(failure));
                } else {
                    away.add(part);
                }
            }
        }
        // The user's own settings cannot be left out, so their failure is reported when they are used.
        Set<String> saved = installation.sensitive().keySet().stream()
                .map(OfferedSettings::partOf)
                .collect(Collectors.toSet());
        why.keySet().retainAll(saved);
        away.retainAll(saved);
        return why;
    }

    /** Leaves parts out if the user agrees, and fails otherwise. */
    private void goOnWithout(Map<String, String> reasons) {
        Map<String, String> open = new LinkedHashMap<>(reasons);
        open.keySet().removeAll(leftOut);
        LostParts.requireGivenUp(open, one -> ask(one + ". Go on without it?").orElse(false));
        leftOut.addAll(open.keySet());
    }

    /** Completes the repositories that are empty, and makes this host's keys recipients of the keyset. */
    private void admitThisHost(AdoptedInstallation installation) {
        CommandContext opening = with(installation, found.opening());
        HostAdmission admission = new HostAdmission(opening);
        admission.requireKeyOfPgTdesServer(from);
        from.recipients().requireNoneRemoved(opening.site());
        boolean isRecipient = admission.isRecipient();
        if (!isRecipient) {
            goOnWithout(admission.losingAccess(
                    installation
                            .repositoryKey()
                            .map(RepositoryKeyPlace::provider)
                            .orElse(null),
                    leftOut));
        }
        LostParts.replaceRepositories(new InitOperation(opening.site(), opening.cluster()));
        boolean hasRotated = false;
        if (!isRecipient) {
            RotationReport report = admission.admit();
            hasRotated = report.outcome() == RotationReport.Outcome.ROTATED;
            SetupSteps.line(
                    context,
                    "keyset",
                    "generation " + report.generation() + " is for this host's keys"
                            + (hasRotated ? ", and has a new key for all that is stored from now on" : "")
                            + ". Other nodes of the cluster need this host's configuration and key files");
        }
        if (options.rotateKeys && !hasRotated) {
            SetupSteps.line(
                    context,
                    "keyset",
                    "generation " + admission.rotate() + " has a new key for all that is stored from now on");
        }
    }
}
