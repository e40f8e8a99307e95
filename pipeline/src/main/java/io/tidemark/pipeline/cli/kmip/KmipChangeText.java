package io.tidemark.pipeline.cli.kmip;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.pipeline.engine.console.Console;
import io.tidemark.pipeline.engine.console.Console.Weight;
import io.tidemark.pipeline.extras.kmip.KeyLifecycle.Changed;
import io.tidemark.pipeline.keys.kmip.KeyLookup.Entry;
import io.tidemark.pipeline.keys.kmip.KmipService;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Prints what a change will do to a key, and what it has done.
 *
 * @param word the state after the change, for example {@code revoked}
 */
record KmipChangeText(KmipService service, String word, List<String> consequences) {
    KmipChangeText {
        consequences = List.copyOf(consequences);
    }

    void plan(Console console, boolean json, Entry key) {
        if (json) {
            console.out().println(json("planned", key, null));
            return;
        }
        console.out().println("to be " + word + ": " + KmipKeyText.described(key));
        consequences.forEach(line -> console.out().println("  " + line));
    }

    void outcome(Console console, boolean json, Changed changed) {
        Entry after = changed.after();
        if (json) {
            console.out().println(json("done", changed.before(), after));
            return;
        }
        console.report(Weight.GOOD).println(word + ": " + KmipKeyText.described(changed.before()));
        console.report(Weight.GOOD)
                .println(
                        after == null
                                ? "the server does not know it any more"
                                : "its state is " + KmipWords.of(after.state()) + " now");
    }

    private JsonObject json(String outcome, Entry before, @Nullable Entry after) {
        JsonObject json = new JsonObject();
        json.addProperty("provider", service.provider());
        json.addProperty("change", word);
        json.addProperty("outcome", outcome);
        json.add("before", KmipKeyText.json(before));
        json.add("after", KmipKeyText.json(after));
        JsonArray lines = new JsonArray();
        consequences.forEach(lines::add);
        json.add("consequences", lines);
        return json;
    }
}
