package io.tidemark.pipeline.daemon.protocol;

import io.tidemark.pipeline.base.failure.DeadlinePassed;
import io.tidemark.pipeline.base.failure.StoreFailed;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Asks a daemon about itself. For archive-push and archive-get, the program {@code lib/tidemark-client} does the same. Blocks,
 * within the time limits of the protocol.
 */
public final class DaemonClient {
    private static final Duration FIRST_LINE = Duration.ofSeconds(3);
    private static final Duration NEXT_LINE = Duration.ofSeconds(10);
    private static final int READ_BYTES = 8 << 10;

    private final CallerOutput output;
    private final SocketPlace place;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();

    private DaemonClient(SocketPlace place, CallerOutput output) {
        this.place = place;
        this.output = output;
    }

    /**
     * Asks a question that does not depend on the working directory.
     *
     * @param told gets the lines of the answer
     * @return empty if no daemon listens
     * @throws DeadlinePassed if a daemon listens and does not answer
     */
    public static Optional<CallOutcome> ask(SocketPlace place, List<String> arguments, CallerOutput output) {
        place.requireOwn();
        if (!Files.exists(place.socket())) {
            return Optional.empty();
        }
        Path root = Path.of("/");
        return new DaemonClient(place, output).ask(new Call(root, root, new Call.Place(0, 0), 0, arguments, Map.of()));
    }

    private Optional<CallOutcome> ask(Call call) {
        try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            channel.configureBlocking(false);
            try {
                if (!channel.connect(UnixDomainSocketAddress.of(place.socket()))) {
                    throw new StoreFailed(
                            "the daemon at " + place.socket() + " accepts no callers: too many are already waiting");
                }
            } catch (IOException nobodyListens) {
                return Optional.empty();
            }
            try (Selector selector = Selector.open()) {
                return Optional.of(converse(channel, selector, CallFormat.write(call)));
            }
        } catch (IOException e) {
            throw new StoreFailed("the daemon at " + place.socket() + " does not answer: " + e, e);
        }
    }

    private CallOutcome converse(SocketChannel channel, Selector selector, ByteBuffer request) throws IOException {
        SelectionKey key = channel.register(selector, SelectionKey.OP_WRITE);
        while (request.hasRemaining()) {
            await(selector, FIRST_LINE);
            channel.write(request);
        }
        channel.shutdownOutput();
        key.interestOps(SelectionKey.OP_READ);
        ByteBuffer bytes = ByteBuffer.allocate(READ_BYTES);
        Duration limit = FIRST_LINE;
        while (true) {
            await(selector, limit);
            limit = NEXT_LINE;
            if (channel.read(bytes) < 0) {
                return new CallOutcome.Declined("it closed the connection without an answer");
            }
            bytes.flip();
            while (bytes.hasRemaining()) {
                byte next = bytes.get();
                if (next != '\n') {
                    line.write(next);
                    continue;
                }
                Optional<CallOutcome> last = read(line.toString(StandardCharsets.UTF_8));
                line.reset();
                if (last.isPresent()) {
                    return last.get();
                }
            }
            bytes.clear();
        }
    }

    private void await(Selector selector, Duration limit) throws IOException {
        if (selector.select(limit.toMillis()) == 0) {
            throw new DeadlinePassed(
                    "the daemon at " + place.socket() + " sent nothing for " + limit.toSeconds() + " s",
                    "the first line of " + place.lock()
                            + " says which process it is: end it, and commands do their own work");
        }
        selector.selectedKeys().clear();
    }

    private Optional<CallOutcome> read(String text) throws IOException {
        int blank = text.indexOf(' ');
        String word = blank < 0 ? text : text.substring(0, blank);
        String rest = blank < 0 ? "" : text.substring(blank + 1);
        switch (word) {
            case "say" -> output.say(rest);
            case "print" -> output.print(rest);
            case "no" -> {
                return Optional.of(new CallOutcome.Declined(rest));
            }
            case "end" -> {
                try {
                    return Optional.of(new CallOutcome.Ended(Integer.parseInt(rest)));
                } catch (NumberFormatException e) {
                    throw new IOException("an exit code that is not a number: " + rest, e);
                }
            }
            default -> {
                // The word "wait", or one of a later version.
                return Optional.empty();
            }
        }
        return Optional.empty();
    }
}
