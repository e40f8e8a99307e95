package io.tidemark.pipeline.repository.stage.tar;

import java.io.ByteArrayOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;

/** Makes archives with headers that commons-compress writes, not Tidemark. */
public final class ForeignTar {
    private ForeignTar() {}

    /** Returns the header of a file, or of a directory if the name ends with a slash. */
    public static byte[] header(String name, long size) {
        TarArchiveEntry entry = new TarArchiveEntry(name);
        entry.setSize(size);
        entry.setMode(name.endsWith("/") ? 0040700 : 0100600);
        entry.setModTime(1_795_744_790_000L);
        byte[] header = new byte[512];
        entry.writeEntryHeader(header);
        return header;
    }

    /** Returns the members, followed by the end of the archive. */
    public static byte[] ended(ByteArrayOutputStream members) {
        members.writeBytes(new byte[1024]);
        return members.toByteArray();
    }
}
