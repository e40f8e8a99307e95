package io.tidemark.pipeline.keys;

import io.tidemark.pipeline.base.config.KeyServerKind;
import io.tidemark.pipeline.keys.kmip.KmipKind;
import io.tidemark.pipeline.keys.vault.VaultKind;
import java.util.List;

/** The kinds of key server, in the order in which the reference shows their settings. The configuration finds this class by its name. */
public final class KeyServerKinds implements KeyServerKind.Registry {
    @Override
    public List<KeyServerKind> kinds() {
        return List.of(new VaultKind(), new KmipKind());
    }
}
