package io.tidemark.sinks.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.buffer.ByteBuf;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.DamagedObject;
import io.tidemark.sinks.InvalidName;
import io.tidemark.sinks.Leftover;
import io.tidemark.sinks.ObjectBody;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.PutOutcome;
import io.tidemark.sinks.StoreException;
import io.tidemark.sinks.StoreFull;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.StoreUnsuitable;
import io.tidemark.sinks.testing.ObjectStoreContract;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.test.StepVerifier;

/** Runs the contract, and tests what can go wrong only with a directory. */
final class LocalDirectoryStoreTest extends ObjectStoreContract {

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @TempDir
    Path directory;

    private final Scheduler files = Schedulers.newBoundedElastic(4, 100_000, "files");

    @Override
    protected ObjectStore emptyStore() {
        return now(LocalDirectoryStore.create(root(), null, files, new SecureRandom()));
    }

    @AfterEach
    void leavesNoTemporaryFile() throws IOException {
        Path temporary = root().resolve(".tmp");
        // A cancelled put cleans up on the file scheduler, after the step that was running.
        for (int step = 0;
                step < 500
                        && Files.isDirectory(temporary)
                        && !entries(temporary).isEmpty();
                step++) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
        if (Files.isDirectory(temporary)) {
            assertThat(entries(temporary)).isEmpty();
        }
        files.disposeGracefully()
                .timeout(Duration.ofSeconds(10))
                .onErrorComplete()
                .block();
    }

    @Test
    void create_makesPrivateDirectories_andPutPrivateFiles() throws IOException {
        put("1/wal/a", bytes("x"));

        assertThat(mode("")).isEqualTo("rwx------");
        assertThat(mode(".tmp")).isEqualTo("rwx------");
        assertThat(mode("1")).isEqualTo("rwx------");
        assertThat(mode("1/wal")).isEqualTo("rwx------");
        assertThat(mode("1/wal/a")).isEqualTo("rw-------");
    }

    @Test
    void create_onAnExistingRoot_changesNothing() {
        put("a", bytes("x"));

        LocalDirectoryStore again = now(LocalDirectoryStore.create(root(), null, files, new SecureRandom()));

        assertThat(collect(again.get(ObjectName.of("a")))).isEqualTo(bytes("x"));
    }

    @Test
    void create_whereAFileIs_isRefused() throws IOException {
        Path file = Files.createFile(directory.resolve("file"));

        StepVerifier.create(LocalDirectoryStore.create(file, null, files, new SecureRandom()))
                .expectError(StoreUnsuitable.class)
                .verify(PATIENCE);
    }

    @Test
    void aMissingRoot_isUnavailable_neverAbsent_andIsNotMade() {
        ObjectStore store = LocalDirectoryStore.open(directory.resolve("gone"), files, new SecureRandom());

        unavailable(store.putIfAbsent(ObjectName.of("a"), ObjectBody.of(bytes("x"))));
        unavailable(store.get(ObjectName.of("a")).doOnNext(ByteBuf::release).then());
        unavailable(store.stat(ObjectName.of("a")));
        unavailable(store.list("").then());
        unavailable(store.list("a/b").then());
        unavailable(store.delete(ObjectName.of("a")));
        assertThat(directory.resolve("gone")).doesNotExist();
    }

    @Test
    void aRootThatGoesAway_isUnavailable_alsoForAStoreThatKnewIt() throws IOException {
        put("a/b", bytes("x"));

        Files.move(root(), directory.resolve("elsewhere"));

        unavailable(store().putIfAbsent(ObjectName.of("a/c"), ObjectBody.of(bytes("x"))));
        unavailable(store().stat(ObjectName.of("a/b")));
        unavailable(store().list("").then());
        assertThat(root()).doesNotExist();
    }

