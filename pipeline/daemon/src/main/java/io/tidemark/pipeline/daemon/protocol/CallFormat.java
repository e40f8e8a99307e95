package io.tidemark.pipeline.daemon.protocol;

import io.tidemark.pipeline.base.failure.UsageError;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads and writes a call as bytes: strings that each end with a zero byte. {@code docs/operate/daemon.md} describes the protocol. */
public final class CallFormat {
    /** Limit for a call. Arguments and variables of a command normally have a few hundred bytes. */
    public static final int MOST_BYTES = 1 << 20;

    private static final String FIRST = "tidemark-call 1";
    private static final String VARIABLES = "TIDEMARK_";

    private final ByteBuffer bytes;

    private CallFormat(ByteBuffer bytes) {
        this.bytes = bytes;
    }

    /**
     * Reads a call.
     *
     * @param bytes the whole request; read to its end
     * @throws UsageError if this is no call
     */
    public static Call read(ByteBuffer bytes) {
        if (bytes.remaining() > MOST_BYTES) {
            throw new UsageError("the call is longer than " + MOST_BYTES + " bytes");
        }
        return new CallFormat(bytes).read();
    }

    private Call read() {
        String first = string("the protocol's name");
        if (!first.equals(FIRST)) {
            throw new UsageError("this daemon understands \"" + FIRST + "\" only");
        }
        Path installation = path("the installation");
        Path workingDirectory = path("the working directory");
        Call.Place place = place();
        long process = number(string("the caller's process"), "the caller's process");
        List<String> arguments = strings("arguments");
        Map<String, String> environment = new HashMap<>();
        for (String variable : strings("variables")) {
            int equals = variable.indexOf('=');
            if (equals < 0 || !variable.startsWith(VARIABLES)) {
                throw new UsageError(
                        "the call has a variable that does not begin with " + VARIABLES + " or has no value");
            }
            // If two variables have the same name, the first one counts, as in getenv.
            environment.putIfAbsent(variable.substring(0, equals), variable.substring(equals + 1));
        }
        if (bytes.hasRemaining()) {
            throw new UsageError("the call has more bytes after its last variable");
        }
        return new Call(installation, workingDirectory, place, process, arguments, environment);
    }

    private List<String> strings(String what) {
        long count = number(string("the number of " + what), what);
        // Each string has at least its zero byte.
        if (count < 0 || count > bytes.remaining()) {
            throw new UsageError("the call ends before the last of its " + what);
        }
        List<String> all = new ArrayList<>((int) count);
        for (long i = 0; i < count; i++) {
            all.add(string(what));
        }
        return all;
    }

    private Call.Place place() {
        String text = string("the working directory's numbers");
        int colon = text.indexOf(':');
        if (colon < 0) {
            throw new UsageError("the call does not say device and inode of its working directory");
        }
        return new Call.Place(
                number(text.substring(0, colon), "the device"), number(text.substring(colon + 1), "the inode"));
    }

    /** Reads an unsigned number, as the system uses for devices and inodes. */
    private static long number(String text, String what) {
        try {
            if (!text.isEmpty() && text.charAt(0) >= '0' && text.charAt(0) <= '9') {
                return Long.parseUnsignedLong(text);
            }
        } catch (NumberFormatException e) {
            throw new UsageError("the call has no number for " + what, e);
        }
        throw new UsageError("the call has no number for " + what);
    }

    private Path path(String what) {
        String text = string(what);
        try {
            if (text.startsWith("/")) {
                return Path.of(text);
            }
        } catch (InvalidPathException e) {
            throw new UsageError("the call has no path for " + what, e);
        }
        throw new UsageError("the call has no absolute path for " + what);
    }

    private String string(String what) {
        ByteBuffer rest = bytes.slice();
        while (rest.hasRemaining()) {
            if (rest.get() == 0) {
                int length = rest.position() - 1;
                ByteBuffer content = bytes.slice(bytes.position(), length);
                bytes.position(bytes.position() + length + 1);
                return decoded(content, what);
            }
        }
        throw new UsageError("the call ends within or before " + what);
    }

    /** Refuses names that are not UTF-8, since Java would change them. The command then does the work itself. */
    private static String decoded(ByteBuffer content, String what) {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(content).toString();
        } catch (CharacterCodingException e) {
            throw new UsageError("the call is not UTF-8 in " + what, e);
        }
    }

    /** Returns the bytes of a call. */
    public static ByteBuffer write(Call call) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        put(out, FIRST);
        put(out, call.installation().toString());
        put(out, call.workingDirectory().toString());
        put(
                out,
                Long.toUnsignedString(call.place().device()) + ":"
                        + Long.toUnsignedString(call.place().inode()));
        put(out, Long.toUnsignedString(call.process()));
        put(out, Integer.toString(call.arguments().size()));
        call.arguments().forEach(argument -> put(out, argument));
        put(out, Integer.toString(call.environment().size()));
        call.environment().forEach((name, value) -> put(out, name + "=" + value));
        return ByteBuffer.wrap(out.toByteArray());
    }

    private static void put(ByteArrayOutputStream out, String text) {
        out.writeBytes(text.getBytes(StandardCharsets.UTF_8));
        out.write(0);
    }
}
