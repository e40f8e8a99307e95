package io.tidemark.pipeline.daemon.socket;

import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.daemon.protocol.Call;
import io.tidemark.pipeline.daemon.protocol.CallFormat;
import io.tidemark.pipeline.daemon.protocol.CallOutcome;
import io.tidemark.pipeline.daemon.protocol.CallerOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;

/**
 * One connection: reads the call, has it answered, and writes the lines of the answer. Only the methods of {@link CallerOutput} may be
 * called from any thread; everything else runs on the listener's thread.
 */
final class Caller implements CallerOutput {
    /** Seconds in which the whole call has to arrive. Commands send it at once. */
    private static final int SECONDS_TO_ASK = 5;
    /** Seconds for which a caller may leave written lines unread. */
    private static final int SECONDS_TO_READ = 10;

    /** Limit for one line of standard error, in characters. The client program takes lines of 64 KiB. */
    private static final int MOST_SAID = 16_000;

    private static final int FIRST_BYTES = 8 << 10;
    private static final int MOST_UNREAD_BYTES = 1 << 20;

    private final SocketChannel channel;
    private final SelectionKey key;
    private final Listener listener;
    private final Deque<ByteBuffer> unread = new ArrayDeque<>();
    private final Disposable.Swap work = Disposables.swap();

    private @Nullable ByteBuffer asked = ByteBuffer.allocate(FIRST_BYTES);
    private boolean answered;
    private int unreadBytes;
    private int seconds;

    Caller(SocketChannel channel, SelectionKey key, Listener listener) {
        this.channel = channel;
        this.key = key;
        this.listener = listener;
    }

    /** Reads or writes, as the socket allows. */
    void ready() {
        try {
            if (key.isReadable()) {
                read();
            }
            if (key.isValid() && key.isWritable()) {
                write();
            }
        } catch (IOException gone) {
            close();
        }
    }

    private void read() throws IOException {
        ByteBuffer bytes = asked;
        if (bytes == null) {
            return;
        }
        int count = channel.read(bytes);
        if (count < 0) {
            asked = null;
            key.interestOps(0);
            bytes.flip();
            answer(bytes);
        } else if (!bytes.hasRemaining()) {
            grow(bytes);
        }
    }

    private void grow(ByteBuffer full) {
        if (full.capacity() > CallFormat.MOST_BYTES) {
            end("no the call is longer than " + CallFormat.MOST_BYTES + " bytes");
            return;
        }
        if (!listener.hasRoomFor(full.capacity())) {
            end("no too many long calls at once");
            return;
        }
        // One byte more than a call may have, so that a call that is too long is noticed.
        int larger = Math.min(2 * full.capacity(), CallFormat.MOST_BYTES + 1);
        asked = ByteBuffer.allocate(larger).put(full.flip());
    }

    /** Returns the memory that an incomplete call takes, in bytes. */
    int held() {
        ByteBuffer bytes = asked;
        return bytes == null ? 0 : bytes.capacity();
    }

    private void answer(ByteBuffer bytes) {
        Call call;
        try {
            call = CallFormat.read(bytes);
        } catch (UsageError e) {
            end("no " + e.getMessage());
            return;
        }
        seconds = 0;
        line("wait");
        work.update(listener.answer(channel, call, this)
                .subscribe(
                        verdict -> listener.post(() -> end(text(verdict))),
                        failure -> listener.post(() -> end("no the daemon failed: " + SystemWords.of(failure))),
                        () -> listener.post(() -> end("no the daemon has no answer"))));
    }

    private static String text(CallOutcome verdict) {
        if (verdict instanceof CallOutcome.Ended ended) {
            return "end " + ended.code();
        }
        return "no " + ((CallOutcome.Declined) verdict).why();
    }

    @Override
    public void say(String line) {
        tell("say ", line.length() > MOST_SAID ? line.substring(0, MOST_SAID) + " …" : line);
    }

    @Override
    public void print(String line) {
        // An empty text has no lines.
        tell("print ", line.isEmpty() ? "\n" : line);
    }

    private void tell(String word, String text) {
        listener.post(() -> text.lines().forEach(each -> line(word + each)));
    }

    /** Sends the last line of the answer. A second call has no effect. */
    void end(String text) {
        if (!answered) {
            asked = null;
            line(text.replace('\n', ' '));
            answered = true;
            if (unread.isEmpty()) {
                close();
            }
        }
    }

    private void line(String text) {
        if (answered || !key.isValid()) {
            return;
        }
        ByteBuffer bytes = StandardCharsets.UTF_8.encode(text + "\n");
        unreadBytes += bytes.remaining();
        unread.add(bytes);
        try {
            write();
        } catch (IOException gone) {
            close();
        }
    }

    private void write() throws IOException {
        while (!unread.isEmpty()) {
            ByteBuffer next = unread.element();
            int count = channel.write(next);
            unreadBytes -= count;
            if (count > 0) {
                seconds = 0;
            }
            if (next.hasRemaining()) {
                break;
            }
            unread.remove();
        }
        if (unreadBytes > MOST_UNREAD_BYTES || (answered && unread.isEmpty())) {
            close();
        } else if (asked == null) {
            key.interestOps(unread.isEmpty() ? 0 : SelectionKey.OP_WRITE);
        }
    }

    /**
     * Called each second. Writes the line "wait" if there is nothing else to write: this fails if the caller has closed the
     * connection, and so shows that he has given up.
     */
    void second() {
        seconds++;
        if (asked != null) {
            if (seconds > SECONDS_TO_ASK) {
                end("no the call was not complete after " + SECONDS_TO_ASK + " s");
            }
        } else if (!unread.isEmpty()) {
            if (seconds > SECONDS_TO_READ) {
                close();
            }
        } else {
            line("wait");
        }
    }

    /** Closes the connection, and cancels the work for it. */
    void close() {
        work.dispose();
        unread.clear();
        listener.forget(this);
        try {
            channel.close();
        } catch (IOException closed) {
            // The connection is of no use any more.
        }
    }
}
