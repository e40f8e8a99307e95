package io.tidemark.pipeline.rescue.undo;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;

import io.tidemark.crypto.postgres.RelFileLocator;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.postgres.PostgresConnection;
import io.tidemark.pipeline.postgres.wal.encoding.ServerEncoding;
import io.tidemark.pipeline.rescue.scratch.EnumLabels;
import io.tidemark.pipeline.rescue.scratch.RowCondition;
import io.tidemark.pipeline.rescue.scratch.ScratchServer;
import io.tidemark.pipeline.rescue.scratch.ScriptFrame;
import io.tidemark.pipeline.rescue.scratch.StoredXml;
import io.tidemark.pipeline.rescue.scratch.TableReader;
import io.tidemark.pipeline.rescue.undo.RowVersions.Version;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the rows by which two states differ, for a script or a history. It reads the scratch server of the later state, and then that of the earlier one. They
 * need not run at the same time. One use. Blocks.
 */
final class RowDifference implements AutoCloseable {
    /** No plan may read a whole table for a few pages of it. */
    private static final String BY_PLACES = "SET LOCAL enable_seqscan = off; SET LOCAL jit = off";

    private final Undo.Subject subject;
    private final ChosenTables tables;
    private final UnseenChanges unseen;
    private final UndoneColumns columns;
    private final ServerEncoding encoding;
    private final EnumLabels labels;
    private final LostObjects objects;
    private final RowDigests digests;
    private final @Nullable RowChains chains;
    private final RowPairs pairs;
    private final List<RowVersions> versions;
    private Consumer<RowPairs.Chosen> taker = chosen -> {};

    /**
     * Reads the definitions in the later state, and follows the rows through the WAL.
     *
     * @param staying the transactions whose rows are not wanted
     * @param steps is told each change of a row
     */
    RowDifference(
            ScratchServer after,
            Undo.Subject subject,
            Set<Long> staying,
            RowTrail.Steps steps,
            Path directory,
            SecureRandom random) {
        LoggedTransaction transaction = subject.transaction();
        ChosenTables all = ChosenTables.of(after, transaction, subject.request().tables());
        String database = all.database();
        this.subject = subject;
        this.unseen = after.in(database, session -> new UnseenChanges(session, database, all.named()));
        this.tables = all.covering(all.covered().stream().filter(unseen::isHeap).toList());
        List<String> oids = UndoTable.oids(tables.covered());
        this.labels = after.in(database, session -> {
            after.requireFilesOf(session, oids);
            return EnumLabels.of(session, oids);
        });
        this.columns = after.in(database, session -> subject.request().columns().in(session, tables.covered()));
        this.encoding = after.in(database, PostgresConnection::encoding);
        this.objects = new LostObjects(directory);
        this.digests = new RowDigests(encoding, random);
        this.chains = transaction.period() == null
                ? null
                : new RowChains(staying, subject.trail().versions(), directory);
        RowVersions.Work work =
                new RowVersions.Work(transaction, subject.trail(), chains, digests, this::take, directory);
        this.pairs = new RowPairs(work, origins(steps), columns, new TextSpill(directory, random, encoding));
        this.versions = tables.covered().stream()
                .map(table -> new RowVersions(table, work))
                .toList();
    }

    /** Follows the rows, also in the tables that are left out. Fails if a row has moved between the two kinds. */
    private NumberMap origins(RowTrail.Steps steps) {
        Set<Long> oids = tables.covered().stream().map(UndoTable::oid).collect(Collectors.toSet());
        Map<RelFileLocator, UndoTable> byFile = new HashMap<>();
        for (List<UndoTable> some : List.of(tables.changed(), tables.covered())) {
            some.stream().filter(UndoTable::isOfUser).forEach(table -> {
                byFile.put(table.file(), table);
                subject.ddl().earlierFiles(table).forEach(file -> byFile.put(file, table));
            });
        }
        return subject.trail().origins(byFile, chains, (from, to, step) -> {
            if (oids.contains(from.oid()) != oids.contains(to.oid())) {
                throw new RefusedForSafety(
                        "the transaction has moved rows between " + from.shown() + " and " + to.shown()
                                + ", and a script for only one of them would lose or double these rows",
                        "give --table the name of the partitioned table");
            }
            if (oids.contains(to.oid())) {
                steps.take(from, to, step);
            }
        });
    }

    private void take(Version version) {
        if (version.table().isOfLargeObjects()) {
            objects.add(version.table(), version.side(), Long.parseLong(version.line()));
        } else if (version.table().isOfUser() && version.side() == UndoScript.Side.NEW) {
            pairs.addNew(version);
        } else if (version.table().isOfUser()) {
            pairs.addOld(version, taker);
        }
    }

