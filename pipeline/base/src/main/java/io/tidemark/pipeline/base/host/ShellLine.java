package io.tidemark.pipeline.base.host;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * A command line, split as a shell splits it: into words without their quotes, and the operators between them. This is enough
 * to see which command decides the exit code of the line. Nothing is expanded.
 */
public final class ShellLine {
    private final String text;
    private final List<String> words = new ArrayList<>();
    private final Set<String> operators = new LinkedHashSet<>();
    private StringBuilder word = new StringBuilder();
    private boolean inWord;
    private char quote;

    private ShellLine(String text) {
        this.text = text;
    }

    public static ShellLine parse(String text) {
        ShellLine line = new ShellLine(text);
        line.read();
        return line;
    }

    /** Returns the words in order. An operator is a word of its own. */
    public List<String> words() {
        return words;
    }

    /** Returns the words of each command; operators separate commands. */
    public List<List<String>> commands() {
        List<List<String>> commands = new ArrayList<>();
        List<String> command = new ArrayList<>();
        for (String one : words) {
            if (operators.contains(one)) {
                commands.add(command);
                command = new ArrayList<>();
            } else {
                command.add(one);
            }
        }
        commands.add(command);
        return commands;
    }

    /** Returns those of {@code | || && ; & newline $( `} that occur. */
    public Set<String> operators() {
        return operators;
    }

    private void read() {
        for (int at = 0; at < text.length(); at++) {
            char c = text.charAt(at);
            char next = at + 1 < text.length() ? text.charAt(at + 1) : '\0';
            if (quote == '\'') {
                quoted(c);
            } else if (c == '\\' && next != '\0') {
                add(next);
                at++;
            } else if (c == '`' || c == '$' && next == '(') {
                operators.add(c == '`' ? "`" : "$(");
                add(c);
            } else if (quote == '"') {
                quoted(c);
            } else if (c == '\'' || c == '"') {
                quote = c;
                inWord = true;
            } else if (isOperator(c) && !isRedirection(c, next)) {
                boolean twice = c == next && c != ';' && c != '\n';
                operator(twice ? "" + c + c : c == '\n' ? "newline" : "" + c);
                at += twice ? 1 : 0;
            } else if (c == ' ' || c == '\t') {
                end();
            } else {
                add(c);
            }
        }
        end();
    }

    private static boolean isOperator(char c) {
        return c == '|' || c == '&' || c == ';' || c == '\n';
    }

    /**
     * The {@code &} in {@code 2>&1} and {@code &>file} is no operator: it does not change which command gives the exit code.
     */
    private boolean isRedirection(char c, char next) {
        return c == '&' && (next == '>' || word.length() > 0 && word.charAt(word.length() - 1) == '>');
    }

    private void quoted(char c) {
        if (c == quote) {
            quote = '\0';
        } else {
            add(c);
        }
    }

    private void add(char c) {
        word.append(c);
        inWord = true;
    }

    private void operator(String operator) {
        end();
        operators.add(operator);
        words.add(operator);
    }

    private void end() {
        if (inWord) {
            words.add(word.toString());
            word = new StringBuilder();
            inWord = false;
        }
    }
}
