package io.tidemark.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.UUID;

/** A disk with ext4 whose power can fail: it then loses all writes that were not synced. Only root can make one. */
public final class FailingDisk {
    private static final long BYTES = 2L << 30;
    /** EXT4_IOC_SHUTDOWN with EXT4_GOING_FLAGS_NOLOGFLUSH: the file system stops at once, and writes neither data nor its journal. */
    private static final String SHUT_DOWN =
            "import fcntl, os, struct, sys; fcntl.ioctl(os.open(sys.argv[1], os.O_RDONLY), 0x8004587D, struct.pack('I', 2))";

    private final Path point;
    private final Path image;

    /** Mounts a new disk on an empty directory. Skips the test if that is not allowed. The caller unmounts it. */
    public FailingDisk(Path point) throws IOException {
        this(point, UUID.randomUUID());
    }

    /** @param hashSeed decides in which order a directory lists its entries */
    public FailingDisk(Path point, UUID hashSeed) throws IOException {
        this.point = point;
        this.image = point.resolveSibling(point.getFileName() + ".ext4");
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength(BYTES);
        }
        assumeTrue(
                Mounts.succeeds(
                                "mkfs.ext4",
                                "-q",
                                "-E",
                                "lazy_itable_init,lazy_journal_init,hash_seed=" + hashSeed,
                                image.toString())
                        && mount(),
                "needs: mkfs.ext4, and the right to mount an image");
    }

    /** The journal is written only when a program asks for it. */
    private boolean mount() throws IOException {
        return Mounts.succeeds("mount", "-o", "loop,commit=3600,noinit_itable", image.toString(), point.toString());
    }

    public Path directory() {
        return point;
    }

    public void sync() throws IOException {
        assertThat(Mounts.succeeds("sync", "--file-system", point.toString())).isTrue();
    }

    /** From now on nothing reaches the disk. */
    public void powerOff() throws IOException {
        assertThat(Mounts.succeeds("/usr/bin/python3", "-c", SHUT_DOWN, point.toString()))
                .isTrue();
    }

    /** Mounts what had reached the disk. The image is copied, because the kernel would use the dead file system again while anybody holds it. */
    public void powerOn() throws IOException {
        Path copy = image.resolveSibling(image.getFileName() + ".new");
        assertThat(Mounts.succeeds("cp", "--sparse=always", image.toString(), copy.toString())
                        && Mounts.succeeds("umount", "--lazy", point.toString()))
                .isTrue();
        Files.move(copy, image, StandardCopyOption.REPLACE_EXISTING);
        assertThat(mount()).as("the disk is mounted again").isTrue();
    }
}
