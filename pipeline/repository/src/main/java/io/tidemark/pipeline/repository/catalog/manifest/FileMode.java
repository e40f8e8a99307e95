package io.tidemark.pipeline.repository.catalog.manifest;

import java.nio.file.attribute.PosixFilePermission;
import java.util.EnumSet;
import java.util.Set;

/** The twelve permission bits of a file, written as four octal digits, such as {@code 0600}. */
public record FileMode(int bits) {
    private static final int DIGITS = 4;

    // In the order of the bits, from the lowest.
    private static final PosixFilePermission[] PERMISSIONS = {
        PosixFilePermission.OTHERS_EXECUTE,
        PosixFilePermission.OTHERS_WRITE,
        PosixFilePermission.OTHERS_READ,
        PosixFilePermission.GROUP_EXECUTE,
        PosixFilePermission.GROUP_WRITE,
        PosixFilePermission.GROUP_READ,
        PosixFilePermission.OWNER_EXECUTE,
        PosixFilePermission.OWNER_WRITE,
        PosixFilePermission.OWNER_READ
    };

    public FileMode {
        if (bits < 0 || bits > 07777) {
            throw new IllegalArgumentException("not a file mode: " + bits);
        }
    }

    /** Parses four octal digits. */
    public static FileMode parse(String text) {
        boolean isOctal = text.length() == DIGITS;
        for (int i = 0; i < text.length(); i++) {
            isOctal &= text.charAt(i) >= '0' && text.charAt(i) <= '7';
        }
        if (!isOctal) {
            throw new IllegalArgumentException("not a file mode: '" + text + "', expected a mode such as 0600");
        }
        return new FileMode(Integer.parseInt(text, 8));
    }

    /** Returns the lower nine bits. A restore never sets the set-user-ID, set-group-ID and sticky bits. */
    public Set<PosixFilePermission> permissions() {
        Set<PosixFilePermission> permissions = EnumSet.noneOf(PosixFilePermission.class);
        for (int i = 0; i < PERMISSIONS.length; i++) {
            if ((bits & 1 << i) != 0) {
                permissions.add(PERMISSIONS[i]);
            }
        }
        return permissions;
    }

    @Override
    public String toString() {
        // The bit in front keeps the leading zeros.
        return Integer.toOctalString(010000 | bits).substring(1);
    }
}
