package io.tidemark.sinks.testing.s3;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One request on a connection, and its answer. Only the connection's thread uses it. */
final class Exchange {

    private final S3Request request;
    private final Performer performer;
    private final InputStream in;
    private final OutputStream out;
    private byte @Nullable [] body;
    private boolean open = true;

    /** Executes a request. */
    interface Performer {
        S3Answer perform(S3Request request, byte[] body);
    }

    Exchange(S3Request request, Performer performer, InputStream in, OutputStream out) throws IOException {
        this.request = request;
        this.performer = performer;
        this.in = in;
        this.out = out;
        if (request.header("expect").equalsIgnoreCase("100-continue")) {
            out.write("HTTP/1.1 100 Continue\r\n\r\n".getBytes(StandardCharsets.ISO_8859_1));
            out.flush();
        }
    }

    /** Returns a parameter of the query; empty if it is missing. */
    String query(String word) {
        return request.query().getOrDefault(word, "");
    }

    String header(String name) {
        return request.header(name);
    }

    private long contentLength() {
        String length = request.header("content-length");
        return length.isEmpty() ? 0 : Long.parseLong(length);
    }

    void readBody() throws IOException {
        if (body == null) {
            body = in.readNBytes(Math.toIntExact(contentLength()));
            if (body.length < contentLength()) {
                throw new EOFException("the client went away in its body");
            }
        }
    }

    void skipBody(long bytes) throws IOException {
        in.skipNBytes(Math.min(bytes, contentLength()));
    }

    /** Reads the rest of the body and executes the request. */
    S3Answer perform() throws IOException {
        return perform(new TreeMap<>(request.headers()));
    }

    /** As {@link #perform}, but like a server that does not know this header. */
    S3Answer performWithout(String header) throws IOException {
        Map<String, String> known = new TreeMap<>(request.headers());
        known.remove(header);
        return perform(known);
    }

    private S3Answer perform(Map<String, String> headers) throws IOException {
        readBody();
        byte[] content = request.header("x-amz-content-sha256").startsWith("STREAMING-")
                ? unchunk(new ByteArrayInputStream(body), headers)
                : body;
        return performer.perform(
                new S3Request(
                        request.operation(),
                        request.method(),
                        request.bucket(),
                        request.key(),
                        request.query(),
                        headers),
                content);
    }

    /** Decodes S3's own chunks: each has a size in hex, perhaps a signature, and its bytes. Headers may follow the last one. */
    private static byte[] unchunk(InputStream chunked, Map<String, String> trailers) throws IOException {
        ByteArrayOutputStream decoded = new ByteArrayOutputStream();
        while (true) {
            String line = HttpHead.line(chunked);
            if (line == null) {
                throw new EOFException("no last chunk");
            }
            int size = Integer.parseInt(line.replaceFirst(";.*", ""), 16);
            if (size == 0) {
                break;
            }
            decoded.write(chunked.readNBytes(size));
            HttpHead.line(chunked);
        }
        for (String line = HttpHead.line(chunked); line != null && !line.isEmpty(); line = HttpHead.line(chunked)) {
            int colon = line.indexOf(':');
            trailers.put(
                    line.substring(0, colon).toLowerCase(Locale.ROOT),
                    line.substring(colon + 1).strip());
        }
        return decoded.toByteArray();
    }

    /** Sends a whole answer. For HEAD it sends only the head, with the length of the body. */
    void send(S3Answer answer) throws IOException {
        sendAs(answer, 0);
    }

    /** As {@link #send}, but announces this many more bytes than there are. */
    void sendAs(S3Answer answer, long more) throws IOException {
        out.write(answer.head(answer.body().length + more));
        if (!request.method().equals("HEAD")) {
            out.write(answer.body());
        }
        out.flush();
    }

    void sendPart(S3Answer answer, int bytes) throws IOException {
        out.write(answer.head(answer.body().length));
        out.write(answer.body(), 0, Math.min(bytes, answer.body().length));
        out.flush();
    }

    /** Waits until the client or the test closes the connection. */
    void stall() throws IOException {
        while (in.read() >= 0) {
            // Ignore what the client sends, and never answer.
        }
        open = false;
    }

    void close() {
        open = false;
    }

    boolean isOpen() {
        return open;
    }
}
