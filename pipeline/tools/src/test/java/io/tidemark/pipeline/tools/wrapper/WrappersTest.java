package io.tidemark.pipeline.tools.wrapper;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tidemark.crypto.tde.TdeSet;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.failure.DeadlinePassed;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.keys.provider.FileKeyProvider;
import io.tidemark.pipeline.keys.tde.PrincipalKeys;
import io.tidemark.pipeline.postgres.wal.MadeSegment;
import io.tidemark.pipeline.postgres.wal.WalFileName;
import io.tidemark.pipeline.tools.tde.Destination;
import io.tidemark.pipeline.tools.tde.KeyDirectory;
import io.tidemark.pipeline.tools.tde.WalConversion;
import io.tidemark.pipeline.tools.tde.WalConversion.Segment;
import io.tidemark.pipeline.tools.wrapper.RestoreWrapper.Answer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Runs both wrappers with real commands. They must pass on the right content, and believe a command's success only if it has
 * really read or written the whole segment.
 */
@Tag("slow")
final class WrappersTest {
    private static final String SEGMENT = "000000010000000000000009";

    private final List<Path> ofEarlierRuns = leftBehind();

    @TempDir
    Path directory;

    private final Scheduler files = Schedulers.newBoundedElastic(8, 1000, "wrappers");
    private final SecureRandom random = new SecureRandom();
    private final List<Event> events = new CopyOnWriteArrayList<>();
    private final byte[] plain = MadeSegment.of(SEGMENT, 1 << 20, 7, 20261218).full();
    private byte[] encrypted = new byte[0];
    private Path segment;
    private WalConversion conversion;

    @BeforeEach
    void makeASegmentOfAServer() throws IOException {
        TdeSet set = TdeSet.bundled("basic");
        Path ring = directory.resolve("keyring.per");
        Files.write(ring, set.file("keyring.per"));
        Files.setPosixFilePermissions(ring, PosixFilePermissions.fromString("rw-------"));
        conversion = of(set.root().resolve("pg_tde"));
        Path source = directory.resolve("plain");
        Files.write(source, plain);
        segment = directory.resolve(SEGMENT);
        conversion
                .encrypt(
                        new Segment(source, WalFileName.parse(SEGMENT).orElseThrow()),
                        Destination.newFile(segment, random, files))
                .then()
                .block();
        encrypted = Files.readAllBytes(segment);
        Files.createDirectory(directory.resolve("archive"));
    }

    private WalConversion of(Path pgTde) {
        Path ring = directory.resolve("keyring.per");
        PrincipalKeys principals = new PrincipalKeys(provider -> new FileKeyProvider(provider.name(), ring, files));
        return new WalConversion(new KeyDirectory(pgTde, principals, files), files);
    }

    @AfterEach
    void leaveNothingBehind() {
        files.disposeGracefully()
                .timeout(Duration.ofSeconds(10))
                .onErrorComplete()
                .block();
        assertThat(leftBehind()).isSubsetOf(ofEarlierRuns);
    }

