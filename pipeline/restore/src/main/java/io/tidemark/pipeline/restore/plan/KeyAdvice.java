package io.tidemark.pipeline.restore.plan;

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
import java.util.function.Supplier;

/**
 * Says what the user can do about principal keys that the restored server would not get. The advice ends with a command.
 *
 * @param configuration the options that lead to the configuration
 * @param providers the names in {@code keys.provider}
 */
record KeyAdvice(RestoreRequest request, Supplier<List<String>> configuration, Set<String> providers, Clock clock) {
    /** Patroni runs a restore itself, so its user cannot just type another command. */
    String about(LackingKeys lacking, ManifestSurvey survey) {
        Destination destination = request.destination();
        boolean isBootstrap = destination.standby() == null && PatroniSigns.isNode(destination, survey);
        return (isBootstrap && !lacking.atStandIns()
                        ? "If the key is lost and Patroni runs this, add principal-key and create-principal-key to bootstrap.tidemark"
                                + " in patroni.yml (docs/platforms/patroni-with-a-kms.md). Otherwise: "
                        : "")
                + about(lacking);
    }

    private String about(LackingKeys lacking) {
        KeyChoice asked = request.destination().keys();
        if (request.destination().isScratch()) {
            return lacking.atStandIns()
                    ? "To use the providers of tde.providers, add --change-providers"
                    : "To see whether the backup comes back without these keys, run rehearse with --without-principal-keys";
        }
        if (lacking.atStandIns()) {
            return "The providers of tde.providers have the keys, and this command gives them to the server: "
                    + SameCommand.of(request.with(asked.with(KeyChoice.Origins.AT_STAND_INS)), configuration.get());
        }
        if (request.destination().standby() != null) {
            return "A standby needs the keys of its primary. If the primary has newer keys than the backup, take a backup there: `tidemark backup`";
        }
        return (lacking.databases().isEmpty()
                        ? "If the key is lost, this command puts all databases under a new one"
                        : "If the key is lost, leave the database out with --database. Or this command gives it a new key, while the others keep theirs")
                + ", in a key ring beside the directory: " + withNewKey(lacking, asked);
    }

    private String withNewKey(LackingKeys lacking, KeyChoice asked) {
        String provider = "rescue";
        for (int i = 2; providers.contains(provider); i++) {
            provider = "rescue" + i;
        }
        String key = "restored-" + LocalDate.ofInstant(clock.instant(), ZoneOffset.UTC);
        KeyChoice choice = lacking.internalKeysKept() ? asked : asked.withNewInternalKeys();
        if (lacking.databases().isEmpty()) {
            choice = choice.withPrincipalKey(new KeyChoice.Named(provider, key));
        }
        for (int i = 0; i < lacking.databases().size(); i++) {
            choice = choice.withKeyOf(lacking.databases().get(i), new KeyChoice.Named(provider, key + "-" + (i + 1)));
        }
        Path directory = request.destination().directory().toAbsolutePath().normalize();
        List<String> options = new ArrayList<>(configuration.get());
        options.addAll(List.of("--set", "keys.provider." + provider + ".file=" + directory + ".keyring"));
        return SameCommand.of(request.with(choice), options) + " --create-principal-key";
    }
}
