package io.tidemark.pipeline.plugin.protocol;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** One message of Protocol Buffers. A field that is missing has its default value, and unknown fields are ignored. */
public record Fields(UnknownFieldSet set) {
    public static final Fields NONE = new Fields(UnknownFieldSet.getDefaultInstance());

    private static final MethodDescriptor.Marshaller<Fields> BYTES = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(Fields message) {
            return message.set().toByteString().newInput();
        }

        @Override
        public Fields parse(InputStream bytes) {
            try {
                return new Fields(UnknownFieldSet.parseFrom(bytes));
            } catch (IOException e) {
                throw malformed(e);
            }
        }
    };

    /** @param name such as {@code cnpgi.wal.v1.WAL/Archive} */
    public static MethodDescriptor<Fields, Fields> method(String name) {
        return MethodDescriptor.newBuilder(BYTES, BYTES)
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(name)
                .build();
    }

    public String text(int field) {
        List<ByteString> values = set.getField(field).getLengthDelimitedList();
        return values.isEmpty() ? "" : values.get(values.size() - 1).toStringUtf8();
    }

    /** Returns a field of the type {@code map<string, string>}. */
    public Map<String, String> map(int field) {
        Map<String, String> entries = new TreeMap<>();
        for (ByteString bytes : set.getField(field).getLengthDelimitedList()) {
            Fields entry = BYTES.parse(bytes.newInput());
            entries.put(entry.text(1), entry.text(2));
        }
        return entries;
    }

    /** Each of these methods adds a value to a field. A repeated field keeps the earlier ones. */
    public Fields with(int field, String text) {
        return with(field, UnknownFieldSet.Field.newBuilder().addLengthDelimited(ByteString.copyFromUtf8(text)));
    }

    public Fields with(int field, long number) {
        return with(field, UnknownFieldSet.Field.newBuilder().addVarint(number));
    }

    public Fields withDouble(int field, double number) {
        return with(field, UnknownFieldSet.Field.newBuilder().addFixed64(Double.doubleToLongBits(number)));
    }

    public Fields with(int field, Fields message) {
        return with(
                field,
                UnknownFieldSet.Field.newBuilder()
                        .addLengthDelimited(message.set().toByteString()));
    }

    private Fields with(int field, UnknownFieldSet.Field.Builder value) {
        return new Fields(set.toBuilder().mergeField(field, value.build()).build());
    }

    private static RuntimeException malformed(IOException why) {
        return Status.INVALID_ARGUMENT
                .withDescription("the message is not one of Protocol Buffers")
                .withCause(why)
                .asRuntimeException();
    }
}
