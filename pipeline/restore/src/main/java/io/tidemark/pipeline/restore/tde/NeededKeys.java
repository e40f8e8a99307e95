package io.tidemark.pipeline.restore.tde;

import static io.tidemark.pipeline.control.Await.await;
import static io.tidemark.pipeline.control.Await.awaitDone;
import static java.util.Objects.requireNonNull;

import io.tidemark.crypto.tde.keys.PrincipalKeyHeader;
import io.tidemark.crypto.tde.keys.ProviderFile;
import io.tidemark.pipeline.failure.KeysFailed;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.tde.KeyOpening;
import io.tidemark.pipeline.tde.OpenedFiles;
import io.tidemark.pipeline.tde.PrincipalKeyUse;
import io.tidemark.pipeline.tde.PrincipalKeys;
import io.tidemark.pipeline.tde.TdeFiles;
import io.tidemark.pipeline.tde.replay.KeyChange;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Finds the origin's principal keys that a restored server will ask for: those that its key files name, and those that the WAL
 * changes to. Fetches each of them once, because a missing key would stop the server in the middle of its recovery.
 */
final class NeededKeys {
    private final PrincipalKeys principals;
    private final TdeFiles files;
    private final Function<KeyChange, TdeFiles> providersAt;

    /**
     * @param files the restored server's key files, as far as they come from the origin
     * @param providersAt returns the files that describe the provider of a key when replay asks for the key
     */
    NeededKeys(PrincipalKeys principals, TdeFiles files, Function<KeyChange, TdeFiles> providersAt) {
        this.providersAt = providersAt;
        this.principals = principals;
        this.files = files;
    }

    /** @param changes how the WAL changes the principal keys */
    List<NeededKey> of(List<KeyChange> changes) {
        // the headers of the WAL keys are enough to check a principal key
        OpenedFiles opened = await(new KeyOpening(principals)
                .open(files.within(TdeFiles.Scope.WAL), TdeFiles.Scope.FULL)
                .doOnNext(OpenedFiles::close));
        List<NeededKey> needed = ofFiles(opened);
        for (KeyChange change : changes) {
            if (change.needsKey()) {
                add(ofChange(change, needed), needed);
            }
        }
        return needed;
    }

    private List<NeededKey> ofFiles(OpenedFiles opened) {
        List<NeededKey> needed = new ArrayList<>();
        new TreeMap<>(files.headers()).forEach((file, header) -> {
            PrincipalKeyUse use = requireNonNull(opened.principals().get(file), file);
            KeysFailed why = opened.closed().get(file);
            add(
                    new NeededKey(
                            List.of(file),
                            TdeFiles.providerOwner(header.info()),
                            use.provider(),
                            use.key(),
                            why == null ? null : why.getMessage()),
                    needed);
        });
        return needed;
    }

    private static void add(NeededKey key, List<NeededKey> to) {
        for (int i = 0; i < to.size(); i++) {
            if (to.get(i).isSame(key)) {
                to.set(i, to.get(i).and(key));
                return;
            }
        }
        to.add(key);
    }

    private NeededKey ofChange(KeyChange change, List<NeededKey> known) {
        PrincipalKeyHeader.Info info =
                new PrincipalKeyHeader.Info(change.database(), change.provider(), change.name(), files.changed());
        TdeFiles providers = providersAt.apply(change);
        String provider = providers
                .provider(info)
                .map(ProviderFile.Provider::name)
                .orElseGet(() -> "provider " + change.provider() + ", which the WAL adds");
        long owner = TdeFiles.providerOwner(info);
        NeededKey key =
                new NeededKey(List.of("WAL from " + change.lsn() + " on"), owner, provider, change.name(), null);
        if (known.stream().anyMatch(key::isSame)) {
            return key;
        }
        try {
            awaitDone(principals.fetchUnverified(info, providers).doOnNext(FetchedKey::close));
            return key;
        } catch (KeysFailed why) {
            return why.reason() == KeysFailed.Reason.UNNAMED
                    ? key.withDoubt(why.getMessage())
                    : new NeededKey(key.uses(), owner, provider, change.name(), why.getMessage());
        }
    }
}
