package io.tidemark.kmip.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.tidemark.kmip.KmipException.FilesUnusable;
import io.tidemark.kmip.testing.Pki;
import io.tidemark.kmip.text.SavedText;
import io.tidemark.kmip.text.SecretText;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Reads PEM files as editors, consoles and {@code cat} write them. Every certificate is found, or the error names the damaged
 * line.
 */
final class PemAsSavedTest {
    private static final String BOM = "\uFEFF";

    @TempDir
    Path directory;

    private Pki pki;
    private String first;
    private String second;

    @BeforeEach
    void write() throws Exception {
        pki = Pki.in(directory);
        first = Files.readString(pki.file("ca.crt"));
        second = Files.readString(pki.file("other-ca.crt"));
    }

    private List<String> names(byte[] content) throws Exception {
        Path file = Files.write(directory.resolve("trust.pem"), content);
        return TrustAnchors.read(file, TlsFiles.Password.NONE).facts().stream()
                .map(CertificateFacts::commonName)
                .toList();
    }

    @Test
    void bundles_asPeopleSaveThem_keepEveryCertificate() throws Exception {
        List<String> both = names((first + second).getBytes(UTF_8));
        assertThat(both).hasSize(2);
        Map<String, BinaryOperator<String>> ways = new TreeMap<>();
        ways.put("byte order mark", (a, b) -> BOM + a + b);
        ways.put("a byte order mark in each file", (a, b) -> BOM + a + BOM + b);
        ways.put("no newline between", (a, b) -> a.strip() + b);
        ways.put("no newline at the end", (a, b) -> a + b.strip());
        ways.put("Windows' line ends", (a, b) -> (a + b).replace("\n", "\r\n"));
        ways.put("old line ends of a Macintosh", (a, b) -> (a + b).replace('\n', '\r'));
        ways.put("trailing spaces", (a, b) -> (a + b).replace("\n", "  \n"));
        ways.put("indented, as from YAML", (a, b) -> "    " + (a + b).replace("\n", "\n    "));
        ways.put("text between", (a, b) -> "Paris, für den Speicher\n=====\n" + a + "\nsubject: CN=B\n" + b + "end\n");
        ways.put("text before on the same line", (a, b) -> "our CA: " + a + "the other: " + b);
        ways.put("blank lines inside", (a, b) -> a.replace("\n", "\n\n") + b);
        ways.put(
                "another block between",
                (a, b) -> a + "-----BEGIN DH PARAMETERS-----\nMEYC\n-----END DH PARAMETERS-----\n" + b);
        ways.put("the old label", (a, b) -> a.replace("CERTIFICATE", "X509 CERTIFICATE") + b);
        for (var way : ways.entrySet()) {
            String saved = way.getValue().apply(first, second);
            assertThat(names(saved.getBytes(UTF_8))).as(way.getKey()).isEqualTo(both);
            assertThat(names((BOM + saved).getBytes(UTF_16LE)))
                    .as(way.getKey() + ", UTF-16")
                    .isEqualTo(both);
        }
    }

    @Test
    void trustedCertificateOfOpenssl_counts() throws Exception {
        byte[] der = der(first);
        byte[] uses = {0x30, 0x0c, 0x30, 0x0a, 0x06, 0x08, 0x2b, 0x06, 0x01, 0x05, 0x05, 0x07, 0x03, 0x01};
        byte[] both = java.util.Arrays.copyOf(der, der.length + uses.length);
        System.arraycopy(uses, 0, both, der.length, uses.length);
        String trusted = "-----BEGIN TRUSTED CERTIFICATE-----\n"
                + Base64.getEncoder().encodeToString(both) + "\n-----END TRUSTED CERTIFICATE-----\n";

        assertThat(names((trusted + second).getBytes(UTF_8))).hasSize(2);
    }

    @Test
    void certificatesInDer_oneBehindTheOther_bothCount() throws Exception {
        byte[] one = der(first);
        byte[] other = der(second);
        byte[] both = java.util.Arrays.copyOf(one, one.length + other.length);
        System.arraycopy(other, 0, both, one.length, other.length);

        assertThat(names(both)).hasSize(2);
    }

