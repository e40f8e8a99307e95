package io.tidemark.pipeline.cli;

import io.tidemark.pipeline.cli.command.CommandWords;
import io.tidemark.pipeline.runtime.report.Printable;
import io.tidemark.pipeline.version.ProductBuild;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The message and the report file for a fault in Tidemark itself. The report has the stack trace, the command and the names of
 * its options. It never has their values, since these can be secret.
 */
public final class BugReport {
    private final Throwable failure;
    private final String[] args;

    private BugReport(Throwable failure, String[] args) {
        this.failure = failure;
        this.args = args;
    }

    public static BugReport of(Throwable failure, String[] args) {
        return new BugReport(failure, args.clone());
    }

    /** Writes the report file if possible, and returns the message for the user. */
    public String tell() {
        String what = Printable.of(String.valueOf(failure));
        try {
            // createTempFile makes a new file with mode 0600, and never uses an existing file or link.
            Path file = Files.createTempFile("tidemark-report-", ".txt");
            Files.writeString(file, text());
            return "tidemark: this is a bug in tidemark: " + what + "\nHINT: please report it, with the file " + file;
        } catch (IOException e) {
            return "tidemark: this is a bug in tidemark: " + what
                    + "\nHINT: please report it, with this text (no report file: "
                    + Printable.of(String.valueOf(e.getMessage())) + ")\n" + text();
        }
    }

    static List<String> versions() {
        return List.of(
                ProductBuild.line(),
                "java " + System.getProperty("java.runtime.version") + ", " + System.getProperty("os.name") + " "
                        + System.getProperty("os.version") + " " + System.getProperty("os.arch"));
    }

    private String text() {
        StringWriter text = new StringWriter();
        PrintWriter lines = new PrintWriter(text);
        versions().forEach(lines::println);
        lines.println("command: " + String.join(" ", words()));
        lines.println();
        failure.printStackTrace(lines);
        return text.toString();
    }

    private List<String> words() {
        List<String> words = new ArrayList<>();
        words.add(CommandWords.command(args));
        for (String argument : args) {
            if (argument.startsWith("-")) {
                int equals = argument.indexOf('=');
                words.add(equals < 0 ? argument : argument.substring(0, equals) + "=…");
            }
        }
        return words;
    }
}
