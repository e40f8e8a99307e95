package io.tidemark.pipeline.repository.json;

import com.google.gson.ExclusionStrategy;
import com.google.gson.FieldAttributes;
import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.gson.TypeAdapter;
import com.google.gson.TypeAdapterFactory;
import com.google.gson.annotations.SerializedName;
import com.google.gson.reflect.TypeToken;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonWriter;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.base.hint.ClusterHints;
import io.tidemark.pipeline.base.hint.Message;
import io.tidemark.pipeline.base.host.EnumWord;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.manifest.PageSpan;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import java.lang.annotation.Annotation;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes results as JSON. A record becomes an object with one field for each component, in their order, so <b>the names of its components
 * are a promise to scripts</b>. Gson's {@code @SerializedName} gives a field another name.
 *
 * <p>Null is written as null. Times are written in UTC, a failure as its message, and a span of pages as its first page and their number. The types of {@link #AS_TEXT} are written as their {@code toString()}. So are enums
 * that have their own; for the others, {@code NOT_FOUND} becomes {@code not-found}.
 */
public final class Json {
    private static final List<Class<?>> AS_TEXT = List.of(
            Lsn.class, TimelineId.class, WalSegmentName.class, BackupLabel.class, SystemIdentifier.class, Path.class);

    private static final Gson GSON = writer(ClusterHints.NONE);

    private Json() {}

    private static Gson writer(ClusterHints hints) {
        return new GsonBuilder()
                .serializeNulls()
                .disableHtmlEscaping()
                .setExclusionStrategies(new Hiding())
                .registerTypeAdapterFactory(new Adapters(hints))
                .create();
    }

    /** The field is left out if the component is null. */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.FIELD)
    public @interface IfPresent {}

    /** The fields of this component are written into the object that contains it; none if it is null. */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.FIELD)
    public @interface Inline {}

    /** The component is not written. */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.FIELD)
    public @interface Hidden {}

    /** Returns the value as JSON, on one line. */
    public static String of(Object value) {
        return GSON.toJson(value);
    }

    /** Does the same, and lets the commands in each {@link Message} and in each failure act on one cluster. */
    public static String of(Object value, ClusterHints hints) {
        return (hints.options().isEmpty() ? GSON : writer(hints)).toJson(value);
    }

    /** Returns one object with the fields of all these records, in their order, on one line. */
    public static String joined(List<? extends Record> parts) {
        JsonObject all = new JsonObject();
        parts.forEach(part ->
                all.asMap().putAll(GSON.toJsonTree(part).getAsJsonObject().asMap()));
        return all.toString();
    }

    private record Adapters(ClusterHints hints) implements TypeAdapterFactory {
        @Override
        public <T> @Nullable TypeAdapter<T> create(Gson gson, TypeToken<T> token) {
            Class<?> type = token.getRawType();
            if (type == Instant.class) {
                return new Writing<>(time -> new JsonPrimitive(UtcTime.format((Instant) time)));
            }
            if (type == PageSpan.class) {
                return new Writing<>(
                        span -> gson.toJsonTree(List.of(((PageSpan) span).firstPage(), ((PageSpan) span).count())));
            }
            if (Throwable.class.isAssignableFrom(type)) {
                return new Writing<>(failure -> message(gson.toJsonTree(((Throwable) failure).getMessage())));
            }
            if (Enum.class.isAssignableFrom(type)) {
                return new Writing<>(constant -> new JsonPrimitive(word((Enum<?>) constant)));
            }
            if (AS_TEXT.stream().anyMatch(text -> text.isAssignableFrom(type))) {
                return new Writing<>(value -> new JsonPrimitive(value.toString()));
            }
            if (!type.isRecord()) {
                return null;
            }
            TypeAdapter<T> plain = gson.getDelegateAdapter(this, token);
            Set<String> inline = named(type, Inline.class);
            Set<String> optional = named(type, IfPresent.class);
            Set<String> messages = named(type, Message.class);
            return new Writing<>(value -> {
                JsonObject fields = plain.toJsonTree(value).getAsJsonObject();
                messages.forEach(name -> fields.asMap().computeIfPresent(name, (any, text) -> message(text)));
                return arranged(fields, inline, optional);
            });
        }

        private JsonElement message(JsonElement value) {
            if (value.isJsonArray()) {
                value.getAsJsonArray().asList().replaceAll(this::message);
            }
            return value.isJsonPrimitive() ? new JsonPrimitive(hints.in(value.getAsString())) : value;
        }

        private static String word(Enum<?> constant) {
            String text = constant.toString();
            return text.equals(constant.name()) ? EnumWord.of(constant) : text;
        }

        private static JsonObject arranged(JsonObject fields, Set<String> inline, Set<String> optional) {
            JsonObject result = new JsonObject();
            fields.asMap().forEach((name, value) -> {
                if (value.isJsonNull() && (inline.contains(name) || optional.contains(name))) {
                    return;
                }
                if (inline.contains(name)) {
                    result.asMap().putAll(value.getAsJsonObject().asMap());
                } else {
                    result.add(name, value);
                }
            });
            return result;
        }

        private static Set<String> named(Class<?> type, Class<? extends Annotation> mark) {
            return Stream.of(type.getDeclaredFields())
                    .filter(component -> component.isAnnotationPresent(mark))
                    .map(Adapters::name)
                    .collect(Collectors.toSet());
        }

        private static String name(Field component) {
            SerializedName given = component.getAnnotation(SerializedName.class);
            return given == null ? component.getName() : given.value();
        }
    }

    private static final class Hiding implements ExclusionStrategy {
        @Override
        public boolean shouldSkipField(FieldAttributes field) {
            return field.getAnnotation(Hidden.class) != null;
        }

        @Override
        public boolean shouldSkipClass(Class<?> type) {
            return false;
        }
    }

    private static final class Writing<T> extends TypeAdapter<T> {
        private final Function<T, JsonElement> tree;

        Writing(Function<T, JsonElement> tree) {
            this.tree = tree;
        }

        @Override
        public void write(JsonWriter out, @Nullable T value) {
            GSON.toJson(value == null ? JsonNull.INSTANCE : tree.apply(value), out);
        }

        @Override
        public T read(JsonReader in) {
            throw new UnsupportedOperationException("results are only written");
        }
    }
}
