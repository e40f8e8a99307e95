package io.tidemark.pipeline.runtime;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/** Finds out how much memory buffers may take, besides the memory that Java itself needs. */
public final class BufferMemory {
    private static final long MIB = 1 << 20;

    /** Memory for code, classes, stacks and the compression library, measured in a daemon under load. */
    private static final long JAVA_ITSELF = 100 * MIB;

    /** With less memory than this nothing could be archived. */
    private static final long LEAST = 16 * MIB;

    private BufferMemory() {}

    /** Returns the limit for this process, on this machine or in this control group. */
    static long here() {
        // By default, Java allows as much memory for buffers as for its heap.
        return of(Runtime.getRuntime().maxMemory(), ofMachine());
    }

    /** Returns the memory of this machine, or of this control group. */
    @SuppressForbidden(
            "com.sun.management is exported to everybody, and java.* does not know the limit of a control group")
    public static long ofMachine() {
        return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
    }

    /**
     * @param heap limit for the heap; buffers have the same limit
     * @param machine memory of the machine or of the control group
     */
    static long of(long heap, long machine) {
        // A buffer takes a little more memory than it was asked for, and some buffers are kept to be used again.
        long allowed = heap / 4 * 3;
        return Math.max(LEAST, Math.min(allowed, machine - heap - JAVA_ITSELF));
    }
}