    @Test
    void aRootThatIsReplacedMeanwhile_isUnavailable() throws IOException {
        Root watched = new Root(root());
        Object before = watched.identity();
        Files.move(root(), directory.resolve("elsewhere"));
        Files.createDirectory(root());

        assertThatThrownBy(() -> watched.requireSame(before)).isInstanceOf(StoreUnavailable.class);
    }

    @Test
    void crashLeftovers_areNeitherListedNorInTheWay() throws IOException {
        Path leftover = root().resolve(".tmp/0123456789abcdef");
        Files.write(leftover, bytes("half an obj"));
        put("a", bytes("x"));

        assertThat(names("")).containsExactly("a");
        assertThat(entries(root().resolve(".tmp"))).containsExactly("0123456789abcdef");
        Files.delete(leftover);
    }

    @Test
    void aTemporaryDirectoryThatWasNotCopied_isMadeAgain() throws IOException {
        Files.delete(root().resolve(".tmp"));

        assertThat(put("a", bytes("x"))).isEqualTo(PutOutcome.CREATED);
    }

    @Test
    void filesWithoutAnObjectName_areNotListed() throws IOException {
        Files.createDirectories(root().resolve("lost+found/x"));
        Files.write(root().resolve("a b"), bytes("x"));
        Files.write(root().resolve(".hidden"), bytes("x"));
        put("a", bytes("x"));

        assertThat(names("")).containsExactly("a");
    }

    @Test
    void links_areNotFollowed_onTheWayNorAtTheEnd() throws IOException {
        Path outside = Files.createDirectory(directory.resolve("outside"));
        Files.write(outside.resolve("secret"), bytes("secret"));
        Files.createSymbolicLink(root().resolve("way"), outside);
        Files.createSymbolicLink(root().resolve("end"), outside.resolve("secret"));

        for (String name : List.of("way/secret", "end")) {
            fails(
                    DamagedObject.class,
                    store().get(ObjectName.of(name)).doOnNext(ByteBuf::release).then());
            fails(DamagedObject.class, store().stat(ObjectName.of(name)));
        }
        fails(DamagedObject.class, store().putIfAbsent(ObjectName.of("way/new"), ObjectBody.of(bytes("x"))));
        fails(DamagedObject.class, store().list("").then());
        fails(DamagedObject.class, store().list("way/").then());
        fails(DamagedObject.class, store().delete(ObjectName.of("way/secret")));
        assertThat(entries(outside)).containsExactly("secret");
    }

    @Test
    void aTemporaryDirectoryThatIsALink_isNotFollowed() throws IOException {
        Path outside = Files.createDirectory(directory.resolve("outside"));
        Files.delete(root().resolve(".tmp"));
        Files.createSymbolicLink(root().resolve(".tmp"), outside);

        fails(DamagedObject.class, store().putIfAbsent(ObjectName.of("a"), ObjectBody.of(bytes("x"))));

        assertThat(entries(outside)).isEmpty();
        Files.delete(root().resolve(".tmp"));
    }

    @Test
    void aNameThatALinkOccupies_isPresent_andTheLinkIsLeftAlone() throws IOException {
        Files.createSymbolicLink(root().resolve("a"), directory.resolve("nowhere"));

        assertThat(put("a", bytes("x"))).isEqualTo(PutOutcome.PRESENT);

        assertThat(directory.resolve("nowhere")).doesNotExist();
        fails(DamagedObject.class, store().get(ObjectName.of("a")).then());
    }

    @Test
    void aDirectoryOrAFifoWhereAnObjectShouldBe_isNamed_andIsNotWaitedFor() throws IOException, InterruptedException {
        Files.createDirectory(root().resolve("dir"));
        assumeTrue(new ProcessBuilder("mkfifo", root().resolve("fifo").toString())
                        .start()
                        .waitFor()
                == 0);

        for (String name : List.of("dir", "fifo")) {
            fails(DamagedObject.class, store().get(ObjectName.of(name)).then());
            fails(DamagedObject.class, store().stat(ObjectName.of(name)));
        }
        fails(DamagedObject.class, store().delete(ObjectName.of("dir")));
        assertThat(put("fifo", bytes("x"))).isEqualTo(PutOutcome.PRESENT);
        fails(DamagedObject.class, store().putIfAbsent(ObjectName.of("fifo/x"), ObjectBody.of(bytes("x"))));
    }

