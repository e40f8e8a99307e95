package io.tidemark.pipeline.search.rows;

import io.tidemark.pipeline.search.names.Ddl;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The DDL of one transaction.
 *
 * @param relations what it has done to each relation
 * @param inherited those of {@code relations} that a partition or a child has only got from its parent
 * @param otherObjects the other kinds of objects that it has changed, such as {@code functions}
 */
public record TransactionDdl(List<Ddl> relations, List<Ddl> inherited, List<String> otherObjects) {
    public static final TransactionDdl NONE = new TransactionDdl(List.of(), List.of(), List.of());

    public TransactionDdl {
        relations = List.copyOf(relations);
        inherited = List.copyOf(inherited);
        otherObjects = List.copyOf(otherObjects);
    }

    /** Returns the changes that a statement has named. */
    public List<Ddl> own() {
        Set<Ddl> ofChildren = Set.copyOf(inherited);
        return relations.stream().filter(one -> !ofChildren.contains(one)).toList();
    }

    /** Returns one line for each change, such as {@code dropped view shop.public.revenue}. */
    public List<String> lines() {
        return Stream.concat(
                        own().stream().map(Ddl::toString),
                        otherObjects.isEmpty()
                                ? Stream.empty()
                                : Stream.of("changed " + String.join(", ", otherObjects)))
                .toList();
    }
}
