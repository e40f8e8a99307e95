package io.tidemark.kmip.message.operation;

import io.tidemark.kmip.UniqueIdentifier;
import io.tidemark.kmip.message.IdentifierField;
import io.tidemark.kmip.message.Operation;
import io.tidemark.kmip.message.ProtocolVersion;
import io.tidemark.kmip.message.RequestPayload;
import io.tidemark.kmip.message.key.KeyFormat;
import io.tidemark.kmip.message.key.KeyWrapping;
import io.tidemark.kmip.message.key.ManagedObject;
import io.tidemark.kmip.ttlv.Structure;
import io.tidemark.kmip.ttlv.Tag;
import io.tidemark.kmip.ttlv.TtlvItem;
import org.jspecify.annotations.Nullable;

/**
 * Fetches an object with its key. If the server refuses because of the key's state, {@link Export} may still work.
 *
 * @param format null for the format in which the server keeps the key
 * @param wrapping null for the key in clear
 */
public record Get(
        UniqueIdentifier id,
        @Nullable KeyFormat format,
        @Nullable KeyWrapping wrapping) implements RequestPayload<ManagedObject> {
    /** Returns the request for a key in clear, in the server's format. */
    public static Get of(UniqueIdentifier id) {
        return new Get(id, null, null);
    }

    @Override
    public Operation operation() {
        return Operation.GET;
    }

    /** A wrapped key needs 1.1. Before that, the answer cannot say whether the attributes were wrapped too. */
    @Override
    public ProtocolVersion since() {
        return wrapping == null ? ProtocolVersion.V1_0 : ProtocolVersion.V1_1;
    }

    @Override
    public Structure payload(ProtocolVersion version) {
        return Structure.of(Tag.REQUEST_PAYLOAD)
                .add(IdentifierField.of(id))
                .addOptional(format == null ? null : new TtlvItem.Enumeration(Tag.KEY_FORMAT_TYPE, format.code()))
                .addOptional(wrapping == null ? null : wrapping.specification())
                .build();
    }

    @Override
    public ManagedObject read(Structure payload, ProtocolVersion version) {
        IdentifierField.read(payload, id);
        return ManagedObject.read(payload, wrapping);
    }
}
