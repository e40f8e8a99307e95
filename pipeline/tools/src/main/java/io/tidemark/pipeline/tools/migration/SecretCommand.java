package io.tidemark.pipeline.tools.migration;

import io.tidemark.pipeline.base.host.ShellWord;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Builds shell commands that copy a secret from the other tool's settings into a file of its own. The command does not contain
 * the secret, and only the owner can read the file from the beginning.
 */
final class SecretCommand {
    /** Values that {@link #WORD} extracts completely. */
    private static final Pattern SIMPLE = Pattern.compile("[\\p{Graph}&&[^\"',;}\\\\]]+");
    /** Prints the word after the setting's name, with or without quotes, from an ini file, a script, YAML or JSON. */
    private static final String WORD =
            "sed -n \"%ds/.*%s[\\\"']* *[:=] *[\\\"']*\\([^\\\"',;}[:space:]]*\\).*/\\1/p\" %s";

    private static final String REST = "sed -n '%ds/^[^=]*= *//p' %s";

    /** The beginning of a line in libpq's password file that is valid for every server. */
    private static final String ANY_SERVER = "*:*:*:*:";

    private SecretCommand() {}

    /** Returns a shell command, or a comment that says what the user must do. */
    static String of(ToolSetting secret, Path target) {
        String source = source(secret);
        return source.isEmpty()
                ? byHand(secret, "into " + target)
                : "(umask 077 && " + source + " > " + ShellWord.of(target) + ")";
    }

    /** Returns the same for a password, which becomes a line of libpq's password file. */
    static String ofPassword(ToolSetting secret, Path target) {
        String source = source(secret);
        // In that file, colons and backslashes must be escaped, which the command does not do.
        boolean plain = secret.value().indexOf(':') < 0 && secret.value().indexOf('\\') < 0;
        return source.isEmpty() || !plain
                ? byHand(secret, "after " + ANY_SERVER + " into " + target)
                : "(umask 077 && printf '" + ANY_SERVER + "%s\\n' \"$(" + source + ")\" > " + ShellWord.of(target)
                        + ")";
    }

    private static String byHand(ToolSetting secret, String where) {
        return "# by hand: put " + secret.shown() + " of " + secret.place() + " " + where + ", mode 0600";
    }

    /** Returns a command that prints the secret; empty if there is no short one. */
    private static String source(ToolSetting secret) {
        String file = ShellWord.of(secret.place().file());
        boolean simple =
                SIMPLE.matcher(secret.value()).matches() && secret.original().matches("[A-Za-z0-9_-]+");
        return switch (secret.place().form()) {
            case REST_OF_LINE -> String.format(Locale.ROOT, REST, secret.place().line(), file);
            case WORD_IN_LINE ->
                simple ? String.format(Locale.ROOT, WORD, secret.place().line(), secret.original(), file) : "";
            case WHOLE_FILE -> "head -n 1 " + file;
            case VARIABLE -> "printenv " + secret.original();
            case HIDDEN -> "";
        };
    }
}
