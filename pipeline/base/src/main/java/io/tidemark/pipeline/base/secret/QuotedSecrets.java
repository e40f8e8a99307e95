package io.tidemark.pipeline.base.secret;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Hides secrets in text that Tidemark quotes from others: the settings of a server, command lines, and lines of its log. All output that repeats
 * such text goes through this class. Pure.
 */
public final class QuotedSecrets {
    private static final String HIDDEN = "…";

    private static final String SECRET_NAME =
            "(?:pass(?:w(?:or)?d|phrase)?|pwd|secret|token|credentials?|[_-]key|signature|\\bsig)(?:[_-]\\w+)*";

    /** A secret after its name. The rest of the line goes too, because nothing says where a quoted secret ends. */
    private static final Pattern NAMED =
            Pattern.compile("(?i)(" + SECRET_NAME + "\\s*=|--(?:pass\\w*|secret|token)\\S*\\s|\\bpassword\\s+(?=')).*");

    private static final Pattern LOGIN = Pattern.compile("://[^/\\s]*@");

    /** The path of a webhook is its password. */
    private static final Pattern PATH_OF_URL = Pattern.compile("(https?://[^/?\\s]+)[/?][^\\s\"'`]+");

    /** A percent sign may hide a part of a name. */
    private static final Pattern ESCAPED_NAME = Pattern.compile("(?i)%[0-9a-f]{2}\\w*=");

    /** The words with which PostgreSQL logs a command. Source: PostgreSQL 17, shell_archive.c, xlogarchive.c and be-secure-common.c. */
    private static final Pattern LOGGED_COMMAND =
            Pattern.compile("(archive command was: |(?:_command|\\bcommand) \")(.*)");

    /** An operator, or a word with its quotes. */
    private static final Pattern WORD = Pattern.compile(
            "(?s)[|&;()<>\\n]++|(?:[^\\s|&;()<>'\"\\\\]++|'[^']*+'?|\"(?:[^\"\\\\]++|\\\\.)*+\"?|\\\\.?)++");

    private static final Pattern PLACEHOLDER = Pattern.compile("%[pfr]");
    private static final Pattern PATH = Pattern.compile("(?:\\.{0,2}/[\\w./%@-]*|%+[pfr])[\\w./%-]*");
    private static final Pattern OPTION =
            Pattern.compile("--(?:stanza|config)=[\\w./-]+|--[a-z][a-z0-9-]*|-[A-Za-z]|[12!]|\\[|]");
    private static final Pattern BEFORE_A_VALUE =
            Pattern.compile("(?s)([A-Za-z_]\\w*=|--[a-z][a-z0-9-]*=|-[A-Za-z]).*");
    private static final Pattern TAKES_A_SECRET = Pattern.compile("(?i)-[pkuw]|echo|printf|-.*" + SECRET_NAME);
    private static final Pattern KNOWN = Pattern.compile(
            "(?:archive|wal)-(?:push|get|fetch)|tidemark|pgbackrest|wal-g|barman[a-z-]*|pg_[a-z_]+|env|exec|sudo|nice|sh|bash|cp|s3");

    /** Options and programs that take a password or a key. */
    private static final Pattern OF_COMMANDS = Pattern.compile(
            "(?i)(?:secret|pass|password|passphrase|key|key_id|token)[= ]|(?-i:\\s-(?:[kuwH] |p ?[^\\s\\d/]))|--user[= ]\\S*:|\\b(?:echo|printf) |<<<|(?:^|\\s)(?!PG|AWS_REGION)\\w+=[^/]");

    /** Tidemark's options for keys take names and paths. */
    private static final Pattern OWN_OPTION = Pattern.compile("^--(?:set|[a-z-]+-key)=");

    /** Tidemark's settings for secrets say only where the secret is. */
    private static final Pattern REFERENCE = Pattern.compile("[\\w.-]+=(?:file:|env:|/)[^=]*");

    private QuotedSecrets() {}

