package io.tidemark.pipeline.check.host;

import static io.tidemark.pipeline.base.control.Await.awaitOptional;

import io.tidemark.crypto.keyset.FileRecipient;
import io.tidemark.pipeline.base.config.Advice;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.config.KeyProviderSettings;
import io.tidemark.pipeline.base.config.KeySettings;
import io.tidemark.pipeline.base.config.RecipientSettings;
import io.tidemark.pipeline.base.failure.TidemarkException;
import io.tidemark.pipeline.base.hint.ShownCommand;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.check.probe.ServerState;
import io.tidemark.pipeline.check.store.CheckedRepository;
import io.tidemark.pipeline.keys.tde.KeyServerOfPgTde;
import io.tidemark.pipeline.maintenance.keyset.KeysetStatus;
import io.tidemark.pipeline.runtime.Site;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import reactor.core.publisher.Mono;

/** Checks that the key server of pg_tde protects the backups too, and that the configuration follows pg_tde's settings for it. */
public record KeyPlaceProbe(
        Site site, ClusterSettings cluster, Mono<ServerState> server, List<CheckedRepository> repositories)
        implements Probe {
    private static final String MOVE = ShownCommand.of("keys", "move").toString();

    @Override
    public void examine(ProbeReport report) {
        List<KeyServerOfPgTde> servers = serversOf(cluster);
        // pg_tde leaves its files behind when it is uninstalled.
        if (servers.isEmpty()
                || awaitOptional(server.onErrorComplete())
                        .filter(state -> !state.loads("pg_tde"))
                        .isPresent()) {
            return;
        }
        Map<String, String> given = site.effective().given();
        // All clusters share the provider, so it can follow only one of them.
        if (site.configuration().keys().providers().containsKey(KeyServerOfPgTde.PROVIDER)
                && servers.get(0).provider().equals(KeyServerOfPgTde.PROVIDER)
                && site.configuration().clusters().values().stream()
                        .flatMap(one -> serversOf(one).stream())
                        .noneMatch(one -> one.isFollowedBy(given))) {
            report.add(Finding.warning(
                    Advice.KEY_SERVER_CHANGED,
                    report.probe(),
                    "pg_tde now has its keys " + servers.get(0).place()
                            + ", and the repository key is fetched with another address or other files",
                    MOVE + " follows pg_tde. Run it on every node, before the old server or files go away"));
        }
        Set<String> files = keyFiles();
        if (!files.isEmpty()) {
            report.add(Finding.warning(
                    Advice.REPOSITORY_KEY_ON_HOST,
                    report.probe(),
                    "pg_tde has its keys " + servers.get(0).place()
                            + ", but a key file decrypts the backups without it: " + String.join(", ", files),
                    MOVE + " puts the repository key there too, so that a stolen disk opens nothing"));
        }
    }

    /** The probe of the data directory reports key files that cannot be read. */
    private List<KeyServerOfPgTde> serversOf(ClusterSettings one) {
        try {
            return KeyServerOfPgTde.of(one, site.configuration().keys());
        } catch (TidemarkException unreadable) {
            return List.of();
        }
    }

    /** A key file that has left the configuration still decrypts the generations that are not pruned. */
    private Set<String> keyFiles() {
        KeySettings keys = site.configuration().keys();
        Set<String> files = new TreeSet<>();
        keys.recipients().forEach(recipient -> {
            if (recipient instanceof RecipientSettings.OfProvider of
                    && keys.providers().get(of.provider()) instanceof KeyProviderSettings.FromFile file) {
                files.add(file.file().toString());
            }
        });
        if (files.isEmpty()) {
            repositories.stream()
                    .flatMap(one -> KeysetStatus.of(site.keysets(cluster), one.root()).generations().stream())
                    .flatMap(generation -> generation.recipients().stream())
                    .filter(FileRecipient.class::isInstance)
                    .forEach(file ->
                            files.add("\"" + file.name() + "\", which the repository still has as a recipient"));
        }
        return files;
    }
}
