package io.tidemark.pipeline.search.keys;

import io.tidemark.kmip.message.attribute.Attribute;
import io.tidemark.pipeline.keys.tde.PrincipalKeyUse;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * A principal key as a user names it: by its name, by {@code PROVIDER:NAME}, or by its unique identifier. Names match as they
 * do at the key's provider: key rings ignore upper and lower case, and KMIP servers have only the first 250 bytes of a name.
 *
 * @param uses the uses of this key that were found
 */
public record KeyName(String text, List<PrincipalKeyUse> uses) {
    public KeyName {
        if (text.isEmpty()) {
            throw new IllegalArgumentException("a principal key without a name");
        }
        uses = List.copyOf(uses);
    }

    public KeyName(String text) {
        this(text, List.of());
    }

    /**
     * Returns the same key with its uses in these systems. With them, it is also recognised if another provider of pg_tde leads
     * to the same key server.
     */
    public KeyName lookedForIn(Collection<AuditedSystem> systems) {
        return new KeyName(
                text,
                systems.stream()
                        .flatMap(AuditedSystem::uses)
                        .filter(this::isNameOf)
                        .distinct()
                        .toList());
    }

    /** Whether a key of this name may be meant, where its provider is not known. */
    public boolean mayBe(String name) {
        return Stream.concat(
                        Stream.of(text, text.substring(text.indexOf(':') + 1)),
                        uses.stream().map(PrincipalKeyUse::key))
                .anyMatch(own -> isSame("file", own, name) || isSame("kmip", own, name));
    }

    boolean isOf(PrincipalKeyUse use) {
        return isNameOf(use) || uses.stream().anyMatch(known -> mayBeSame(known, use));
    }

    private boolean isNameOf(PrincipalKeyUse use) {
        return text.equals(use.id())
                || isSame(use.type(), text, use.key())
                || isSame(use.type(), text, use.provider() + ":" + use.key());
    }

    /** Returns true if it is not known whether the two keys are the same, because a destroyed key cannot be brought back. */
    private static boolean mayBeSame(PrincipalKeyUse one, PrincipalKeyUse other) {
        return isSame(one.type(), other.key(), one.key())
                && (one.type().equals(other.type())
                        || one.type().isEmpty()
                        || other.type().isEmpty())
                && (one.check() == null || other.check() == null || one.check().equals(other.check()));
    }

    private static boolean isSame(String type, String said, String name) {
        return switch (type) {
            case "file" -> said.toLowerCase(Locale.ROOT).equals(name.toLowerCase(Locale.ROOT));
            case "kmip" -> said.equals(name) || said.equals(asKmipHasIt(name));
            default -> said.equals(name);
        };
    }

    private static String asKmipHasIt(String name) {
        int key = name.indexOf(':') + 1;
        return name.substring(0, key) + Attribute.pgTdeNameAsRead(name.substring(key));
    }

    @Override
    public String toString() {
        return text;
    }
}
