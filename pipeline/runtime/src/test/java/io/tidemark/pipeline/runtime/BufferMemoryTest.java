package io.tidemark.pipeline.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class BufferMemoryTest {
    private static final long MIB = 1 << 20;

    @Test
    void machineWithRoom_givesBuffersMostOfWhatJavaAllows() {
        assertThat(BufferMemory.of(128 * MIB, 4096 * MIB)).isEqualTo(96 * MIB);
    }

    @Test
    void machineWithALimit_givesBuffersWhatJavaLeaves() {
        assertThat(BufferMemory.of(128 * MIB, 256 * MIB)).isEqualTo(28 * MIB);
    }

    @Test
    void machineWithoutRoom_givesEnoughForOneFile() {
        assertThat(BufferMemory.of(128 * MIB, 200 * MIB)).isEqualTo(16 * MIB);
    }

    @Test
    void thisMachine_hasMemoryForBuffers() {
        assertThat(BufferMemory.here()).isBetween(16 * MIB, Runtime.getRuntime().maxMemory());
    }
}
