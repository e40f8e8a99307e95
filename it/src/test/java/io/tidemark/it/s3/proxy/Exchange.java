package io.tidemark.it.s3.proxy;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** One request and its answer, as single steps that a fault can leave out. Uses its own connection to the server. */
final class Exchange implements AutoCloseable {
    private static final int BUFFER = 64 << 10;
    private static final int DRIPS = 200;

    private final ChaosProxy proxy;
    private final Socket client;
    private final InputStream fromClient;
    private final OutputStream toClient;
    private final HttpHead received;
    private HttpHead request;
    private long unread;
    private @Nullable Socket server;
    private boolean open = true;

    Exchange(ChaosProxy proxy, Socket client, InputStream fromClient, HttpHead request) throws IOException {
        if (request.isChunked()) {
            throw new IOException("a request without a length, which no S3 takes: " + request);
        }
        this.proxy = proxy;
        this.client = client;
        this.fromClient = fromClient;
        this.toClient = client.getOutputStream();
        this.received = request;
        this.request = request;
        this.unread = Math.max(0, request.contentLength());
    }

    /** Replaces the client's request by another one. */
    void send(HttpHead signed) {
        request = signed;
    }

    /** Returns whether the client can send another request on this connection. */
    boolean goesOn() {
        return open && unread == 0;
    }

    boolean completesUpload() {
        return request.completesUpload();
    }

    /** Passes the request and the answer without a fault. */
    void pass() throws IOException {
        passRequest();
        passAnswer(new Whole());
    }

    void passRequest() throws IOException {
        OutputStream out = connected().getOutputStream();
        out.write(request.bytes());
        try {
            move(fromClient, out, unread);
        } catch (IOException early) {
            // A server can answer and close before it has read the whole request.
            return;
        }
    }

    /** Passes the request's head and this part of its body. */
    void passRequestPart(double part) throws IOException {
        OutputStream out = connected().getOutputStream();
        out.write(request.bytes());
        move(fromClient, out, (long) (unread * part));
    }

    /** Reads the request from the client, but does not pass it on. */
    void readRequest() throws IOException {
        move(fromClient, OutputStream.nullOutputStream(), unread);
    }

    private void move(InputStream in, OutputStream out, long length) throws IOException {
        byte[] buffer = new byte[BUFFER];
        long left = length;
        while (left > 0) {
            int read = in.read(buffer, 0, (int) Math.min(left, buffer.length));
            if (read < 0) {
                throw new EOFException("a request without an end");
            }
            unread -= read;
            left -= read;
            out.write(buffer, 0, read);
        }
        out.flush();
    }

    /** Reads the server's answer, but does not pass it on. */
    void dropAnswer() throws IOException {
        passAnswer(new Nothing());
    }

    /** Passes the answer's head and this part of its body. */
    void passAnswerPart(double part) throws IOException {
        passAnswer(new Part(part));
    }

    /** Passes the whole answer, with its first bytes spread over this time. */
    void dripAnswer(Duration time) throws IOException {
        passAnswer(new Drops(time.dividedBy(DRIPS)));
    }

    private void passAnswer(AnswerStyle style) throws IOException {
        InputStream in = new BufferedInputStream(connected().getInputStream());
        HttpHead answer = HttpHead.read(in);
        while (answer != null && answer.status() == 100) {
            answer = HttpHead.read(in);
        }
        if (answer == null) {
            throw new EOFException("the server has closed");
        }
        if (answer.status() == 404) {
            Gate.Refusal refusal = proxy.gate().onMissing(received);
            if (refusal != null) {
                answer(refusal.status(), refusal.code());
                return;
            }
        }
        style.send(answer, body(answer, in));
        if (answer.field("connection").equalsIgnoreCase("close")) {
            open = false;
        }
    }

    /** Returns the body as it came, including the chunk headers. It is held in memory, because the tests' objects are small. */
    private byte[] body(HttpHead answer, InputStream in) throws IOException {
        boolean none = request.method().equals("HEAD") || answer.status() == 204 || answer.status() == 304;
        if (none) {
            return new byte[0];
        }
        if (answer.isChunked()) {
            return chunks(in);
        }
        if (answer.contentLength() < 0) {
            open = false;
            return in.readAllBytes();
        }
        byte[] body = in.readNBytes((int) answer.contentLength());
        if (body.length < answer.contentLength()) {
            throw new EOFException("the server has closed within its answer");
        }
        return body;
    }

