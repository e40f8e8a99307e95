package io.tidemark.pipeline.keys.tde.replay;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.postgres.wal.RmgrId;
import io.tidemark.pipeline.postgres.wal.WalRecord;
import io.tidemark.pipeline.postgres.wal.rmgr.MainData;
import io.tidemark.pipeline.postgres.wal.rmgr.TdeData;
import io.tidemark.pipeline.repository.catalog.text.JsonFields;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/**
 * Says what the replay of one WAL record does to pg_tde's principal keys or key providers. Not secret: it never contains the
 * options of providers.
 *
 * @param lsn position of the record
 * @param database OID; {@code 1663} for the default key, {@code 1664} for the server and its global providers
 * @param provider pg_tde's number, which is negative for a global provider; 0 if the record names none
 * @param name of the principal key or the provider; empty if the record names none
 */
public record KeyChange(Lsn lsn, What what, long database, int provider, String name) {
    /** The type of a deleted provider. pg_tde keeps its entry, so that its number is never used again. */
    private static final int DELETED = 0;

    /** The kind of change. {@link #toString} returns the word in facts. */
    public enum What {
        /** A database or the server gets its first principal key. */
        ADD_KEY("add-key"),
        /** A database or the server changes to this principal key. Replay fetches this key and the previous one. */
        ROTATE_KEY("rotate-key"),
        /** The principal key of a database is removed. */
        DELETE_KEY("delete-key"),
        /** A key provider is added or changed. */
        WRITE_PROVIDER("write-provider"),
        DELETE_PROVIDER("delete-provider"),
        /** A database gets the extension pg_tde. Key files that it may still have from before are removed. */
        INSTALL_EXTENSION("install-extension"),
        /** A record in a format that this version does not know. */
        UNKNOWN("unknown");

        private final String word;

        What(String word) {
            this.word = word;
        }

        static Optional<What> of(String word) {
            return Arrays.stream(values())
                    .filter(what -> what.word.equals(word))
                    .findFirst();
        }

        @Override
        public String toString() {
            return word;
        }
    }

    /** Whether replay needs the principal key {@link #name}. */
    public boolean needsKey() {
        return what == What.ADD_KEY || what == What.ROTATE_KEY;
    }

    /** Returns empty for records of other resource managers, and for records about relations. */
    public static Optional<KeyChange> of(WalRecord record) {
        if (!record.resourceManager().equals(RmgrId.TDE)) {
            return Optional.empty();
        }
        Lsn lsn = record.start().lsn();
        MainData data = MainData.of(record);
        if (data instanceof TdeData.CreateRelationKey || data instanceof TdeData.DeleteRelationKey) {
            return Optional.empty();
        }
        if (data instanceof TdeData.AddPrincipalKey add) {
            return Optional.of(of(lsn, What.ADD_KEY, add.key()));
        }
        if (data instanceof TdeData.RotatePrincipalKey rotate) {
            return Optional.of(of(lsn, What.ROTATE_KEY, rotate.key()));
        }
        if (data instanceof TdeData.DeletePrincipalKey delete) {
            return Optional.of(new KeyChange(lsn, What.DELETE_KEY, delete.database(), 0, ""));
        }
        if (data instanceof TdeData.InstallExtension install) {
            return Optional.of(new KeyChange(lsn, What.INSTALL_EXTENSION, install.database(), 0, ""));
        }
        if (data instanceof TdeData.WriteKeyProvider write) {
            TdeData.Provider provider = write.provider();
            What what = provider.type() == DELETED ? What.DELETE_PROVIDER : What.WRITE_PROVIDER;
            return Optional.of(new KeyChange(lsn, what, write.database(), provider.id(), provider.name()));
        }
        return Optional.of(new KeyChange(lsn, What.UNKNOWN, 0, 0, ""));
    }

    private static KeyChange of(Lsn lsn, What what, TdeData.PrincipalKeyName key) {
        return new KeyChange(lsn, what, key.database(), key.provider(), key.name());
    }

    /** Returns the JSON for facts, without fields that the record does not have. */
    JsonObject json() {
        JsonObject json = new JsonObject();
        json.addProperty("lsn", lsn.toString());
        json.addProperty("what", what.toString());
        if (database != 0) {
            json.addProperty("database", database);
        }
        if (provider != 0) {
            json.addProperty("provider", provider);
            json.addProperty(needsKey() ? "key" : "name", name);
        }
        return json;
    }

    /** @throws IllegalArgumentException for anything that {@link #json} does not write */
    static KeyChange parse(JsonElement element) {
        JsonFields fields = JsonFields.parse(
                "record of pg_tde", ByteBuffer.wrap(element.toString().getBytes(StandardCharsets.UTF_8)));
        String word = fields.text("what");
        What what = What.of(word).orElseThrow(() -> new IllegalArgumentException("not a record of pg_tde: " + word));
        return switch (what) {
            case ADD_KEY, ROTATE_KEY -> named(fields, what, "key");
            case WRITE_PROVIDER, DELETE_PROVIDER -> named(fields, what, "name");
            case DELETE_KEY, INSTALL_EXTENSION -> new KeyChange(lsn(fields), what, database(fields), 0, "");
            case UNKNOWN -> new KeyChange(lsn(fields), what, 0, 0, "");
        };
    }

    private static KeyChange named(JsonFields fields, What what, String name) {
        int provider = (int) fields.whole("provider", Integer.MIN_VALUE, Integer.MAX_VALUE);
        return new KeyChange(lsn(fields), what, database(fields), provider, fields.text(name));
    }

    private static Lsn lsn(JsonFields fields) {
        return Lsn.parse(fields.text("lsn"));
    }

    private static long database(JsonFields fields) {
        return fields.whole("database", 0, 0xFFFFFFFFL);
    }
}
