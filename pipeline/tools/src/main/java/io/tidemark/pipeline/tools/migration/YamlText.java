package io.tidemark.pipeline.tools.migration;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.parser.ParserImpl;
import org.snakeyaml.engine.v2.scanner.StreamReader;

/**
 * Reads YAML or JSON of other programs as a flat list. The section of a value is its path, with dots between the parts. Uses
 * the parser's events, so that deep nesting causes no recursion. If the file has an error, the values before it are returned.
 */
final class YamlText {
    private static final int MOST_VALUES = 10_000;
    private static final int MOST_LEVELS = 50;

    private final Path file;
    private final SettingPlace.Form form;
    private final List<ToolSetting> settings = new ArrayList<>();
    private final Deque<Level> levels = new ArrayDeque<>();

    /** An open mapping or list. */
    private static final class Level {
        final String path;
        final boolean list;

        @Nullable
        String key;

        Level(String path, boolean list) {
            this.path = path;
            this.list = list;
        }

        /** Returns the path of the next value. */
        String below() {
            String name = list || key == null ? "" : key;
            return path.isEmpty() || name.isEmpty() ? path + name : path + "." + name;
        }
    }

    /** Where the parser found an error; null if there was none. */
    private @Nullable SettingPlace end;

    private YamlText(Path file, SettingPlace.Form form) {
        this.file = file;
        this.form = form;
    }

    static YamlText read(String text, Path file, SettingPlace.Form form) {
        YamlText yaml = new YamlText(file, form);
        yaml.read(text);
        return yaml;
    }

    List<ToolSetting> settings() {
        return settings;
    }

    /** Returns where the text stops being valid YAML; empty if it is valid. */
    Optional<SettingPlace> end() {
        return Optional.ofNullable(end);
    }

    private void read(String text) {
        LoadSettings rules = LoadSettings.builder().build();
        try {
            ParserImpl events = new ParserImpl(rules, new StreamReader(rules, text));
            while (events.hasNext() && settings.size() < MOST_VALUES && levels.size() < MOST_LEVELS) {
                take(events.next());
            }
        } catch (MarkedYamlEngineException e) {
            end = place(e.getProblemMark());
        } catch (YamlEngineException e) {
            end = place(Optional.empty());
        }
    }

    private SettingPlace place(Optional<Mark> mark) {
        return new SettingPlace(file.toString(), mark.map(Mark::getLine).orElse(0) + 1, form).ofWord();
    }

    private void take(Event event) {
        switch (event.getEventId()) {
            case MappingStart -> open(false);
            case SequenceStart -> open(true);
            case MappingEnd, SequenceEnd -> {
                levels.pop();
                taken();
            }
            case Alias -> taken();
            case Scalar -> scalar((ScalarEvent) event);
            case Comment, DocumentStart, DocumentEnd, StreamStart, StreamEnd -> {}
        }
    }

    private void open(boolean list) {
        Level above = levels.peek();
        levels.push(new Level(above == null ? "" : above.below(), list));
    }

    /** Notes that a value has ended, so that the next scalar of a mapping is a key. */
    private void taken() {
        Level level = levels.peek();
        if (level != null) {
            level.key = null;
        }
    }

    private void scalar(ScalarEvent scalar) {
        Level level = levels.peek();
        if (level == null) {
            return;
        }
        String text = scalar.getValue();
        if (!level.list && level.key == null) {
            level.key = text;
            return;
        }
        boolean nothing = scalar.getScalarStyle() == ScalarStyle.PLAIN && (text.equals("null") || text.equals("~"));
        settings.add(new ToolSetting(
                place(scalar.getStartMark()),
                level.path,
                level.list || level.key == null ? "" : level.key,
                nothing ? "" : text));
        taken();
    }
}
