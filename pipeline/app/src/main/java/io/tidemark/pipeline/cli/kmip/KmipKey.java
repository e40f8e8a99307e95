package io.tidemark.pipeline.cli.kmip;

import io.tidemark.kmip.message.attribute.ObjectType;
import io.tidemark.kmip.message.attribute.State;
import io.tidemark.pipeline.cli.console.Output;
import io.tidemark.pipeline.keys.kmip.KeyLookup.Entry;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.runtime.report.Printable;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What a key is, but never its bytes. */
record KmipKey(
        String id,
        List<String> names,
        @Nullable ObjectType type,
        @Nullable State state,
        @Nullable String algorithm,
        @Nullable Integer bits,
        @Nullable String usage,
        @Json.Hidden String shownId) {
    static KmipKey of(Entry key) {
        return new KmipKey(
                key.id().value(),
                key.names(),
                key.type(),
                key.state(),
                Objects.toString(key.algorithm(), null),
                key.bits(),
                Objects.toString(key.usage(), null),
                key.id().toString());
    }

    void print(Output out) {
        line(out, "identifier", shownId);
        line(out, "name", allNames());
        line(out, "type", KmipWords.of(type));
        line(out, "state", KmipWords.of(state));
        line(out, "algorithm", cipher());
        if (usage != null) {
            line(out, "usage", usage);
        }
    }

    static void line(Output out, String what, String value) {
        out.println(what + " ".repeat(Math.max(1, 13 - what.length())) + Printable.of(value));
    }

    /** Returns for example {@code key 1 "tidemark-prod" (AES 256, Pre-Active)}. */
    String described() {
        return Printable.of(
                "key " + shownId + " \"" + allNames() + "\" (" + cipher() + ", " + KmipWords.of(state) + ")");
    }

    String allNames() {
        return String.join(", ", names);
    }

    /** Returns for example {@code AES 256}. */
    String cipher() {
        return (algorithm == null ? "?" : algorithm) + (bits == null ? "" : " " + bits);
    }
}
