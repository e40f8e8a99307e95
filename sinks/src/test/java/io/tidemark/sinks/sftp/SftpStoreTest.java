package io.tidemark.sinks.sftp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.DamagedObject;
import io.tidemark.sinks.Leftover;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.StoreUnsuitable;
import io.tidemark.sinks.StoredObject;
import io.tidemark.sinks.decorator.RetryPolicy;
import io.tidemark.sinks.decorator.RetryingStore;
import io.tidemark.sinks.testing.ObjectStoreContract;
import io.tidemark.sinks.testing.sftp.OpenSsh;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;

/** The contract of all stores on a real OpenSSH server, and what can go wrong only there. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SftpStoreTest extends ObjectStoreContract {

    /** Listings of the contract then need several pages. */
    private static final int PAGE_ENTRIES = 7;

    private final List<SftpConnection> others = new ArrayList<>();
    private Path directory;
    private OpenSsh server;
    private SftpConnection connection;
    private Path root;
    private int made;

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        directory = temporary;
        server = new OpenSsh(directory);
        connection = connect();
        others.clear();
    }

    @AfterEach
    void reset() {
        server.cutAfter(Long.MAX_VALUE);
        server.configure();
        others.forEach(SftpConnection::close);
        others.clear();
    }

    @AfterAll
    void stop() throws IOException {
        if (server != null) {
            connection.close();
            server.close();
        }
    }

    private SftpConnection connect() {
        SftpSettings settings = new SftpSettings(
                "127.0.0.1", server.port(), OpenSsh.user(), directory + "/new dir", server.knownHosts(), null);
        others.add(new SftpConnection(settings, new KeyInFile(server.key(), null), new SecureRandom()));
        return others.get(others.size() - 1);
    }

    @Override
    protected ObjectStore emptyStore() {
        root = directory.resolve("new dir/store-" + ++made);
        connection.create("store-" + made).block();
        return connection.store("store-" + made, PAGE_ENTRIES);
    }

    private ObjectStore another() {
        return connect().store("store-" + made);
    }

    private ObjectStore retrying() {
        RetryPolicy policy = new RetryPolicy(
                Duration.ofMillis(1), Duration.ofMillis(10), Duration.ofMinutes(1), Duration.ofMinutes(1));
        return new RetryingStore(store(), policy, new Random(1), Schedulers.parallel(), (operation, why, pause) -> {});
    }

    @Test
    void put_leavesTheFilesOfALocalDirectory() throws IOException {
        put("a/b", bytes("x"));

        assertThat(root.resolve("a/b")).hasContent("x");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(root.resolve("a/b"))))
                .isEqualTo("rw-------");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(root.resolve("a"))))
                .isEqualTo("rwx------");
        assertThat(root.resolve(".tmp")).isEmptyDirectory();
    }

    @Test
    void put_byWritersOnTheirOwnConnections_isCreatedOnce() {
        List<ObjectStore> writers = List.of(store(), another(), another());
        for (int round = 0; round < 10; round++) {
            ObjectName name = ObjectName.of("race/" + round + "/object");

            List<PutOutcome> outcomes = now(Flux.range(0, 3)
                    .flatMapSequential(
                            writer -> writers.get(writer).putIfAbsent(name, ObjectBody.of(random(50_000 + writer))))
                    .collectList());

            assertThat(outcomes).containsOnlyOnce(PutOutcome.CREATED);
            assertThat(read(name.value())).isEqualTo(random(50_000 + outcomes.indexOf(PutOutcome.CREATED)));
        }
    }

    /** The steps are shorter than any request with its answer, so each request of a put is cut. */
    @Test
    void put_cutAtAnyRequest_showsAllOrNothing_andTheNextOneConnectsAgain() {
        byte[] content = random(100);
        put("first", content);
        int failures = 0;
        for (int bytes = 0; failures * 140 == bytes; bytes += 140) {
            assertThat(stat("first")).isNotNull();
            server.cutAfter(bytes);
            try {
                put("cut-" + bytes, content);
            } catch (StoreUnavailable cut) {
                failures++;
                Path file = root.resolve("cut-" + bytes);
                assertThat(!Files.exists(file) || file.toFile().length() == content.length)
                        .isTrue();
                now(retrying().stat(ObjectName.of("first")));
            }
        }
        server.cutAfter(Long.MAX_VALUE);

        assertThat(failures).isGreaterThan(8);
        List<Leftover> left = now(retrying().leftovers().collectList());
        assertThat(left).isNotEmpty();
        left.forEach(one -> store().discard(one).block());
        assertThat(root.resolve(".tmp")).isEmptyDirectory();
    }

    @Test
    void putGetAndList_cutInTheMiddle_failWithoutRetries_andGoOnWithThem() throws IOException {
        byte[] content = random(3_000_000);
        ObjectName name = ObjectName.of("long");
        int before = server.connections();

        server.cutAfter(1_000_000);
        assertThatThrownBy(() -> put("long", content)).isInstanceOf(StoreUnavailable.class);
        assertThat(root.resolve("long")).doesNotExist();
        server.cutAfter(1_000_000);
        assertThat(now(retrying().putIfAbsent(name, ObjectBody.of(content)))).isEqualTo(PutOutcome.CREATED);
        server.cutAfter(1_000_000);
        assertThatThrownBy(() -> read("long")).isInstanceOf(StoreUnavailable.class);
        server.cutAfter(1_000_000);
        assertThat(collect(retrying().get(name))).isEqualTo(content);
        for (int i = 0; i < 30; i++) {
            Files.createFile(root.resolve("n" + i));
        }
        server.cutAfter(10_000);
        assertThatThrownBy(() -> names("")).isInstanceOf(StoreUnavailable.class);
        server.cutAfter(20_000);
        assertThat(now(retrying().list("").count())).isEqualTo(31);

        assertThat(server.connections()).isEqualTo(before + 6);
    }

    @Test
    void list_ofADirectoryThatNeedsManyRequests_isComplete() throws IOException {
        for (int i = 0; i < 2500; i++) {
            Files.createFile(root.resolve("n" + i));
        }

        assertThat(now(connection
                        .store("store-" + made)
                        .list("")
                        .map(StoredObject::name)
                        .collectList()))
                .hasSize(2500)
                .isSorted();
    }

    @Test
    void rootThatIsGone_isNoEmptyStore_andIsNotMadeAgain() throws IOException {
        Files.delete(root);

        for (Runnable call : List.<Runnable>of(
                () -> stat("a"),
                () -> read("a"),
                () -> names(""),
                () -> names("a/b/"),
                () -> put("a/b", bytes("x")),
                () -> store().delete(ObjectName.of("a")).block(),
                () -> now(store().leftovers().count()))) {
            assertThatThrownBy(call::run).isInstanceOf(StoreUnavailable.class).hasMessageContaining("does not exist");
        }
        assertThat(root).doesNotExist();
        assertThat(now(connection.exists("store-" + made))).isFalse();
    }

    @Test
    void links_areNotFollowed() throws IOException {
        Path outside = Files.createDirectory(directory.resolve("outside"));
        Files.writeString(outside.resolve("b"), "secret");
        Files.createSymbolicLink(root.resolve("a"), outside);
        Files.createSymbolicLink(root.resolve("c"), outside.resolve("b"));

        for (Runnable call : List.<Runnable>of(
                () -> read("a/b"),
                () -> read("c"),
                () -> names(""),
                () -> names("a/"),
                () -> put("a/new", bytes("x")),
                () -> put("c", bytes("x")),
                () -> store().delete(ObjectName.of("a/b")).block())) {
            assertThatThrownBy(call::run).isInstanceOf(DamagedObject.class);
        }
        assertThat(outside.toFile().list()).containsExactly("b");
    }

    @Test
    void serverWithoutAnExtension_isRefusedForWriting_butCanBeRead() {
        put("a", bytes("x"));
        for (String extension : List.of("hardlink", "fsync")) {
            server.configure("ForceCommand internal-sftp -P " + extension);
            SftpConnection limited = connect();

            assertThatThrownBy(() -> limited.create("refused").block())
                    .isInstanceOf(StoreUnsuitable.class)
                    .hasMessageContaining("does not offer " + extension + "@openssh.com");
            assertThatThrownBy(() -> limited.store("store-" + made)
                            .putIfAbsent(ObjectName.of("b"), ObjectBody.of(bytes("y")))
                            .block())
                    .isInstanceOf(StoreUnsuitable.class);
            assertThat(collect(limited.store("store-" + made).get(ObjectName.of("a"))))
                    .isEqualTo(bytes("x"));
        }
        assertThat(root.resolveSibling("refused")).doesNotExist();
    }

    @Test
    void put_whoseWriteOrCloseIsRefused_storesNothing() {
        for (String request : List.of("write", "close")) {
            server.configure("ForceCommand internal-sftp -P " + request);

            assertThatThrownBy(() -> another()
                            .putIfAbsent(ObjectName.of("a"), ObjectBody.of(random(200_000)))
                            .block())
                    .isInstanceOf(AccessRefused.class)
                    .hasMessageStartingWith(request);
            assertThat(names("")).isEmpty();
        }
    }

    @Test
    void serverThatAllowsOneChannel_doesAllWork() {
        server.configure("MaxSessions 1");
        ObjectStore limited = another();

        assertThat(now(Flux.range(0, 40)
                        .flatMap(i -> limited.putIfAbsent(ObjectName.of("n" + i), ObjectBody.of(random(i))), 8)
                        .count()))
                .isEqualTo(40);
    }

    @Test
    void loginThatPrintsText_isExplained() {
        server.configure("ForceCommand echo welcome to this host; cat");

        assertThatThrownBy(() -> another().stat(ObjectName.of("a")).block()).hasMessageContaining("must print nothing");
    }
}
