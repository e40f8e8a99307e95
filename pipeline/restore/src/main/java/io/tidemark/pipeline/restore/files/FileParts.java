package io.tidemark.pipeline.restore.files;

import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.manifest.Extent;
import io.tidemark.pipeline.repository.catalog.manifest.Layout;
import io.tidemark.pipeline.repository.catalog.manifest.LayoutChunk;
import io.tidemark.pipeline.repository.catalog.manifest.LayoutLine;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.StoredFile;
import io.tidemark.pipeline.repository.catalog.manifest.PageList;
import io.tidemark.pipeline.repository.catalog.manifest.PageSpan;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The chunks that a file consists of, or those that some of its pages need. Pure.
 *
 * @param pages the digests that the chunks' pages must have; empty if they are not compared
 * @param zeros the pages that the file had as plain zeros
 * @param known the digests of all pages if the backup has them, otherwise empty
 */
public record FileParts(List<Part> list, PageList pages, List<PageSpan> zeros, PageList known) {
    static final FileParts NONE = new FileParts(List.of(), PageList.EMPTY, List.of(), PageList.EMPTY);

    /** An extent and its part of a list take about this much memory. */
    private static final int EXTENT_BYTES = 200;

    /** One chunk and all places in the file where its bytes go. */
    public record Part(LayoutChunk chunk, List<Extent> extents) {}

    /** @param line the file's layout */
    static FileParts of(StoredFile file, byte[] line, int blockSize) {
        try {
            Layout layout = LayoutLine.read(line);
            Map<LayoutChunk, List<Extent>> byChunk = new LinkedHashMap<>();
            for (Extent extent : layout.extents(file.size(), blockSize)) {
                byChunk.computeIfAbsent(extent.chunk(), chunk -> new ArrayList<>())
                        .add(extent);
            }
            List<Part> parts = new ArrayList<>(byChunk.size());
            byChunk.forEach((chunk, extents) -> parts.add(new Part(chunk, extents)));
            // Chunks in order are at the right place by their seal. A map, which puts pages of several backups
            // together, could be wrong, so the pages are compared.
            PageList known = layout.pages() == null ? PageList.EMPTY : layout.pages();
            return new FileParts(parts, layout.map().isEmpty() ? PageList.EMPTY : known, layout.zeros(), known);
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new IntegrityFailed("layout of '" + file.path() + "': " + e.getMessage(), e);
        }
    }

    /** Returns the parts that the other pages need. */
    public FileParts without(BitSet present, int blockSize) {
        List<Part> missing = new ArrayList<>();
        for (Part part : list) {
            List<Extent> extents = new ArrayList<>();
            for (Extent extent : part.extents()) {
                extents.addAll(PresentPages.missing(extent, present, blockSize));
            }
            if (!extents.isEmpty()) {
                missing.add(new Part(part.chunk(), extents));
            }
        }
        return new FileParts(missing, pages, zeros, known);
    }

    /** Returns the parts that have bytes from {@code from} to before {@code to}, with only these bytes. */
    public FileParts within(long from, long to) {
        List<Part> inside = new ArrayList<>();
        for (Part part : list) {
            List<Extent> extents = new ArrayList<>(0);
            for (Extent extent : part.extents()) {
                long begin = Math.max(from, extent.offset());
                long end = Math.min(to, extent.offset() + extent.length());
                if (begin < end) {
                    extents.add(new Extent(
                            begin, end - begin, extent.chunk(), extent.offsetInChunk() + begin - extent.offset()));
                }
            }
            if (!extents.isEmpty()) {
                inside.add(new Part(part.chunk(), extents));
            }
        }
        return new FileParts(inside, pages, zeros, known);
    }

    /** Returns each chunk alone, so that a damaged one does not fail the others. */
    public List<FileParts> oneByOne() {
        return list.stream()
                .map(part -> new FileParts(List.of(part), pages, zeros, known))
                .toList();
    }

    /** Returns the same parts without the digests that only a comparison with an existing file needs. */
    public FileParts forNewFile() {
        return new FileParts(list, pages, zeros, pages);
    }

    /** Returns roughly how much memory this object keeps. */
    public long memoryBytes() {
        return (long) known.size() * Long.BYTES
                + list.stream().mapToLong(part -> part.extents().size()).sum() * EXTENT_BYTES;
    }
}
