package io.tidemark.pipeline.tools.support;

import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.secret.KeyLikeText;
import io.tidemark.pipeline.base.secret.QuotedSecrets;
import java.util.regex.Pattern;

/**
 * Cleans the lines of a report that strangers may read. Tidemark's own messages have no secrets. But they repeat text from users, such as
 * an {@code archive_command}, and errors of PostgreSQL, which may quote a row.
 */
public final class WithoutSecrets {
    private static final String LEFT_OUT = "(left out)";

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
        return KeyLikeText.hidden(QuotedSecrets.inText(clean));
    }

    /** Returns a setting as a line, which still has to be cleaned. SQL may have values from rows. */
    public static String setting(EffectiveConfiguration.Line setting) {
        return setting.key() + ": " + (SQL.matcher(setting.key()).matches() ? LEFT_OUT : setting.shown());
    }
}
