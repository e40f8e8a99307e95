package io.tidemark.pipeline.rescue.undo;

import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import io.tidemark.pipeline.repository.stage.Spill;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.function.BiConsumer;

/** Keeps texts with values of rows in an encrypted file, each with a few numbers. It is written first, and then read once. Blocks. */
final class TextSpill implements AutoCloseable {
    private final Spill spill;
    private final Spill.Writer writer;
    private final DataOutputStream out;
    private final ServerEncoding encoding;
    private long size;

    TextSpill(Path directory, SecureRandom random, ServerEncoding encoding) {
        this.spill = new Spill(directory, random);
        this.encoding = encoding;
        try {
            this.writer = spill.newRun();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        this.out = new DataOutputStream(new BufferedOutputStream(writer));
    }

    void add(String text, long... numbers) {
        try {
            out.writeByte(numbers.length);
            for (long number : numbers) {
                out.writeLong(number);
            }
            byte[] bytes = encoding.encode(text);
            out.writeInt(bytes.length);
            out.write(bytes);
            size++;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void each(BiConsumer<String, long[]> action) {
        try {
            out.flush();
            try (DataInputStream in = new DataInputStream(new BufferedInputStream(spill.read(writer.end())))) {
                for (long i = 0; i < size; i++) {
                    long[] numbers = new long[in.readByte()];
                    for (int n = 0; n < numbers.length; n++) {
                        numbers[n] = in.readLong();
                    }
                    byte[] bytes = new byte[in.readInt()];
                    in.readFully(bytes);
                    action.accept(encoding.decode(bytes), numbers);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        try (spill) {
            writer.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