    private static List<Path> leftBehind() {
        List<Path> left = new ArrayList<>();
        for (Path place : List.of(Path.of(System.getProperty("java.io.tmpdir")), Path.of("/dev/shm"))) {
            try (Stream<Path> all = Files.isDirectory(place) ? Files.list(place) : Stream.empty()) {
                all.filter(WrappersTest::isOurs).forEach(left::add);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return left;
    }

    /** Other tests may run at the same time, but only this one uses this segment. */
    private static boolean isOurs(Path left) {
        return left.getFileName().toString().startsWith("tidemark-tde-") && Files.exists(left.resolve(SEGMENT));
    }

    private void archive(String command, Plaintext plaintext) {
        new ArchiveWrapper(
                        conversion,
                        new WrappedCommand(command.replace("ARCHIVE", archive())),
                        plaintext,
                        files,
                        events::add)
                .run(new RequestedFile(SEGMENT, segment.toString(), segment))
                .block();
    }

    private Answer restore(String command, Plaintext plaintext) {
        return new RestoreWrapper(
                        conversion,
                        new WrappedCommand(command.replace("ARCHIVE", archive())),
                        plaintext,
                        random,
                        files,
                        events::add)
                .run(new RequestedFile(SEGMENT, restored().toString(), restored()))
                .block();
    }

    private String archive() {
        return directory.resolve("archive").toString();
    }

    private Path restored() {
        return directory.resolve("RECOVERYXLOG");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cp %p ARCHIVE/%f",
                "test ! -f ARCHIVE/%f && cp %p ARCHIVE/%f",
                "cat %p > ARCHIVE/%f",
                "dd if=%p of=ARCHIVE/%f bs=8k 2>/dev/null",
                "gzip < %p | gunzip > ARCHIVE/%f"
            })
    void archiveCommand_getsPlainWalThroughAPipe(String command) throws IOException {
        archive(command, Plaintext.IN_A_PIPE);

        assertThat(Arrays.equals(Files.readAllBytes(directory.resolve("archive").resolve(SEGMENT)), plain))
                .isTrue();
    }

    /** None of these commands has stored the segment, and all except the last one end with 0. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "true",
                "cp -a %p ARCHIVE/%f",
                "head -c 100000 %p > ARCHIVE/%f",
                "test -p %p",
                "head -c 8192 %p > ARCHIVE/head; cat %p > ARCHIVE/%f"
            })
    void archiveCommandThatHasNotReadAll_isNeverBelieved(String command) {
        Throwable thrown = catchThrowable(() -> archive(command, Plaintext.IN_A_PIPE));

        assertThat(thrown).isInstanceOfAny(StoreFailed.class, CommandEnded.class);
    }

    @Test
    void archiveCommandThatNeedsAFile_getsOneWhereThatIsAllowed() throws IOException {
        archive("test -f %p && cp %p ARCHIVE/one && cp %p ARCHIVE/%f", Plaintext.IN_A_FILE);

        assertThat(Arrays.equals(Files.readAllBytes(directory.resolve("archive").resolve(SEGMENT)), plain))
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({"exit 1, 1", "exit 37, 37", "exit 125, 125"})
    void archiveCommandsOwnCode_isPassedOn(String command, int status) {
        for (Plaintext plaintext : Plaintext.values()) {
            assertThatThrownBy(() -> archive(command, plaintext))
                    .isInstanceOf(CommandEnded.class)
                    .extracting(ended -> ((CommandEnded) ended).status())
                    .isEqualTo(status);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"exit 126", "exit 255", "kill -9 $$", "kill -TERM $$", "no-such-program %p 2>/dev/null"})
    void archiveCommandThatWasKilled_isToBeTriedAgain(String command) {
        assertThatThrownBy(() -> archive(command, Plaintext.IN_A_PIPE)).isInstanceOf(DeadlinePassed.class);
    }

    @Test
    void segmentWithADamagedRecord_isArchivedAndRestored_withAnAlarmEach() throws IOException {
        encrypted[700_000] ^= 1;
        Files.write(segment, encrypted);

        archive("cat %p > ARCHIVE/%f", Plaintext.IN_A_PIPE);

        byte[] archived = Files.readAllBytes(directory.resolve("archive").resolve(SEGMENT));
        assertThat(Arrays.mismatch(archived, plain)).isEqualTo(700_000);
        // The records before the damaged one are good, and there is no better copy.
        assertThat(restore("cat ARCHIVE/%f > %p", Plaintext.IN_A_PIPE)).isEqualTo(Answer.RESTORED);
        assertThat(Arrays.equals(Files.readAllBytes(restored()), encrypted)).isTrue();
        assertThat(events).extracting(event -> event.kind().code()).containsExactly("TM-TDE-001", "TM-TDE-002");
    }

    /** The server loads pg_tde, perhaps to encrypt tables, but has never encrypted WAL. */
    @ParameterizedTest
    @ValueSource(strings = {"", "5_keys", "wal_keys"})
    void segmentOfAServerWithoutKeysOfWal_passesAsItIs_ifItIsPlain(String file) throws IOException {
        Path pgTde = Files.createDirectory(directory.resolve("pg_tde"));
        if (!file.isEmpty()) {
            byte[] none = new byte[0];
            Files.write(
                    pgTde.resolve(file),
                    file.equals("5_keys") ? TdeSet.bundled("basic").keyFile(file) : none);
        }
        conversion = of(pgTde);

        assertThatThrownBy(() -> archive("touch ARCHIVE/ran; cat %p > ARCHIVE/%f", Plaintext.IN_A_PIPE))
                .isInstanceOf(IntegrityFailed.class)
                .hasMessageContaining("has no WAL keys");
        assertThat(directory.resolve("archive/ran")).doesNotExist();
        Files.write(segment, plain);
        archive("cat %p > ARCHIVE/%f", Plaintext.IN_A_PIPE);

        assertThat(Arrays.equals(Files.readAllBytes(directory.resolve("archive").resolve(SEGMENT)), plain))
                .isTrue();
    }

    @Test
    void missingKeyDirectory_neverMeansThatWalIsPlain() throws IOException {
        conversion = of(directory.resolve("pg_tde"));
        Files.write(segment, plain);

        assertThatThrownBy(() -> archive("cat %p > ARCHIVE/%f", Plaintext.IN_A_PIPE))
                .isInstanceOf(KeysFailed.class)
                .hasMessageContaining("is not a directory");
    }

    @Test
    void segmentThatDoesNotOpen_neverReachesTheCommand() throws IOException {
        encrypted[80 * 8192] ^= 1;
        Files.write(segment, encrypted);

        assertThatThrownBy(() -> archive("touch ARCHIVE/ran; cat %p > ARCHIVE/%f", Plaintext.IN_A_PIPE))
                .isInstanceOf(IntegrityFailed.class);

        assertThat(directory.resolve("archive/ran")).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cp ARCHIVE/%f %p",
                "cat ARCHIVE/%f > %p",
                "cat < ARCHIVE/%f >\"%p\"",
                "test -f ARCHIVE/%f && dd if=ARCHIVE/%f of=%p bs=8k 2>/dev/null"
            })
    void restoreCommand_writesPlainWal_whichIsStoredEncrypted(String command) throws IOException {
        Files.write(directory.resolve("archive").resolve(SEGMENT), plain);
        Files.writeString(restored(), "of an attempt before");

        assertThat(restore(command, Plaintext.IN_A_PIPE)).isEqualTo(Answer.RESTORED);
        assertThat(Arrays.equals(Files.readAllBytes(restored()), encrypted)).isTrue();
        assertThat(restore("test ! -e %p && " + command, Plaintext.IN_A_FILE)).isEqualTo(Answer.RESTORED);
        assertThat(Arrays.equals(Files.readAllBytes(restored()), encrypted)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"cp ARCHIVE/%f %p 2>/dev/null", "cat ARCHIVE/%f 2>/dev/null > %p", "exit 125 > %p"})
    void absent_isReportedOnlyIfTheCommandFailsByItself(String command) {
        assertThat(restore(command, Plaintext.IN_A_PIPE)).isEqualTo(Answer.ABSENT);
        assertThat(restore(command, Plaintext.IN_A_FILE)).isEqualTo(Answer.ABSENT);
        assertThat(restored()).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "true > %p",
                "exit 126 > %p",
                "kill -9 $$ > %p",
                "cat ARCHIVE/%f > %p; exit 1",
                "cat ARCHIVE/%f > %p; kill -9 $$",
                "head -c 500000 ARCHIVE/%f > %p",
                "(cat ARCHIVE/%f; echo more) > %p",
                "head -c 1048576 /dev/zero > %p",
                "echo > %p"
            })
    void everyOtherFailure_isAnError_andLeavesNoFile(String command) throws IOException {
        Files.write(directory.resolve("archive").resolve(SEGMENT), plain);

        for (Plaintext plaintext : Plaintext.values()) {
            assertThat(catchThrowable(() -> restore(command, plaintext)))
                    .as(plaintext.name())
                    .satisfiesAnyOf(
                            thrown -> assertThat(thrown).isInstanceOf(IntegrityFailed.class),
                            thrown -> assertThat(thrown).isInstanceOf(DeadlinePassed.class),
                            thrown -> assertThat(plaintext).isEqualTo(Plaintext.IN_A_FILE));
            assertThat(restored()).doesNotExist();
        }
    }

    /** If such a command failed with 1 because of the pipe, PostgreSQL would end its recovery. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "pgbackrest archive-get %f %p",
                "cp -n ARCHIVE/%f %p",
                "cp ARCHIVE/%f %p && cp ARCHIVE/%f %p",
                "rsync ARCHIVE/%f %p",
                "cp ARCHIVE/%f elsewhere",
                "mv ARCHIVE/%f %p"
            })
    void restoreCommandThatMayNotWriteIntoAPipe_isNotRun(String command) {
        assertThatThrownBy(() -> restore(command, Plaintext.IN_A_PIPE))
                .isInstanceOf(UsageError.class)
                .hasMessageContaining("pipe");
    }

    @Test
    void segmentThatNoRangeCovers_isRefused_unlessPlaintextIsAllowed() throws IOException {
        String early = "000000010000000000000008";
        byte[] before = MadeSegment.of(early, 1 << 20, 7, 20261218).full();
        Files.write(directory.resolve("archive").resolve(early), before);
        RequestedFile file = new RequestedFile(early, restored().toString(), restored());
        WrappedCommand command = new WrappedCommand("cp " + archive() + "/%f %p");

        assertThatThrownBy(
                        () -> new RestoreWrapper(conversion, command, Plaintext.IN_A_PIPE, random, files, events::add)
                                .run(file)
                                .block())
                .isInstanceOf(KeysFailed.class)
                .hasMessageContaining("it would stay plain");
        assertThat(restored()).doesNotExist();
        new RestoreWrapper(conversion, command, Plaintext.IN_A_FILE, random, files, events::add)
                .run(file)
                .then()
                .block();
        assertThat(Arrays.equals(Files.readAllBytes(restored()), before)).isTrue();
    }

    @Test
    void historyFiles_areLeftToTheCommand() throws IOException {
        Path history = directory.resolve("00000002.history");
        Files.writeString(history, "1\t0/900000\tno recovery target specified\n");
        RequestedFile asked = new RequestedFile("00000002.history", history.toString(), history);
        new ArchiveWrapper(
                        conversion,
                        new WrappedCommand("cp %p " + archive() + "/%f"),
                        Plaintext.IN_A_PIPE,
                        files,
                        events::add)
                .run(asked)
                .block();
        RequestedFile back = new RequestedFile("00000002.history", restored().toString(), restored());

        Answer there = restore(back, "cp " + archive() + "/%f %p");
        assertThat(Files.readString(restored(), UTF_8)).startsWith("1\t0/900000");
        Files.delete(restored());

        assertThat(there).isEqualTo(Answer.RESTORED);
        assertThat(restore(back, "exit 1")).isEqualTo(Answer.ABSENT);
        assertThatThrownBy(() -> restore(back, "true")).isInstanceOf(IntegrityFailed.class);
        assertThatThrownBy(() -> restore(back, "kill -9 $$")).isInstanceOf(DeadlinePassed.class);
    }

    private Answer restore(RequestedFile file, String command) {
        return new RestoreWrapper(
                        conversion, new WrappedCommand(command), Plaintext.IN_A_PIPE, random, files, events::add)
                .run(file)
                .block();
    }

    /**
     * SIGTERM cancels the wrapper. This ends the command, and removes its pipe or file. The command shows by itself when it has
     * started.
     */
    @ParameterizedTest
    @CsvSource({"IN_A_PIPE", "IN_A_FILE"})
    void cancel_endsTheCommandAndRemovesItsPipeOrFile(Plaintext plaintext) throws Exception {
        Path begun = directory.resolve("begun");
        new ProcessBuilder("mkfifo", begun.toString()).start().waitFor();
        String command = "echo $$ %p > " + begun + "; exec sleep 600";
        Disposable running = new ArchiveWrapper(conversion, new WrappedCommand(command), plaintext, files, events::add)
                .run(new RequestedFile(SEGMENT, segment.toString(), segment))
                .subscribe();
        String[] said = Files.readString(begun).strip().split(" ");

        running.dispose();

        ProcessHandle.of(Long.parseLong(said[0]))
                .ifPresent(process -> process.onExit().join());
        // If the wrapper was still starting the command, its own thread removes the directory.
        Path made = Path.of(said[1]).getParent();
        for (int waited = 0; Files.exists(made) && waited < 6_000; waited++) {
            LockSupport.parkNanos(10_000_000);
        }
        assertThat(made).doesNotExist();
    }

    @Test
    void placeholders_areReplacedAsPostgresqlDoes() {
        assertThat(new WrappedCommand("a %f '%p' 100%% %%p").with("F", "P")).isEqualTo("a F 'P' 100% %p");
        for (String wrong : List.of("cp %q", "cp %", "%r")) {
            assertThatThrownBy(() -> new WrappedCommand(wrong)).isInstanceOf(UsageError.class);
        }
    }
}