    /** Reads the rows of the later state. */
    void readAfter(ScratchServer after) {
        Map<Long, RowCondition.OfTable> conditions = conditions(after, tables.covered());
        read(
                after,
                reader -> versions.forEach(
                        one -> one.readAfter(reader, conditions.get(one.table().oid()))));
    }

    /** Returns the covered tables of the earlier state, by their OIDs. Fails if DDL is in the way. */
    Map<Long, UndoTable> earlierTables(ScratchServer before) {
        Map<Long, UndoTable> earlier = tables.earlier(before, subject, columns, unseen::isHeap);
        // The undone work itself may have renamed a label.
        var unused = before.in(
                tables.database(), session -> await(session.query("BEGIN READ WRITE; " + labels.rename() + "COMMIT")));
        return earlier;
    }

    /**
     * Reads the rows of the earlier state, and passes on both versions of each chosen row. Fails unless the two states differ only by the work of the transactions.
     *
     * @param earlier as {@link #earlierTables} has returned them
     * @param more reads further rows in the same session
     */
    void readBefore(
            ScratchServer before,
            Map<Long, UndoTable> earlier,
            Consumer<RowPairs.Chosen> chosen,
            Consumer<PostgresConnection> more) {
        taker = chosen;
        Map<Long, RowCondition.OfTable> conditions = conditions(before, earlier.values());
        for (UndoTable now : tables.covered()) {
            UndoTable was = earlier.get(now.oid());
            if (was != null && now.isOfUser()) {
                pairs.addEarlier(now, was, subject.ddl());
            }
        }
        read(before, reader -> {
            versions.forEach(one -> one.readBefore(
                    reader,
                    earlier.get(one.table().oid()),
                    conditions.get(one.table().oid())));
            awaitDone(reader.query("SET LOCAL enable_seqscan = on"));
            more.accept(reader);
        });
        pairs.finish(chosen);
    }

    private Map<Long, RowCondition.OfTable> conditions(ScratchServer server, Collection<UndoTable> all) {
        RowCondition condition = subject.request().condition();
        return condition == null
                ? Map.of()
                : server.in(
                        tables.database(),
                        session -> all.stream()
                                .filter(UndoTable::isOfUser)
                                .collect(Collectors.toMap(
                                        UndoTable::oid,
                                        table -> condition.on(
                                                session,
                                                table.name(),
                                                subject.request().tables()))));
    }

    private void read(ScratchServer server, Consumer<PostgresConnection> steps) {
        Consumer<PostgresConnection> check =
                unseen.check(server, subject.transaction().isComplete() ? tables.others() : null);
        StoredXml.printUnchanged(server, tables.database());
        TableReader.read(server, tables.database(), reader -> {
            check.accept(reader);
            awaitDone(reader.query(ScriptFrame.SETTINGS + BY_PLACES));
            steps.accept(reader);
        });
    }

    /** Returns the tables that differ. Fails if a catalog does, or the storage of an extension. */
    List<RowVersions> requireOnlyRows() {
        Map<Boolean, List<RowVersions>> changed = versions.stream()
                .filter(one -> one.hasChanged() && !one.table().isOfLargeObjects())
                .collect(Collectors.partitioningBy(one -> one.table().isOfUser()));
        List<RowVersions> ofUser = changed.getOrDefault(true, List.of());
        List<RowVersions> others = changed.getOrDefault(false, List.of());
        unseen.requireNoStorageAmong(ofUser.stream().map(RowVersions::table).toList());
        if (!others.isEmpty()) {
            throw subject.ddl()
                    .refusal("it has also run DDL, which shows in " + names(others) + whereTheRowsAre(ofUser));
        }
        return ofUser;
    }

    /** Returns the end of a sentence about a transaction. */
    static String whereTheRowsAre(List<RowVersions> changed) {
        return changed.isEmpty() ? "" : "; its other rows are in " + names(changed);
    }

    private static String names(List<RowVersions> some) {
        return some.stream().map(one -> one.table().shown()).collect(Collectors.joining(", "));
    }

    ChosenTables tables() {
        return tables;
    }

    UndoneColumns columns() {
        return columns;
    }

    ServerEncoding encoding() {
        return encoding;
    }

    EnumLabels labels() {
        return labels;
    }

    LostObjects objects() {
        return objects;
    }

    RowPairs pairs() {
        return pairs;
    }

    /** Returns null for one transaction. */
    @Nullable
    RowChains chains() {
        return chains;
    }

    @Override
    public void close() {
        try (objects;
                digests) {
            pairs.close();
        }
    }
}
