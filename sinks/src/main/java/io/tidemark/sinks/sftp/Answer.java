package io.tidemark.sinks.sftp;

import io.tidemark.sinks.ObjectName;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** What an SFTP server answers to one request. A lost connection is an answer too, so that no request fails where nobody waits for it. */
sealed interface Answer {

    /** The result of a request that returns nothing, or the reason why a request has failed. */
    record Status(int code, String text) implements Answer {
        static final int OK = 0;
        static final int END = 1;
        static final int NO_SUCH_FILE = 2;
        static final int DENIED = 3;
        /** OpenSSH reports a name that is taken, a full disk and a failing disk all with this code. */
        static final int FAILURE = 4;

        static final int INVALID = 5;
        static final int CONNECTION_LOST = 7;
        static final int UNSUPPORTED = 8;
    }

    record Version(int number, Set<String> extensions) implements Answer {}

    /** @param bytes one character for each byte */
    record Handle(String bytes) implements Answer {}

    record Data(ByteBuffer bytes) implements Answer {}

    record Names(List<Entry> entries) implements Answer {
        @Override
        public boolean isComplete() {
            return entries.stream()
                    .allMatch(entry -> !ObjectName.isPart(entry.name())
                            || entry.attributes().isComplete());
        }
    }

    record Entry(String name, Attributes attributes) {}

    record Extended(ByteBuffer bytes) implements Answer {}

    /** @param type the bits of the mode that say what kind of file it is */
    record Attributes(int type, long size, Instant modified) implements Answer {
        boolean isFile() {
            return type == 0100000;
        }

        @Override
        public boolean isComplete() {
            return type != 0 && (size >= 0 || !isFile());
        }

        boolean isDirectory() {
            return type == 0040000;
        }
    }

    /** Returns whether the answer has the optional fields that a store needs: the type of each file, and the size of a regular one. */
    default boolean isComplete() {
        return true;
    }

    default boolean is(int code) {
        return this instanceof Status status && status.code() == code;
    }

    /**
     * Reads an answer.
     *
     * @param id the number of the request, or the version
     * @param body what follows that number
     * @throws IllegalArgumentException or {@link BufferUnderflowException} if it is malformed
     */
    static Answer read(int type, int id, ByteBuffer body) {
        return switch (type) {
            case 2 -> new Version(id, extensions(body));
            case 101 ->
                new Status(body.getInt(), body.hasRemaining() ? text(body).replaceAll("[^ -~]", "?") : "");
            case 102 -> new Handle(text(body));
            case 103 -> new Data(string(body));
            case 104 -> names(body);
            case 105 -> attributes(body);
            case 201 -> new Extended(body);
            default -> throw new IllegalArgumentException("an answer of the unknown type " + type);
        };
    }

    private static Set<String> extensions(ByteBuffer body) {
        Set<String> names = new HashSet<>();
        while (body.hasRemaining()) {
            names.add(text(body));
            string(body);
        }
        return names;
    }

    private static Names names(ByteBuffer body) {
        List<Entry> entries = new ArrayList<>();
        for (int left = body.getInt(); left > 0; left--) {
            String name = text(body);
            // This is the line that "ls -l" would print.
            string(body);
            entries.add(new Entry(name, attributes(body)));
        }
        return new Names(entries);
    }

    private static Attributes attributes(ByteBuffer body) {
        int present = body.getInt();
        long size = (present & 1) == 0 ? -1 : body.getLong();
        if ((present & 2) != 0) {
            // These are the owner and the group.
            body.getLong();
        }
        int mode = (present & 4) == 0 ? 0 : body.getInt();
        // The time of the last access is in the upper half.
        long modified = (present & 8) == 0 ? 0 : body.getLong() & 0xffffffffL;
        for (int pairs = present < 0 ? body.getInt() : 0; pairs > 0; pairs--) {
            string(body);
            string(body);
        }
        return new Attributes(mode & 0170000, size, Instant.ofEpochSecond(modified));
    }

    private static String text(ByteBuffer body) {
        return StandardCharsets.ISO_8859_1.decode(string(body)).toString();
    }

    private static ByteBuffer string(ByteBuffer body) {
        int length = body.getInt();
        if (length < 0 || length > body.remaining()) {
            throw new IllegalArgumentException("a string of " + length + " bytes in an answer of " + body.limit());
        }
        ByteBuffer string = body.slice(body.position(), length);
        body.position(body.position() + length);
        return string;
    }
}
