package io.tidemark.pipeline.base.host;

/** Quotes a name or a path for a command that a person copies into a shell. */
public final class ShellWord {
    private ShellWord() {}

    /** Returns the word in quotes if it has blanks, quotes or other characters that mean something to a shell. */
    public static String of(Object word) {
        String text = word.toString();
        return text.matches("[A-Za-z0-9_./:=,@+-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }

    /** Does the same for {@code archive_command} and {@code restore_command}, in which each {@code %} must be doubled. */
    public static String inServerCommand(String word) {
        return of(word).replace("%", "%%");
    }
}
