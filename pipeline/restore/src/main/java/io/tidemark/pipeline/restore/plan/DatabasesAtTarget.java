package io.tidemark.pipeline.restore.plan;

import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.restore.request.KeyChoice;
import io.tidemark.pipeline.restore.tde.Tenants;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.regex.Pattern;

/** Tells the planning of keys about the databases at the target. */
final class DatabasesAtTarget implements Tenants {
    private static final Pattern OID = Pattern.compile("[1-9][0-9]{0,9}");

    private final List<String> wanted;
    private final KeyChoice keys;
    private final SmallFiles files;
    private final LongPredicate isInBackup;
    private boolean unreadable;

    /** @param wanted the names after {@code --database} */
    DatabasesAtTarget(List<String> wanted, KeyChoice keys, SmallFiles files, LongPredicate isInBackup) {
        this.wanted = wanted;
        this.keys = keys;
        this.files = files;
        this.isInBackup = isInBackup;
    }

    @Override
    public Set<Long> empty() {
        return files.databases(wanted).leftOut().keySet();
    }

    @Override
    public Map<Long, KeyChoice.Named> ownKeys() {
        Map<Long, KeyChoice.Named> named = new HashMap<>();
        keys.ofDatabases().forEach((name, key) -> {
            if (named.put(oid(name), key) != null) {
                throw new UsageError("--principal-key is given twice for database " + name);
            }
        });
        return named;
    }

    private long oid(String text) {
        Map<Long, String> all = files.databaseNames().all();
        Map<Long, String> there = files.databaseNames().atTarget();
        return there.entrySet().stream()
                .filter(database -> database.getValue().equals(text))
                .map(Map.Entry::getKey)
                .findFirst()
                .or(() -> Optional.of(text)
                        .filter(OID.asMatchPredicate())
                        .map(Long::valueOf)
                        .filter(all::containsKey))
                .orElseThrow(() -> new UsageError(
                        "--principal-key '" + text + "=…': there is no such database at the target",
                        "there are: " + String.join(", ", new TreeSet<>(there.values()))));
    }

    @Override
    public Fate fate(long database) {
        DatabaseNames names = names().orElse(null);
        if (names == null) {
            return Fate.WANTED;
        }
        String name = names.atTarget().get(database);
        if (name == null) {
            return names.all().containsKey(database) || !isInBackup.test(database) ? Fate.DROPPED : Fate.WANTED;
        }
        return wanted.isEmpty() || wanted.contains(name) ? Fate.WANTED : Fate.UNWANTED;
    }

    /** A name with a colon could not be told from the provider in {@code --principal-key}. */
    @Override
    public String name(long database) {
        return names().map(names -> names.atTarget().get(database))
                .filter(name -> !name.contains(":"))
                .orElse(Long.toString(database));
    }

    /** The names only explain what is wrong with a key, so their failure must not hide that. */
    private Optional<DatabaseNames> names() {
        try {
            return unreadable ? Optional.empty() : Optional.of(files.databaseNames());
        } catch (IntegrityFailed | KeysFailed why) {
            unreadable = true;
            return Optional.empty();
        }
    }
}
