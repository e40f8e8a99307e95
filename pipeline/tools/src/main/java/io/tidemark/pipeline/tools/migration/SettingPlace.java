package io.tidemark.pipeline.tools.migration;

import java.nio.file.Path;

/**
 * The place of a setting.
 *
 * @param file empty for the environment
 * @param line beginning with 1; 0 for a whole file and for the environment
 */
record SettingPlace(String file, int line, Form form) {
    /** How a shell command can read the value. */
    enum Form {
        /** The value is everything after the equals sign. */
        REST_OF_LINE,
        /** The value is one word after the name, with or without quotes. */
        WORD_IN_LINE,
        /** {@code sed} cannot read the value, because it has several lines, is in UTF-16, or contains zero bytes. */
        HIDDEN,
        /** The file contains only the value, as for {@code envdir}. */
        WHOLE_FILE,
        /** The value is a variable of this process. */
        VARIABLE
    }

    static final SettingPlace ENVIRONMENT = new SettingPlace("", 0, Form.VARIABLE);

    /** Returns the place of a value that is only one word of its line. */
    SettingPlace ofWord() {
        return form == Form.REST_OF_LINE ? new SettingPlace(file, line, Form.WORD_IN_LINE) : this;
    }

    SettingPlace hidden() {
        return new SettingPlace(file, line, Form.HIDDEN);
    }

    /** Returns the place for a comment in the new configuration, for example {@code barman.conf:12}. */
    String brief() {
        return file.isEmpty() ? toString() : Path.of(file).getFileName() + (line == 0 ? "" : ":" + line);
    }

    /** Returns the place for messages, for example {@code /etc/barman.conf:12}. */
    @Override
    public String toString() {
        return file.isEmpty() ? "environment" : line == 0 ? file : file + ":" + line;
    }
}
