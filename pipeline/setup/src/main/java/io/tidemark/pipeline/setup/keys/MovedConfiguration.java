package io.tidemark.pipeline.setup.keys;

import static java.util.Objects.requireNonNull;

import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.KeyProviderSettings;
import io.tidemark.pipeline.base.config.KeySettings;
import io.tidemark.pipeline.base.config.RecipientSettings;
import io.tidemark.pipeline.base.config.reading.ConfigurationEdit;
import io.tidemark.pipeline.keys.tde.KeyServerOfPgTde;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The configuration while the repository key moves, and afterwards. The first text has the old keys and the new one, so archiving works at each
 * step, and a run that was interrupted can be repeated. Does no I/O.
 */
public final class MovedConfiguration {
    /** The provider with the earlier settings of pg_tde's server, until the move has ended. */
    private static final String BEFORE = KeyServerOfPgTde.PROVIDER + "-before";

    private static final String PROVIDERS = "keys.provider.";
    private static final String RECIPIENTS = "keys.recipients.";

    private final EffectiveConfiguration present;
    private final KeySettings keys;
    private final RepositoryKeyPlace place;

    /** @param present the file alone, without variables and options */
    public MovedConfiguration(EffectiveConfiguration present, RepositoryKeyPlace place) {
        this.present = present;
        this.keys = present.configuration().keys();
        this.place = place;
    }

    public EffectiveConfiguration.Text during() {
        Map<String, String> given = present.given();
        String group = PROVIDERS + place.provider() + ".";
        Map<String, String> wanted = place.settings(given);
        Map<String, String> old = new LinkedHashMap<>(given);
        old.keySet().removeIf(key -> !key.startsWith(group) || wanted.isEmpty());
        Map<String, String> changes = new LinkedHashMap<>();
        if (!old.equals(wanted) && !keys.providers().containsKey(BEFORE)) {
            old.forEach((key, value) -> changes.put(PROVIDERS + BEFORE + "." + key.substring(group.length()), value));
        }
        changes.putAll(wanted);
        int own = ownRecipient();
        place.recipient().forEach((field, value) -> changes.put(RECIPIENTS + own + "." + field, value));
        EffectiveConfiguration.Text text = ConfigurationEdit.with(present.file(), changes);
        // A whole list or kind goes at once, because its items are numbered anew after each removal.
        for (String key : old.keySet().stream()
                .filter(key -> !wanted.containsKey(key))
                .sorted(Comparator.reverseOrder())
                .map(key -> emptied(key, group, wanted))
                .distinct()
                .toList()) {
            text = ConfigurationEdit.without(text, key);
        }
        return text;
    }

    /** Returns the largest group around a setting in which nothing is wanted. */
    private static String emptied(String key, String group, Map<String, String> wanted) {
        String parent = key.substring(0, key.lastIndexOf('.'));
        return parent.startsWith(group) && wanted.keySet().stream().noneMatch(one -> one.startsWith(parent + "."))
                ? emptied(parent, group, wanted)
                : key;
    }

    private int ownRecipient() {
        List<RecipientSettings> all = keys.recipients();
        return IntStream.range(0, all.size())
                .filter(i -> all.get(i) instanceof RecipientSettings.OfProvider of
                        && of.provider().equals(place.provider()))
                .findFirst()
                .orElse(all.size());
    }

    public EffectiveConfiguration.Text after() {
        EffectiveConfiguration.Text text = during();
        List<String> leaving = leaving().stream().map(KeyProviderSettings::name).toList();
        for (int i = keys.recipients().size() - 1; i >= 0; i--) {
            if (keys.recipients().get(i) instanceof RecipientSettings.OfProvider of
                    && leaving.contains(of.provider())) {
                text = ConfigurationEdit.without(text, RECIPIENTS + i);
            }
        }
        for (String provider : leaving) {
            if (present.configuration().clusters().values().stream()
                    .noneMatch(cluster -> cluster.tde().providers().containsValue(provider))) {
                text = ConfigurationEdit.without(text, PROVIDERS + provider);
            }
        }
        return ConfigurationEdit.without(text, PROVIDERS + BEFORE);
    }

    /** Returns the providers whose keys are recipients no longer: the key files, and pg_tde's server. Other key servers are the user's choice, and stay. */
    public List<KeyProviderSettings> leaving() {
        return keys.recipients().stream()
                .flatMap(one ->
                        one instanceof RecipientSettings.OfProvider of ? Stream.of(of.provider()) : Stream.empty())
                .distinct()
                .filter(name -> !name.equals(place.provider()))
                .map(name -> requireNonNull(keys.providers().get(name)))
                .filter(one -> one instanceof KeyProviderSettings.FromFile
                        || one.name().equals(KeyServerOfPgTde.PROVIDER))
                .toList();
    }
}
