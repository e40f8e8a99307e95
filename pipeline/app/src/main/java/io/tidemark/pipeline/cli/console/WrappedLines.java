package io.tidemark.pipeline.cli.console;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A stream for text that a person reads. It breaks each line that is printed with {@code println} at 100 columns, and indents the rest.
 *
 * <p>It never breaks what somebody may copy: a command, a path, an option with its value, a time, or anything in quotes. A line with one of
 * these may stay longer. Commands that are not in quotes are recognized by their first word, and end with their clause.
 */
public final class WrappedLines extends PrintStream {

    private static final int WIDTH = 100;

    private static final String QUOTED = "`[^`]*`|\"[^\"]*\"|(?<![\\p{L}\\p{N}])'[^']*'";
    private static final String WORD = "(?:" + QUOTED + "|\\S)++";
    private static final Pattern WORDS = Pattern.compile("( *)(" + WORD + ")");

    private static final Pattern PROGRAM = Pattern.compile(
            "\\(?(\\S*/)?(tidemark|sudo|pg_(ctl|ctlcluster|dump|restore|rewind|checksums)|psql"
                    + "|patronictl|systemctl|journalctl|loginctl|openssl|aws|az|gcloud|vault|kubectl|chmod|chown|mkdir|cp|mv|rm|ln|sed|python3)");
    private static final Pattern STATEMENT = Pattern.compile("\\(?(ALTER|CREATE|DROP|GRANT|REVOKE|SELECT|SET)");
    private static final Pattern END_OF_CLAUSE = Pattern.compile(".*[^.][,;:.]");
    private static final Pattern DATE = Pattern.compile("\\(?\\d{4}-\\d\\d-\\d\\d");

    /** What the text of a line comes after: its indentation, and a label such as {@code note} or {@code HINT:}. */
    private static final Pattern LABEL =
            Pattern.compile(" *HINT: |[A-Z]+ {2,}.{16} (?=\\S)|.{0,20}? {2,}(?=\\S)(?:\\S+(?: \\S+)? {2,}(?=\\S))?");

    private static final Pattern COLOUR = Pattern.compile("\033\\[[0-9;]*m");

    private WrappedLines(PrintStream terminal) {
        super(terminal, /* autoFlush= */ true, StandardCharsets.UTF_8);
    }

    static PrintStream around(PrintStream terminal) {
        return new WrappedLines(terminal);
    }

    @Override
    public void println(@Nullable String text) {
        super.println(of(String.valueOf(text)));
    }

    @Override
    public void println(@Nullable Object text) {
        println(String.valueOf(text));
    }

    /** Returns the text with its long lines broken. */
    public static String of(String text) {
        return Stream.of(text.split("\n", -1)).map(WrappedLines::broken).collect(Collectors.joining("\n"));
    }

    private static String broken(String line) {
        if (columns(line) <= WIDTH) {
            return line;
        }
        Matcher label = LABEL.matcher(COLOUR.matcher(line).replaceAll(""));
        int indent = label.lookingAt() && label.end() < WIDTH / 3 ? label.end() : 2;
        StringBuilder text = new StringBuilder();
        int column = 0;
        for (String piece : pieces(line)) {
            if (column > indent && column + columns(piece) > WIDTH) {
                text.append('\n').append(" ".repeat(indent)).append(piece.stripLeading());
                column = indent + columns(piece.stripLeading());
            } else {
                text.append(piece);
                column += columns(piece);
            }
        }
        return text.toString();
    }

    /** Cuts a line wherever it may be broken. Each piece begins with the spaces before it. */
    private static List<String> pieces(String line) {
        List<String> pieces = new ArrayList<>();
        String previous = "";
        boolean inCommand = false;
        boolean inStatement = false;
        for (Matcher words = WORDS.matcher(line); words.find(); ) {
            String word = words.group(2);
            if (!pieces.isEmpty() && (inCommand || inStatement || belongTogether(previous, word))) {
                pieces.add(pieces.remove(pieces.size() - 1) + words.group());
            } else {
                pieces.add(words.group());
            }
            inCommand = (inCommand || PROGRAM.matcher(word).matches())
                    && !END_OF_CLAUSE.matcher(word).matches();
            inStatement = (inStatement || STATEMENT.matcher(word).matches()) && !word.endsWith(";");
            previous = word;
        }
        return pieces;
    }

    private static boolean belongTogether(String first, String second) {
        if (END_OF_CLAUSE.matcher(first).matches()) {
            return false;
        }
        boolean isPathWithSpace = first.startsWith("/") && second.indexOf('/') > 0;
        return isPathWithSpace
                || first.startsWith("-")
                || second.startsWith("-")
                || first.equals("=")
                || second.equals("=")
                || DATE.matcher(first).matches();
    }

    private static int columns(String text) {
        String visible = COLOUR.matcher(text).replaceAll("");
        return visible.codePointCount(0, visible.length());
    }
}
