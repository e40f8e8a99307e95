package io.tidemark.pipeline.cli;

import io.tidemark.pipeline.cli.console.Console;
import io.tidemark.pipeline.version.OwnResource;
import java.io.IOException;

/**
 * Answers {@code tidemark --version} and {@code tidemark --help} without picocli, Reactor and any command. To load those takes several
 * times as long as the start of Java. The help is a resource, and {@code CommandsTest} compares it with that of {@link HelpText}.
 */
public final class QuickAnswers {
    /** Stands for the escape character of colours in the resource, so that the file is plain text. */
    static final String ESCAPE = "\\e";

    private QuickAnswers() {}

    /** Prints the answer and returns true if the arguments ask for one of these, and for nothing else. */
    public static boolean print(String[] args, Console console) throws IOException {
        switch (args.length == 1 ? args[0] : "") {
            case "--version", "-V" -> console.out().println(VersionText.line());
            case "--help", "-h", "help" ->
                console.out().verbatim().print(console.outIsColoured() ? help() : withoutColours(help()));
            default -> {
                return false;
            }
        }
        return true;
    }

    static String help() throws IOException {
        return OwnResource.text(QuickAnswers.class, "help.txt").replace(ESCAPE, "\033");
    }

    static String withoutColours(String text) {
        return text.replaceAll("\033\\[[0-9;]*m", "");
    }
}
