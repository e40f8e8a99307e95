package io.tidemark.sinks.sftp;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Predicate;

/** One request of SFTP, in the form in which it is sent. A request is sent only once. */
final class Request {

    static final String HARD_LINK = "hardlink@openssh.com";
    static final String FSYNC = "fsync@openssh.com";
    static final String FREE_SPACE = "statvfs@openssh.com";

    /** The length, the type and the number of the request. */
    private static final int HEAD_BYTES = 9;

    private static final int READ = 0x01;
    private static final int WRITE_NEW = 0x02 | 0x08 | 0x20;
    private static final int HAS_PERMISSIONS = 0x04;

    private byte[] bytes = new byte[128];
    private int length = HEAD_BYTES;

    /** What the server sends if the request succeeds. */
    private final Class<? extends Answer> success;

    private Request(int type) {
        this(type, Answer.Status.class);
    }

    private Request(int type, Class<? extends Answer> success) {
        this.success = success;
        bytes[4] = (byte) type;
    }

    /** The first request. It has the version of the protocol in the place of its number. */
    static Request init() {
        return new Request(1, Answer.Version.class);
    }

    static Request open(String path) {
        return new Request(3, Answer.Handle.class).text(path).number(READ).number(0);
    }

    /** Creates a file that does not exist yet, with mode 0600. */
    static Request create(String path) {
        return new Request(3, Answer.Handle.class)
                .text(path)
                .number(WRITE_NEW)
                .number(HAS_PERMISSIONS)
                .number(0600);
    }

    static Request close(Answer.Handle file) {
        return new Request(4).handle(file);
    }

    static Request read(Answer.Handle file, long offset, int count) {
        return new Request(5, Answer.Data.class).handle(file).offset(offset).number(count);
    }

    /** @param source lent; {@code count} of its bytes are read */
    static Request write(Answer.Handle file, long offset, ByteBuf source, int count) {
        Request request = new Request(6).handle(file).offset(offset).number(count);
        source.readBytes(request.room(count));
        return request;
    }

    /** Asks for the attributes of a path, and does not follow a link at its end. */
    static Request lstat(String path) {
        return new Request(7, Answer.Attributes.class).text(path);
    }

    static Request fstat(Answer.Handle file) {
        return new Request(8, Answer.Attributes.class).handle(file);
    }

    static Request openDirectory(String path) {
        return new Request(11, Answer.Handle.class).text(path);
    }

    static Request readDirectory(Answer.Handle directory) {
        return new Request(12, Answer.Names.class).handle(directory);
    }

    static Request remove(String path) {
        return new Request(13).text(path);
    }

    static Request makeDirectory(String path) {
        return new Request(14).text(path).number(HAS_PERMISSIONS).number(0700);
    }

    static Request stat(String path) {
        return new Request(17, Answer.Attributes.class).text(path);
    }

    static Request link(String existing, String link) {
        return new Request(200).text(HARD_LINK).text(existing).text(link);
    }

    static Request fsync(Answer.Handle file) {
        return new Request(200).text(FSYNC).handle(file);
    }

    static Request freeSpace(String path) {
        return new Request(200, Answer.Extended.class).text(FREE_SPACE).text(path);
    }

    /** Returns the test of whether an answer can belong to this request. It does not keep the request's bytes in memory. */
    Predicate<Answer> fitting() {
        Class<? extends Answer> expected = success;
        return answer -> answer instanceof Answer.Status && !answer.is(Answer.Status.OK)
                || expected.isInstance(answer) && answer.isComplete();
    }

    /** Sets the number by which the answer names this request. */
    Request numbered(int id) {
        ByteBuffer.wrap(bytes).putInt(0, length - 4).putInt(5, id);
        return this;
    }

    void writeTo(OutputStream server) throws IOException {
        server.write(bytes, 0, length);
    }

    private Request number(int value) {
        room(4).putInt(value);
        return this;
    }

    private Request offset(long value) {
        room(8).putLong(value);
        return this;
    }

    private Request text(String value) {
        return string(value.getBytes(StandardCharsets.UTF_8));
    }

    private Request handle(Answer.Handle file) {
        return string(file.bytes().getBytes(StandardCharsets.ISO_8859_1));
    }

    private Request string(byte[] value) {
        number(value.length).room(value.length).put(value);
        return this;
    }

    private ByteBuffer room(int count) {
        if (length + count > bytes.length) {
            bytes = Arrays.copyOf(bytes, length + count + 16);
        }
        length += count;
        return ByteBuffer.wrap(bytes, length - count, count);
    }
}
