package io.tidemark.pipeline.runtime.cluster;

import io.tidemark.crypto.keyset.RecoveryPublicKey;
import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.SecretReference;
import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.base.secret.QuotedSecrets;
import io.tidemark.pipeline.repository.catalog.heads.SavedSettings;
import io.tidemark.pipeline.runtime.Site;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Chooses the settings that a backup saves: those of its cluster and those that all clusters share, without secrets. */
public final class SettingsToSave {
    /** The metadata of a manifest may have 1 MiB, and JSON may need six bytes for a character. */
    static final int MOST_CHARACTERS = 32 << 10;

    /** The recovery key is named only for one command, and the default cluster is about other clusters. */
    private static final Pattern NEVER = Pattern.compile("default-cluster|keys\\.recovery-(key|passphrase)");

    /** Only these settings take free text. The types of all others have no room for a secret. */
    private static final Pattern FREE_TEXT =
            Pattern.compile("cluster\\.[^.]+\\.((receive\\.)?connection|rehearse\\.(sql|server-settings)\\..+)");

    private SettingsToSave() {}

    /** Returns the settings of the service, whose options last as long as it runs. Blocks. */
    public static SavedSettings ofService(Site site, String cluster) {
        return of(site.effective(), cluster, site.keys().publicRecoveryKeys());
    }

    /** Returns the settings without the command's {@code --set}, unless it cannot work without them. Blocks. */
    public static SavedSettings ofCommand(Site site, String cluster) {
        return of(lasting(site, cluster), cluster, site.keys().publicRecoveryKeys());
    }

    private static EffectiveConfiguration lasting(Site site, String cluster) {
        EffectiveConfiguration given = site.effective();
        try {
            EffectiveConfiguration lasting = ConfigurationReader.readAgain(
                    given.file(), List.of(), site.engine().environment(), site.workingDirectory());
            return lasting.configuration().clusters().containsKey(cluster) ? lasting : given;
        } catch (UsageError incomplete) {
            return given;
        }
    }

    static SavedSettings of(EffectiveConfiguration configuration, String cluster, List<RecoveryPublicKey> keys) {
        Map<String, String> values = new LinkedHashMap<>();
        List<String> withheld = new ArrayList<>();
        int room = MOST_CHARACTERS;
        // Free text comes last, so that a long query does not take the room of the retention rules.
        List<EffectiveConfiguration.Line> lines = new ArrayList<>(configuration.lines());
        lines.sort((one, other) -> Boolean.compare(isFreeText(one), isFreeText(other)));
        for (EffectiveConfiguration.Line line : lines) {
            List<String> key = Setting.split(line.key());
            if (!line.origin().isGiven()
                    || NEVER.matcher(line.key()).matches()
                    || key.get(0).equals("cluster") && !key.get(1).equals(cluster)) {
                continue;
            }
            int length = line.key().length() + line.value().length();
            if (mayHaveSecret(line) || length > room) {
                withheld.add(line.key());
            } else {
                values.put(line.key(), line.value());
                room -= length;
            }
        }
        return new SavedSettings(values, withheld, keys);
    }

    private static boolean isFreeText(EffectiveConfiguration.Line line) {
        return FREE_TEXT.matcher(line.key()).matches();
    }

    /** Somebody may also have written a secret where the name of its file or variable belongs. */
    private static boolean mayHaveSecret(EffectiveConfiguration.Line line) {
        SecretReference reference = SecretReference.parse(line.value()).orElse(null);
        if (reference instanceof SecretReference.OfEnvironment variable
                && !variable.name().matches("[A-Za-z_][A-Za-z0-9_]*")) {
            return true;
        }
        if (isFreeText(line)
                && (QuotedSecrets.seemToBeIn(line.value()) || line.value().matches("(?is).*https?://.*"))) {
            return true;
        }
        boolean namesSomething = reference != null || line.value().startsWith("/");
        return namesSomething && !line.shown().equals(line.value());
    }
}
