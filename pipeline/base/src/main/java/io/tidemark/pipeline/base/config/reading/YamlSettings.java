package io.tidemark.pipeline.base.config.reading;

import io.tidemark.kmip.text.SavedText;
import io.tidemark.pipeline.base.config.SettingOrigin;
import io.tidemark.pipeline.base.config.StrayCharacter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.parser.ParserImpl;
import org.snakeyaml.engine.v2.scanner.StreamReader;

/**
 * Reads the configuration file as a flat list of values with their line numbers. It accepts only a part of YAML: mappings,
 * lists and scalars, and it keeps each scalar as the text that is written. It refuses anchors and aliases (with them a small
 * file can grow without limit), tags, a second document, and a key that is given twice. It reads the parser's events and does
 * not build a tree, because building one recurses once for each level, and a hostile file decides how many levels there are.
 */
final class YamlSettings {
    private static final int MOST_LEVELS = 8;
    private static final int MOST_VALUES = 10_000;

    private final String file;
    private final Faults faults;
    private final List<Given> given = new ArrayList<>();
    private final Deque<Level> levels = new ArrayDeque<>();
    private int documents;

    private enum Form {
        MAPPING,
        LIST
    }

    /** A mapping or a list that is not closed yet. */
    private static final class Level {
        final String prefix;
        final Form form;
        final int line;
        final Set<String> keys = new HashSet<>();

        @Nullable
        String key;

        int items;

        Level(String prefix, Form form, int line) {
            this.prefix = prefix;
            this.form = form;
            this.line = line;
        }

        /** Returns the full key of the next value. */
        String next() {
            String part = form == Form.LIST ? Integer.toString(items) : String.valueOf(key);
            return prefix.isEmpty() ? part : prefix + "." + part;
        }

        void taken() {
            key = null;
            items++;
        }
    }

    private YamlSettings(String file, Faults faults) {
        this.file = file;
        this.faults = faults;
    }

    /** Returns the values before the first syntax error. This error and all others are added to {@code faults}. */
    static List<Given> read(String text, String file, Faults faults) {
        YamlSettings reader = new YamlSettings(file, faults);
        reader.read(text);
        return reader.given;
    }

    private void read(String text) {
        LoadSettings settings = LoadSettings.builder().setLabel(file).build();
        ParserImpl events = new ParserImpl(settings, new StreamReader(settings, text));
        try {
            boolean goOn = true;
            while (goOn && events.hasNext()) {
                goOn = take(events.next());
            }
        } catch (MarkedYamlEngineException e) {
            // Do not use the exception's message: it quotes the file, which may contain secrets.
            int line = e.getProblemMark().map(Mark::getLine).orElse(0) + 1;
            faults.add(
                    SettingOrigin.file(file, line),
                    "is not valid YAML: " + e.getProblem()
                            + "; check the indentation, the quotes and the space after each colon, here and in the line before");
        } catch (YamlEngineException e) {
            faults.add(
                    SettingOrigin.file(file, 1),
                    "is not valid YAML: it holds a character that YAML does not allow; save the file as UTF-8");
        }
    }

    private boolean take(Event event) {
        int line = event.getStartMark().map(Mark::getLine).orElse(0) + 1;
        if (event instanceof NodeEvent node && node.getAnchor().isPresent()) {
            faults.add(SettingOrigin.file(file, line), "anchors and aliases are not supported");
            return false;
        }
        return switch (event.getEventId()) {
            case DocumentStart -> document(line);
            case MappingStart -> open(line, Form.MAPPING);
            case SequenceStart -> open(line, Form.LIST);
            case MappingEnd, SequenceEnd -> close();
            case Scalar -> scalar((ScalarEvent) event, line);
            case Alias, Comment, DocumentEnd, StreamStart, StreamEnd -> true;
        };
    }

    private boolean document(int line) {
        documents++;
        if (documents > 1) {
            faults.add(SettingOrigin.file(file, line), "only one YAML document is allowed");
            return false;
        }
        return true;
    }

    private boolean open(int line, Form form) {
        Level level = levels.peek();
        if (level == null) {
            if (form == Form.LIST) {
                faults.add(SettingOrigin.file(file, line), "expected a mapping of settings, not a list");
                return false;
            }
            levels.push(new Level("", form, line));
            return true;
        }
        if (level.form == Form.MAPPING && level.key == null) {
            faults.add(SettingOrigin.file(file, line), "a key is a word, not a mapping or a list");
            return false;
        }
        if (levels.size() >= MOST_LEVELS) {
            faults.add(SettingOrigin.file(file, line), "more than " + MOST_LEVELS + " levels deep");
            return false;
        }
        String prefix = level.next();
        level.taken();
        levels.push(new Level(prefix, form, line));
        return true;
    }

    private boolean close() {
        Level level = levels.pop();
        if (level.items == 0 && !level.prefix.isEmpty()) {
            given.add(new Given(level.prefix, "", Given.Form.EMPTY_GROUP, SettingOrigin.file(file, level.line)));
        }
        return true;
    }

    private boolean scalar(ScalarEvent scalar, int line) {
        Level level = levels.peek();
        SettingOrigin here = SettingOrigin.file(file, line);
        if (scalar.getValue().indexOf(SavedText.REPLACED) >= 0) {
            faults.add(here, "has bytes that are not UTF-8: save the file as UTF-8, for example with iconv");
            return false;
        }
        if (level == null) {
            // The parser reports an empty document as one empty scalar.
            if (!isNothing(scalar)) {
                faults.add(
                        here,
                        StrayCharacter.in(scalar.getValue())
                                .map(YamlSettings::copied)
                                .orElse("expected a mapping of settings"));
            }
            return isNothing(scalar);
        }
        if (scalar.getTag().isPresent()) {
            faults.add(here, "tags are not supported");
            return false;
        }
        if (level.form == Form.MAPPING && level.key == null) {
            return key(level, scalar.getValue(), here);
        }
        if (given.size() >= MOST_VALUES) {
            faults.add(here, "more than " + MOST_VALUES + " values");
            return false;
        }
        boolean nothing = isNothing(scalar);
        given.add(new Given(
                level.next(), nothing ? "" : scalar.getValue(), nothing ? Given.Form.NOTHING : Given.Form.VALUE, here));
        level.taken();
        return true;
    }

    private boolean key(Level level, String key, SettingOrigin here) {
        level.key = key;
        Optional<String> stray = StrayCharacter.in(key);
        if (stray.isPresent()) {
            faults.add(here, copied(stray.get()));
            return false;
        }
        if (key.isEmpty() || key.indexOf('.') >= 0) {
            faults.add(here, "\"" + key + "\" is not a valid key: write the parts of a dotted key as nested mappings");
            return false;
        }
        if (!level.keys.add(key)) {
            faults.add(here, level.next() + " is given twice");
        }
        return true;
    }

    private static String copied(String stray) {
        return "has " + stray + ", as is common in text copied from a web page: retype the spaces and quotes";
    }

    private static boolean isNothing(ScalarEvent scalar) {
        if (scalar.getScalarStyle() != ScalarStyle.PLAIN) {
            return false;
        }
        String text = scalar.getValue();
        return text.isEmpty() || text.equals("null") || text.equals("~");
    }
}