    private static byte[] chunks(InputStream in) throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        int size;
        do {
            String line = required(in);
            all.writeBytes((line + "\r\n").getBytes(StandardCharsets.ISO_8859_1));
            size = Integer.parseInt(line.split(";", 2)[0].strip(), 16);
            all.writeBytes(in.readNBytes(size));
            if (size > 0) {
                all.writeBytes((required(in) + "\r\n").getBytes(StandardCharsets.ISO_8859_1));
            }
        } while (size > 0);
        String trailer = required(in);
        while (!trailer.isEmpty()) {
            all.writeBytes((trailer + "\r\n").getBytes(StandardCharsets.ISO_8859_1));
            trailer = required(in);
        }
        all.writeBytes("\r\n".getBytes(StandardCharsets.ISO_8859_1));
        return all.toByteArray();
    }

    private static String required(InputStream in) throws IOException {
        String line = HttpHead.line(in);
        if (line == null) {
            throw new EOFException("chunks without an end");
        }
        return line;
    }

    /** Sends an answer of the proxy itself, with an error in S3's XML format. */
    void answer(int status, String code) throws IOException {
        answer(
                status,
                code,
                "<Error><Code>" + code
                        + "</Code><Message>said by the proxy</Message><RequestId>chaos</RequestId></Error>");
    }

    void answer(int status, String code, String xml) throws IOException {
        byte[] body = ("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n" + xml).getBytes(StandardCharsets.UTF_8);
        String head = "HTTP/1.1 " + status + " " + code + "\r\nContent-Type: application/xml\r\nContent-Length: "
                + body.length + "\r\n\r\n";
        toClient.write(head.getBytes(StandardCharsets.ISO_8859_1));
        if (!request.method().equals("HEAD")) {
            toClient.write(body);
        }
        toClient.flush();
    }

    /** Sends status 200 with an empty body. */
    void answerNothing() throws IOException {
        toClient.write("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n".getBytes(StandardCharsets.ISO_8859_1));
        toClient.flush();
    }

    /** Waits for this time. */
    void hold(Duration time) {
        if (!time.isZero()) {
            LockSupport.parkNanos(time.toNanos());
        }
    }

    void refuseNext(int connections) {
        proxy.refuseNext(connections);
    }

    void cut() throws IOException {
        open = false;
        ChaosProxy.reset(client);
    }

    private Socket connected() throws IOException {
        if (server == null) {
            server = proxy.connectToServer();
        }
        return server;
    }

    @Override
    public void close() throws IOException {
        if (server != null) {
            server.close();
        }
    }

    /** How the answer is sent to the client. */
    private interface AnswerStyle {
        void send(HttpHead head, byte[] body) throws IOException;
    }

    private final class Whole implements AnswerStyle {
        @Override
        public void send(HttpHead head, byte[] body) throws IOException {
            toClient.write(head.bytes());
            toClient.write(body);
            toClient.flush();
        }
    }

    private static final class Nothing implements AnswerStyle {
        @Override
        public void send(HttpHead head, byte[] body) {}
    }

    private final class Part implements AnswerStyle {
        private final double part;

        Part(double part) {
            this.part = part;
        }

        @Override
        public void send(HttpHead head, byte[] body) throws IOException {
            toClient.write(head.bytes());
            toClient.write(body, 0, (int) (body.length * part));
            toClient.flush();
        }
    }

    private final class Drops implements AnswerStyle {
        private final Duration pause;

        Drops(Duration pause) {
            this.pause = pause;
        }

        @Override
        public void send(HttpHead head, byte[] body) throws IOException {
            byte[] first = head.bytes();
            int drops = Math.min(DRIPS, first.length);
            for (int i = 0; i < drops; i++) {
                toClient.write(first, i, 1);
                toClient.flush();
                hold(pause);
            }
            toClient.write(first, drops, first.length - drops);
            toClient.write(body);
            toClient.flush();
        }
    }
}
