package io.tidemark.pipeline.base.config.reading;

import java.util.List;
import java.util.Optional;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.CollectionNode;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/**
 * The text of a YAML file, with edits that touch only the characters of one value or entry. New lines end as their neighbours do. An edit of
 * an unusual layout can go wrong, so the caller reads the result again.
 *
 * @param text ends with a line end
 * @param lacksLastEnd whether the file itself has none there
 */
record YamlLayout(String text, boolean lacksLastEnd) {
    /** What stays of the lines that are removed. */
    enum Kept {
        COMMENT_LINES,
        ALL_COMMENTS
    }

    static YamlLayout of(String content) {
        boolean lacksEnd = !content.isEmpty() && !content.endsWith("\n");
        return new YamlLayout(lacksEnd ? content + (content.contains("\r\n") ? "\r\n" : "\n") : content, lacksEnd);
    }

    /** Returns the text for the file. */
    String content() {
        return lacksLastEnd ? text.replaceFirst("\r?\n\\z", "") : text;
    }

    /** Sets a value, or adds it with the groups above it. */
    YamlLayout with(List<String> key, String scalar) {
        return root().map(root -> set(root, key, scalar)).orElse(this);
    }

    /** Adds an item in front of the one that has this key. */
    YamlLayout withItemBefore(List<String> key, String scalar) {
        if (!(find(key.subList(0, key.size() - 1)).orElse(null) instanceof SequenceNode list)) {
            return this;
        }
        int number = Integer.parseInt(key.get(key.size() - 1));
        int start = offset(list.getValue().get(number).getStartMark());
        if (list.getFlowStyle() == FlowStyle.FLOW) {
            return replaced(start, start, scalar + ", ");
        }
        // The comments above an item describe it, so they stay with it.
        int line = startOfLine(start);
        while (line > 0
                && text.substring(startOfLine(line - 1), line).stripLeading().startsWith("#")) {
            line = startOfLine(line - 1);
        }
        return replaced(line, line, margin(list) + "- " + scalar + lineEndAt(start));
    }

    /** Removes an entry, and the groups that have nothing else. */
    YamlLayout without(List<String> key, Kept kept) {
        return root().flatMap(root -> remove(root, key, 0, kept)).orElse(this);
    }

    private Optional<Node> root() {
        try {
            return new Compose(LoadSettings.builder().build()).composeString(text);
        } catch (YamlEngineException invalid) {
            return Optional.empty();
        }
    }

    private Optional<Node> find(List<String> key) {
        Optional<Node> node = root();
        for (String part : key) {
            node = node.flatMap(group -> entry(group, part)).map(Entry::value);
        }
        return node;
    }

    /** @param first the name in a mapping, or the item of a list */
    private record Entry(Node first, Node value) {}

    private static Optional<Entry> entry(Node group, String part) {
        if (group instanceof SequenceNode list && isNumber(part)) {
            return list.getValue().stream()
                    .skip(Integer.parseInt(part))
                    .findFirst()
                    .map(item -> new Entry(item, item));
        }
        return group instanceof MappingNode mapping
                ? mapping.getValue().stream()
                        .filter(one -> one.getKeyNode() instanceof ScalarNode name
                                && name.getValue().equals(part))
                        .findFirst()
                        .map(one -> new Entry(one.getKeyNode(), one.getValueNode()))
                : Optional.empty();
    }

    /** Returns empty if nothing would be left of this node, so that its parent removes it. */
    private Optional<YamlLayout> remove(Node node, List<String> key, int depth, Kept kept) {
        if (depth == key.size() || !(node instanceof CollectionNode<?> group)) {
            return Optional.empty();
        }
        Entry entry = entry(group, key.get(depth)).orElse(null);
        if (entry == null) {
            return Optional.of(this);
        }
        return remove(entry.value(), key, depth + 1, kept).or(() -> {
            int start = offset(entry.first().getStartMark());
            int end = endOfLastValue(entry.value());
            if (group.getValue().size() > 1 || depth == 0) {
                return Optional.of(cut(group, start, end, kept));
            }
            if (depth != 2 || !key.get(0).equals("cluster")) {
                return Optional.empty();
            }
            // A cluster exists even without settings.
            return Optional.of(
                    group.getFlowStyle() == FlowStyle.FLOW
                            ? replaced(offset(group.getStartMark()), endOfLastValue(group), "{}")
                            : replaced(
                                    startOfLine(start),
                                    end,
                                    comments(startOfLine(start), startOfLine(end), kept) + margin(group) + "{}"));
        });
    }

    private YamlLayout cut(CollectionNode<?> group, int start, int end, Kept kept) {
        if (group.getFlowStyle() != FlowStyle.FLOW) {
            int from = startOfLine(start);
            int to = text.indexOf('\n', end) + 1;
            return replaced(from, to, comments(from, to, kept));
        }
        String after = text.substring(end).replaceFirst("^\\s*, *", "");
        return after.length() < text.length() - end
                ? replaced(start, text.length() - after.length(), "")
                : replaced(text.substring(0, start).replaceFirst(",\\s*\\z", "").length(), end, "");
    }

    /** Returns the comments of whole lines, each on a line of its own. */
    private String comments(int from, int to, Kept kept) {
        StringBuilder comments = new StringBuilder();
        for (String line : text.substring(from, to).split("(?<=\n)", -1)) {
            String value = withoutComment(line);
            if (value.length() < line.length() && (value.isBlank() || kept == Kept.ALL_COMMENTS)) {
                comments.append(line, 0, line.length() - line.stripLeading().length())
                        .append(line.substring(value.length()));
            }
        }
        return comments.toString();
    }

