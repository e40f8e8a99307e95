package io.tidemark.pipeline.maintenance.init;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.awaitDone;
import static io.tidemark.pipeline.base.control.Await.awaitList;
import static io.tidemark.pipeline.base.control.Await.awaitOptional;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.pipeline.base.config.ProductVersion;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.Systems;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ObjectName;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * The Clusters of Kubernetes that have archived into one root. Two namespaces may have the same Secret and the same name for a Cluster, and then a
 * recovery could get the other one's rows. The methods block.
 */
public record Owners(Repository repository, List<Owner> known) {
    private static final String MARK = ".owner-";
    private static final int MOST_BYTES = 1024;

    /** @param uid of the Cluster object, which a major upgrade keeps */
    public record Owner(SystemIdentifier system, int postgres, String namespace, String uid) {}

    /** A record that cannot be read must not stop archiving, so it is left out. */
    public static Owners of(Repository repository) {
        SealedObjects objects = repository.objects();
        List<Owner> known = new ArrayList<>();
        for (ObjectName name : awaitList(objects.names(Systems.ADMISSIONS).onErrorComplete(AccessRefused.class))) {
            if (name.value().contains(MARK)) {
                awaitOptional(objects.smallFile(name, MOST_BYTES, facts -> {})
                                .onErrorComplete(Unreadable::isAboutOneObject))
                        .map(text -> UTF_8.decode(text).toString().strip().split(" ", -1))
                        .ifPresent(words -> known.add(new Owner(
                                SystemIdentifier.parse(words[0]), Integer.parseInt(words[1]), words[2], words[3])));
            }
        }
        return new Owners(repository, known);
    }

    /** Fails if the root is another namespace's. Two systems that both have objects there go on, because nobody knows which came by mistake. */
    public void requireOpenTo(String namespace, SystemIdentifier system) {
        boolean isTaken = !known.isEmpty()
                && known.stream().noneMatch(owner -> owner.namespace().equals(namespace))
                && (known.stream().anyMatch(owner -> owner.system().equals(system))
                        || !await(Systems.of(repository.store()).hasElement(system)));
        if (isTaken) {
            throw new RefusedForSafety(
                    repository.store().location() + " belongs to a Cluster in the namespace "
                            + known.get(0).namespace(),
                    "give this Cluster a name of its own there: add a parameter such as cluster: " + namespace
                            + "-db to the plugin in spec.plugins");
        }
    }

    /** Returns whether the same Cluster has archived here with an earlier major version. */
    public boolean isUpgrade(Owner now) {
        return known.stream().anyMatch(owner -> owner.uid().equals(now.uid()) && owner.postgres() < now.postgres());
    }

    /** Stores the record unless it is there. A key that may only add WAL stores none. */
    public void add(Owner owner, Instant now) {
        if (!known.contains(owner)) {
            String line = owner.system() + " " + owner.postgres() + " " + owner.namespace() + " " + owner.uid() + "\n";
            SealedBody body = SealedBody.ofBytes(
                    UTF_8.encode(line),
                    digest -> Facts.of("index", digest, now, ProductVersion.text()),
                    repository.objects().compress(1));
            awaitDone(repository
                    .objects()
                    .put(ObjectName.of(Systems.admission(owner.system()).value() + MARK + owner.uid()), body)
                    .onErrorComplete(why -> why instanceof AccessRefused || Unreadable.isAboutOneObject(why)));
        }
    }
}
