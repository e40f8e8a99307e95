package io.tidemark.pipeline.cli.console;

import io.tidemark.pipeline.base.hint.ClusterHints;
import io.tidemark.pipeline.cli.console.GlobalOptions.Verbosity;
import io.tidemark.pipeline.runtime.report.Printable;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Standard output and standard error of a command. Results go to {@link #out}; progress, events and errors go to {@link #err}.
 * Both are always UTF-8, so that scripts read the same in every locale.
 */
public final class Console {
    /** Carriage return, and the escape sequence that erases the rest of the line. */
    private static final String START_OF_LINE = "\r\033[K";

    // S_IFMT and S_IFIFO
    private static final int FILE_TYPE = 0xF000;
    private static final int FIFO = 0x1000;

    private final PrintStream plainOut;
    private final PrintStream plainErr;

    private final Supplier<ClusterHints> hints;
    private final Output out;
    private final Output text;
    private final Output err;
    private final Verbosity verbosity;
    private final Sink outSink;
    private final Sink errSink;

    /** Where a stream leads to. */
    public enum Sink {
        TERMINAL,
        COLOURED_TERMINAL,
        PIPE,
        OTHER;

        boolean isTerminal() {
            return this == TERMINAL || this == COLOURED_TERMINAL;
        }
    }

    /** Whether a person has to read a report. */
    public enum Weight {
        GOOD,
        NEEDS_A_PERSON
    }

    public Console(PrintStream out, Sink outSink, PrintStream err, Sink errSink, Verbosity verbosity) {
        this(out, outSink, err, errSink, verbosity, () -> ClusterHints.NONE);
    }

    private Console(
            PrintStream out,
            Sink outSink,
            PrintStream err,
            Sink errSink,
            Verbosity verbosity,
            Supplier<ClusterHints> hints) {
        this.plainOut = out;
        this.plainErr = err;
        this.hints = hints;
        this.out = new Output(out, hints);
        this.outSink = outSink;
        this.text = new Output(forPeople(out, outSink), hints);
        this.err = new Output(forPeople(err, errSink), hints);
        this.errSink = errSink;
        this.verbosity = verbosity;
    }

    /** Wraps lines only on a terminal. Scripts and PostgreSQL's log get each message in one line, where grep finds it. */
    private static PrintStream forPeople(PrintStream stream, Sink sink) {
        return sink.isTerminal() ? WrappedLines.around(stream) : stream;
    }

    /** Returns the streams of this process. */
    public static Console standard(Map<String, String> environment, Verbosity verbosity) {
        return new Console(
                stream(FileDescriptor.out),
                sink(1, environment),
                stream(FileDescriptor.err),
                sink(2, environment),
                verbosity);
    }

    private static PrintStream stream(FileDescriptor descriptor) {
        return new PrintStream(new FileOutputStream(descriptor), /* autoFlush= */ true, StandardCharsets.UTF_8);
    }

    private static Sink sink(int descriptor, Map<String, String> environment) {
        if (!isTerminal(descriptor)) {
            return isPipe(descriptor) ? Sink.PIPE : Sink.OTHER;
        }
        boolean colour = environment.getOrDefault("NO_COLOR", "").isEmpty()
                && !"dumb".equals(environment.getOrDefault("TERM", "dumb"));
        return colour ? Sink.COLOURED_TERMINAL : Sink.TERMINAL;
    }

    /**
     * Returns whether a file descriptor is a terminal. System.console() does not help: it wants all three streams to be
     * terminals, and is never null from Java 22 on.
     */
    public static boolean isTerminal(int descriptor) {
        try {
            String target = Files.readSymbolicLink(Path.of("/proc/self/fd/" + descriptor))
                    .toString();
            return target.startsWith("/dev/pts/") || target.startsWith("/dev/tty") || target.equals("/dev/console");
        } catch (IOException e) {
            return false;
        }
    }

    /** A socket does not count: under systemd it leads into the journal. */
    private static boolean isPipe(int descriptor) {
        try {
            return ((int) Files.getAttribute(Path.of("/proc/self/fd/" + descriptor), "unix:mode") & FILE_TYPE) == FIFO;
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns the same streams, on which the commands in messages act on one cluster. */
    public Console with(Supplier<ClusterHints> ofCluster) {
        return new Console(plainOut, outSink, plainErr, errSink, verbosity, ofCluster);
    }

    public ClusterHints hints() {
        return hints.get();
    }

    /** Returns the same streams without {@link #hints}, for lines that show the user's own text without quotes. */
    public Console verbatim() {
        return new Console(plainOut, outSink, plainErr, errSink, verbosity);
    }

    /** Returns a console that prints everything to standard error, for a command that writes binary data to standard output. */
    public Console besideData() {
        return new Console(plainErr, errSink, plainErr, errSink, verbosity, hints);
    }

    /** Returns standard output for data, whose lines are never broken. */
    public Output out() {
        return out;
    }

    /** Returns standard output for sentences. On a terminal, it breaks long lines, as {@link #err} and {@link #report} do. */
    public Output text() {
        return text;
    }

    public Output err() {
        return err;
    }

    /**
     * Returns the stream for a command's report of what it has done. With {@code --quiet}, a success is not reported, since
     * cron sends a mail for every line, and anything else goes to standard error. Output that the user has asked for, such as
     * that of {@code info}, {@code --json} and {@code --dry-run}, goes to {@link #out} or {@link #text}.
     */
    public Output report(Weight weight) {
        if (verbosity != Verbosity.QUIET) {
            return text;
        }
        return weight == Weight.GOOD
                ? new Output(
                        new PrintStream(
                                OutputStream.nullOutputStream(), /* autoFlush= */ false, StandardCharsets.UTF_8),
                        hints)
                : err;
    }

    public Verbosity verbosity() {
        return verbosity;
    }

    /** Returns whether a line on standard error can be written over. */
    public boolean errIsTerminal() {
        return errSink.isTerminal();
    }

    public boolean outIsTerminal() {
        return outSink.isTerminal();
    }

    public boolean outIsPipe() {
        return outSink == Sink.PIPE;
    }

    public boolean outIsColoured() {
        return outSink == Sink.COLOURED_TERMINAL;
    }

    public boolean errIsColoured() {
        return errSink == Sink.COLOURED_TERMINAL;
    }

    /** Returns whether the stream of {@link #report} shows colours. */
    public boolean reportIsColoured() {
        return verbosity == Verbosity.QUIET ? errIsColoured() : outIsColoured();
    }

    /**
     * Prints a remark beside the result of a command. It goes to standard error, since standard output may be data. With {@code
     * --quiet} it is not printed.
     */
    public void remark(String text) {
        if (verbosity != Verbosity.QUIET) {
            err.println("tidemark: note: " + Printable.of(text));
        }
    }

    /** Writes a line over the previous one that was written with this method. Does nothing if standard error is no terminal. */
    public void over(String line) {
        if (errIsTerminal()) {
            err.verbatim().print(START_OF_LINE + line);
            err.verbatim().flush();
        }
    }

    /** Erases that line, so that something else can be printed. */
    public void erase() {
        over("");
    }

    /** Returns the same streams with the verbosity that the options ask for. */
    public Console with(Verbosity newVerbosity) {
        return new Console(plainOut, outSink, plainErr, errSink, newVerbosity, hints);
    }
}
