package io.tidemark.pipeline.tools.wrapper;

import io.tidemark.pipeline.base.failure.UsageError;
import java.util.regex.Pattern;

/**
 * The command inside of a wrapper, written like {@code archive_command}: {@code %f} is the file's name, {@code %p} its path,
 * {@code %%} a percent sign. Other characters after a percent sign are refused. Nothing needs quotes, because {@code %f} is a
 * name from PostgreSQL and {@code %p} a path without blanks.
 */
public record WrappedCommand(String text) {
    private static final Pattern REDIRECTION = Pattern.compile(">\\s*[\"']?%p[\"']?(\\s|$)");

    /** Does not match options with which {@code cp} checks the destination first, or replaces it by another file. */
    private static final Pattern COPY =
            Pattern.compile("\\s*(/usr)?(/bin/)?cp(\\s+-[fLpv]+)*\\s+[^-\\s]\\S*\\s+[\"']?%p[\"']?(\\s+2>\\S*)?\\s*");

    private static final Pattern DD = Pattern.compile("\\s*(/usr)?(/bin/)?dd\\s(.*\\s)?of=[\"']?%p[\"']?(\\s.*)?");

    public WrappedCommand {
        filled(text, "", "");
    }

    /** Returns the command for {@code sh -c}. */
    String with(String file, String path) {
        return filled(text, file, path);
    }

    private static String filled(String text, String file, String path) {
        StringBuilder command = new StringBuilder();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c != '%') {
                command.append(c);
                continue;
            }
            i++;
            switch (i < text.length() ? text.charAt(i) : ' ') {
                case '%' -> command.append('%');
                case 'f' -> command.append(file);
                case 'p' -> command.append(path);
                default ->
                    throw new UsageError(
                            "the command has a % that is neither %f, %p nor %%",
                            "in postgresql.conf each % of the inner command is written twice: \"cp %%p /archive/%%f\"");
            }
        }
        return command.toString();
    }

    /**
     * Returns whether the command writes into {@code %p} in a way that works with a pipe: with the shell's {@code >}, or as the
     * destination of {@code cp} or {@code dd}. Other programs may fail with a pipe so that it looks as if the archive had no
     * such file. Recovery would end there.
     */
    boolean canWriteIntoAPipe() {
        int uses = 0;
        for (String part : text.replace("%%", "").split("[|;&()\\n]+")) {
            if (part.contains("%p")) {
                uses += part.split("%p", -1).length - 1;
                if (!REDIRECTION.matcher(part).find()
                        && !COPY.matcher(part).matches()
                        && !DD.matcher(part).matches()) {
                    return false;
                }
            }
        }
        return uses == 1;
    }
}
