package io.tidemark.pipeline.restore.tde;

import static io.tidemark.pipeline.restore.request.Note.Kind.ROUTINE;
import static io.tidemark.pipeline.restore.request.Note.Kind.SERVER;

import io.tidemark.crypto.tde.keys.InternalKey;
import io.tidemark.crypto.tde.keys.KeyFileVersion;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.pipeline.base.event.Plural;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.keys.tde.replay.ReplayedKeys;
import io.tidemark.pipeline.repository.catalog.manifest.FilePath;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.restore.request.KeyChoice;
import io.tidemark.pipeline.restore.request.Note;
import io.tidemark.pipeline.restore.settings.EncryptionSettings;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a plan says about pg_tde. Not secret.
 *
 * @param relations how many relations will be encrypted
 * @param wal whether the replayed WAL will be encrypted on the disk
 * @param versions the versions of the key files
 * @param needed the principal keys that the server asks for when it starts and while it replays WAL
 * @param routing where the server gets them
 * @param lacking null if it gets all of them on this host
 * @param rings the key rings that the server reads in its own data directory, with the keys that they lack
 * @param notes what the user should know before the restore
 * @param internalKeys null if the relations keep their keys
 * @param settings the values of pg_tde's settings that the restored server needs, by name
 * @param unwantedRings the key rings in the backup that are not restored, because they hold the origin's principal keys
 * @param sharedProviders the origin's global providers at which the server has keys of its own
 * @param ofDatabases the keys that the databases had on the origin
 */
