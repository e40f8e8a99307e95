package io.tidemark.pipeline.tools.tde;

import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.crypto.tde.keys.RelationKeyFile;
import io.tidemark.crypto.tde.keys.WalKeyFile;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.NotInThisVersion;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.keys.tde.PrincipalKeyUse;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.tools.tde.KeyDirectory.LoadedKeys;
import io.tidemark.pipeline.tools.tde.KeyReport.KeyFile;
import io.tidemark.pipeline.tools.tde.KeyReport.Provider;
import io.tidemark.pipeline.tools.tde.KeyReport.Range;
import io.tidemark.pipeline.tools.tde.KeyReport.Relation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/** Lists the content of a {@code pg_tde} directory. It opens each key once, and so finds out which ones are damaged. */
final class KeyInventory {
    private KeyInventory() {}

    static KeyReport report(LoadedKeys loaded) {
        Map<String, PrincipalKeyHeader> headers = new TreeMap<>(loaded.files().headers());
        List<KeyFile> files = new ArrayList<>();
        headers.forEach((name, header) -> files.add(keyFile(loaded, name, header)));
        return new KeyReport(
                files,
                ranges(loaded.files()),
                providers(loaded.files(), loaded.files().inUse().headers()),
                damage(loaded));
    }

    private static KeyFile keyFile(LoadedKeys loaded, String name, PrincipalKeyHeader header) {
        PrincipalKeyUse use =
                Objects.requireNonNull(loaded.opened().principals().get(name));
        KeysFailed why = loaded.opened().closed().get(name);
        KeyReport.Principal principal = new KeyReport.Principal(
                use.key(),
                use.provider(),
                use.type(),
                header.info().created().toString(),
                use.check() == null ? null : use.check().hex(),
                why == null ? null : why.getMessage());
        return new KeyFile(
                name,
                header.version().toString(),
                scope(header.info().database()),
                principal,
                name.equals(TdeFiles.WAL_KEYS) ? List.of() : relations(loaded.files(), name),
                loaded.files().leftOver().contains(name));
    }

    private static List<TidemarkException> damage(LoadedKeys loaded) {
        List<TidemarkException> damage = new ArrayList<>();
        loaded.opened().damage().forEach(one -> damage.add(one.why()));
        for (String name : loaded.files().inUse().names()) {
            if (loaded.opened().damageIn(name).isEmpty()) {
                strictFault(loaded.files(), name).ifPresent(damage::add);
            }
        }
        return damage;
    }

    /**
     * Reads a file strictly. This also finds faults that the server ignores, such as an incomplete last entry, or a damaged
     * provider that nobody uses.
     */
    private static Optional<TidemarkException> strictFault(TdeFiles files, String name) {
        Function<ByteBuffer, Object> reader = name.equals(TdeFiles.WAL_KEYS)
                ? WalKeyFile::read
                : name.endsWith("_keys") ? RelationKeyFile::read : ProviderFile::read;
        ByteBuffer content = files.content(name).orElseThrow();
        if (name.equals(TdeFiles.VERSION) || !content.hasRemaining()) {
            return Optional.empty();
        }
        try {
            TdeFiles.read(name, content, reader);
            return Optional.empty();
        } catch (IntegrityFailed | NotInThisVersion why) {
            return Optional.of(why);
        }
    }

    private static List<Relation> relations(TdeFiles files, String name) {
        long database = Long.parseLong(name.substring(0, name.indexOf('_')));
        return files.relationKeys(database).stream()
                .flatMap(file -> file.entries().stream())
                .map(entry -> new Relation(
                        entry.tablespace(), entry.relation(), entry.cipher().toString(), entry.fingerprint()))
                .toList();
    }

    private static List<Range> ranges(TdeFiles files) {
        return files.unreadable().containsKey(TdeFiles.WAL_KEYS)
                ? List.of()
                : files.walKeys().stream()
                        .flatMap(file -> file.entries().stream())
                        .map(entry -> new Range(
                                entry.kind(),
                                entry.cipher().toString(),
                                entry.start().map(at -> at.timeline().number()).orElse(null),
                                entry.start().map(WalLocation::lsn).orElse(null),
                                entry.fingerprint()))
                        .toList();
    }

    private static List<Provider> providers(TdeFiles files, Map<String, PrincipalKeyHeader> headers) {
        List<Provider> all = new ArrayList<>();
        for (long owner : files.providerOwners()) {
            for (ProviderFile.Provider provider :
                    files.providers(owner).map(ProviderFile::providers).orElse(List.of())) {
                List<String> used = headers.values().stream()
                        .map(PrincipalKeyHeader::info)
                        .filter(key -> TdeFiles.providerOwner(key) == owner && key.provider() == provider.id())
                        .map(PrincipalKeyHeader.Info::name)
                        .distinct()
                        .toList();
                all.add(new Provider(
                        provider.id(),
                        provider.name(),
                        owner == PrincipalKeyHeader.Info.SERVER ? "global" : "database " + owner,
                        provider.options().type().toString(),
                        new TreeMap<>(provider.options().fields()),
                        used));
            }
        }
        return all;
    }

    private static String scope(long database) {
        if (database == PrincipalKeyHeader.Info.SERVER) {
            return "server";
        }
        return database == PrincipalKeyHeader.Info.DEFAULT ? "default" : "database " + database;
    }
}
