package io.tidemark.pipeline.cli.keys;

import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.cli.text.Confirmation;
import io.tidemark.pipeline.maintenance.keyset.KeysetPruning;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.workflow.keys.KeyMove;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code keys move}: puts the repository key where pg_tde has its keys. */
@Command(
        name = "move",
        description =
                "Moves the repository key to pg_tde's KMIP server or Vault, for all clusters of the configuration: it changes the file, rotates"
                        + " and prunes. It also follows pg_tde to another server or to other certificates. Run it on every node.",
        footer = {
            "tidemark keys move",
            "tidemark keys move --key-file /etc/tidemark/box.key --set keys.recovery-key=/run/safe/recovery.key"
        })
final class KeysMoveCommand implements Verb {
    @Option(
            names = "--key-file",
            paramLabel = "FILE",
            description = "Move the key into this file instead, as after the loss of the KMS.")
    @Nullable
    Path keyFile;

    @Option(names = "--yes", description = "Carry out the plan without asking.")
    boolean yes;

    @Option(names = "--dry-run", description = "Show the plan, and change nothing.")
    boolean dryRun;

    @Override
    public String whatIsLeft() {
        return ": archiving goes on, and the same command continues from here";
    }

    @Override
    public ExitCode run(CommandContext context) {
        KeyMove move = new KeyMove(
                context.site(),
                context.cluster(),
                keyFile == null
                        ? null
                        : context.workingDirectory().resolve(keyFile).normalize());
        Output out = context.console().out();
        printPlan(out, move);
        if (dryRun) {
            return ExitCode.DONE;
        }
        if (move.changesKeysets() && !yes) {
            awaitDone(Confirmation.at(context).ask("keys move", "Move the key?", "nothing was moved"));
        }
        List<KeyMove.Moved> moved = move.run();
        moved.forEach(one -> print(out, one));
        line(out, "done", "a running service reads the configuration within 10 seconds");
        line(
                out,
                "next",
                "on every other node: `tidemark keys move`"
                        + (keyFile == null ? "" : " with the same --key-file, and a copy of that file"));
        for (Path old : move.oldKeyFiles()) {
            line(
                    out,
                    "then",
                    "destroy each copy of the key file: here, on other nodes, and in backups of /etc. With a copy of an old keyset, it decrypts all earlier backups");
            line(out, "", "shred -u " + ShellWord.of(old));
        }
        if (!moved.isEmpty()) {
            line(
                    out,
                    "then",
                    "`tidemark sheet` prints a recovery sheet that names the new key; the old one still works."
                            + " If the old key may be stolen, re-encrypt: docs/operate/stolen-keys.md");
        }
        return ExitCode.DONE;
    }

    private static void printPlan(Output out, KeyMove move) {
        line(out, "repository key", move.place().described());
        List<EffectiveConfiguration> both = move.configurations();
        List<String> old = both.get(0).givenLines();
        List<String> next = both.get(1).givenLines();
        line(out, "configuration", both.get(0).file().name() + (old.equals(next) ? " stays as it is" : ""));
        old.stream().filter(one -> !next.contains(one)).forEach(one -> line(out, "", "- " + one));
        next.stream().filter(one -> !old.contains(one)).forEach(one -> line(out, "", "+ " + one));
        line(
                out,
                "keysets",
                move.changesKeysets()
                        ? "are rotated and pruned. Other nodes then cannot archive until they have run this command too"
                        : "have this key already");
    }

    private static void print(Output out, KeyMove.Moved moved) {
        line(out, "cluster", moved.cluster() + " has only keyset generation " + moved.generation() + " now");
        for (KeysetPruning.Leftovers left : moved.leftovers()) {
            List<String> versions = left.versions();
            if (versions == null) {
                line(
                        out,
                        "old keysets",
                        "if " + left.location()
                                + " has snapshots, versions or soft deletion, these keep the generations below "
                                + moved.generation()
                                + " in keys/ and spare/. The old key decrypts them, so delete them there");
            } else if (!versions.isEmpty()) {
                line(
                        out,
                        "OLD KEYSETS",
                        left.location()
                                + " keeps these versions. The old key decrypts them, so delete them as soon as no lock prevents it:");
                versions.forEach(version -> line(out, "", version));
            }
        }
    }

    private static void line(Output out, String label, String text) {
        out.println(String.format(Locale.ROOT, "%-16s%s", label, Printable.of(text)));
    }
}
