package io.tidemark.pipeline.cli.command;

/** Finds the command in a command line without picocli, which takes longer to load than archive-push takes to run. */
public final class CommandWords {
    private CommandWords() {}

    /** Returns the command that the arguments name: the first word that is no option; empty if there is none. */
    public static String command(String[] args) {
        return word(args, 1);
    }

    /** Returns the second word, which names a subcommand if the command has any; empty if there is none. */
    public static String below(String[] args) {
        return word(args, 2);
    }

    private static String word(String[] args, int number) {
        int words = 0;
        for (int i = 0; i < args.length; i++) {
            if (!args[i].startsWith("-")) {
                words++;
                if (words == number) {
                    return args[i];
                }
            } else if (takesValue(args[i])) {
                i++;
            }
        }
        return "";
    }

    /**
     * Returns whether the arguments ask for the help or the version. picocli prints both, also for archive-push and
     * archive-get.
     */
    public static boolean asksForHelp(String[] args) {
        for (String argument : args) {
            switch (argument) {
                case "--help", "-h", "--version", "-V" -> {
                    return true;
                }
                default -> {}
            }
        }
        return false;
    }

    /** Returns whether the next word is the value of this option. Knows the options that may stand before a command. */
    public static boolean takesValue(String option) {
        return switch (option) {
            case "--config",
                    "--set",
                    "--cluster",
                    "--repository",
                    "--repository-as-of",
                    "--through",
                    "--streamed",
                    "--after-timeline",
                    "--branch" -> true;
            default -> false;
        };
    }
}
