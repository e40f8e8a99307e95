package io.tidemark.it.tampering;

import io.tidemark.crypto.keyset.Generation;
import io.tidemark.crypto.keyset.RecoveryPublicKey;
import io.tidemark.crypto.keyset.SealingKeyset;
import io.tidemark.pipeline.keys.GenerationMaker;
import io.tidemark.pipeline.keys.RecipientChoice;
import io.tidemark.pipeline.repository.catalog.RepositoryMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;

/** Forges a generation of the keyset. This needs no secret, because HPKE encrypts with the recipient's public key. */
final class ForgedGeneration {
    private ForgedGeneration() {}

    /**
     * Writes generation 2 for the repository's own cluster. It can be opened with the recovery key, but contains another
     * keyset.
     */
    static void generation(Path recoveryPublicKey, Path root, Path to) throws IOException {
        RepositoryMarker marker =
                RepositoryMarker.parse(ByteBuffer.wrap(Files.readAllBytes(root.resolve("tidemark.json"))));
        RecoveryPublicKey key = RecoveryPublicKey.parsePem(Files.readString(recoveryPublicKey));
        try (SealingKeyset other = SealingKeyset.create()) {
            Generation forged = new GenerationMaker(
                            List.of(new RecipientChoice.OfRecovery("recovery", key)), Clock.systemUTC())
                    .make(other, marker.cluster(), 2);
            Files.write(to, forged.toJson());
        }
    }
}