    @Test
    void list_ofADirectoryLargerThanAPage_isCompleteAndSorted() {
        ObjectStore paged = new LocalDirectoryStore(root(), files, new SecureRandom(), Path.of("/proc/self/mounts"), 7);
        for (int i = 0; i < 50; i++) {
            put("flat/" + i, bytes("x"));
            put("deep/" + i + "/a", bytes("x"));
            put("deep/" + i + "-x", bytes("x"));
        }

        List<String> listed =
                now(paged.list("").map(found -> found.name().value()).collectList());

        assertThat(listed).hasSize(150).isSorted().doesNotHaveDuplicates();
        assertThat(now(paged.list("flat/1").count())).isEqualTo(11);
    }

    @Test
    void put_onAReadOnlyDirectory_isRefused() throws IOException {
        Files.createDirectory(
                root().resolve("a"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("r-xr-xr-x")));
        assumeTrue(!Files.isWritable(root().resolve("a")), "runs as root, whom permissions do not stop");

        fails(AccessRefused.class, store().putIfAbsent(ObjectName.of("a/b"), ObjectBody.of(bytes("x"))));
    }

    // Root works in a repository that belongs to another user.

    private static final Map<String, Object> SERVER = Map.of("uid", 999, "gid", 998);
    private static final Map<String, Object> ROOT = Map.of("uid", 0, "gid", 0);

    private static void assumeRoot() throws IOException {
        assumeTrue(FileOwner.ofThisProcess() == 0, "only root gives files away");
    }

    /** Returns every file and directory of the repository that does not belong to this owner. */
    private List<Path> notOwnedBy(Map<String, Object> owner) throws IOException {
        try (Stream<Path> all = Files.walk(root())) {
            return all.filter(path -> !owner.equals(ownerOf(path))).toList();
        }
    }

