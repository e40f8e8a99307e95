package io.tidemark.pipeline.repository.filling;

import io.tidemark.pipeline.base.file.WholeFile;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.zip.CRC32C;

/**
 * The files {@code list} and {@code map} of a filling: which files were restored without their pages, and which of these pages are still missing.
 * The restore makes both. After that only {@code tidemark-fs} writes the map, and only it checks the checksums. The methods block.
 *
 * @param files ordered by their paths. Messages name a file by its place in this list
 */
public record PageMap(int pageBytes, List<Deferred> files) {
    static final String LIST = "list";
    static final String MAP = "map";

    private static final String HEADER = "tidemark-filling 1";
    private static final int BLOCK_BYTES = 512;
    private static final int BLOCK_HEADER_BYTES = 12;
    private static final int PAGES_IN_BLOCK = (BLOCK_BYTES - BLOCK_HEADER_BYTES) * Byte.SIZE;

    /** @param path below {@code base}, such as {@code 5/16384.1} */
    public record Deferred(String path, int pages) {
        public FilePath inCluster() {
            return FillingDirectory.BASE.child(FilePath.of(path));
        }

        private int blocks() {
            return (pages + PAGES_IN_BLOCK - 1) / PAGES_IN_BLOCK;
        }
    }

    public PageMap {
        files = files.stream().sorted(Comparator.comparing(Deferred::path)).toList();
    }

    public long bytes() {
        return files.stream().mapToLong(Deferred::pages).sum() * pageBytes;
    }

    /** Writes both files durably, with all pages missing. */
    void create(Path directory, String id) throws IOException {
        StringBuilder text = new StringBuilder(HEADER + " " + id + " " + pageBytes + " " + files.size() + "\n");
        files.forEach(file ->
                text.append(file.pages()).append(' ').append(file.path()).append('\n'));
        byte[] list = text.toString().getBytes(StandardCharsets.US_ASCII);
        FillingDirectory.write(directory.resolve(LIST), out -> out.write(list));
        int checksumOfList = checksum(list, 0);
        int blocks = 1 + files.stream().mapToInt(Deferred::blocks).sum();
        FillingDirectory.write(directory.resolve(MAP), out -> {
            ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES).order(ByteOrder.nativeOrder());
            for (int number = 0; number < blocks; number++) {
                block.putInt(4, number).putInt(8, checksumOfList).putInt(0, checksum(block.array(), 4));
                out.write(block.array());
            }
        });
    }

    private static int checksum(byte[] bytes, int from) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes, from, bytes.length - from);
        return (int) checksum.getValue();
    }

    static PageMap read(Path directory) throws IOException {
        List<String> lines =
                WholeFile.LIST.text(directory.resolve(LIST)).lines().toList();
        if (lines.isEmpty() || !lines.get(0).matches(HEADER + " [0-9a-f]+ [0-9]{1,5} " + (lines.size() - 1))) {
            throw new IOException("'" + directory.resolve(LIST) + "' is damaged, or of another version");
        }
        List<Deferred> files = new ArrayList<>();
        for (String line : lines.subList(1, lines.size())) {
            if (!line.matches("[0-9]{1,9} [0-9]+/[0-9a-z_.]+")) {
                throw new IOException("'" + directory.resolve(LIST) + "' is damaged");
            }
            int blank = line.indexOf(' ');
            files.add(new Deferred(line.substring(blank + 1), Integer.parseInt(line.substring(0, blank))));
        }
        return new PageMap(Integer.parseInt(lines.get(0).split(" ", -1)[3]), files);
    }

    boolean isComplete(Path directory) throws IOException {
        AtomicLong missing = new AtomicLong();
        forEach(directory, (file, here) -> missing.addAndGet(file.pages() - here.cardinality()));
        return missing.get() == 0;
    }

    /** Passes each file to the reader, with the pages that are here. The saved map lags up to a second behind. */
    void forEach(Path directory, BiConsumer<Deferred, BitSet> reader) throws IOException {
        try (InputStream map = new BufferedInputStream(Files.newInputStream(directory.resolve(MAP)), 1 << 16)) {
            map.skipNBytes(BLOCK_BYTES);
            for (Deferred file : files) {
                ByteBuffer bits = ByteBuffer.allocate(file.blocks() * (BLOCK_BYTES - BLOCK_HEADER_BYTES));
                for (int block = 0; block < file.blocks(); block++) {
                    map.skipNBytes(BLOCK_HEADER_BYTES);
                    bits.put(map.readNBytes(BLOCK_BYTES - BLOCK_HEADER_BYTES));
                }
                reader.accept(file, BitSet.valueOf(bits.flip()));
            }
        }
    }
}
