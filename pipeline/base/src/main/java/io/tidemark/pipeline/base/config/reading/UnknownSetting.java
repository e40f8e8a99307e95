package io.tidemark.pipeline.base.config.reading;

import io.tidemark.pipeline.base.config.NearestWord;
import io.tidemark.pipeline.base.config.Settings;
import io.tidemark.pipeline.base.config.declaration.Setting;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Writes the error for a key that is not a setting. It names the setting that is most similar, with the user's own names in it.
 */
final class UnknownSetting {
    private UnknownSetting() {}

    /** Describes a value that was written for a group of settings. The value is not repeated, because it may be a secret. */
    static String describeGroup(Given one, List<String> key) {
        List<String> below = Settings.below(key);
        if (below.equals(List.of("0"))) {
            return isAList(one.key(), with(key, key.size(), "0"), "");
        }
        if (below.equals(List.of("<name>"))) {
            return one.key() + " is not a setting itself; it is followed by a name that you choose, and below that: "
                    + String.join(", ", Settings.below(with(key, key.size(), "name")));
        }
        String colon = one.text().matches("[a-z0-9-]+:[^ ].*") ? "a space is missing after the colon; " : "";
        return colon + one.key() + " is not a setting itself; below it: " + String.join(", ", below);
    }

    /**
     * Describes a single value or a mapping where a list belongs, and a list where a single value belongs. Empty if neither is
     * the cause.
     */
    private static Optional<String> ofForm(List<String> key) {
        for (int i = 1; i < key.size(); i++) {
            List<String> listed = with(key, i, "0");
            if (Settings.of(listed).isPresent() || Settings.isGroup(listed)) {
                String list = String.join(".", key.subList(0, i));
                return Optional.of(isAList(list, listed.subList(0, i + 1), key.get(i)));
            }
            List<String> single = new ArrayList<>(key);
            if (Setting.fits(List.of("#"), List.of(single.remove(i)))
                    && Settings.of(single).isPresent()) {
                return Optional.of(String.join(".", single) + " takes one value, and no list");
            }
        }
        return Optional.empty();
    }

    private static String isAList(String list, List<String> item, String named) {
        List<String> below = Settings.below(item);
        String first = named.isEmpty() && !below.isEmpty() ? below.get(0) : named;
        return list + " is a list: write - { " + first + ": … } below it";
    }

    private static List<String> with(List<String> key, int at, String part) {
        List<String> longer = new ArrayList<>(key);
        longer.add(at, part);
        return longer;
    }

    static String describe(String written, List<String> key) {
        // A URL may be a secret. It becomes part of the key if the space after a colon is missing.
        int url = written.indexOf("://");
        if (url >= 0) {
            return "no setting " + written.substring(0, url) + "://…; is a space missing after a colon?";
        }
        Optional<String> form = ofForm(key);
        if (form.isPresent()) {
            return form.get();
        }
        List<String> candidates = new ArrayList<>();
        for (Setting<?> setting : Settings.ALL) {
            candidates.add(inTheWordsOf(key, Setting.split(setting.pattern())));
        }
        Optional<String> nearest = NearestWord.of(written, candidates);
        if (nearest.isPresent()) {
            return "no setting " + written + "; nearest: " + nearest.get();
        }
        List<String> whole = Settings.ALL.stream()
                .map(Setting::pattern)
                .filter(pattern -> pattern.endsWith(".*." + written))
                .map(pattern -> pattern.replace("*", "<name>"))
                .toList();
        if (!whole.isEmpty()) {
            return "no setting " + written + "; its whole name is " + String.join(" or ", whole);
        }
        List<String> known = key;
        while (!known.isEmpty() && !Settings.isGroup(known)) {
            known = known.subList(0, known.size() - 1);
        }
        String where = known.isEmpty() ? "" : " below " + String.join(".", known);
        return "no setting " + written + "; known" + where + ": " + String.join(", ", Settings.below(known));
    }

    private static String inTheWordsOf(List<String> key, List<String> pattern) {
        StringBuilder candidate = new StringBuilder();
        for (int i = 0; i < pattern.size(); i++) {
            String part = pattern.get(i);
            boolean open = part.equals("*") || part.equals("#");
            String word = open && i < key.size() ? key.get(i) : open ? "name" : part;
            candidate.append(i == 0 ? "" : ".").append(word);
        }
        return candidate.toString();
    }
}