    /**
     * Returns the line up to its comment. A comment begins with a {@code #} that is at the start or after a blank, and not in
     * quotes.
     */
    private static String withoutComment(String line) {
        char quote = 0;
        for (int i = 0; i < line.length(); i++) {
            char c = line.charAt(i);
            boolean begins = i == 0 || line.charAt(i - 1) == ' ' || line.charAt(i - 1) == '\t';
            if (quote == 0 && c == '#' && begins) {
                return line.substring(0, i);
            }
            if (quote == 0 && (c == '"' || c == '\'') && (begins || "[{,:".indexOf(line.charAt(i - 1)) >= 0)) {
                quote = c;
            } else if (c == quote) {
                quote = 0;
            }
        }
        return line;
    }

    private YamlLayout set(Node node, List<String> key, String scalar) {
        Entry entry = key.isEmpty() ? null : entry(node, key.get(0)).orElse(null);
        if (entry != null) {
            return set(entry.value(), key.subList(1, key.size()), scalar);
        }
        if (node instanceof SequenceNode list && !key.isEmpty() && isNumber(key.get(0))) {
            return addItem(list, inBraces(key.subList(1, key.size()), scalar));
        }
        if (node instanceof MappingNode mapping && !key.isEmpty()) {
            return addEntry(mapping, key, scalar);
        }
        int start = offset(node.getStartMark());
        int end = endOfLastValue(node);
        // A value on several lines may have a comment behind its | or >.
        String first = text.substring(start, Math.max(start, Math.min(end, endOfLine(start))));
        String comment = isBlock(node)
                ? first.substring(withoutComment(first).stripTrailing().length())
                : "";
        return replaced(start, end, (start == end ? " " : "") + inBraces(key, scalar) + comment);
    }

    private YamlLayout addEntry(MappingNode mapping, List<String> key, String scalar) {
        if (mapping.getFlowStyle() == FlowStyle.FLOW) {
            int inside = offset(mapping.getStartMark()) + 1;
            String entry = " " + key.get(0) + ": " + inBraces(key.subList(1, key.size()), scalar);
            return replaced(inside, inside, entry + (mapping.getValue().isEmpty() ? " " : ","));
        }
        int end = endOfBlock(mapping);
        StringBuilder lines = new StringBuilder();
        int names = (int) key.stream().takeWhile(part -> !isNumber(part)).count();
        for (int depth = 0; depth < names; depth++) {
            lines.append(lineEndAt(end) + margin(mapping) + "  ".repeat(depth) + key.get(depth) + ":");
        }
        return replaced(end, end, lines + " " + inBraces(key.subList(names, key.size()), scalar));
    }

    private YamlLayout addItem(SequenceNode list, String value) {
        if (list.getFlowStyle() != FlowStyle.FLOW) {
            int end = endOfBlock(list);
            return replaced(end, end, lineEndAt(end) + margin(list) + "- " + value);
        }
        List<Node> items = list.getValue();
        int end = items.isEmpty() ? offset(list.getStartMark()) + 1 : endOfLastValue(items.get(items.size() - 1));
        return replaced(end, end, items.isEmpty() ? " " + value + " " : ", " + value);
    }

    /** Returns the end of a block's last line. Comments that are indented further belong to its last entry. */
    private int endOfBlock(CollectionNode<?> block) {
        int end = endOfLine(endOfLastValue(block));
        for (int next = text.indexOf('\n', end) + 1; next < text.length(); next = text.indexOf('\n', end) + 1) {
            String line = text.substring(next, endOfLine(next));
            if (!line.stripLeading().startsWith("#")
                    || line.indexOf('#') <= margin(block).length()) {
                break;
            }
            end = endOfLine(next);
        }
        return end;
    }

    /** The parser ends a block only after the comments of the next setting, and a value on several lines after the empty lines. */
    private int endOfLastValue(Node node) {
        if (node instanceof CollectionNode<?> block && block.getFlowStyle() != FlowStyle.FLOW) {
            Object last = block.getValue().get(block.getValue().size() - 1);
            return endOfLastValue(last instanceof NodeTuple entry ? entry.getValueNode() : (Node) last);
        }
        int end = offset(node.getEndMark());
        return isBlock(node) ? text.substring(0, end).stripTrailing().length() : end;
    }

    private static boolean isBlock(Node node) {
        return node instanceof ScalarNode scalar
                && (scalar.getScalarStyle() == ScalarStyle.LITERAL || scalar.getScalarStyle() == ScalarStyle.FOLDED);
    }

    private static boolean isNumber(String part) {
        return part.matches("[0-9]{1,4}");
    }

    private static String inBraces(List<String> key, String value) {
        if (key.isEmpty()) {
            return value;
        }
        String below = inBraces(key.subList(1, key.size()), value);
        return isNumber(key.get(0)) ? "[ " + below + " ]" : "{ " + key.get(0) + ": " + below + " }";
    }

    private static String margin(Node block) {
        return " ".repeat(block.getStartMark().orElseThrow().getColumn());
    }

    private int startOfLine(int at) {
        return text.lastIndexOf('\n', at - 1) + 1;
    }

    /** Returns the position of the line end. */
    private int endOfLine(int at) {
        return text.indexOf('\n', at) + 1 - lineEndAt(at).length();
    }

    private String lineEndAt(int at) {
        return text.startsWith("\r\n", text.indexOf('\n', at) - 1) ? "\r\n" : "\n";
    }

    private int offset(Optional<Mark> mark) {
        return text.offsetByCodePoints(0, mark.orElseThrow().getIndex());
    }

    private YamlLayout replaced(int start, int end, String other) {
        return new YamlLayout(text.substring(0, start) + other + text.substring(end), lacksLastEnd);
    }
}
