package io.tidemark.sinks.sftp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.testing.cloud.StoreUses;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** OpenSSH's SFTP server behind a relay that replaces answers. An answer that does not fit its request proves nothing. */
@Tag("slow")
final class SftpAnswersTest {
    private static final Path SERVER = Path.of("/usr/lib/openssh/sftp-server");

    private static final Map<String, Integer> REQUESTS = Map.of(
            "OPEN",
            3,
            "CLOSE",
            4,
            "READ",
            5,
            "WRITE",
            6,
            "LSTAT",
            7,
            "OPENDIR",
            11,
            "READDIR",
            12,
            "REMOVE",
            13,
            "STAT",
            17,
            "EXTENDED",
            200);

    /** The type of each answer, and what follows the number of its request. */
    private static final Map<String, String> ANSWERS = Map.of(
            "OK", "65" + "00000000",
            "EOF", "65" + "00000001",
            "HANDLE", "66" + "0000000178",
            "NO_ATTRIBUTES", "69" + "00000000",
            "FILE_WITHOUT_SIZE", "69" + "00000004" + "00008180",
            "NAME_WITHOUT_ATTRIBUTES", "68" + "00000001" + "0000000161" + "00000000" + "00000000");

    private final List<Process> servers = new CopyOnWriteArrayList<>();
    private final SftpChannels channels = new SftpChannels("sftp://relay", Relay::new);
    /** Counts down the requests of the chosen type. The answer to the one that reaches 0 is replaced. */
    private final AtomicInteger untilReplaced = new AtomicInteger(-1);

    private volatile int chosenType;
    private volatile byte[] replacement;
    private Path root;
    private SftpStore store;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        assumeTrue(Files.isExecutable(SERVER), "needs: sshd");
        root = Files.createDirectory(directory.resolve("root"));
        Files.writeString(root.resolve("a"), StoreUses.CONTENT);
        Files.createDirectory(root.resolve(RemoteRoot.TEMPORARY));
        store = new SftpStore(channels, "sftp://relay", root.toString(), new SecureRandom(), 100);
    }

    @AfterEach
    void close() {
        channels.close();
        servers.forEach(server -> server.onExit().join());
    }

    @ParameterizedTest(name = "{0}: {3} for {1} number {2}")
    @CsvSource({
        "put, OPEN, 1, OK",
        "put, OPEN, 2, OK",
        "put, WRITE, 1, HANDLE",
        "put, WRITE, 1, EOF",
        "put, EXTENDED, 1, HANDLE",
        "put, CLOSE, 1, EOF",
        "delete, OPEN, 1, OK",
        "delete, REMOVE, 1, HANDLE",
        "delete, REMOVE, 1, EOF",
        "stat, LSTAT, 1, OK",
        "stat, LSTAT, 1, EOF",
        "stat, LSTAT, 1, NO_ATTRIBUTES",
        "stat, LSTAT, 1, FILE_WITHOUT_SIZE",
        "exists, STAT, 1, NO_ATTRIBUTES",
        "get, OPEN, 1, OK",
        "get, READ, 1, OK",
        "get, READ, 1, EOF",
        "list, OPENDIR, 1, OK",
        "list, OPENDIR, 1, EOF",
        "list, READDIR, 1, OK",
        "list, READDIR, 1, NAME_WITHOUT_ATTRIBUTES",
        "list, READDIR, 1, EOF",
        "longList, READDIR, 1, EOF",
        "leftovers, LSTAT, 1, NO_ATTRIBUTES",
    })
    void answerThatDoesNotFit_failsTheOperation(String operation, String request, int number, String answer)
            throws IOException {
        Runnable use = use(operation);
        chosenType = REQUESTS.get(request);
        replacement = HexFormat.of().parseHex(ANSWERS.get(answer));
        untilReplaced.set(number);

        assertThatThrownBy(use::run, "%s: %s for %s number %d", operation, answer, request, number)
                .isInstanceOf(StoreUnavailable.class);

        assertThat(untilReplaced).hasValueLessThanOrEqualTo(0);
        use.run();
    }

    /** OpenSSH answers a failed read of a directory as it does the directory's end. */
    @Test
    void directoryThatOnceEndsTooEarly_isListedWhole() throws IOException {
        for (int i = 0; i < 98; i++) {
            Files.createFile(root.resolve("b" + i));
        }
        chosenType = REQUESTS.get("READDIR");
        replacement = HexFormat.of().parseHex(ANSWERS.get("EOF"));
        untilReplaced.set(2);

        assertThat(store.list("").count().block()).isEqualTo(99);
    }

    private Runnable use(String operation) throws IOException {
        StoreUses uses = new StoreUses(store);
        if (operation.equals("longList")) {
            // OpenSSH sends 100 names at a time.
            for (int i = 0; i < 150; i++) {
                Files.createFile(root.resolve("b" + i));
            }
        }
        return switch (operation) {
            case "put" -> uses::put;
            case "delete" -> uses::delete;
            case "stat" -> uses::stat;
            case "exists" -> () -> store.exists().then().block();
            case "get" -> uses::get;
            case "leftovers" -> () -> store.leftovers().then().block();
            default -> uses::list;
        };
    }

    private final class Relay implements SshSession {
        @Override
        public OutputStream openSftp(OutputStream answers, Consumer<String> ended) throws IOException {
            Process server = new ProcessBuilder(SERVER.toString()).start();
            servers.add(server);
            Map<Integer, byte[]> replaced = new ConcurrentHashMap<>();
            SftpChannel.thread("relay", () -> passAnswers(server, replaced, answers, ended))
                    .start();
            return new ByteArrayOutputStream() {
                /** The channel flushes after whole requests. */
                @Override
                public void flush() throws IOException {
                    ByteBuffer all = ByteBuffer.wrap(toByteArray());
                    for (int at = 0; at < all.limit(); at += 4 + all.getInt(at)) {
                        if (Byte.toUnsignedInt(all.get(at + 4)) == chosenType && untilReplaced.decrementAndGet() == 0) {
                            replaced.put(all.getInt(at + 5), replacement);
                        }
                    }
                    writeTo(server.getOutputStream());
                    reset();
                    server.getOutputStream().flush();
                }
            };
        }

        private void passAnswers(
                Process server, Map<Integer, byte[]> replaced, OutputStream answers, Consumer<String> ended) {
            try (DataInputStream in = new DataInputStream(server.getInputStream())) {
                DataOutputStream out = new DataOutputStream(answers);
                while (true) {
                    byte[] answer = in.readNBytes(in.readInt());
                    int id = ByteBuffer.wrap(answer).getInt(1);
                    byte[] other = replaced.remove(id);
                    if (other != null) {
                        answer = ByteBuffer.allocate(other.length + 4)
                                .put(other[0])
                                .putInt(id)
                                .put(other, 1, other.length - 1)
                                .array();
                    }
                    out.writeInt(answer.length);
                    out.write(answer);
                }
            } catch (IOException | IndexOutOfBoundsException end) {
                ended.accept("the server has ended");
            }
        }

        @Override
        public void close() {
            servers.forEach(Process::destroy);
        }
    }
}
