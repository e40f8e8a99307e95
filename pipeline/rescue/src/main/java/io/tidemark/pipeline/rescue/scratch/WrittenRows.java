package io.tidemark.pipeline.rescue.scratch;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Counts the rows in a script that pg_restore prints. Memory does not grow with the length of a row. Blocks. */
final class WrittenRows {
    private static final int BUFFER_BYTES = 1 << 16;
    private static final byte[] BEGIN = " FROM stdin;".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] COPY = "COPY ".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] END = "\\.".getBytes(StandardCharsets.US_ASCII);

    private WrittenRows() {}

    /** Each row is one line, between {@code COPY … FROM stdin;} and {@code \.}. Rows whose end is missing do not count. */
    static long inScript(InputStream in) throws IOException {
        Script script = new Script();
        byte[] buffer = new byte[BUFFER_BYTES];
        for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
            for (int i = 0; i < read; i++) {
                script.take(buffer[i]);
            }
        }
        return script.rows;
    }

    /** Remembers only the first and the last bytes of the present line. */
    private static final class Script {
        private final byte[] head = new byte[COPY.length];
        private final byte[] ring = new byte[16];
        private long length;
        private long rows;
        /** The rows since the last COPY; -1 outside of one. */
        private long open = -1;

        /** The quote in which the SQL is, or '-' in a comment; 0 in neither. A name or a text in quotes may have line feeds. */
        private byte within;

        void take(byte next) {
            if (open < 0) {
                follow(next);
            }
            if (next != '\n' || within != 0) {
                if (length < head.length) {
                    head[(int) length] = next;
                }
                ring[(int) (length++ & (ring.length - 1))] = next;
                return;
            }
            if (open < 0) {
                open = endsWith(BEGIN) && Arrays.equals(head, COPY) ? 0 : -1;
            } else if (length == END.length && endsWith(END)) {
                rows += open;
                open = -1;
            } else {
                open++;
            }
            length = 0;
        }

        private void follow(byte next) {
            if (within != 0) {
                within = next == (within == '-' ? '\n' : within) ? 0 : within;
            } else if (next == '"' || next == '\'' || (next == '-' && length == 1 && head[0] == '-')) {
                within = next;
            }
        }

        private boolean endsWith(byte[] end) {
            for (int i = 0; i < end.length; i++) {
                if (length < end.length || ring[(int) ((length - end.length + i) & (ring.length - 1))] != end[i]) {
                    return false;
                }
            }
            return true;
        }
    }
}
