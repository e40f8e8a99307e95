package io.tidemark.pipeline.cli.kmip;

import io.tidemark.pipeline.cli.console.Console;
import io.tidemark.pipeline.cli.console.Console.Weight;
import io.tidemark.pipeline.keys.kmip.KeyLookup.Entry;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What a change will do to a key, or what it has done.
 *
 * @param change the state after the change, for example {@code revoked}
 * @param after null for a plan, or if the server no longer knows the key
 */
record KmipChange(
        String provider,
        String change,
        Outcome outcome,
        KmipKey before,
        @Nullable KmipKey after,
        List<String> consequences) {
    enum Outcome {
        PLANNED,
        DONE
    }

    KmipChange(String provider, String change, Entry key, List<String> consequences) {
        this(provider, change, Outcome.PLANNED, KmipKey.of(key), null, consequences);
    }

    KmipChange done(Optional<Entry> key) {
        return new KmipChange(
                provider, change, Outcome.DONE, before, key.map(KmipKey::of).orElse(null), consequences);
    }

    void print(Console console, boolean json) {
        if (json) {
            console.out().json(this);
        } else if (outcome == Outcome.PLANNED) {
            console.text().println("to be " + change + ": " + before.described());
            consequences.forEach(line -> console.text().println("  " + line));
        } else {
            console.report(Weight.GOOD).println(change + ": " + before.described());
            console.report(Weight.GOOD)
                    .println(
                            after == null
                                    ? "the server no longer knows it"
                                    : "its state is " + KmipWords.of(after.state()) + " now");
        }
    }
}
