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
        String text = file.content().indexOf('\t') < 0 ? file.content() : Tabs.asBlanks(file.content());
        text = text.endsWith("\n") ? text : text + "\n";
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
        for (int depth = 0; depth < key.size(); depth++) {
            lines.append('\n')
                    .append(" ".repeat(margin + 2 * depth))
                    .append(key.get(depth))
                    .append(':');
        }
        int endOfLine = text.indexOf('\n', endOfLastValue(mapping) - 1);
        return replaced(endOfLine, endOfLine, lines + " " + value);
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
        return key.isEmpty() ? value : "{ " + key.get(0) + ": " + inBraces(key.subList(1, key.size()), value) + " }";
    }

    private int offset(Optional<Mark> mark) {
        return text.offsetByCodePoints(0, mark.orElseThrow().getIndex());
    }

    private String replaced(int start, int end, String other) {
        return text.substring(0, start) + other + text.substring(end);
    }
}
