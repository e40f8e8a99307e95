package io.tidemark.crypto.tde.keys;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.crypto.DamagedTdeFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The key providers of one database ({@code <database's OID>_providers}) or of all of them ({@code 1664_providers}). The file
 * has no header, and records of 1160 bytes: {@code id (i32) ‖ name (128) ‖ options (1024) ‖ type (i32)}, with texts padded with
 * NUL and options in JSON. A deleted provider keeps its record, so that its id is never used again. Nothing in the file is
 * authenticated or secret. This object keeps all bytes as they were read.
 *
 * <p>Source: pg_tde 2.2.0, {@code KeyringProviderRecord} (src/include/catalog/tde_keyring.h).
 */
public final class ProviderFile {
    public static final int RECORD_BYTES = 1160;

    private static final int NAME = 4;
    private static final int NAME_BYTES = 128;
    private static final int OPTIONS = NAME + NAME_BYTES;
    private static final int OPTIONS_BYTES = 1024;
    private static final int TYPE = OPTIONS + OPTIONS_BYTES;
    private static final int DELETED = 0;
    private static final int NEXT_TYPES = 8;

    private final byte[] content;
    private final List<Provider> providers;
    private final List<DamagedTdeFile> faults;

    private ProviderFile(byte[] content, List<Provider> providers, List<DamagedTdeFile> faults) {
        this.content = content;
        this.providers = List.copyOf(providers);
        this.faults = List.copyOf(faults);
    }

    /**
     * @param content the file, lent
     * @throws DamagedTdeFile if pg_tde would not write such a file, or could not read its options
     */
    public static ProviderFile read(ByteBuffer content) {
        return strict(Content.copy(content));
    }

    /**
     * As {@link #read}, but skips damaged records: see {@link #faults()}. Use this only when a second reading has shown that
     * the server is not just writing the file.
     */
    public static ProviderFile readUndamaged(ByteBuffer content) {
        return undamaged(Content.copy(content));
    }

    private static ProviderFile undamaged(byte[] content) {
        List<Provider> providers = new ArrayList<>();
        List<DamagedTdeFile> faults = new ArrayList<>();
        Set<Integer> ids = new HashSet<>();
        for (int start = 0; start < content.length; start += RECORD_BYTES) {
            try {
                requireWhole(content, start);
                if (isHole(content, start)) {
                    continue;
                }
                int id = little(content).getInt(start);
                requireId(id, ids, start);
                if (little(content).getInt(start + TYPE) != DELETED) {
                    providers.add(provider(content, start));
                }
            } catch (DamagedTdeFile damaged) {
                faults.add(damaged);
            }
        }
        return new ProviderFile(content, providers, faults);
    }

    /** Replay writes each record where its own server had it, which may be after the end of the file. pg_tde skips the zeros. */
    private static boolean isHole(byte[] content, int start) {
        return start > 0
                && Arrays.equals(content, start, start + RECORD_BYTES, new byte[RECORD_BYTES], 0, RECORD_BYTES);
    }

    private static void requireWhole(byte[] content, int start) {
        int left = content.length - start;
        if (left < RECORD_BYTES) {
            throw new DamagedTdeFile(start, "record of " + left + " bytes, which is truncated: it has " + RECORD_BYTES);
        }
    }

    private static void requireId(int id, Set<Integer> ids, int start) {
        if (id == 0 || !ids.add(id)) {
            throw new DamagedTdeFile(
                    start, "provider " + id + (id == 0 ? ", which does not exist" : " for the second time"));
        }
    }

    private static ProviderFile strict(byte[] content) {
        if (content.length % RECORD_BYTES != 0) {
            requireWhole(content, content.length - content.length % RECORD_BYTES);
        }
        Set<Integer> ids = new HashSet<>();
        List<Provider> providers = new ArrayList<>();
        for (int start = 0; start < content.length; start += RECORD_BYTES) {
            int id = little(content).getInt(start);
            requireId(id, ids, start);
            if ((little(content).getInt(0) < 0) != (id < 0)) {
                throw new DamagedTdeFile(start, "global and local providers in one file");
            }
            if (little(content).getInt(start + TYPE) != DELETED) {
                providers.add(provider(content, start));
            }
        }
        return new ProviderFile(content, providers, List.of());
    }

    private static Provider provider(byte[] content, int start) {
        int number = little(content).getInt(start + TYPE);
        Type type = Arrays.stream(Type.values())
                .filter(known -> known.number() == number)
                .findFirst()
                .orElseThrow(() -> new DamagedTdeFile(start + TYPE, "provider of type " + number));
        byte[] name = Content.text(content, start + NAME, NAME_BYTES, start + NAME, "name of the provider");
        byte[] json = Content.text(content, start + OPTIONS, OPTIONS_BYTES, start + OPTIONS, "options of the provider");
        return new Provider(
                little(content).getInt(start),
                new String(name, UTF_8),
                ProviderOptionsJson.parse(type, json, start + OPTIONS));
    }

    /** Returns the providers that are not deleted, in the order of the file. */
    public List<Provider> providers() {
        return providers;
    }

    /** Returns the damaged records. Their providers are in no list. */
    public List<DamagedTdeFile> faults() {
        return faults;
    }

    /**
     * Describes the provider of one of the {@link #faults()}, if its record is sound but for a type that a later pg_tde may have added. pg_tde
     * numbers its types one after the other, so a large number beside the options of a known type is damage.
     */
    public Optional<String> ofUnknownType(DamagedTdeFile fault) {
        int start = (int) fault.offset() - TYPE;
        int type = start % RECORD_BYTES == 0 ? little(content).getInt(start + TYPE) : DELETED;
        if (type <= Type.values().length
                || (type > NEXT_TYPES && Arrays.stream(Type.values()).anyMatch(known -> hasOptionsOf(known, start)))) {
            return Optional.empty();
        }
        try {
            byte[] name = Content.text(content, start + NAME, NAME_BYTES, start + NAME, "name of the provider");
            return Optional.of("key provider \"" + new String(name, UTF_8) + "\" has type " + type
                    + ", which this version of Tidemark does not know");
        } catch (DamagedTdeFile alsoDamaged) {
            return Optional.empty();
        }
    }

    private boolean hasOptionsOf(Type type, int start) {
        try {
            byte[] json =
                    Content.text(content, start + OPTIONS, OPTIONS_BYTES, start + OPTIONS, "options of the provider");
            return ProviderOptionsJson.parse(type, json, start + OPTIONS).type() == type;
        } catch (DamagedTdeFile other) {
            return false;
        }
    }

    public Optional<Provider> provider(int id) {
        return providers.stream().filter(provider -> provider.id() == id).findFirst();
    }

    /** Returns whether a record has this id, even that of a deleted provider. */
    public boolean hasRecord(int id) {
        return IntStream.range(0, content.length / RECORD_BYTES)
                .anyMatch(record -> little(content).getInt(record * RECORD_BYTES) == id);
    }

    /** Returns this file with the records that a later version of it has after this one's end. */
    public ProviderFile continuedBy(ProviderFile later) {
        int known = content.length / RECORD_BYTES * RECORD_BYTES;
        if (later.content.length <= known) {
            return this;
        }
        byte[] longer = later.content.clone();
        System.arraycopy(content, 0, longer, 0, known);
        return undamaged(longer);
    }

    /** Returns an id for a new global provider. No record has it, not even that of a deleted provider. */
    public int unusedGlobalId() {
        int id = -1;
        for (int start = 0; start < content.length; start += RECORD_BYTES) {
            id = Math.min(id, little(content).getInt(start) - 1);
        }
        return id;
    }

    /**
     * Returns this file with further records for global providers that are already deleted. Replay writes a provider to the
     * offset and with the id that it had on its server. These records leave room for the next ones.
     */
    public ProviderFile withRoom(int records) {
        byte[] longer = Arrays.copyOf(content, content.length + records * RECORD_BYTES);
        int id = unusedGlobalId();
        for (int at = content.length; at < longer.length; at += RECORD_BYTES) {
            little(longer).putInt(at, id--);
        }
        return parsed(longer);
    }

    /** A change must not damage a sound file. */
    private ProviderFile parsed(byte[] changed) {
        return faults.isEmpty() ? strict(changed) : undamaged(changed);
    }

    /** Returns the offset of a provider's record. */
    public int place(Provider provider) {
        int at = 0;
        while (little(content).getInt(at) != provider.id()) {
            at += RECORD_BYTES;
        }
        return at;
    }

    /**
     * Returns this file with the provider in the record that has its id, even if that was deleted, or in a new record.
     *
     * @throws IllegalArgumentException if a text is too long, or if the provider is global and the file is not, or the other
     *     way round
     */
    public ProviderFile with(Provider provider) {
        byte[] record = record(provider);
        int at = 0;
        while (at < content.length && little(content).getInt(at) != provider.id()) {
            at += RECORD_BYTES;
        }
        byte[] changed = Arrays.copyOf(content, Math.max(content.length, at + RECORD_BYTES));
        System.arraycopy(record, 0, changed, at, RECORD_BYTES);
        if ((little(changed).getInt(0) < 0) != (provider.id() < 0)) {
            throw new IllegalArgumentException("global and local providers in one file");
        }
        return parsed(changed);
    }

    private static byte[] record(Provider provider) {
        return ByteBuffer.allocate(RECORD_BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(provider.id())
                .put(Content.padded(provider.name(), NAME_BYTES, "name of a provider"))
                .put(Content.padded(
                        ProviderOptionsJson.write(provider.options()), OPTIONS_BYTES, "options of a provider"))
                .putInt(provider.options().type().number())
                .array();
    }

    /** Returns the whole file. */
    public byte[] content() {
        return content.clone();
    }

    private static ByteBuffer little(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    @Override
    public String toString() {
        return "ProviderFile" + providers;
    }

    /**
     * A key provider.
     *
     * @param id negative for a global provider, positive for one of a database
     * @param name 1 to 127 bytes; bytes that are no UTF-8 are replaced
     */
    public record Provider(int id, String name, Options options) {}

    /** The types of providers, with pg_tde's names and in the order of its numbers. */
    public enum Type {
        FILE("file"),
        VAULT_V2("vault-v2"),
        KMIP("kmip");

        private final String spelling;

        Type(String spelling) {
            this.spelling = spelling;
        }

        int number() {
            return ordinal() + 1;
        }

        @Override
        public String toString() {
            return spelling;
        }
    }

    /** Where a provider's keys are. Relative paths begin at the data directory. */
    public sealed interface Options {
        Type type();

        /** Returns the options that are set, by pg_tde's names. */
        Map<String, String> fields();
    }

    /** A {@link KeyRing} in a file. */
    public record FileOptions(String path) implements Options {
        @Override
        public Type type() {
            return Type.FILE;
        }

        @Override
        public Map<String, String> fields() {
            return Map.of("path", path);
        }
    }

    /** @param tokenPath a file whose first word is the token */
    public record VaultOptions(
            String url,
            String mountPath,
            String tokenPath,
            @Nullable String caPath,
            @Nullable String namespace) implements Options {
        @Override
        public Type type() {
            return Type.VAULT_V2;
        }

        @Override
        public Map<String, String> fields() {
            Map<String, String> fields =
                    new TreeMap<>(Map.of("url", url, "mountPath", mountPath, "tokenPath", tokenPath));
            if (caPath != null) {
                fields.put("caPath", caPath);
            }
            if (namespace != null) {
                fields.put("namespace", namespace);
            }
            return fields;
        }
    }

    /** @param caPath certificates in PEM. pg_tde 2.2 does not verify the server's certificate with them */
    public record KmipOptions(String host, int port, String certPath, String keyPath, String caPath)
            implements Options {
        public KmipOptions {
            if (port < 1 || port > 65535) {
                throw new IllegalArgumentException("invalid port: " + port);
            }
        }

        @Override
        public Type type() {
            return Type.KMIP;
        }

        @Override
        public Map<String, String> fields() {
            return new TreeMap<>(Map.of(
                    "host",
                    host,
                    "port",
                    Integer.toString(port),
                    "certPath",
                    certPath,
                    "keyPath",
                    keyPath,
                    "caPath",
                    caPath));
        }
    }
}
