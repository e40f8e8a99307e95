package io.tidemark.pipeline.base.config.reading;

import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Changes single settings in the text of a valid configuration file. All other characters stay, and each result is read again as a proof. */
public final class ConfigurationEdit {
    private ConfigurationEdit() {}

    /** @throws RefusedForSafety if the new text would not have exactly these changes */
    public static EffectiveConfiguration.Text with(EffectiveConfiguration.Text file, Map<String, String> settings) {
        YamlLayout layout = YamlLayout.of(file.content());
        Map<String, String> expected = values(layout);
        for (Map.Entry<String, String> setting : settings.entrySet()) {
            if (!setting.getValue().equals(expected.put(setting.getKey(), setting.getValue()))) {
                layout = layout.with(Setting.split(setting.getKey()), ConfigurationDraft.scalar(setting.getValue()));
            }
            if (!values(layout).equals(expected)) {
                throw cannotWrite(setting.getKey(), file, settings);
            }
        }
        return new EffectiveConfiguration.Text(file.name(), layout.content());
    }

    /**
     * Replaces a list of values. An item that stays keeps its line and its comment.
     *
     * @throws RefusedForSafety if the new text would not have exactly this change
     */
    public static EffectiveConfiguration.Text withList(
            EffectiveConfiguration.Text file, String key, List<String> items) {
        YamlLayout layout = YamlLayout.of(file.content());
        Map<String, String> expected = values(layout);
        if (items.equals(Collections.singletonList(expected.get(key)))) {
            return file;
        }
        expected.keySet().removeIf(one -> (one + ".").startsWith(key + "."));
        for (int i = 0; i < items.size(); i++) {
            expected.put(key + "." + i, items.get(i));
        }
        layout = withItems(layout, key, items);
        if (!values(layout).equals(expected)) {
            throw cannotWrite(key, file, Map.of(key, items));
        }
        return new EffectiveConfiguration.Text(file.name(), layout.content());
    }

    private static YamlLayout withItems(YamlLayout before, String key, List<String> items) {
        Map<String, String> values = values(before);
        List<String> old = IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> values.get(key + "." + i))
                .takeWhile(Objects::nonNull)
                .collect(Collectors.toCollection(ArrayList::new));
        YamlLayout layout = before;
        int done = 0;
        while (done < Math.max(items.size(), old.size())) {
            List<String> item = Setting.split(key + "." + done);
            boolean isWanted = done < old.size()
                    && items.subList(Math.min(done, items.size()), items.size()).contains(old.get(done));
            boolean isThere =
                    done < items.size() && old.subList(done, old.size()).contains(items.get(done));
            if (done == items.size() || isThere && !items.get(done).equals(old.get(done))) {
                layout = layout.without(item, YamlLayout.Kept.ALL_COMMENTS);
                old.remove(done);
                continue;
            }
            if (!isThere) {
                String scalar = ConfigurationDraft.scalar(items.get(done));
                layout = isWanted ? layout.withItemBefore(item, scalar) : layout.with(item, scalar);
                if (!isWanted && done < old.size()) {
                    old.remove(done);
                }
                old.add(done, items.get(done));
            }
            done++;
        }
        return layout;
    }

    private static RefusedForSafety cannotWrite(String key, EffectiveConfiguration.Text file, Map<String, ?> settings) {
        return new RefusedForSafety(
                "cannot write " + key + " into " + file.name() + " without changing something else",
                "set these there yourself, and run the command again: " + settings);
    }

    /**
     * Removes a setting, a group or an item of a list, with the comments on its own lines. Returns the same text if it has none of that name.
     *
     * @throws RefusedForSafety if the new text would not have exactly this change
     */
    public static EffectiveConfiguration.Text without(EffectiveConfiguration.Text file, String key) {
        YamlLayout layout = YamlLayout.of(file.content());
        Map<String, String> expected = values(layout);
        if (!expected.keySet().removeIf(one -> (one + ".").startsWith(key + "."))) {
            return file;
        }
        YamlLayout changed = layout.without(Setting.split(key), YamlLayout.Kept.COMMENT_LINES);
        if (!unnumbered(values(changed)).equals(unnumbered(expected))) {
            throw new RefusedForSafety(
                    "cannot remove " + key + " from " + file.name() + " without changing something else",
                    "remove it there yourself");
        }
        return new EffectiveConfiguration.Text(file.name(), changed.content());
    }

    private static List<String> unnumbered(Map<String, String> values) {
        return values.entrySet().stream()
                .map(one -> one.getKey().replaceAll("\\.[0-9]+\\b", "") + "=" + one.getValue())
                .sorted()
                .toList();
    }

    private static Map<String, String> values(YamlLayout layout) {
        Faults faults = new Faults();
        Map<String, String> values = new HashMap<>();
        YamlSettings.read(layout.text(), "", faults).stream()
                .filter(given -> given.form() == Given.Form.VALUE)
                .forEach(given -> values.put(given.key(), given.text()));
        return faults.isEmpty() ? values : new HashMap<>();
    }
}
