package io.tidemark.pipeline.config.reading;

import io.tidemark.pipeline.config.EffectiveConfiguration;
import io.tidemark.pipeline.config.declaration.Setting;
import io.tidemark.pipeline.failure.RefusedForSafety;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.nodes.CollectionNode;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/** Changes single settings in the text of a valid configuration file. Comments, order and layout stay as they are. */
public final class ConfigurationEdit {
    private final String text;

    private ConfigurationEdit(String text) {
        this.text = text;
    }

    /** @throws RefusedForSafety if the new text would not have exactly these changes */
    public static EffectiveConfiguration.Text with(EffectiveConfiguration.Text file, Map<String, String> settings) {
        if (settings.isEmpty()) {
            return file;
        }
        String text = tidy(file);
        Map<String, String> expected = values(text);
        for (Map.Entry<String, String> setting : settings.entrySet()) {
            Optional<Node> root = new Compose(LoadSettings.builder().build()).composeString(text);
            if (root.isPresent()) {
                text = new ConfigurationEdit(text)
                        .set(
                                root.get(),
                                Setting.split(setting.getKey()),
                                ConfigurationDraft.scalar(setting.getValue()));
            }
            expected.put(setting.getKey(), setting.getValue());
            if (!values(text).equals(expected)) {
                throw new RefusedForSafety(
                        "cannot write " + setting.getKey() + " into " + file.name()
                                + " without changing something else",
                        "set these there yourself, and run the command again: " + settings);
            }
        }
        return new EffectiveConfiguration.Text(file.name(), text);
    }

    /**
     * Removes a setting, a group or an item of a list. Returns the same text if it has none of that name.
     *
     * @throws RefusedForSafety if the new text would not have exactly this change
     */
    public static EffectiveConfiguration.Text without(EffectiveConfiguration.Text file, String key) {
        String text = tidy(file);
        Map<String, String> expected = values(text);
        if (!expected.keySet().removeIf(one -> (one + ".").startsWith(key + "."))) {
            return file;
        }
        String changed = new ConfigurationEdit(text)
                .remove(
                        new Compose(LoadSettings.builder().build())
                                .composeString(text)
                                .orElseThrow(),
                        Setting.split(key),
                        0)
                .orElse("");
        if (!unnumbered(values(changed)).equals(unnumbered(expected))) {
            throw new RefusedForSafety(
                    "cannot remove " + key + " from " + file.name() + " without changing something else",
                    "remove it there yourself");
        }
        return new EffectiveConfiguration.Text(file.name(), changed);
    }

    private static List<String> unnumbered(Map<String, String> values) {
        return values.entrySet().stream()
                .map(one -> one.getKey().replaceAll("\\.[0-9]+\\b", "") + "=" + one.getValue())
                .sorted()
                .toList();
    }

    /** Returns the new text; empty if nothing would be left of this node, so that its parent removes it. */
    private Optional<String> remove(Node node, List<String> key, int depth) {
        if (depth == key.size() || !(node instanceof CollectionNode<?> group)) {
            return Optional.empty();
        }
        for (int i = 0; i < group.getValue().size(); i++) {
            Object item = group.getValue().get(i);
            Node first = item instanceof NodeTuple entry ? entry.getKeyNode() : (Node) item;
            Node value = item instanceof NodeTuple entry ? entry.getValueNode() : first;
            if (key.get(depth)
                    .equals(
                            item instanceof NodeTuple && first instanceof ScalarNode name
                                    ? name.getValue()
                                    : Integer.toString(i))) {
                return remove(value, key, depth + 1).or(() -> {
                    if (group.getValue().size() > 1) {
                        return Optional.of(cut(group, offset(first.getStartMark()), endOfLastValue(value)));
                    }
                    // A cluster exists even without settings.
                    return depth == 2 && key.get(0).equals("cluster")
                            ? Optional.of(replaced(offset(group.getStartMark()), endOfLastValue(group), "{}"))
                            : Optional.empty();
                });
            }
        }
        return Optional.of(text);
    }

    private String cut(CollectionNode<?> group, int start, int end) {
        if (group.getFlowStyle() != FlowStyle.FLOW) {
            return replaced(text.lastIndexOf('\n', start) + 1, text.indexOf('\n', end - 1) + 1, "");
        }
        String after = text.substring(end).replaceFirst("^\\s*, *", "");
        return (after.length() < text.length() - end
                        ? text.substring(0, start)
                        : text.substring(0, start).replaceFirst(",\\s*\\z", ""))
                + after;
    }

