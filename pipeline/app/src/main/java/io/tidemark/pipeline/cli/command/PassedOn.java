package io.tidemark.pipeline.cli.command;

/**
 * Ends the process with the exit code of another command that was run for the caller. The code is passed on unchanged: it has
 * no meaning in docs/reference/exit-codes.md, and is no failure of Tidemark.
 */
public final class PassedOn extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int number;

    /** @param number 1 to 125 */
    public PassedOn(int number) {
        super("a command ended with " + number);
        if (number < 1 || number > 125) {
            throw new IllegalArgumentException("exit code " + number + " is not one to pass on");
        }
        this.number = number;
    }

    public int number() {
        return number;
    }
}
