package io.tidemark.pipeline.base.config.reading;

import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.SettingOrigin;
import io.tidemark.pipeline.base.config.Settings;
import io.tidemark.pipeline.base.config.StrayCharacter;
import io.tidemark.pipeline.base.config.declaration.Names;
import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.base.config.declaration.SettingText;
import io.tidemark.pipeline.base.config.declaration.SettingValues;
import io.tidemark.pipeline.base.secret.KeyLikeText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The values that were written, each checked by the declaration of its setting. It notes which ones are asked for. */
final class GivenValues implements SettingValues {
    private final Faults faults;
    private final Map<String, Given> values = new LinkedHashMap<>();
    private final List<EffectiveConfiguration.Line> lines = new ArrayList<>();
    private final Set<String> faulty = new HashSet<>();
    private final SortedSet<String> clusters = new TreeSet<>();
    private final SortedSet<String> repositories = new TreeSet<>();
    private final SortedSet<String> providers = new TreeSet<>();
    private int recipients;

    /** The position of each key in {@link #values}. It finds the keys of a group without a look at all others. */
    private final NavigableMap<String, Integer> positions = new TreeMap<>();

    /** @param given in order; a later value replaces an earlier one of the same key */
    GivenValues(List<Given> given, Faults faults) {
        this.faults = faults;
        for (Given one : given) {
            if (one.isValue() && Settings.isListOfValues(one.key())) {
                list(one);
            } else {
                values.remove(one.key());
                values.put(one.key(), one);
            }
        }
        values.keySet().forEach(key -> positions.put(key, positions.size()));
        values.values().forEach(this::check);
    }

    /** A single value may be given where a list belongs. A variable or {@code --set} can hold several, separated by commas. */
    private void list(Given whole) {
        String items = whole.key() + ".";
        values.keySet().removeIf(key -> key.startsWith(items));
        int number = 0;
        for (String item : SettingText.split(whole.text(), ',')) {
            String key = whole.key() + "." + number++;
            values.put(key, new Given(key, item.strip(), Given.Form.VALUE, whole.origin()));
        }
    }

    /**
     * Checks one value by itself: the setting must exist, the user's names in its key must be valid, and the value must have
     * the right type.
     */
    private void check(Given one) {
        List<String> key = Setting.split(one.key());
        if (!namesAreGood(one, key)) {
            return;
        }
        Optional<Setting<?>> setting = Settings.of(key);
        if (setting.isPresent()) {
            declare(key);
            checkValue(one, setting.get());
        } else if (Settings.isGroup(key)) {
            if (one.isValue()) {
                faults.add(one.origin(), () -> UnknownSetting.describeGroup(one, key));
            } else {
                declare(key);
            }
        } else {
            faults.add(one.origin(), () -> UnknownSetting.describe(one.key(), key));
        }
    }

    private boolean namesAreGood(Given one, List<String> key) {
        int name = nameAt(key);
        if (name < 0 || Names.isName(key.get(name))) {
            return true;
        }
        faults.add(
                one.origin(),
                Setting.fits(List.of("#"), List.of(key.get(name)))
                        ? String.join(".", key.subList(0, name))
                                + " is not a list: write a name and a colon, and the rest below"
                        : one.key() + ": \"" + key.get(name)
                                + "\" is not a valid name: expected a-z, then up to 62 of a-z, 0-9 and -");
        return false;
    }

    /** Returns the position of the name that the user chose; -1 if the key has none. */
    private static int nameAt(List<String> key) {
        if (key.size() > 1 && (key.get(0).equals("cluster") || key.get(0).equals("repository"))) {
            return 1;
        }
        return key.size() > 2 && key.get(0).equals("keys") && key.get(1).equals("provider") ? 2 : -1;
    }

    private void declare(List<String> key) {
        int name = nameAt(key);
        if (name >= 0) {
            switch (key.get(0)) {
                case "cluster" -> clusters.add(key.get(name));
                case "repository" -> repositories.add(key.get(name));
                default -> providers.add(key.get(name));
            }
        } else if (key.size() > 2 && key.get(1).equals("recipients")) {
            recipients = Math.max(recipients, Integer.parseInt(key.get(2)) + 1);
        }
    }

    private void checkValue(Given one, Setting<?> setting) {
        boolean good = one.isValue()
                && !hasStrayEnds(one.text())
                && setting.type().parse(one.text()).isPresent();
        if (good || one.form() == Given.Form.NOTHING) {
            return;
        }
        faulty.add(one.key());
        boolean shown = one.isValue()
                && setting.disclosure() == Setting.Disclosure.OPEN
                && KeyLikeText.hidden(one.text()).equals(one.text());
        faults.add(
                one.origin(),
                () -> one.key() + ": expected " + setting.type().expected()
                        + (shown
                                ? ", not \"" + one.text() + "\""
                                        + setting.type().advice(one.text())
                                : "")
                        + StrayCharacter.in(one.text())
                                .map(stray -> "; it has " + stray)
                                .orElse(""));
    }

    /** Returns whether the text begins or ends with an invisible character or a typographic quote, as copied text may. */
    private static boolean hasStrayEnds(String text) {
        return !text.isEmpty()
                && (StrayCharacter.is(text.charAt(0)) || StrayCharacter.is(text.charAt(text.length() - 1)));
    }

    @Override
    public <T> Optional<T> value(Setting<T> setting, String... names) {
        String key = setting.key(names);
        Given one = values.get(key);
        String text = setting.byDefault();
        SettingOrigin origin = SettingOrigin.BY_DEFAULT;
        if (one != null && one.isValue() && !faulty.contains(key)) {
            text = one.text();
            origin = one.origin();
        }
        if (text == null) {
            return Optional.empty();
        }
        lines.add(new EffectiveConfiguration.Line(key, setting.type().plain(text), origin));
        return setting.type().parse(text);
    }

    @Override
    public void fault(String key, String message) {
        faults.add(originOf(key), message);
    }

    @Override
    public boolean isGiven(String group) {
        return !originOf(group).equals(SettingOrigin.BY_DEFAULT);
    }

    @Override
    public boolean isFaulty(String key) {
        return faulty.contains(key);
    }

    @Override
    public SortedSet<String> providers() {
        return providers;
    }

    /** Returns the place where the key, or anything below it, is mentioned first. */
    private SettingOrigin originOf(String group) {
        return Stream.concat(
                        Stream.of(group).filter(positions::containsKey),
                        keysFrom(group + ".").stream().limit(1))
                .min(Comparator.comparing(positions::get))
                .map(values::get)
                .map(Given::origin)
                .orElse(SettingOrigin.BY_DEFAULT);
    }

    @Override
    public List<String> keysFrom(String beginning) {
        return positions.subMap(beginning, beginning + Character.MAX_VALUE).entrySet().stream()
                .sorted(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .toList();
    }

    @Override
    public SortedSet<String> clusters() {
        return clusters;
    }

    @Override
    public SortedSet<String> repositories() {
        return repositories;
    }

    @Override
    public int recipients() {
        return recipients;
    }

    @Override
    public Set<String> keys() {
        return values.keySet();
    }

    List<EffectiveConfiguration.Line> lines() {
        return lines;
    }
}