    private static String tidy(EffectiveConfiguration.Text file) {
        String text = file.content().indexOf('\t') < 0 ? file.content() : Tabs.asBlanks(file.content());
        return text.endsWith("\n") ? text : text + "\n";
    }

    private static Map<String, String> values(String text) {
        Faults faults = new Faults();
        Map<String, String> values = new HashMap<>();
        YamlSettings.read(text, "", faults).stream()
                .filter(given -> given.form() == Given.Form.VALUE)
                .forEach(given -> values.put(given.key(), given.text()));
        return faults.isEmpty() ? values : new HashMap<>();
    }

    private String set(Node node, List<String> key, String value) {
        int start = offset(node.getStartMark());
        if (node instanceof SequenceNode list && !key.isEmpty() && isNumber(key.get(0))) {
            return setItem(list, Integer.parseInt(key.get(0)), key.subList(1, key.size()), value);
        }
        if (key.isEmpty() || !(node instanceof MappingNode mapping)) {
            int end = offset(node.getEndMark());
            return replaced(start, end, (start == end ? " " : "") + inBraces(key, value));
        }
        List<String> below = key.subList(1, key.size());
        for (NodeTuple entry : mapping.getValue()) {
            if (entry.getKeyNode() instanceof ScalarNode name && name.getValue().equals(key.get(0))) {
                return set(entry.getValueNode(), below, value);
            }
        }
        if (mapping.getFlowStyle() == FlowStyle.FLOW) {
            return replaced(
                    start + 1,
                    start + 1,
                    " " + key.get(0) + ": " + inBraces(below, value)
                            + (mapping.getValue().isEmpty() ? " " : ","));
        }
        int margin = mapping.getStartMark().orElseThrow().getColumn();
        StringBuilder lines = new StringBuilder();
        int names = (int) key.stream().takeWhile(part -> !isNumber(part)).count();
        for (int depth = 0; depth < names; depth++) {
            lines.append('\n')
                    .append(" ".repeat(margin + 2 * depth))
                    .append(key.get(depth))
                    .append(':');
        }
        int endOfLine = text.indexOf('\n', endOfLastValue(mapping) - 1);
        return replaced(endOfLine, endOfLine, lines + " " + inBraces(key.subList(names, key.size()), value));
    }

    /** Replaces an item of a list, or adds one at its end. */
    private String setItem(SequenceNode list, int number, List<String> below, String scalar) {
        if (number < list.getValue().size()) {
            return set(list.getValue().get(number), below, scalar);
        }
        String value = inBraces(below, scalar);
        if (list.getFlowStyle() == FlowStyle.FLOW) {
            int bracket = offset(list.getEndMark()) - 1;
            return replaced(bracket, bracket, (list.getValue().isEmpty() ? "" : ", ") + value + " ");
        }
        int endOfLine = text.indexOf('\n', endOfLastValue(list) - 1);
        return replaced(
                endOfLine,
                endOfLine,
                "\n" + " ".repeat(list.getStartMark().orElseThrow().getColumn()) + "- " + value);
    }

    private static boolean isNumber(String part) {
        return part.matches("[0-9]{1,4}");
    }

    /** The parser ends a block only after the comments of the next setting. */
    private int endOfLastValue(Node node) {
        if (node instanceof CollectionNode<?> block && block.getFlowStyle() != FlowStyle.FLOW) {
            Object last = block.getValue().get(block.getValue().size() - 1);
            return endOfLastValue(last instanceof NodeTuple entry ? entry.getValueNode() : (Node) last);
        }
        return offset(node.getEndMark());
    }

    private static String inBraces(List<String> key, String value) {
        if (key.isEmpty()) {
            return value;
        }
        String below = inBraces(key.subList(1, key.size()), value);
        return isNumber(key.get(0)) ? "[ " + below + " ]" : "{ " + key.get(0) + ": " + below + " }";
    }

    private int offset(Optional<Mark> mark) {
        return text.offsetByCodePoints(0, mark.orElseThrow().getIndex());
    }

    private String replaced(int start, int end, String other) {
        return text.substring(0, start) + other + text.substring(end);
    }
}
