package io.tidemark.pipeline.postgres.wal.heap;

import io.tidemark.pipeline.postgres.wal.BlockImage;
import io.tidemark.pipeline.postgres.wal.BlockReference;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The bytes that a record has for one block, lent as long as the record is.
 *
 * @param image as it is stored; empty if the record has none
 */
record BlockBytes(BlockReference block, ByteBuffer image, ByteBuffer data) {

    /** Returns empty if the reader has not kept the record's block bytes. */
    static List<BlockBytes> of(WalRecord record) {
        ByteBuffer bytes = record.blockBytes();
        List<BlockBytes> parts = new ArrayList<>(record.blocks().size());
        int at = bytes.position();
        for (BlockReference block : record.blocks()) {
            BlockImage image = block.image();
            int imageBytes = image == null ? 0 : image.length();
            if (at + imageBytes + block.dataLength() > bytes.limit()) {
                return List.of();
            }
            parts.add(new BlockBytes(
                    block,
                    bytes.slice(at, imageBytes),
                    bytes.slice(at + imageBytes, block.dataLength()).order(ByteOrder.LITTLE_ENDIAN)));
            at += imageBytes + block.dataLength();
        }
        return parts;
    }

    /** Returns the page as it is after the record; null without an image, or if that is damaged. */
    @Nullable
    ByteBuffer page() {
        BlockImage stored = block.image();
        return stored == null ? null : PageImage.page(stored, image).orElse(null);
    }
}
