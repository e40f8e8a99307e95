package io.tidemark.pipeline.failure;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Makes the commands in a message act on the cluster that the message is about. Messages say {@code tidemark backup}. If several
 * clusters are configured, that would act on the default one, so it becomes {@code tidemark backup --cluster sales} where the text
 * leaves the program.
 *
 * <p>Text in quotes stays as it is, because it may be the user's, such as the name of a table. So write a command without quotes,
 * or in backticks.
 *
 * @param options what is added to each command, already quoted for a shell; empty if nothing is added
 */
public record ClusterHints(String options) {
    /** For a configuration with one cluster. */
    public static final ClusterHints NONE = new ClusterHints("");

    /** @param clusters how many are configured */
    public static ClusterHints of(String cluster, int clusters) {
        return clusters > 1 ? new ClusterHints("--cluster " + cluster) : NONE;
    }

    /** Returns whether {@link #in} may change this text. It is cheaper. */
    public boolean mayChange(String text) {
        return !options.isEmpty() && text.contains("tidemark ");
    }

    /** Returns the text with the options in each command that works on one cluster and does not name it yet. */
    public String in(String text) {
        if (!mayChange(text)) {
            return text;
        }
        return Grammar.QUOTED_OR_COMMAND
                .matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(
                        found.group(1) == null || isComplete(text, found.end())
                                ? found.group()
                                : found.group() + " " + options));
    }

    private static boolean isComplete(String text, int afterCommand) {
        Matcher end = Grammar.END_OF_COMMAND.matcher(text);
        String rest = text.substring(afterCommand, end.find(afterCommand) ? end.start() : text.length());
        return Grammar.NEEDS_NO_CLUSTER.matcher(rest).find();
    }

    /** A class of its own, so that archive-push compiles the patterns only if it has a hint to print. */
    private static final class Grammar {
        /** archive-get is missing, because only PostgreSQL runs it. */
        private static final String OF_ONE_CLUSTER =
                "setup|init|archive-push|receive|backup|restore|extract|info|timeline"
                        + "|check|verify|rehearse|expire|copy|repair|patroni (?:replica|bootstrap)"
                        + "|wal (?:find|gaps|inspect|convert|give-up)|keys (?:status|audit|recipients|rotate|prune)";

        /** Some of our own messages say {@code run 'tidemark backup'}. */
        private static final String QUOTED = "\"[^\"\\n]*\"|(?<![\\p{L}\\p{N}\"]|[Rr]un |then )'[^'\\n]*'";

        /** A path may contain spaces, so the word after it may still belong to it. */
        private static final String PATH = "(?<![^\\s(=])/\\S*[^\\s,;:.)] tidemark ";

        private static final Pattern QUOTED_OR_COMMAND = Pattern.compile(QUOTED + "|" + PATH
                + "|(?<![^\\s(`'])(tidemark (?:" + OF_ONE_CLUSTER + "))(?![\\p{L}\\p{N}_/-]|\\.[\\p{L}\\p{N}])");

        private static final Pattern END_OF_COMMAND = Pattern.compile("[`;)\\n]|[,.:] | tidemark ");

        /** A command with {@code %p} is the server's own archive_command. One with a file of its own has other clusters. */
        private static final Pattern NEEDS_NO_CLUSTER = Pattern.compile(" --(?:cluster|config|help)\\b|%p");
    }
}
