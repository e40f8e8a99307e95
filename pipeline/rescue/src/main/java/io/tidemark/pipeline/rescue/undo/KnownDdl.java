package io.tidemark.pipeline.rescue.undo;

import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.search.before.UndonePeriod;
import io.tidemark.pipeline.search.names.Ddl;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** What the WAL says about the DDL of the listed transactions. Pure. */
public final class KnownDdl {
    /** By the OID of the relation, the oldest first. */
    private final Map<Long, List<Done>> byRelation = new HashMap<>();

    private final Function<String, RefusedForSafety> refusal;

    private record Done(long xid, Ddl ddl) {}

    private KnownDdl(Function<String, RefusedForSafety> refusal) {
        this.refusal = refusal;
    }

    /** @param refusal makes the error for DDL that is in the way, from the reason */
    public static KnownDdl of(long xid, List<Ddl> all, Function<String, RefusedForSafety> refusal) {
        KnownDdl known = new KnownDdl(refusal);
        known.add(xid, all);
        return known;
    }

    public static KnownDdl of(UndonePeriod.Found period) {
        KnownDdl known = new KnownDdl(why -> UndonePeriod.ddlInTheWay(List.of(why)));
        period.listed().forEach(transaction -> known.add(transaction.xid(), transaction.ddl()));
        return known;
    }

    private void add(long xid, List<Ddl> all) {
        all.forEach(one -> byRelation
                .computeIfAbsent(one.relation().id().number(), first -> new ArrayList<>())
                .add(new Done(xid, one)));
    }

    RefusedForSafety refusal(String why) {
        return refusal.apply(why);
    }

    private Stream<Done> with(UndoTable table, Ddl.Action action) {
        return byRelation.getOrDefault(table.oid(), List.of()).stream()
                .filter(one -> one.ddl().action() == action);
    }

    boolean rewrites(UndoTable table) {
        return with(table, Ddl.Action.REWRITTEN).findAny().isPresent();
    }

    boolean truncates(UndoTable table) {
        return firstTruncation(table).isPresent();
    }

    /** Returns the ID of the transaction. */
    Optional<Long> firstTruncation(UndoTable table) {
        return with(table, Ddl.Action.TRUNCATED).map(Done::xid).findFirst();
    }

    /** Returns the files that a table had before it was truncated. */
    Stream<RelFileLocator> earlierFiles(UndoTable table) {
        return with(table, Ddl.Action.TRUNCATED)
                .flatMap(one -> one.ddl().files().stream())
                .map(file -> new RelFileLocator(
                        table.file().tablespace(), table.file().database(), file));
    }
}