    /** Returns a line of free text without what looks like a secret. */
    public static String inText(String line) {
        String clean = LOGGED_COMMAND
                .matcher(line)
                .replaceFirst(found -> Matcher.quoteReplacement(found.group(1) + inCommand(found.group(2))));
        clean = LOGIN.matcher(clean).replaceAll("://" + HIDDEN + "@");
        clean = PATH_OF_URL.matcher(clean).replaceAll("$1/" + HIDDEN);
        return NAMED.matcher(clean).replaceFirst("$1" + HIDDEN);
    }

    /** Returns whether a value, such as a connection string or SQL, seems to have a password or a key. */
    public static boolean seemToBeIn(String value) {
        return NAMED.matcher(value).find()
                || ESCAPED_NAME.matcher(value).find()
                || LOGIN.matcher(value)
                        .results()
                        .anyMatch(login -> login.group().indexOf(':', 1) > 0);
    }

    /** Does the same for one argument of Tidemark itself. */
    public static boolean seemToBeInOwnArgument(String word) {
        String value = OWN_OPTION.matcher(word).replaceFirst("");
        return !REFERENCE.matcher(value).matches() && seemToBeIn(value);
    }

    /** Returns whether a command line seems to have a secret. For a command that the user must get back whole, or not at all. */
    public static boolean mayBeInCommand(String line) {
        return seemToBeIn(line)
                || !KeyLikeText.hidden(line).equals(line)
                || OF_COMMANDS.matcher(line).find();
    }

    /** Returns the value of a server's setting as it may be shown. */
    public static String inSetting(String name, String value) {
        return name.toLowerCase(Locale.ROOT).endsWith("_command")
                ? inCommand(value)
                : seemToBeIn(name + "=" + value) ? HIDDEN : value;
    }

    /**
     * Returns a command line as it may be shown. Another program can take a secret in any form, so only what is known to be harmless stays:
     * programs, the names of variables and options, paths, and PostgreSQL's placeholders. Tidemark's own arguments stay too.
     */
    public static String inCommand(String line) {
        Words words = new Words();
        return WORD.matcher(line).replaceAll(word -> Matcher.quoteReplacement(words.next(word.group())));
    }

    /** Judges the words of one line, in their order. */
    private static final class Words {
        private boolean hasProgram;
        private boolean isOurs;
        private String before = "";

        String next(String word) {
            String shown = shown(word);
            before = word;
            return shown;
        }

        private String shown(String word) {
            if (word.matches("[|&;()<>\\n]+")) {
                // After a redirection or a substitution, the same command goes on.
                hasProgram = word.endsWith(")") || hasProgram && (word.contains("<") || word.contains(">"));
                isOurs = false;
                return word;
            }
            String bare = word.replaceFirst("(?s)^(['\"])(.*)\\1$", "$2");
            if (isOurs && !PLACEHOLDER.matcher(bare).find()) {
                return seemToBeInOwnArgument(bare) ? HIDDEN : word;
            }
            if (TAKES_A_SECRET.matcher(before).matches() || before.equals("<<<")) {
                return bare.matches("%+[pfr]") ? word : HIDDEN;
            }
            boolean isProgram = !hasProgram && bare.matches("[\\w./+:-]+");
            if (isProgram || KNOWN.matcher(bare).matches() || PATH.matcher(bare).matches()) {
                hasProgram = true;
                isOurs |= isProgram ? ("/" + bare).endsWith("/tidemark") : bare.endsWith("/bin/tidemark");
                return isProgram || bare.contains("%") || isOurs ? word : KeyLikeText.hidden(word);
            }
            // A wrapper takes a whole command as one word.
            if (!bare.equals(word)
                    && bare.contains(" ")
                    && PLACEHOLDER.matcher(bare).find()) {
                return word.charAt(0) + inCommand(bare) + word.charAt(0);
            }
            if (OPTION.matcher(word).matches()) {
                return word;
            }
            Matcher named = BEFORE_A_VALUE.matcher(word);
            hasProgram |= !named.matches();
            // An unquoted key in base64 may end with an equals sign, and look like a variable.
            return named.matches()
                            && (!hasProgram || word.startsWith("-") || word.matches("(?s)[A-Z][A-Z0-9_]*=[^=].*"))
                    ? named.group(1) + HIDDEN
                    : HIDDEN;
        }
    }
}
