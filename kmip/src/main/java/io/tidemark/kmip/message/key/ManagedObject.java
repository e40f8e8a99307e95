package io.tidemark.kmip.message.key;

import io.tidemark.kmip.message.attribute.ObjectType;
import io.tidemark.kmip.ttlv.MalformedMessage;
import io.tidemark.kmip.ttlv.Structure;
import io.tidemark.kmip.ttlv.Tag;
import io.tidemark.kmip.ttlv.TtlvItem;
import org.jspecify.annotations.Nullable;

/**
 * A symmetric key or secret data of a server. Other types of objects are refused with a message that names the type. The
 * receiver closes the object.
 */
public record ManagedObject(ObjectType type, KeyBlock key) implements AutoCloseable {
    private static final int PASSWORD = 1;

    public ManagedObject {
        tag(type);
    }

    public static ManagedObject symmetricKey(KeyBlock key) {
        return new ManagedObject(ObjectType.SYMMETRIC_KEY, key);
    }

    private static Tag tag(ObjectType type) {
        return switch (type) {
            case SYMMETRIC_KEY -> Tag.SYMMETRIC_KEY;
            case SECRET_DATA -> Tag.SECRET_DATA;
            default -> throw MalformedMessage.of("an object of type %s, and only keys and secrets are supported", type);
        };
    }

    /** Returns the object as Register sends it. */
    public Structure item() {
        return Structure.of(tag(type))
                .addOptional(
                        type == ObjectType.SECRET_DATA
                                ? new TtlvItem.Enumeration(Tag.SECRET_DATA_TYPE, PASSWORD)
                                : null)
                .add(key.item())
                .build();
    }

    /**
     * Reads the object from the answer to Get or Export.
     *
     * @param asked how the key should be wrapped; null if it was wanted in clear
     */
    public static ManagedObject read(Structure payload, @Nullable KeyWrapping asked) {
        int code = payload.enumeration(Tag.OBJECT_TYPE);
        ObjectType type =
                ObjectType.of(code).orElseThrow(() -> MalformedMessage.of("an object of the unknown type %d", code));
        return new ManagedObject(
                type, KeyBlock.read(payload.structure(tag(type)).structure(Tag.KEY_BLOCK), asked));
    }

    @Override
    public void close() {
        key.close();
    }
}
