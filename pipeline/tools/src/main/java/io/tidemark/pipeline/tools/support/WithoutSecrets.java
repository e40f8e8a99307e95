package io.tidemark.pipeline.tools.support;

import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.KeyLikeText;
import java.util.regex.Pattern;

/**
 * Cleans the lines of a report that strangers may read. Tidemark's own messages have no secrets. But they repeat text from users, such as
 * an {@code archive_command}, and errors of PostgreSQL, which may quote a row.
 */
public final class WithoutSecrets {
    private static final String LEFT_OUT = "(left out)";

    /** A secret after its name. The rest of the line goes too, because nothing says where a quoted secret ends. */
    private static final Pattern NAMED = Pattern.compile(
            "(?i)((?:pass(?:w(?:or)?d|phrase)?|secret|token|[_-]key|signature|sig)(?:[_-]\\w+)*\\s*=|--(?:pass\\w*|secret|token)\\S*\\s).*");

    private static final Pattern LOGIN = Pattern.compile("://[^/\\s]*@");

    /** The path of a webhook is its password. */
    private static final Pattern PATH_OF_URL = Pattern.compile("(https?://[^/?\\s]+)[/?][^\\s\"'`]+");

    /** Only a rehearsal runs queries on users' tables. */
    private static final Pattern REHEARSAL_FAULT =
            Pattern.compile("(rehears.*?(?:FAILED: |failed: | why=)|its last rehearsal: ).*");

    /** A program's command line can have any secret in any form. */
    private static final Pattern OTHER_COMMAND = Pattern.compile(
            "^(OK +(?:archive|restore)_command +)(?!not set).*|^(\\w+ +(?:archive|restore)_command +)'.*'");

    private static final Pattern SQL = Pattern.compile("cluster\\.[^.]+\\.rehearse\\.(sql|server-settings)\\..+");

    private WithoutSecrets() {}

    public static String line(String line) {
        String clean = REHEARSAL_FAULT.matcher(line).replaceFirst("$1" + LEFT_OUT);
        clean = OTHER_COMMAND.matcher(clean).replaceFirst("$1$2" + LEFT_OUT);
        clean = LOGIN.matcher(clean).replaceAll("://…@");
        clean = PATH_OF_URL.matcher(clean).replaceAll("$1/…");
        clean = NAMED.matcher(clean).replaceFirst("$1" + LEFT_OUT);
        return KeyLikeText.hidden(clean);
    }

    /** Returns a setting as a line, which still has to be cleaned. SQL may have values from rows. */
    public static String setting(EffectiveConfiguration.Line setting) {
        return setting.key() + ": " + (SQL.matcher(setting.key()).matches() ? LEFT_OUT : setting.shown());
    }
}
