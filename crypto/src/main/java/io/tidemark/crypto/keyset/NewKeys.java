package io.tidemark.crypto.keyset;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.crypto.tink.Configuration;
import com.google.crypto.tink.InsecureSecretKeyAccess;
import com.google.crypto.tink.KeysetHandle;
import com.google.crypto.tink.TinkJsonProtoKeysetFormat;
import com.google.crypto.tink.streamingaead.AesGcmHkdfStreamingParameters;
import com.google.crypto.tink.streamingaead.StreamingAeadConfig2026;
import io.tidemark.crypto.KeyAccess;
import io.tidemark.crypto.MalformedKeyset;
import io.tidemark.crypto.SecretBytes;
import java.security.GeneralSecurityException;
import java.util.Arrays;

/** Lets Tink make the keys of a keyset, and write it. */
final class NewKeys {

    private static final AesGcmHkdfStreamingParameters PARAMETERS = parameters();
    private static final Configuration TINK = StreamingAeadConfig2026.get();

    private NewKeys() {}

    static SealingKeyset create() {
        return of(build(KeysetHandle.newBuilder()));
    }

    static SealingKeyset withNewPrimary(SealingKeyset old) {
        return of(build(KeysetHandle.newBuilder(handle(old.json()))));
    }

    private static KeysetHandle build(KeysetHandle.Builder builder) {
        try {
            return builder.setConfiguration(TINK)
                    .addEntry(KeysetHandle.generateEntryFromParameters(PARAMETERS)
                            .withRandomId()
                            .makePrimary())
                    .build();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Tink made no key", e);
        }
    }

    private static SealingKeyset of(KeysetHandle handle) {
        try {
            byte[] json = TinkJsonProtoKeysetFormat.serializeKeyset(handle, TINK, InsecureSecretKeyAccess.get())
                    .strip()
                    .getBytes(UTF_8);
            SealingKeyset made = TinkKeyset.parse(json);
            Arrays.fill(json, (byte) 0);
            return made;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Tink did not write its own keyset", e);
        }
    }

    private static KeysetHandle handle(SecretBytes json) {
        byte[] plain = json.copy(KeyAccess.insecure());
        try {
            return TinkJsonProtoKeysetFormat.parseKeyset(new String(plain, UTF_8), TINK, InsecureSecretKeyAccess.get());
        } catch (GeneralSecurityException | RuntimeException e) {
            // Leave out the cause: Tink's messages quote the text that it cannot parse, which holds keys.
            throw new MalformedKeyset(
                    "not a keyset in Tink's JSON form (" + e.getClass().getSimpleName() + ")");
        } finally {
            Arrays.fill(plain, (byte) 0);
        }
    }

    private static AesGcmHkdfStreamingParameters parameters() {
        try {
            return AesGcmHkdfStreamingParameters.builder()
                    .setKeySizeBytes(32)
                    .setDerivedAesGcmKeySizeBytes(32)
                    .setHkdfHashType(AesGcmHkdfStreamingParameters.HashType.SHA256)
                    .setCiphertextSegmentSizeBytes(65_536)
                    .build();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("Tink refused the format's own parameters", e);
        }
    }
}