    private static byte[] der(String pem) {
        return Base64.getMimeDecoder().decode(pem.replaceAll("-----.*-----", ""));
    }

    @Test
    void aBlockThatIsSwitchedOff_doesNotCount() throws Exception {
        assertThat(names((first + "#" + second.strip().replace("\n", "\n#") + "\n").getBytes(UTF_8)))
                .hasSize(1);
    }

    @Test
    void aDamagedCertificate_isAnErrorThatNamesItsLine_neverLeftOut() throws Exception {
        long line = first.lines().count() + 1;
        List<String> damages = List.of(
                second.replace("-----BEGIN", "----BEGIN"),
                second.replace("-----BEGIN", "\u2014\u2014-BEGIN"),
                second.replace("-----END CERTIFICATE-----\n", ""),
                second.replace("-----END CERTIFICATE-----\n", "") + first,
                second.replace("-----END CERTIFICATE-----", "-----END CERT"),
                "-----BEGIN CERT",
                new String(second.getBytes(UTF_16LE), UTF_8),
                second.substring(0, 90) + "\u00a0" + second.substring(90),
                second.substring(0, 200) + second.substring(211),
                "> " + second.replace("\n", "\n> "));
        for (String damaged : damages) {
            FilesUnusable failure =
                    catchThrowableOfType(FilesUnusable.class, () -> names((first + damaged).getBytes(UTF_8)));
            assertThat(failure).as(damaged).isNotNull().hasMessageContaining(" line " + line + " ");
        }
    }

    @Test
    void commentInLatin1_doesNotMatter() throws Exception {
        assertThat(names(("# f\u00fcr uns\n" + first + "B\u00fcro\n" + second).getBytes(ISO_8859_1)))
                .hasSize(2);
    }

    @Test
    void passwordInAnotherEncoding_isRefusedWithItsLine() {
        assertThatThrownBy(() -> SecretText.firstLine("\r\ngr\u00fcn".getBytes(ISO_8859_1)))
                .hasMessage("line 2 is not text in UTF-8");
        assertThatThrownBy(() -> SecretText.firstLine("horse\r\n".getBytes(UTF_16LE)))
                .hasMessage("line 1 is not text in UTF-8");
    }

    @Test
    void privateKeys_asPeopleSaveThem_areRead() throws Exception {
        for (String name : List.of("client-alice.key", "client-alice.pkcs1enc.key", "client-alice.pkcs8enc.key")) {
            String key = Files.readString(pki.file(name));
            for (String saved : List.of(BOM + key, key.replace("\n", "\r\n"), key.strip(), key.replace("\n", " \n"))) {
                Path file = Files.writeString(directory.resolve("saved.key"), saved);

                assertThat(ClientIdentity.read(pki.file("client-alice.crt"), file, Pki.PASSWORD::toCharArray)
                                .facts()
                                .commonName())
                        .isEqualTo("alice");
            }
        }
    }

    @Test
    void passwordFile_asPeopleSaveIt_isWhatTheyWouldType() throws Exception {
        String password = "Grüße an 🐎 ";
        for (String saved : List.of(
                password,
                password + "\n",
                password + "\r\n",
                password + "\r",
                BOM + password + "\r\n",
                password + "\n\n",
                "\n" + password + "\n \n")) {
            assertThat(SecretText.firstLine(saved.getBytes(UTF_8))).containsExactly(password.toCharArray());
            assertThat(SecretText.firstLine((BOM + saved).getBytes(UTF_16LE))).containsExactly(password.toCharArray());
        }
        assertThat(SecretText.firstLine("a\ufffd".getBytes(UTF_8))).containsExactly('a', SavedText.REPLACED);
        assertThat(SecretText.firstLine(new byte[0])).isEmpty();
        assertThat(SecretText.lines("a\n\nb\n".getBytes(UTF_8))).hasSize(2);
    }
}
