package io.tidemark.pipeline.json;

import com.google.gson.JsonElement;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/** Finds the messages for people in a result. The other fields hold data, such as names that the user has chosen, or the {@code note} of a backup. */
public final class JsonSentences {
    private static final Pattern FIELDS =
            Pattern.compile("(?i).*(hint|error|problem|failure|fault|message|reason|why|notes|remark|warning|doubt)s?"
                    + "|found|consequences|notKnown|notRepaired|notRecorded|notCopied");

    private JsonSentences() {}

    /** Returns the same JSON with a change to each message. Text that is not JSON is returned as it is. */
    public static String changed(String json, UnaryOperator<String> change) {
        try {
            return changed("", JsonParser.parseString(json), change).toString();
        } catch (JsonParseException notJson) {
            return json;
        }
    }

    private static JsonElement changed(String field, JsonElement value, UnaryOperator<String> change) {
        if (value.isJsonObject()) {
            value.getAsJsonObject().asMap().replaceAll((name, member) -> changed(name, member, change));
        } else if (value.isJsonArray()) {
            value.getAsJsonArray().asList().replaceAll(element -> changed(field, element, change));
        } else if (value instanceof JsonPrimitive text
                && text.isString()
                && FIELDS.matcher(field).matches()) {
            return new JsonPrimitive(change.apply(text.getAsString()));
        }
        return value;
    }
}
