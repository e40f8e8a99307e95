package io.tidemark.pipeline.restore.plan;

import io.tidemark.pipeline.base.hint.OwnCommand.Option;
import io.tidemark.pipeline.restore.files.ManifestSurvey;
import io.tidemark.pipeline.restore.request.Destination;
import io.tidemark.pipeline.restore.request.KeyChoice;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.tde.LackingKeys;
import java.nio.file.Path;
import java.time.Clock;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Says what the user can do about principal keys that the restored server would not get. The advice ends with a command.
 *
 * @param providers the names in {@code keys.provider}
 */
record KeyAdvice(RestoreRequest request, Set<String> providers, Clock clock) {
    /** Patroni runs a restore itself, so its user cannot just type another command. */
    String about(LackingKeys lacking, ManifestSurvey survey) {
        Destination destination = request.destination();
        boolean isBootstrap = destination.standby() == null && PatroniSigns.isNode(destination, survey);
        boolean mayBeUninstalled = survey.encrypted().isKnown()
                && survey.encrypted().isEmpty()
                && survey.header().libraries() == null;
        return (mayBeUninstalled
                        ? "The backup has no encrypted relation. If pg_tde was uninstalled before it, no key is needed: add --allow-missing-keys. "
                        : "")
                + (isBootstrap && !lacking.atStandIns()
                        ? "If the key is lost and Patroni runs this, add principal-key and create-principal-key to bootstrap.tidemark"
                                + " in patroni.yml (docs/platforms/patroni-with-a-kms.md). Otherwise: "
                        : "")
                + about(lacking);
    }

    private String about(LackingKeys lacking) {
        if (request.destination().isScratch()) {
            return lacking.atStandIns()
                    ? "To use the providers of tde.providers, add --change-providers"
                    : "To see whether the backup comes back without these keys, run rehearse with --without-principal-keys";
        }
        if (lacking.atStandIns()) {
            return "The providers of tde.providers have the keys. Give them to the server: "
                    + request.command().offer(List.of(new Option("--change-providers", null)));
        }
        if (request.destination().standby() != null) {
            return "A standby needs the keys of its primary. If the primary has newer keys than the backup, take a backup there: `tidemark backup`";
        }
        return (lacking.databases().isEmpty()
                        ? "If the key is lost, put all databases under a new one"
                        : "If the key is lost, leave the database out with --database. Or give it a new key, while the others keep theirs")
                + ", in a key ring beside the directory: " + withNewKey(lacking);
    }

    private String withNewKey(LackingKeys lacking) {
        String provider = "rescue";
        for (int i = 2; providers.contains(provider); i++) {
            provider = "rescue" + i;
        }
        String key = "restored-" + LocalDate.ofInstant(clock.instant(), ZoneOffset.UTC);
        Path directory = request.destination().directory().toAbsolutePath().normalize();
        List<Option> options = new ArrayList<>();
        options.add(new Option("--set", "keys.provider." + provider + ".file=" + directory + ".keyring"));
        if (lacking.databases().isEmpty()) {
            options.add(new Option("--principal-key", new KeyChoice.Named(provider, key).toString()));
        }
        for (int i = 0; i < lacking.databases().size(); i++) {
            options.add(new Option(
                    "--principal-key",
                    lacking.databases().get(i) + "=" + new KeyChoice.Named(provider, key + "-" + (i + 1))));
        }
        if (!lacking.internalKeysKept()) {
            options.add(new Option("--new-internal-keys", null));
        }
        options.add(new Option("--create-principal-key", null));
        return request.command().offer(options);
    }
}
