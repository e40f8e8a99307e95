package io.tidemark.pipeline.cli.keys;

import io.tidemark.crypto.keyset.FileRecipient;
import io.tidemark.crypto.keyset.ProviderKey;
import io.tidemark.crypto.keyset.ProviderRecipient;
import io.tidemark.crypto.keyset.Recipient;
import io.tidemark.crypto.keyset.RecoveryRecipient;
import io.tidemark.pipeline.catalog.UtcTime;
import io.tidemark.pipeline.engine.console.Printable;
import io.tidemark.pipeline.json.Json;
import io.tidemark.pipeline.maintenance.init.InitReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Writes the recovery sheet that {@code init} prints. It contains everything that a recovery needs, except for the keys
 * themselves.
 */
public final class RecoverySheet {
    private RecoverySheet() {}

    public static List<String> lines(InitReport report) {
        List<String> lines = new ArrayList<>();
        lines.add("Tidemark recovery sheet");
        lines.add("");
        lines.add("cluster       " + report.cluster());
        lines.add("uuid          " + report.uuid());
        lines.add("root          " + report.root());
        lines.add("keyset        generation " + report.generation() + ", made " + UtcTime.format(report.created()));
        for (InitReport.Made made : report.repositories()) {
            lines.add("repository    " + made.name() + "  " + Printable.of(made.location()) + "  ("
                    + made.outcome().name().toLowerCase(Locale.ROOT) + ")");
        }
        for (Recipient recipient : report.recipients()) {
            lines.add("opened by     " + describe(recipient));
        }
        lines.add("");
        lines.add("Write this into the configuration of every host of the cluster, so that nobody who can write a");
        lines.add("repository can put another keyset in its place:");
        lines.add("");
        lines.add("  cluster:");
        lines.add("    " + report.cluster() + ":");
        lines.add("      root: " + report.root());
        lines.add("");
        lines.addAll(safe(report));
        return lines;
    }

    private static List<String> safe(InitReport report) {
        List<RecoveryRecipient> recovery = report.recipients().stream()
                .filter(RecoveryRecipient.class::isInstance)
                .map(RecoveryRecipient.class::cast)
                .toList();
        if (recovery.isEmpty()) {
            return List.of(
                    "There is NO RECOVERY KEY. If the keys above are lost, every backup of this cluster is lost, and",
                    "nobody can help. `tidemark keys recovery-key` makes one, `tidemark keys rotate` adds it.");
        }
        InitReport.Made first = report.repositories().get(0);
        return List.of(
                "Print this sheet. Keep it, and apart from it the private half of recovery key "
                        + recovery.get(0).id(),
                "with its passphrase, off this host and off the repositories: with the sheet and that key, everything can"
                        + " be",
                "restored when every other key is lost. The sheet holds no secret.",
                "",
                "To restore with the recovery key:",
                "  tidemark restore --to DIR --cluster " + report.cluster() + " --root " + report.root() + " \\",
                "    --set keys.recovery-key=/PATH/RECOVERY.pem --set keys.recovery-passphrase=file:/PATH/PASSPHRASE",
                "To open one object without Tidemark (Python 3.11, its cryptography package, the zstd command):",
                "  recover.py " + Printable.of(first.location()) + " NAME --recovery-key RECOVERY.pem \\",
                "    --root " + report.root() + " > OUT");
    }

    public static String describe(Recipient recipient) {
        return switch (recipient.kind()) {
            case FILE ->
                "key file \"" + Printable.of(recipient.name()) + "\", check value "
                        + ((FileRecipient) recipient).check();
            case RECOVERY -> "recovery key " + ((RecoveryRecipient) recipient).id();
            case KMIP, VAULT -> describe((ProviderRecipient) recipient);
        };
    }

    private static String describe(ProviderRecipient recipient) {
        ProviderKey key = recipient.key();
        return recipient.kind().word() + " key \"" + Printable.of(key.name()) + "\""
                + (key.id() == null ? "" : " (" + Printable.of(key.id()) + ")") + " of provider \""
                + Printable.of(key.provider()) + "\""
                + (key.check() == null ? "" : ", check value " + key.check());
    }

    public static String json(InitReport report) {
        return Json.of(new Sheet(
                report,
                "cluster." + report.cluster() + ".root=" + report.root(),
                ShownRecipient.of(report.recipients())));
    }

    private record Sheet(@Json.Inline InitReport report, String setting, List<ShownRecipient> recipients) {}
}
