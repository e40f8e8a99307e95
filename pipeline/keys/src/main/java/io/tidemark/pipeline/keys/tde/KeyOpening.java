package io.tidemark.pipeline.keys.tde;

import static io.tidemark.sinks.InTurn.inTurn;

import io.tidemark.crypto.DamagedTdeFile;
import io.tidemark.crypto.KeyMismatch;
import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.crypto.postgres.WalLocation;
import io.tidemark.crypto.tde.keys.InternalKey;
import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.RelationKeyFile;
import io.tidemark.crypto.tde.keys.WalKeyFile;
import io.tidemark.crypto.tde.wal.WalRangeTable;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.tde.TdeFiles.Scope;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Opens the internal keys of a server. It fetches each principal key that the key files name once, and decrypts the internal
 * keys with it.
 *
 * <p>If a principal key is not available, only its own files stay closed. The caller decides what that means: WAL can still be
 * stored encrypted, but a relation's pages cannot be checked. The files of {@linkplain TdeFiles#dropped dropped} databases are not
 * opened, and count neither as closed nor as damaged.
 */
public final class KeyOpening {
    private final PrincipalKeys principals;

    public KeyOpening(PrincipalKeys principals) {
        this.principals = principals;
    }

    /**
     * @param scope WAL for the keys of WAL alone, FULL for those of all relations too
     * @return given. Damaged files and unavailable principal keys are part of the result, not failures.
     */
    public Mono<OpenedFiles> open(TdeFiles all, Scope scope) {
        return Mono.defer(() -> {
            TdeFiles files = all.inUse();
            Map<String, PrincipalKeyHeader> headers = headers(files, scope);
            Answers answers = new Answers();
            return Flux.fromIterable(headers.entrySet())
                    .transform(inTurn(header -> answered(header.getKey(), header.getValue(), files, answers), 1))
                    .then(Mono.fromSupplier(() -> opened(all, scope, headers, answers)))
                    .doFinally(signal -> answers.close());
        });
    }

    private static Map<String, PrincipalKeyHeader> headers(TdeFiles files, Scope scope) {
        if (scope == Scope.FULL) {
            return new TreeMap<>(files.headers());
        }
        Map<String, PrincipalKeyHeader> wal = new TreeMap<>(files.headers());
        wal.keySet().retainAll(Set.of(TdeFiles.WAL_KEYS));
        return wal;
    }

    private Mono<Void> answered(String file, PrincipalKeyHeader header, TdeFiles files, Answers answers) {
        String place = PrincipalKeyUse.place(header.info());
        if (answers.share(file, place, header)) {
            return Mono.empty();
        }
        return principals
                .fetch(header, files)
                .map(key -> new Answer(key, null))
                .onErrorResume(KeysFailed.class, why -> Mono.just(new Answer(null, why)))
                .doOnNext(answer -> answers.put(file, place, answer))
                .then();
    }

    private static OpenedFiles opened(
            TdeFiles all, Scope scope, Map<String, PrincipalKeyHeader> headers, Answers answers) {
        TdeFiles files = all.inUse();
        Map<String, PrincipalKeyUse> uses = new TreeMap<>();
        if (!all.dropped().isEmpty()) {
            headers(all, scope).forEach((file, header) -> uses.put(file, PrincipalKeyUse.of(header.info(), all, null)));
        }
        Map<String, KeysFailed> closed = new TreeMap<>();
        Map<RelFileLocator, InternalKey> relations = new HashMap<>();
        List<KeyDamage> damage = new ArrayList<>();
        files.unreadable().forEach((file, why) -> {
            if (scope == Scope.FULL || file.equals(TdeFiles.WAL_KEYS)) {
                damage.add(new KeyDamage(file, null, why));
                closed.put(file, new KeyDamage(file, null, why).asMissingKey());
            }
        });
        if (scope == Scope.FULL) {
            damage.addAll(KeyDamage.ofProviders(files));
        }
        WalRangeTable wal = closed.containsKey(TdeFiles.WAL_KEYS)
                ? WalRangeTable.of(List.of())
                : files.walKeys().map(WalRangeTable::locked).orElseGet(() -> WalRangeTable.of(List.of()));
        try {
            for (Map.Entry<String, PrincipalKeyHeader> entry : headers.entrySet()) {
                String file = entry.getKey();
                Answer answer = answers.of(file);
                FetchedKey key = answer == null ? null : answer.key();
                uses.put(file, PrincipalKeyUse.of(entry.getValue().info(), files, key));
                if (key == null) {
                    KeysFailed why = answer == null ? null : answer.why();
                    closed.put(file, why == null ? new KeysFailed("no answer about the key of " + file) : why);
                } else if (file.equals(TdeFiles.WAL_KEYS)) {
                    wal = wal(files, key.bytes(), damage);
                } else {
                    relations(files, file, key.bytes(), relations, damage);
                }
            }
        } catch (RuntimeException damaged) {
            new InternalKeys(wal, relations).close();
            throw damaged;
        }
        return new OpenedFiles(new InternalKeys(wal, relations), uses, closed, damage);
    }

