package io.tidemark.it.s3.proxy;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The head of an HTTP message, kept as it was received so that it can be passed on unchanged.
 *
 * @param firstLine request line or status line
 * @param fields the header lines, without line ends
 */
public record HttpHead(String firstLine, List<String> fields) {
    private static final int LARGEST = 64 << 10;

    public HttpHead {
        fields = List.copyOf(fields);
    }

    /** Reads a head; null if the other side closed the connection before its first byte. */
    static @Nullable HttpHead read(InputStream in) throws IOException {
        List<String> lines = new ArrayList<>();
        int read = 0;
        while (true) {
            String line = line(in);
            if (line == null) {
                if (lines.isEmpty()) {
                    return null;
                }
                throw new EOFException("a head without an end");
            }
            read += line.length();
            if (read > LARGEST) {
                throw new IOException("a head of more than " + LARGEST + " bytes");
            }
            if (!line.isEmpty()) {
                lines.add(line);
            } else if (!lines.isEmpty()) {
                return new HttpHead(lines.get(0), lines.subList(1, lines.size()));
            }
        }
    }

    /** Returns a line without its end; null at the end of the stream. */
    static @Nullable String line(InputStream in) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        int b = in.read();
        if (b < 0) {
            return null;
        }
        while (b >= 0 && b != '\n') {
            line.write(b);
            b = in.read();
        }
        String text = line.toString(StandardCharsets.ISO_8859_1);
        return text.endsWith("\r") ? text.substring(0, text.length() - 1) : text;
    }

    /** Returns the method of a request. */
    public String method() {
        return firstLine.substring(0, firstLine.indexOf(' '));
    }

    /** Returns the path of a request, still encoded. */
    public String path() {
        String target = target();
        int query = target.indexOf('?');
        return query < 0 ? target : target.substring(0, query);
    }

    /** Returns the query of a request, still encoded; empty if there is none. */
    public String query() {
        String target = target();
        int query = target.indexOf('?');
        return query < 0 ? "" : target.substring(query + 1);
    }

    /** Returns whether this request is a CompleteMultipartUpload. */
    public boolean completesUpload() {
        return method().equals("POST") && query().contains("uploadId=");
    }

    private String target() {
        return firstLine.split(" ", 3)[1];
    }

    /** Returns the status of an answer. */
    int status() {
        return Integer.parseInt(firstLine.split(" ", 3)[1]);
    }

    /** Returns the value of a header; empty if it is missing. */
    public String field(String name) {
        String start = name.toLowerCase(Locale.ROOT) + ":";
        return fields.stream()
                .filter(field -> field.toLowerCase(Locale.ROOT).startsWith(start))
                .map(field -> field.substring(start.length()).strip())
                .findFirst()
                .orElse("");
    }

    /** Returns the same head with another value for a header that it has. */
    public HttpHead with(String name, String value) {
        String start = name.toLowerCase(Locale.ROOT) + ":";
        return new HttpHead(
                firstLine,
                fields.stream()
                        .map(field -> field.toLowerCase(Locale.ROOT).startsWith(start) ? name + ": " + value : field)
                        .toList());
    }

    /** Returns the length in the header Content-Length; -1 if it is missing. */
    long contentLength() {
        String length = field("content-length");
        return length.isEmpty() ? -1 : Long.parseLong(length);
    }

    boolean isChunked() {
        return field("transfer-encoding").equalsIgnoreCase("chunked");
    }

    byte[] bytes() {
        StringBuilder text = new StringBuilder(firstLine).append("\r\n");
        fields.forEach(field -> text.append(field).append("\r\n"));
        return text.append("\r\n").toString().getBytes(StandardCharsets.ISO_8859_1);
    }
}