public record KeyPlan(
        int relations,
        WalOnDisk wal,
        String versions,
        List<NeededKey> needed,
        KeyRouting routing,
        @Nullable LackingKeys lacking,
        SortedMap<FilePath, CopyRings.Ring> rings,
        List<Note> notes,
        KeyChoice.@Nullable NewKeys internalKeys,
        Map<String, String> settings,
        Set<FilePath> unwantedRings,
        Set<String> sharedProviders,
        DatabaseKeys ofDatabases) {
    private static final int SHORT_KEY_BITS = 128;

    public KeyPlan {
        needed = List.copyOf(needed);
        notes = List.copyOf(notes);
    }

    static KeyPlan of(
            EncryptedFiles encrypted,
            RestoredKeys keys,
            KeyRouting routing,
            @Nullable LackingKeys lacking,
            LaterKeyFiles later,
            CopyRings copyRings,
            KeyChoice choice) {
        ReplayedKeys replay = later.replay();
        SortedMap<FilePath, CopyRings.Ring> rings = copyRings.ringsRead();
        TdeFiles files = keys.origin().files();
        WalOnDisk wal = keys.posture();
        List<Note> notes = new ArrayList<>(SERVER.of(keys.remarks()));
        if (wal == WalOnDisk.PLAIN_AS_ASKED) {
            notes.add(SERVER.of(
                    "--plain-wal: the origin encrypted its WAL, and what is replayed of it will be in pg_wal UNENCRYPTED, rows"
                            + " of encrypted tables too, until the checkpoints after the promotion have removed it; new WAL is"
                            + " encrypted if pg_tde.wal_encrypt is on"));
        }
        List<NeededKey> needed = NeededKey.merged(Stream.concat(
                        routing.needed().stream(),
                        keys.ownKeys(database -> choice.principalKey() != null || routing.hasOwnKey(database)).stream())
                .toList());
        notes.addAll(SERVER.of(routing.notes()));
        Map<String, String> settings = settings(keys, later, choice);
        aboutLengths(needed, settings).map(SERVER::of).ifPresent(notes::add);
        if (!replay.unread().isEmpty()) {
            notes.add(SERVER.of("it is not known whether principal keys change in "
                    + Plural.of(replay.unread().size(), "segment") + ", which cannot be read, "
                    + replay.unread().get(0) + " first: replay may need further keys"));
        }
        rings.forEach((path, ring) -> {
            if (!ring.missing().isEmpty()) {
                notes.add(SERVER.of("the key ring '" + path + "' in the "
                        + (ring.origin() == CopyRings.Origin.PRESENT ? "directory" : "backup")
                        + " is older than principal keys that the server will ask"
                        + " for, and gets them: "
                        + ring.missing().stream().map(CopyRings.Missing::key).collect(Collectors.joining(", "))));
            }
        });
        notes.addAll(aboutVersions(files.headers().values()));
        Set<FilePath> unwanted = new TreeSet<>();
        if (choice.internalKeys() != null && choice.principalKey() != null) {
            unwanted.addAll(copyRings.namedIn(files));
            unwanted.removeAll(copyRings.ofServer(keys.filesOfProviders().keySet()));
        }
        return new KeyPlan(
                encrypted.all().size(),
                wal,
                versions(files.headers().values()),
                needed,
                routing,
                lacking,
                rings,
                notes,
                choice.internalKeys(),
                settings,
                unwanted,
                keys.sharedProviders(),
                new DatabaseKeys(files, later));
    }

    private static Map<String, String> settings(RestoredKeys keys, LaterKeyFiles later, KeyChoice choice) {
        TdeFiles files = keys.origin().files();
        Map<String, String> settings = new TreeMap<>();
        boolean encrypts = later.latest().isEmpty()
                ? files.encryptsWal() || later.replay().encrypted() != null
                : later.encryptsWal();
        if (encrypts && files.headers().containsKey(TdeFiles.WAL_KEYS)) {
            settings.put(EncryptionSettings.WAL_ENCRYPT, "on");
        }
        InternalKey.Cipher cipher = choice.cipher();
        // pg_tde has this setting since 2.2.
        if (cipher != null
                && files.headers().values().stream()
                        .allMatch(header -> header.version().hasAes256())) {
            settings.put(EncryptionSettings.CIPHER, cipher.toString());
        } else if (cipher == null && (later.usesAes256() || keys.hasNewAes256())) {
            settings.put(EncryptionSettings.CIPHER, InternalKey.Cipher.AES_256.toString());
        }
        return settings;
    }

    /** pg_tde warns a client whenever it loads a principal key that is shorter than its cipher wants. */
    private static Optional<String> aboutLengths(List<NeededKey> needed, Map<String, String> settings) {
        List<String> tooShort = needed.stream()
                .filter(key -> key.stays() && key.answer().bits() == SHORT_KEY_BITS)
                .map(NeededKey::name)
                .toList();
        if (tooShort.isEmpty()
                || !InternalKey.Cipher.AES_256.toString().equals(settings.get(EncryptionSettings.CIPHER))) {
            return Optional.empty();
        }
        return Optional.of(
                "pg_tde.cipher is aes_256, but these principal keys have 128 bits, so pg_tde will warn clients: "
                        + String.join(", ", tooShort)
                        + "; when the server accepts writes, create new principal keys there and set them, as docs/operate/pg_tde.md shows");
    }

    /** Returns whether archive-get changes records of pg_tde for single databases or providers. */
    public boolean changesWal() {
        return routing.changesWal();
    }

    private static String versions(Collection<PrincipalKeyHeader> headers) {
        return headers.stream()
                .map(header -> header.version().toString())
                .distinct()
                .sorted()
                .collect(Collectors.joining(", "));
    }

    /** Says which version of pg_tde the key files need, because the version on this host is not known. */
    private static List<Note> aboutVersions(Collection<PrincipalKeyHeader> headers) {
        boolean old = headers.stream()
                .map(PrincipalKeyHeader::version)
                .anyMatch(version -> version == KeyFileVersion.TDE_3 || version == KeyFileVersion.WEK_1);
        boolean current = headers.stream()
                .map(PrincipalKeyHeader::version)
                .anyMatch(version -> version == KeyFileVersion.TDE_4 || version == KeyFileVersion.WEK_2);
        List<Note> notes = new ArrayList<>();
        if (current) {
            notes.add(
                    ROUTINE.of(
                            "the key files have the format of pg_tde 2.2: an older pg_tde refuses to start with them (\"wrong version\")"));
        }
        if (old) {
            notes.add(
                    SERVER.of(
                            "the key files are older than pg_tde 2.2, which rewrites them at its first start and needs every principal key for that"));
        }
        return notes;
    }

    /** Returns the lines of the plan, without a heading. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        lines.add(Plural.of(relations, "encrypted relation") + "; replayed WAL " + wal.words
                + (versions.isEmpty() ? "" : "; key files " + versions));
        if (internalKeys != null) {
            InternalKey.Cipher cipher = internalKeys.cipher();
            lines.add("each relation gets a new internal key"
                    + (cipher == null ? ", for its current cipher" : " for " + cipher));
        }
        needed.forEach(key -> lines.add("principal key " + key.line()));
        return lines;
    }

    /** The same as {@code --json} prints it. */
    public record Report(
            int relations,
            String wal,
            String keyFiles,
            boolean newInternalKeys,
            @Json.IfPresent @Nullable String cipher,
            List<NeededKey.Report> principalKeys) {}

    public Report report() {
        String cipher = internalKeys == null ? null : Objects.toString(internalKeys.cipher(), null);
        return new Report(
                relations,
                wal == WalOnDisk.ENCRYPTED ? "encrypted" : "plain",
                versions,
                internalKeys != null,
                cipher,
                needed.stream().map(NeededKey::report).toList());
    }
}