    private static Map<String, Object> ownerOf(Path path) {
        try {
            return Files.readAttributes(path, "unix:uid,gid");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void giveToTheServer(Path path) throws IOException {
        for (Map.Entry<String, Object> attribute : SERVER.entrySet()) {
            Files.setAttribute(path, "unix:" + attribute.getKey(), attribute.getValue());
        }
    }

    @Test
    void whatRootPuts_belongsToTheRepositorysOwner() throws IOException {
        assumeRoot();
        ObjectStore store = emptyStore();
        giveToTheServer(root());

        now(store.putIfAbsent(ObjectName.of("1/backup/label/manifest"), ObjectBody.of(new byte[10])));

        assertThat(notOwnedBy(SERVER)).isEmpty();
    }

    @Test
    void writersOfRoot_thatNeedTheSameNewDirectory_allSucceed() throws IOException {
        assumeRoot();
        ObjectStore store = emptyStore();
        giveToTheServer(root());

        now(Flux.range(0, 1200)
                .flatMap(n -> store.putIfAbsent(ObjectName.of(n / 4 + "/below/" + n), ObjectBody.of(new byte[1])), 4)
                .count());

        try (Stream<Path> all = Files.walk(root())) {
            assertThat(all.filter(Files::isRegularFile)).hasSize(1200);
        }
        assertThat(notOwnedBy(SERVER)).isEmpty();
    }

    @Test
    void aRepositoryOfRootsOwn_staysRoots() throws IOException {
        assumeRoot();
        ObjectStore store = emptyStore();

        now(store.putIfAbsent(ObjectName.of("a/b"), ObjectBody.of(new byte[10])));

        assertThat(notOwnedBy(ROOT)).isEmpty();
    }

    /**
     * Root has left directories that the server's user cannot enter.
     */
    @Test
    void directoriesThatRootHasLeft_areGivenBackByItsNextPut() throws IOException {
        assumeRoot();
        ObjectStore store = emptyStore();
        now(store.putIfAbsent(ObjectName.of("a/b/c"), ObjectBody.of(new byte[10])));
        giveToTheServer(root());

        now(store.putIfAbsent(ObjectName.of("a/b/d"), ObjectBody.of(new byte[10])));

        assertThat(notOwnedBy(SERVER)).containsExactly(root().resolve("a/b/c"));
    }

    @Test
    void init_byRoot_makesTheRepositoryTheServersOwn() throws IOException {
        assumeRoot();
        Path served = Files.createDirectory(directory.resolve("data"));
        giveToTheServer(served);

        Path backups = directory.resolve("backups");

        now(LocalDirectoryStore.create(backups.resolve("prod"), served, files, new SecureRandom()));

        assertThat(ownerOf(backups)).isEqualTo(SERVER);
        assertThat(ownerOf(backups.resolve("prod"))).isEqualTo(SERVER);
        assertThat(ownerOf(directory)).isEqualTo(ROOT);
    }

    @Test
    void anOwnerThatRootMayNotSet_isARefusalWithAWayOut() {
        StoreException refused = FileFailure.ofOwner(
                root().resolve(".tmp/1"), new FileSystemException(".tmp/1", null, "Operation not permitted"));

        assertThat(refused).isInstanceOf(AccessRefused.class).hasMessageContainingAll("sudo -u", "no_root_squash");
    }

    @Test
    void put_onADeviceThatIsFull_isStoreFull() {
        assumeTrue(Files.isWritable(Path.of("/dev/full")));
        PendingFile file = new PendingFile(new Root(root()), "x", ObjectName.of("a"));

        // Check the text against the kernel's own message for a full device.
        assertThatThrownBy(() -> Files.write(Path.of("/dev/full"), bytes("x")))
                .isInstanceOfSatisfying(
                        IOException.class,
                        error -> assertThat(FileFailure.of("write", root(), error))
                                .isInstanceOf(StoreFull.class)
                                .hasMessageContaining("HINT"));
        file.discard();
    }

    @Test
    void failures_areToldApartByTheSystemsMessage() {
        assertThat(failure("Disk quota exceeded")).isInstanceOf(StoreFull.class);
        assertThat(failure("Read-only file system")).isInstanceOf(AccessRefused.class);
        assertThat(failure("Stale file handle")).isInstanceOf(StoreUnavailable.class);
        assertThat(failure("Input/output error")).isInstanceOf(StoreUnavailable.class);
        assertThat(failure("Not a directory")).isInstanceOf(DamagedObject.class);
        assertThat(FileFailure.ofFeature("link", root(), said("Operation not permitted")))
                .isInstanceOf(StoreUnsuitable.class);
        assertThat(FileFailure.ofFeature("link", root(), said("Input/output error")))
                .isInstanceOf(StoreUnavailable.class);
    }

    @Test
    void aRootOnASoftNfsMount_isRefusedByInitAndByPut() throws IOException {
        Path table = directory.resolve("mounts");
        Files.writeString(table, "filer:/x " + directory.toRealPath() + " nfs4 rw,soft 0 0\n");
        LocalDirectoryStore soft = new LocalDirectoryStore(root(), files, new SecureRandom(), table, 10);

        fails(StoreUnsuitable.class, LocalDirectoryStore.create(soft, null));
        fails(StoreUnsuitable.class, soft.putIfAbsent(ObjectName.of("a"), ObjectBody.of(bytes("x"))));

        assertThat(names("")).isEmpty();
    }

    @Test
    void get_ofAFileThatBecomesShorter_isAnErrorNotAnEnd() throws IOException {
        put("a", random(200_000));

        StepVerifier.create(store().get(ObjectName.of("a")).doOnNext(ByteBuf::release), 1)
                .expectNextCount(1)
                .then(() -> cut(root().resolve("a")))
                .thenRequest(10)
                .thenConsumeWhile(buffer -> true)
                .expectError(DamagedObject.class)
                .verify(PATIENCE);
    }

    @Test
    void putAndGet_leaveNoDescriptorOpen() throws IOException {
        Path descriptors = Path.of("/proc/self/fd");
        assumeTrue(Files.isDirectory(descriptors));
        put("warm", random(100_000));
        for (int i = 0; i < 20; i++) {
            StepVerifier.create(store().get(ObjectName.of("warm")).doOnNext(ByteBuf::release), 1)
                    .expectNextCount(1)
                    .thenCancel()
                    .verify(PATIENCE);
        }

        for (int step = 0; step < 500 && opened() > 0; step++) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }

        assertThat(opened()).isZero();
    }

    @Test
    void twoStoresOnOneRoot_seeTheSameObjects() {
        ObjectStore other = LocalDirectoryStore.open(root(), files, new SecureRandom());
        put("a/b", bytes("x"));

        assertThat(now(other.putIfAbsent(ObjectName.of("a/b"), ObjectBody.of(bytes("y")))))
                .isEqualTo(PutOutcome.PRESENT);
        assertThat(now(other.putIfAbsent(ObjectName.of("a/c"), ObjectBody.of(bytes("y")))))
                .isEqualTo(PutOutcome.CREATED);
        assertThat(names("a/")).containsExactly("a/b", "a/c");
        now(other.delete(ObjectName.of("a/b")).thenReturn(1));
        fails(ObjectMissing.class, store().get(ObjectName.of("a/b")).then());
    }

    @Test
    void leftovers_ofAKilledWriter_areFoundAndDiscarded_andNoOtherFile() throws IOException {
        put("a/b", bytes("x"));
        Files.write(root().resolve(".tmp/3f00"), new byte[10]);
        Files.createDirectory(root().resolve(".tmp/directory"));

        List<Leftover> found = now(store().leftovers().collectList());

        assertThat(found).extracting(Leftover::description).containsExactly(".tmp/3f00");
        now(store().discard(found.get(0)).thenReturn(1));
        now(store().discard(found.get(0)).thenReturn(1));
        assertThat(now(store().leftovers().collectList())).isEmpty();
        Files.delete(root().resolve(".tmp/directory"));
    }

    @Test
    void discard_ofAnotherFile_isRefused() {
        put("a/b", bytes("x"));

        for (String id : List.of("../a/b", "/etc/passwd", "..", ".", "")) {
            fails(InvalidName.class, store().discard(new Leftover(id, id, Instant.EPOCH)));
        }
        assertThat(names("")).containsExactly("a/b");
    }

    private Path root() {
        return directory.resolve("prod");
    }

    private String mode(String path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(root().resolve(path)));
    }

    /** Counts the open descriptors of this process for files below the root. */
    private long opened() {
        try (Stream<Path> all = Files.list(Path.of("/proc/self/fd"))) {
            return all.filter(descriptor -> {
                        try {
                            return Files.readSymbolicLink(descriptor).startsWith(root());
                        } catch (IOException e) {
                            return false;
                        }
                    })
                    .count();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static List<String> entries(Path path) throws IOException {
        try (Stream<Path> all = Files.list(path)) {
            return all.map(entry -> entry.getFileName().toString()).sorted().toList();
        }
    }

    private static void cut(Path file) {
        try {
            Files.write(file, new byte[70_000]);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static void unavailable(Mono<?> mono) {
        fails(StoreUnavailable.class, mono);
    }

    private static void fails(Class<? extends StoreException> type, Mono<?> mono) {
        StepVerifier.create(mono).expectError(type).verify(PATIENCE);
    }

    private StoreException failure(String reason) {
        return FileFailure.of("write", root(), said(reason));
    }

    private static FileSystemException said(String reason) {
        return new FileSystemException("/x", null, reason);
    }
}