    private static WalRangeTable wal(TdeFiles files, SecretBytes principalKey, List<KeyDamage> damage) {
        WalKeyFile file = files.walKeys().orElseThrow();
        file.faults().forEach(fault -> damage.add(KeyDamage.ofRanges(fault)));
        return WalRangeTable.openUndamaged(
                file,
                principalKey,
                (range, damaged) -> damage.add(KeyDamage.ofRange(
                        range.start().map(WalLocation::toString).orElse("nowhere"), damaged)));
    }

    private static void relations(
            TdeFiles files,
            String name,
            SecretBytes principalKey,
            Map<RelFileLocator, InternalKey> into,
            List<KeyDamage> damage) {
        long database = TdeFileName.parse(name).orElseThrow().database();
        RelationKeyFile file = files.relationKeys(database).orElseThrow();
        file.faults()
                .forEach(fault -> damage.add(
                        fault.entry().tablespace() == 0 || fault.entry().relation() == 0
                                ? KeyDamage.of(name, "the key of a relation is damaged", fault.why())
                                : KeyDamage.ofRelation(name, locator(fault.entry(), database), fault.why())));
        for (RelationKeyFile.Entry entry : file.entries()) {
            RelFileLocator relation = locator(entry, database);
            // pg_tde uses the first of two entries for one relation.
            if (!into.containsKey(relation)) {
                try {
                    into.put(relation, file.unwrap(entry, principalKey));
                } catch (DamagedTdeFile damaged) {
                    damage.add(KeyDamage.ofRelation(name, relation, damaged));
                }
            }
        }
    }

    private static RelFileLocator locator(RelationKeyFile.Entry entry, long database) {
        return new RelFileLocator(entry.tablespace(), database, entry.relation());
    }

    /** The result of requesting a principal key; one of the two fields is null. */
    private record Answer(
            @Nullable FetchedKey key, @Nullable KeysFailed why) {
        void close() {
            if (key != null) {
                key.close();
            }
        }

        /**
         * Whether this answer also holds for another header with the same key name. It does not if the key has signed only one
         * of the two headers, or if it was refused as the wrong key for the first.
         */
        boolean isAbout(PrincipalKeyHeader header) {
            if (key == null) {
                return why == null || why.reason() != KeysFailed.Reason.WRONG;
            }
            try {
                header.verify(key.bytes());
                return true;
            } catch (KeyMismatch another) {
                return false;
            }
        }
    }

    /**
     * The answers by key file, and by the place of the key. A key that arrives after the request was cancelled is wiped too.
     */
    private static final class Answers implements AutoCloseable {
        private final Map<String, Answer> byFile = new HashMap<>();
        private final Map<String, Answer> byPlace = new HashMap<>();
        private boolean closed;

        synchronized void put(String file, String place, Answer answer) {
            byFile.put(file, answer);
            byPlace.put(place, answer);
            if (closed) {
                answer.close();
            }
        }

        /** Reuses an earlier answer for a file, and returns whether there was one. */
        synchronized boolean share(String file, String place, PrincipalKeyHeader header) {
            Answer known = byPlace.get(place);
            if (closed || known == null || !known.isAbout(header)) {
                return false;
            }
            byFile.put(file, known);
            return true;
        }

        synchronized @Nullable Answer of(String file) {
            return byFile.get(file);
        }

        @Override
        public synchronized void close() {
            closed = true;
            byFile.values().forEach(Answer::close);
        }
    }
}
