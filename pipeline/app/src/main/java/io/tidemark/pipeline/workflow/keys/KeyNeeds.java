package io.tidemark.pipeline.workflow.keys;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.base.failure.SystemWords;
import io.tidemark.pipeline.keys.RecipientKey;
import io.tidemark.pipeline.keys.tde.PrincipalKeyUse;
import io.tidemark.pipeline.maintenance.keyset.KeyRoot;
import io.tidemark.pipeline.maintenance.keyset.KeysetStatus;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.pipeline.search.keys.AuditedRepository;
import io.tidemark.pipeline.search.keys.AuditedSystem;
import io.tidemark.pipeline.search.keys.DestroyedKeyEffects;
import io.tidemark.pipeline.search.keys.KeyName;
import io.tidemark.pipeline.workflow.keys.KeyNeed.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Says what would be lost without a key, for all configured clusters. It judges by what is stored and running, and not by the keys that the
 * configuration names. {@code kmip destroy}, {@code kmip revoke} and {@code keys audit} all ask here. The methods block.
 */
public final class KeyNeeds {
    private final List<Seen> clusters = new ArrayList<>();

    private record Seen(
            ClusterSettings cluster, ServerNeeds servers, List<AuditedRepository> audits, List<KeysetStatus> keysets) {}

    /** Recognises one key in its uses. */
    public interface Key {
        /** Whether pg_tde would find the key by this name. A provider can move to another server, so every use of the name counts. */
        boolean hasName(String name);

        boolean is(RecipientKey recipient);

        default Stream<KeyName> namesIn(AuditedSystem system) {
            return system.uses()
                    .map(PrincipalKeyUse::key)
                    .distinct()
                    .filter(this::hasName)
                    .map(KeyName::new);
        }
    }

    /** The servers are read before the repositories, so that no WAL is missed on its way between them. */
    public KeyNeeds(Site site, List<String> repositories, Progress progress) {
        for (ClusterSettings cluster : site.configuration().clusters().values()) {
            ServerNeeds servers = new ServerNeeds(site, cluster);
            KeysOperation keys = new KeysOperation(site, cluster);
            clusters.add(new Seen(
                    cluster,
                    servers,
                    site.configuration().repositories(repositories).stream()
                            .map(one -> keys.audit(one, progress))
                            .toList(),
                    site.configuration().repositories(repositories).stream()
                            .map(one -> KeysetStatus.ofNewest(
                                    site.keysets(cluster),
                                    new KeyRoot(one.name(), one.requirement(), site.store(cluster, one))))
                            .toList()));
        }
    }

    public List<AuditedRepository> audits() {
        return clusters.stream().flatMap(seen -> seen.audits().stream()).toList();
    }

    /** Returns the needs, the most certain first; none only if everything was examined. */
    public List<KeyNeed> of(Key key) {
        List<KeyNeed> needs = new ArrayList<>();
        for (Seen seen : clusters) {
            BiConsumer<Kind, String> add = (kind, text) -> needs.add(KeyNeed.of(seen.cluster(), kind, text));
            seen.servers()
                    .of(
                            key::hasName,
                            seen.audits().stream()
                                    .flatMap(audit -> audit.systems().stream()
                                            .filter(system -> audit.production().is(system.system())))
                                    .flatMap(system -> system.backups().stream())
                                    .toList())
                    .forEach(needs::add);
            seen.keysets().forEach(keyset -> inKeyset(keyset, key, add));
            for (AuditedRepository audit : seen.audits()) {
                if (audit.failure() != null) {
                    add.accept(Kind.UNKNOWN, unreadable(audit.repository().name(), audit.failure()));
                }
                audit.systems()
                        .forEach(system -> inRepository(
                                system,
                                key,
                                !seen.servers().knowsPrimary()
                                                && audit.production().is(system.system())
                                        ? Kind.LIVE
                                        : Kind.EARLIER,
                                add));
            }
        }
        return needs.stream()
                .distinct()
                .sorted(Comparator.comparing(KeyNeed::kind))
                .toList();
    }

    /** Does the same for a key as a person names it. */
    public List<KeyNeed> of(KeyName name) {
        return of(new Key() {
            @Override
            public boolean hasName(String other) {
                return name.mayBe(other);
            }

            @Override
            public boolean is(RecipientKey recipient) {
                return recipient.provider() != null
                        && (name.mayBe(recipient.name()) || name.text().equals(recipient.id()));
            }

            @Override
            public Stream<KeyName> namesIn(AuditedSystem system) {
                return Stream.of(name);
            }
        });
    }

    /** The current generation has all keys of the earlier ones. If it does not open here, any of them may be the current one. */
    private static void inKeyset(KeysetStatus keyset, Key key, BiConsumer<Kind, String> add) {
        if (keyset.failure() != null) {
            add.accept(Kind.UNKNOWN, unreadable(keyset.name(), keyset.failure()));
        }
        keyset.generations().stream()
                .filter(generation -> generation.number() >= keyset.used()
                        && generation.recipients().stream()
                                .map(RecipientKey::of)
                                .anyMatch(key::is))
                .findFirst()
                .ifPresent(generation -> add.accept(
                        Kind.REPOSITORY,
                        "generation " + generation.number() + " of the keyset of repository \"" + keyset.name()
                                + "\" is encrypted under it"));
    }

    private static String unreadable(String repository, Throwable why) {
        return "repository \"" + repository + "\" cannot be read: " + SystemWords.of(why);
    }

    private static void inRepository(AuditedSystem system, Key key, Kind ofServers, BiConsumer<Kind, String> add) {
        system.doubts().stream().findFirst().ifPresent(doubt -> add.accept(Kind.UNKNOWN, doubt));
        key.namesIn(system).map(name -> DestroyedKeyEffects.of(system, name)).forEach(found -> {
            found.servers()
                    .forEach(server -> add.accept(
                            ofServers,
                            "node " + server.node() + " had it when it was last seen, at "
                                    + HostTime.seconds(server.seen())));
            found.wal().stream()
                    .findFirst()
                    .ifPresent(wal ->
                            add.accept(Kind.EARLIER, "WAL from " + wal.first() + " on cannot be read without it"));
            Stream.concat(
                            found.backups().stream().map(AuditedSystem.Backup::label),
                            found.restores().stream().map(DestroyedKeyEffects.Restore::backup))
                    .max(Comparator.naturalOrder())
                    .ifPresent(label -> add.accept(Kind.EARLIER, "a restore of backup " + label + " needs it"));
        });
    }
}
