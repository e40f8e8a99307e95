package io.tidemark.pipeline.maintenance.keyset;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import com.google.gson.annotations.SerializedName;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.keys.GenerationStore;
import io.tidemark.pipeline.keys.KeysetAccess;
import io.tidemark.pipeline.keys.OpenedKeyset;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.sinks.StoreException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjIntConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Deletes old generations of the keyset, once every repository has the current one, byte for byte. After that, a key that can
 * open only an older generation no longer opens the repository. This does not help against somebody who has copied an old
 * generation: the keys in it open everything that was sealed with them.
 */
public final class KeysetPruning {
    private final KeysetAccess access;

    public KeysetPruning(KeysetAccess access) {
        this.access = access;
    }

    /** The generation that is kept, and those that are deleted or would be. */
    public record Pruned(
            int kept, @SerializedName("generations") List<Deletion> deletions) {
        public Pruned {
            deletions = List.copyOf(deletions);
        }
    }

    /** One generation in one repository. */
    public record Deletion(String repository, int generation) {}

    /**
     * Returns what would be deleted. All repositories must be reachable. Fails with {@link RefusedForSafety} if they do not all
     * have the same current generation, and with errors of keys and stores.
     */
    public Pruned plan(List<KeyRoot> roots) {
        List<Current> all = roots.stream().map(this::current).toList();
        Current first = all.get(0);
        for (Current other : all) {
            if (other.number() != first.number() || !other.bytes().equals(first.bytes())) {
                throw new RefusedForSafety(
                        other.root().describe() + " has keyset generation " + other.number() + ", "
                                + first.root().describe() + " has " + first.number()
                                + (other.number() == first.number() ? " with other bytes" : "")
                                + ": nothing is pruned before all have the same",
                        "`tidemark keys rotate` completes a rotation that has not reached all; `tidemark keys status` "
                                + "says which is which");
            }
        }
        List<Deletion> deletions = new ArrayList<>();
        for (KeyRoot root : roots) {
            await(access.numbers(root.store())).stream()
                    .filter(number -> number < first.number())
                    .forEach(number -> deletions.add(new Deletion(root.name(), number)));
        }
        return new Pruned(first.number(), deletions);
    }

    /**
     * Deletes what {@link #plan} returns. Generations that are gone already are no error.
     *
     * @param before gets each repository with the generation that is kept, before anything of it is deleted
     */
    public Pruned run(List<KeyRoot> roots, ObjIntConsumer<KeyRoot> before) {
        Pruned plan = plan(roots);
        for (KeyRoot root : roots) {
            before.accept(root, plan.kept());
            access.spares(root.store()).prune(plan.kept());
            plan.deletions().stream()
                    .filter(deletion -> deletion.repository().equals(root.name()))
                    .forEach(deletion -> awaitDone(root.store().delete(ObjectNames.generation(deletion.generation()))));
        }
        return plan;
    }

    /**
     * What a store still has of the generations that were deleted.
     *
     * @param versions each with its name and its version's identifier; null if the store cannot tell
     */
    public record Leftovers(
            String repository, String location, @Nullable List<String> versions) {}

    /** Asks a store for the earlier versions of the generations below this one, and of their spares. */
    public static Leftovers leftovers(KeyRoot root, int kept) {
        Pattern numbered = Pattern.compile("(?:" + ObjectNames.KEYS + "|" + ObjectNames.SPARES + ")([0-9]{8})\\..*");
        List<String> versions = new ArrayList<>();
        for (String prefix : List.of(ObjectNames.KEYS, ObjectNames.SPARES + "0")) {
            var found = awaitOptional(root.store().earlierVersions(prefix).onErrorComplete(StoreException.class));
            if (found.isEmpty()) {
                return new Leftovers(root.name(), root.store().location(), null);
            }
            found.get().forEach((name, ids) -> {
                Matcher generation = numbered.matcher(name.value());
                if (generation.matches() && Integer.parseInt(generation.group(1)) < kept) {
                    ids.forEach(id -> versions.add(name + " version " + id));
                }
            });
        }
        return new Leftovers(root.name(), root.store().location(), versions);
    }

    private record Current(KeyRoot root, int number, ByteBuffer bytes) {}

    private Current current(KeyRoot root) {
        try (OpenedKeyset opened = await(access.open(root.store(), root.marker()))) {
            int number = opened.generation().number();
            byte[] bytes = await(GenerationStore.bytes(root.store(), number));
            // This fails if this node has already used a higher generation here: the repository was then rolled back.
            opened.sealing();
            return new Current(root, number, ByteBuffer.wrap(bytes));
        }
    }
}
