package io.tidemark.kmip.message.operation;

import io.tidemark.kmip.UniqueIdentifier;
import io.tidemark.kmip.message.IdentifierField;
import io.tidemark.kmip.message.Operation;
import io.tidemark.kmip.message.ProtocolVersion;
import io.tidemark.kmip.message.RequestPayload;
import io.tidemark.kmip.message.attribute.Attribute;
import io.tidemark.kmip.message.attribute.Attributes;
import io.tidemark.kmip.message.attribute.ObjectType;
import io.tidemark.kmip.ttlv.MalformedMessage;
import io.tidemark.kmip.ttlv.Structure;
import io.tidemark.kmip.ttlv.Tag;
import io.tidemark.kmip.ttlv.TextString;
import io.tidemark.kmip.ttlv.TtlvItem;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Searches objects by their attributes. The order of the results means nothing, objects of other owners are silently missing,
 * and if as many come back as were asked for, there may be more.
 *
 * @param most the highest number of identifiers to return
 * @param offset how many results to skip. Cosmian ignores this
 * @param stored null for objects that are neither archived nor destroyed
 */
public record Locate(
        Attributes criteria, int most, int offset, @Nullable Storage stored)
        implements RequestPayload<List<UniqueIdentifier>> {
    /** Enough to see whether there are no, one or several objects. If so many come back, {@link #further} asks for all. */
    public static final int MOST = 16;

    private static final int SERVERS_MOST = 1000;

    public Locate {
        if (most < 1 || most > SERVERS_MOST || offset < 0) {
            throw new IllegalArgumentException(
                    "1 to " + SERVERS_MOST + " identifiers, not " + most + " from " + offset);
        }
    }

    /** Where the server keeps the object. */
    public enum Storage {
        ONLINE(1),
        ARCHIVED(2),
        DESTROYED(4);

        private final int bits;

        Storage(int bits) {
            this.bits = bits;
        }
    }

    public static Locate of(Attributes criteria) {
        return new Locate(criteria, MOST, 0, null);
    }

    /**
     * Returns the search for the keys that pg_tde stored under a name. It uses only name and type, because pg_tde never
     * activates its keys.
     *
     * @param name as the user typed it
     */
    public static Locate pgTdeKey(String name) {
        return of(Attributes.of(Attribute.objectType(ObjectType.SYMMETRIC_KEY), Attribute.pgTdeName(name)));
    }

    /** Returns whether there may be more objects than these. */
    public boolean isFull(List<UniqueIdentifier> found) {
        return found.size() >= most;
    }

    /** Returns the same search for as many results as a server returns at once. */
    public Locate further() {
        return new Locate(criteria, SERVERS_MOST, offset, stored);
    }

    @Override
    public Operation operation() {
        return Operation.LOCATE;
    }

    @Override
    public ProtocolVersion since() {
        return offset > 0 ? ProtocolVersion.V1_3 : ProtocolVersion.V1_0;
    }

    @Override
    public Structure payload(ProtocolVersion version) {
        return Structure.of(Tag.REQUEST_PAYLOAD)
                .integer(Tag.MAXIMUM_ITEMS, most)
                .addOptional(offset == 0 ? null : new TtlvItem.IntegerItem(Tag.OFFSET_ITEMS, offset))
                .addOptional(stored == null ? null : new TtlvItem.IntegerItem(Tag.STORAGE_STATUS_MASK, stored.bits))
                .addAll(criteria.criteria(version))
                .build();
    }

    @Override
    public List<UniqueIdentifier> read(Structure payload, ProtocolVersion version) {
        Set<UniqueIdentifier> found = new LinkedHashSet<>();
        for (TextString item : payload.all(Tag.UNIQUE_IDENTIFIER, TextString.class)) {
            found.add(IdentifierField.read(item));
            if (found.size() > most) {
                throw MalformedMessage.of("more than the %d identifiers that were asked for", most);
            }
        }
        if (found.isEmpty() && payload.integerOr(Tag.LOCATED_ITEMS, 0) > offset) {
            throw new MalformedMessage("the answer says that objects were found, and names none");
        }
        return List.copyOf(found);
    }
}
