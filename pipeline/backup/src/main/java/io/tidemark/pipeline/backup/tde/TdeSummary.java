package io.tidemark.pipeline.backup.tde;

import io.tidemark.crypto.postgres.ForkNumber;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.keys.tde.PrincipalKeyUse;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Capture;
import io.tidemark.pipeline.repository.catalog.manifest.RelationSegment;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a backup did with files that pg_tde encrypts.
 *
 * @param captures stored key files; none if pg_tde has no keys
 * @param opened number of relations that were decrypted for the backup, which seals them like everything else; tables, TOAST
 *     tables and indexes are counted one by one
 * @param asFound files that are stored still encrypted, at most {@link #MOST_NAMES}
 * @param asFoundCount how many files are stored still encrypted
 * @param plainWithKey files that are not encrypted although pg_tde has a key for them, so that the server reads noise
 * @param plain the user's tables that are not encrypted on the server
 * @param principals the principal key that each key file needs, by the file's name
 * @param closed why key files could not be decrypted, by their names
 * @param faults what a person has to repair: damaged keys, unknown key files, and wrong principal keys, but not those that are
 *     only unavailable
 */
public record TdeSummary(
        List<Capture> captures,
        long opened,
        List<String> asFound,
        long asFoundCount,
        List<String> plainWithKey,
        Files plain,
        SortedMap<String, PrincipalKeyUse> principals,
        SortedMap<String, String> closed,
        List<TidemarkException> faults) {
    public static final int MOST_NAMES = 1000;

    /** What a count of unencrypted files includes. */
    public enum Counted {
        /** The user's tables and materialized views. */
        TABLES,
        /** All relations with a file number of their own, because the catalogs were not read. */
        RELATIONS
    }

    /** Returns whether a relation is counted by this file. A backup has only the initialization fork of an unlogged relation. */
    public static boolean isFirstFile(RelationSegment relation) {
        return relation.segment() == 0 && (relation.fork() == ForkNumber.MAIN || relation.fork() == ForkNumber.INIT);
    }

    /**
     * @param names of the files, at most {@link #MOST_NAMES}
     * @param tables the same as {@code DATABASE.SCHEMA.TABLE}; empty if the catalogs were not read
     */
    public record Files(List<String> names, List<String> tables, long count, Counted counted) {
        public static final Files NONE = new Files(List.of(), List.of(), 0, Counted.TABLES);

        public Files {
            names = List.copyOf(names);
            tables = List.copyOf(tables);
        }
    }

    public TdeSummary {
        captures = List.copyOf(captures);
        asFound = List.copyOf(asFound);
        plainWithKey = List.copyOf(plainWithKey);
        principals = Collections.unmodifiableSortedMap(new TreeMap<>(principals));
        closed = Collections.unmodifiableSortedMap(new TreeMap<>(closed));
        faults = List.copyOf(faults);
    }

    /** Returns the same with what was found in the files. */
    public TdeSummary with(
            long nowOpened, List<String> nowAsFound, long count, List<String> nowPlainWithKey, Files nowPlain) {
        return new TdeSummary(
                captures, nowOpened, nowAsFound, count, nowPlainWithKey, nowPlain, principals, closed, faults);
    }

    public TdeSummary with(Files nowPlain) {
        return with(opened, asFound, asFoundCount, plainWithKey, nowPlain);
    }

    /** Returns what is known from the keys alone, before any file is read. */
    public static TdeSummary of(SeenKeys keys) {
        SortedMap<String, String> closed = new TreeMap<>();
        keys.closed().forEach((file, why) -> closed.put(file, String.valueOf(why.getMessage())));
        List<TidemarkException> faults = new ArrayList<>();
        keys.damage().forEach(damage -> faults.add(damage.why()));
        keys.closed().values().stream()
                .filter(why -> why.reason() == KeysFailed.Reason.WRONG)
                .distinct()
                .forEach(faults::add);
        return new TdeSummary(
                keys.captures(), 0, List.of(), 0, List.of(), Files.NONE, keys.principals(), closed, faults);
    }
}
