package io.tidemark.sinks.sftp;

import static io.tidemark.sinks.SideBySide.sideBySideInOrder;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Speaks to one SFTP process of the server. Any thread may send a request, and none waits: a thread of the channel writes the requests, and
 * another one passes on the answers. The callers limit how many requests they have under way.
 */
final class SftpChannel {

    private static final int VERSION = 3;
    /** OpenSSH's own limit is 256 KiB. */
    private static final int LONGEST_ANSWER = 1 << 20;

    private static final long GREETING_SECONDS = 20;

    private final Map<Integer, Waiting> waiting = new HashMap<>();
    private final List<Request> unsent = new ArrayList<>();
    private final AtomicInteger users = new AtomicInteger();
    private final ExecutorService delivery = Executors.newSingleThreadExecutor(task -> thread("sftp-answers", task));
    private int nextId = VERSION;
    private @Nullable String ended;
    private volatile Set<String> extensions = Set.of();

    private record Waiting(Predicate<Answer> fitting, CompletableFuture<Answer> answer) {}

    private SftpChannel() {}

    /** Starts a process and waits for its greeting. Blocks. */
    static SftpChannel open(SshSession session) throws IOException {
        SftpChannel channel = new SftpChannel();
        CompletableFuture<Answer> greeting = channel.send(Request.init());
        try {
            OutputStream server = session.openSftp(channel.new Incoming(), channel::end);
            thread("sftp-requests", () -> channel.write(server)).start();
        } catch (IOException e) {
            channel.end(String.valueOf(e.getMessage()));
            throw e;
        }
        Answer answer = greeting.completeOnTimeout(
                        lost("SFTP has not started within " + GREETING_SECONDS + " s"),
                        GREETING_SECONDS,
                        TimeUnit.SECONDS)
                .join();
        if (answer instanceof Answer.Version version && version.number() == VERSION) {
            channel.extensions = version.extensions();
            return channel;
        }
        String why =
                answer instanceof Answer.Status status ? status.text() : "the server does not speak version 3 of SFTP";
        channel.end(why);
        throw new IOException(why);
    }

    static Thread thread(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }

    /** Sends a request now. The result never fails. */
    synchronized CompletableFuture<Answer> send(Request request) {
        if (ended != null) {
            return CompletableFuture.completedFuture(lost(ended));
        }
        CompletableFuture<Answer> answer = new CompletableFuture<>();
        waiting.put(nextId, new Waiting(request.fitting(), answer));
        unsent.add(request.numbered(nextId++));
        notifyAll();
        return answer;
    }

    /** Sends a request when the result is subscribed to, which may happen only once. The result never fails. */
    Mono<Answer> ask(Request request) {
        return Mono.fromFuture(() -> send(request), /* suppressCancel= */ true);
    }

    /** Sends all requests at once, and returns the answers in the same order. */
    Mono<List<Answer>> askAll(List<Request> requests) {
        return Flux.fromIterable(requests)
                .transform(sideBySideInOrder(this::ask, Math.max(1, requests.size()), 1))
                .collectList();
    }

    boolean has(String extension) {
        return extensions.contains(extension);
    }

    /** The number of operations that use this channel. */
    AtomicInteger users() {
        return users;
    }

    synchronized int load() {
        return users.get() + waiting.size();
    }

    synchronized boolean hasEnded() {
        return ended != null;
    }

    /** Answers all open and all later requests with a lost connection. */
    synchronized void end(String why) {
        if (ended == null) {
            ended = why;
            waiting.values()
                    .forEach(asked -> delivery.execute(() -> asked.answer().complete(lost(why))));
            waiting.clear();
            unsent.clear();
            delivery.shutdown();
            notifyAll();
        }
    }

    private static Answer lost(String why) {
        return new Answer.Status(Answer.Status.CONNECTION_LOST, why);
    }

    private void write(OutputStream server) {
        try (server) {
            for (List<Request> next = nextRequests(); !next.isEmpty(); next = nextRequests()) {
                for (Request request : next) {
                    request.writeTo(server);
                }
                server.flush();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            end("the process is ending");
        } catch (IOException | RuntimeException e) {
            end("the connection was lost: " + e.getMessage());
        }
    }

    /** Waits for requests. Returns none when the channel has ended. */
    private synchronized List<Request> nextRequests() throws InterruptedException {
        while (unsent.isEmpty() && ended == null) {
            wait();
        }
        List<Request> next = List.copyOf(unsent);
        unsent.clear();
        return next;
    }

    /** Callers get only answers that fit their requests. "OK" for a request to open a file, for example, proves nothing. */
    private synchronized void deliver(int id, Answer answer) {
        int number = answer instanceof Answer.Version ? VERSION : id;
        Waiting asked = waiting.get(number);
        if (asked == null) {
            end("the server has answered a request that was not sent");
        } else if (!asked.fitting().test(answer)) {
            end("an answer of the server does not fit its request, or lacks the type or the size of a file");
        } else {
            waiting.remove(number);
            delivery.execute(() -> asked.answer().complete(answer));
        }
    }

    /** Cuts what the server sends into answers. One thread at a time writes to it. */
    private final class Incoming extends OutputStream {
        private final ByteBuffer length = ByteBuffer.allocate(4);
        private ByteBuffer filling = length;

        @Override
        public void write(int one) {
            write(new byte[] {(byte) one}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int count) {
            try {
                for (int done = 0; done < count && !hasEnded(); ) {
                    int step = Math.min(count - done, filling.remaining());
                    filling.put(bytes, offset + done, step);
                    done += step;
                    if (!filling.hasRemaining()) {
                        filled(filling.flip());
                    }
                }
            } catch (IllegalArgumentException | BufferUnderflowException e) {
                end(
                        "the server sends something else than SFTP: "
                                + Objects.requireNonNullElse(e.getMessage(), "an answer is too short")
                                + "\nHINT: the user's shell must print nothing at a login; or set \"Subsystem sftp internal-sftp\" in sshd_config");
            }
        }

        private void filled(ByteBuffer whole) {
            // No answer is as short as its length.
            if (whole.limit() == Integer.BYTES) {
                int next = whole.getInt();
                if (next <= Integer.BYTES || next > LONGEST_ANSWER) {
                    throw new IllegalArgumentException("an answer of " + Integer.toUnsignedString(next) + " bytes");
                }
                filling = ByteBuffer.allocate(next);
            } else {
                int type = Byte.toUnsignedInt(whole.get());
                int id = whole.getInt();
                deliver(id, Answer.read(type, id, whole));
                filling = length.clear();
            }
        }
    }
}
