package io.tidemark.pipeline.repository.stage;

import io.netty.buffer.ByteBuf;
import io.tidemark.sinks.local.FileOwner;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/**
 * Writes a file that is there whole and durable, or not at all: under a temporary name in the same directory, then fsync,
 * rename, and fsync of the directory. A file that had the name is replaced in one step. All work runs on the scheduler for
 * files.
 */
public final class DurableFile {
    /** Who makes the file durable. */
    public enum Synchronising {
        /** This class: the file and its directory are durable before {@link #write} completes. */
        HERE,
        /** This class for the content, and the program that the file is for, which gives it another name, for that name. */
        CONTENT_HERE,
        /** The program that the file is for. Until then, a crash of the machine may leave the file with holes. */
        BY_ITS_READER
    }

    /** Whether long runs of zeros are written to the disk. */
    public enum Zeros {
        WRITTEN,
        /** The file is sparse: its zeros take no disk space, so a later write into it can fail on a full disk. */
        LEFT_AS_HOLES
    }

    /** Decides whether a file that has been written may still appear under its name. */
    public interface Admission {
        /** Runs the rename, or throws. Nothing may happen between the decision and the rename. */
        void admit(Rename rename) throws IOException;

        /** For a destination that only one writer uses. */
        static Admission always() {
            return Rename::run;
        }
    }

    /** Puts the file under its name. */
    public interface Rename {
        void run() throws IOException;
    }

    private static final ByteBuffer ZEROS = ByteBuffer.allocate(1 << 16);
    private static final FileAttribute<Set<PosixFilePermission>> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

    private final Path destination;
    private final Path temporary;
    private final Scheduler files;
    private final Synchronising synchronising;
    private final Admission admission;

    /**
     * @param temporaryName of a file in the destination's directory that does not exist yet. It is removed if the write fails
     *     or is cancelled; only a crash leaves it behind
     */
    public DurableFile(Path destination, String temporaryName, Scheduler files) {
        this(destination, temporaryName, files, Synchronising.HERE, Admission.always());
    }

    /** @param admission asked on the scheduler for files, when everything has been written */
    public DurableFile(
            Path destination, String temporaryName, Scheduler files, Synchronising synchronising, Admission admission) {
        this.destination = destination;
        this.temporary = destination.resolveSibling(temporaryName);
        this.files = files;
        this.synchronising = synchronising;
        this.admission = admission;
    }

    /**
     * Writes the content, given. Completes when the file is durable under its name, with mode 0600. If the user is root, the
     * file gets the owner of the directory.
     *
     * <p>Ends with the error of the content, or with {@link UncheckedIOException} if a step fails. The destination is then as
     * it was, unless only the fsync of the directory has failed. A cancelled write leaves the destination as it was, and no
     * temporary file.
     */
    public Mono<Void> write(Flux<ByteBuf> content) {
        return write(content, Zeros.WRITTEN);
    }

    /** Writes the content as {@link #write(Flux)} does, into a sparse file if asked. Readers get the same bytes. */
    public Mono<Void> write(Flux<ByteBuf> content, Zeros zeros) {
        return Mono.usingWhen(
                        Mono.fromCallable(this::create),
                        file -> Buffers.each(Buffers.on(files, content), buffer -> append(file, buffer, zeros))
                                .then(Mono.fromRunnable(() -> publish(file))),
                        file -> Mono.empty(),
                        (file, error) -> abandon(file),
                        this::abandon)
                .subscribeOn(files)
                .then();
    }

    // Not a FileChannel: a cancellation interrupts the writing thread, and an interrupt closes a channel.
    private RandomAccessFile create() throws IOException {
        Files.createFile(temporary, OWNER_ONLY);
        Path directory = temporary.toAbsolutePath().getParent();
        FileOwner owner = directory == null ? null : FileOwner.ofNewFilesIn(directory);
        if (owner != null) {
            // An administrator fetches the segment as root, and the server has to read it.
            owner.take(temporary);
        }
        return new RandomAccessFile(temporary.toFile(), "rw");
    }

    private static void append(RandomAccessFile file, ByteBuf buffer, Zeros zeros) {
        int length = buffer.readableBytes();
        try {
            if (zeros == Zeros.LEFT_AS_HOLES
                    && length <= ZEROS.capacity()
                    && buffer.nioBuffer().equals(ZEROS.slice(0, length))) {
                long end = file.getFilePointer() + length;
                file.setLength(end);
                file.seek(end);
            } else {
                buffer.readBytes(new Appending(file), length);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void publish(RandomAccessFile file) {
        try {
            if (synchronising != Synchronising.BY_ITS_READER) {
                file.getFD().sync();
            }
            file.close();
            admission.admit(() -> Files.move(
                    temporary, destination, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING));
            if (synchronising == Synchronising.HERE) {
                syncDirectoryOf(destination);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Makes the name of a file durable. */
    public static void syncDirectoryOf(Path file) throws IOException {
        Path parent = file.toAbsolutePath().getParent();
        try (FileChannel directory = FileChannel.open(parent == null ? file : parent, StandardOpenOption.READ)) {
            directory.force(true);
        }
    }

    private Mono<Void> abandon(RandomAccessFile file) {
        return Mono.<Void>fromCallable(() -> {
                    file.close();
                    Files.deleteIfExists(temporary);
                    return null;
                })
                .subscribeOn(files);
    }

    /** Lets Netty write a buffer straight from the memory that it lies in. */
    private static final class Appending extends OutputStream {
        private final RandomAccessFile file;

        Appending(RandomAccessFile file) {
            this.file = file;
        }

        @Override
        public void write(int b) throws IOException {
            file.write(b);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            file.write(bytes, offset, length);
        }
    }
}
