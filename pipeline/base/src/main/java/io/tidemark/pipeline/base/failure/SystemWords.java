package io.tidemark.pipeline.base.failure;

import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.Locale;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Turns errors of files and of the network into words for people. Java's exceptions often say what happened only by the name of
 * their class. Every message of a {@link TidemarkException} passes through here, and so do exceptions of other modules before
 * they are shown.
 */
public final class SystemWords {
    private static final int DEEPEST = 10;

    /** The class name in front of a message, as in {@code java.net.ConnectException: } and {@code AccessDeniedException: }. */
    private static final Pattern CLASS =
            Pattern.compile("\\b(?:[a-z][a-z0-9_]*\\.)*[A-Z][A-Za-z0-9]*(?:\\$[A-Za-z0-9]+)?(?:Exception|Error): ");

    /** How the messages of Netty's native sockets begin, for example {@code finishConnect(..) failed with error(-111): }. */
    private static final Pattern CALL =
            Pattern.compile("\\b[a-zA-Z]+\\(\\.\\.\\) failed(?: with error\\(-?[0-9]+\\))?: ");

    /**
     * The address that Netty adds at the end, for example {@code : localhost/127.0.0.1:5432}. Our own message has named the
     * place before.
     */
    private static final Pattern ADDRESS = Pattern.compile(": [^ /]*/[0-9a-fA-F.:%\\[\\]]+:[0-9]+$");

    private SystemWords() {}

    /** Returns the message with Java's description of the cause replaced by plain words. */
    static String in(String message, @Nullable Throwable cause) {
        String text = message;
        Throwable at = cause;
        for (int depth = 0; at != null && depth < DEEPEST; depth++, at = at.getCause()) {
            text = worded(text, at);
        }
        return CALL.matcher(CLASS.matcher(text).replaceAll("")).replaceAll("");
    }

    private static String worded(String text, Throwable failure) {
        String shown = failure.toString();
        int at = text.indexOf(shown);
        if (at < 0) {
            // The message of a NoSuchFileException is only the file's name, and some exceptions have no message.
            shown = String.valueOf(failure.getMessage());
            at = text.endsWith(": " + shown) ? text.length() - shown.length() : -1;
        }
        return at < 0 || !isOfTheSystem(failure)
                ? text
                : text.substring(0, at)
                        + place(text.substring(0, at), failure)
                        + reason(failure)
                        + text.substring(at + shown.length());
    }

    /** Returns the file's name, unless the text before already has it. */
    private static String place(String before, Throwable failure) {
        String file = failure instanceof FileSystemException named ? named.getFile() : null;
        return file == null || before.contains(file) ? "" : file + ": ";
    }

    /** Returns a text for people, for example {@code /etc/tidemark.yaml: permission denied} or {@code connection refused}. */
    public static String of(Throwable failure) {
        return isOfTheSystem(failure)
                ? place("", failure) + reason(failure)
                : in(
                        failure.getMessage() == null ? failure.getClass().getSimpleName() : failure.getMessage(),
                        failure.getCause());
    }

    /**
     * Returns whether the error comes from a file, a device or the network. All other exceptions have messages of their own.
     */
    public static boolean isOfTheSystem(Throwable failure) {
        return failure instanceof IOException
                || failure instanceof UncheckedIOException
                || failure instanceof TimeoutException;
    }

    private static String reason(Throwable failure) {
        Throwable cause = failure.getCause();
        if (failure instanceof UncheckedIOException && cause != null) {
            return of(cause);
        }
        if (failure instanceof FileSystemException file) {
            return ofFile(file);
        }
        if (failure instanceof UnknownHostException) {
            return "no address is known for this name";
        }
        if (failure instanceof SocketTimeoutException
                || failure instanceof TimeoutException
                || isConnectTimeout(failure)) {
            return "no answer in time";
        }
        if (failure instanceof ClosedChannelException) {
            return "the connection was closed";
        }
        if (failure instanceof CharacterCodingException) {
            return "it is not text in UTF-8";
        }
        String message = failure.getMessage();
        if (message == null) {
            return failure instanceof EOFException ? "it ends too early" : "the system gives no reason";
        }
        return failure instanceof FileNotFoundException ? ofOldFile(message) : plain(message);
    }

    /** Netty reports a connection that timed out as a {@link ConnectException} with its own text. */
    private static boolean isConnectTimeout(Throwable failure) {
        return failure instanceof ConnectException
                && String.valueOf(failure.getMessage()).startsWith("connection timed out after");
    }

    private static String ofFile(FileSystemException failure) {
        if (failure.getReason() != null) {
            return plain(failure.getReason());
        }
        if (failure instanceof NoSuchFileException) {
            return "no such file or directory";
        }
        if (failure instanceof AccessDeniedException) {
            return "permission denied";
        }
        if (failure instanceof FileAlreadyExistsException) {
            return "it exists already";
        }
        if (failure instanceof DirectoryNotEmptyException) {
            return "the directory is not empty";
        }
        if (failure instanceof NotDirectoryException) {
            return "not a directory";
        }
        return failure instanceof FileSystemLoopException ? "its links form a loop" : "the system gives no reason";
    }

    /** Takes a message of java.io apart, which looks like {@code /x (No such file or directory)}. */
    private static String ofOldFile(String message) {
        int reason = message.lastIndexOf(" (");
        return reason < 0 || !message.endsWith(")")
                ? message
                : message.substring(0, reason) + ": " + plain(message.substring(reason + 2, message.length() - 1));
    }

    /** Returns the system's message in a form that can end a sentence: without class names, and with a small first letter. */
    private static String plain(String words) {
        String text = ADDRESS.matcher(CALL.matcher(words).replaceFirst("")).replaceFirst("");
        Matcher named = CLASS.matcher(text);
        text = named.replaceAll("");
        boolean isWord = text.length() > 1 && Character.isLowerCase(text.charAt(1));
        return isWord ? text.substring(0, 1).toLowerCase(Locale.ROOT) + text.substring(1) : text;
    }
}
