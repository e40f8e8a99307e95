package io.tidemark.kmip.message.attribute;

import io.tidemark.kmip.message.ProtocolVersion;
import io.tidemark.kmip.ttlv.MalformedMessage;
import io.tidemark.kmip.ttlv.Structure;
import io.tidemark.kmip.ttlv.Tag;
import io.tidemark.kmip.ttlv.TtlvItem;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** Several attributes in their order: those of an object, or those in a request. */
public record Attributes(List<Attribute> list) {
    public static final Attributes NONE = new Attributes(List.of());

    public Attributes {
        list = List.copyOf(list);
    }

    public static Attributes of(Attribute... attributes) {
        return new Attributes(List.of(attributes));
    }

    public Attributes with(Attribute attribute) {
        List<Attribute> longer = new ArrayList<>(list);
        longer.add(attribute);
        return new Attributes(longer);
    }

    /**
     * Reads all attributes of a payload or a key value, in both forms, because Cosmian also sends the form of 2.x to clients of
     * 1.x. The values are copied.
     */
    public static Attributes read(Structure parent) {
        List<Attribute> read = new ArrayList<>();
        for (Structure attribute : parent.all(Tag.ATTRIBUTE, Structure.class)) {
            read.add(Attribute.read(attribute));
        }
        Structure tagged = parent.item(Tag.ATTRIBUTES, Structure.class);
        if (tagged != null) {
            tagged.children().forEach(item -> read.add(Attribute.read(item)));
        }
        return new Attributes(read);
    }

    /** Returns the attributes as Create and Register send them. */
    public Structure template(ProtocolVersion version) {
        return under(version.hasTaggedAttributes() ? Tag.ATTRIBUTES : Tag.TEMPLATE_ATTRIBUTE, version);
    }

    /**
     * Returns the attributes as Locate sends them. Since 2.0 they are in one structure, which Cosmian wants even if it is
     * empty.
     */
    public List<TtlvItem> criteria(ProtocolVersion version) {
        return version.hasTaggedAttributes() ? List.of(under(Tag.ATTRIBUTES, version)) : items(version);
    }

    private Structure under(Tag tag, ProtocolVersion version) {
        return Structure.of(tag).addAll(items(version)).build();
    }

    private List<TtlvItem> items(ProtocolVersion version) {
        return list.stream().map(attribute -> attribute.item(version)).toList();
    }

    /** Returns the only attribute with this tag; null if there is none. */
    private <T extends TtlvItem> @Nullable T single(Tag tag, Class<T> kind) {
        T found = null;
        for (Attribute attribute : list) {
            if (attribute.value().tag().equals(tag)) {
                if (found != null) {
                    throw MalformedMessage.of("there is more than one attribute %s", tag.words());
                }
                if (!kind.isInstance(attribute.value())) {
                    throw MalformedMessage.of(
                            "the attribute %s is of type %s",
                            tag.words(), attribute.value().type());
                }
                found = kind.cast(attribute.value());
            }
        }
        return found;
    }

    private OptionalInt enumeration(Tag tag) {
        TtlvItem.Enumeration found = single(tag, TtlvItem.Enumeration.class);
        return found == null ? OptionalInt.empty() : OptionalInt.of(found.value());
    }

    private OptionalInt integer(Tag tag) {
        TtlvItem.IntegerItem found = single(tag, TtlvItem.IntegerItem.class);
        return found == null ? OptionalInt.empty() : OptionalInt.of(found.value());
    }

    /** Returns the type; empty if there is none, or if the specification does not have it. */
    public Optional<ObjectType> objectType() {
        return optional(enumeration(Tag.OBJECT_TYPE)).flatMap(ObjectType::of);
    }

    /** Returns the state; empty if there is none, or if the specification does not have it. */
    public Optional<State> state() {
        return optional(enumeration(Tag.STATE)).flatMap(State::of);
    }

    private static Optional<Integer> optional(OptionalInt value) {
        return value.isPresent() ? Optional.of(value.getAsInt()) : Optional.empty();
    }

    public Optional<CryptographicAlgorithm> algorithm() {
        return optional(enumeration(Tag.CRYPTOGRAPHIC_ALGORITHM)).map(CryptographicAlgorithm::new);
    }

    /** Returns the length of the key in bits. */
    public OptionalInt lengthBits() {
        return integer(Tag.CRYPTOGRAPHIC_LENGTH);
    }

    public Optional<UsageMask> usage() {
        return optional(integer(Tag.CRYPTOGRAPHIC_USAGE_MASK)).map(UsageMask::new);
    }

    /** Returns all names, with U+FFFD for bytes that are not valid UTF-8. */
    public List<String> names() {
        List<String> names = new ArrayList<>();
        for (Attribute attribute : list) {
            if (attribute.value().tag().equals(Tag.NAME) && attribute.value() instanceof Structure name) {
                names.add(name.text(Tag.NAME_VALUE));
            }
        }
        return names;
    }

    /** Shows only the names, because a value could be secret. */
    @Override
    public String toString() {
        return "Attributes" + list.stream().map(Attribute::name).toList();
    }
}
