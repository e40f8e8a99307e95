package io.tidemark.pipeline.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.tidemark.pipeline.base.config.RepositoryPlace.BucketIdentity;
import io.tidemark.pipeline.base.config.SecretReference;
import io.tidemark.pipeline.base.failure.KeysFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Both parts of a bucket's access key, read from files as people have them. */
final class AccessKeyTest {
    private static final String ID = "AKIDEXAMPLE00001";
    private static final String SECRET = "wJalrXUtnFEMI/K7MDENG+bPxRfiCYEXAMPLEKEY";

    @TempDir
    Path directory;

    private SecretReference file(String name, String content) throws IOException {
        Path file = Files.write(directory.resolve(name), content.getBytes(UTF_8));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        return new SecretReference.OfFile(file);
    }

    private static KeysFailed refused(SecretReference id, SecretReference secret) {
        return catchThrowableOfType(
                KeysFailed.class, () -> new AccessKey(Map.of()).read(new BucketIdentity.KeyPair(id, secret)));
    }

    @Test
    void key_asAnyEditorSavesIt_isRead() throws Exception {
        for (String saved : List.of("%s", "%s\n", "%s\r\n", "\uFEFF%s\n\n", "  %s  \n")) {
            assertThat(new AccessKey(Map.of())
                            .read(new BucketIdentity.KeyPair(
                                    file("id", saved.replace("%s", ID)), file("secret", saved.replace("%s", SECRET)))))
                    .hasToString("KeyPair");
        }
    }

    @Test
    void filesOfIdAndSecret_exchanged_areFoundOutBeforeAnythingIsSent() throws Exception {
        KeysFailed refused = refused(file("id", SECRET), file("secret", ID));

        assertThat(refused).hasMessageContaining("access-key holds what looks like a secret");
        assertThat(refused.hint()).hasValueSatisfying(hint -> assertThat(hint).contains("exchange"));
    }

    @Test
    void fileOfAws_isNamedAsWhatItIs_withTheSettingForIt() throws Exception {
        for (String content : List.of(
                "[default]\naws_access_key_id = " + ID + "\naws_secret_access_key = " + SECRET + "\n",
                "\uFEFFAccess key ID,Secret access key\r\n" + ID + "," + SECRET + "\r\n",
                "export AWS_ACCESS_KEY_ID=" + ID + "\n")) {
            KeysFailed refused = refused(file("credentials", content), file("secret", SECRET));

            assertThat(refused)
                    .hasMessageContaining("access-key file " + directory.resolve("credentials"))
                    .hasMessageContaining("as the files of AWS have")
                    .hasMessageNotContaining(ID);
            assertThat(refused.hint())
                    .hasValueSatisfying(hint -> assertThat(hint).contains("s3.profile"));
        }
    }

    @Test
    void moreThanOneLine_andAForeignCharacter_areSaid() throws Exception {
        assertThat(refused(file("id", ID), file("secret", SECRET + "\n" + ID)))
                .hasMessageContaining("has 2 non-empty lines")
                .hasMessageNotContaining(ID);
        assertThat(refused(file("id", ID + "\u00a0x"), file("secret", SECRET)))
                .hasMessageContaining("character at position 17");
    }
}
