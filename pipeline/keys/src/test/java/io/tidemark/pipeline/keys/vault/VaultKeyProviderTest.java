package io.tidemark.pipeline.keys.vault;

import static io.tidemark.pipeline.keys.Await.one;
import static io.tidemark.pipeline.keys.vault.VaultBench.KEY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.tidemark.crypto.KeyAccess;
import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.keyset.CheckValue;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.provider.KeyCreator;
import io.tidemark.pipeline.keys.provider.KeyProvider;
import io.tidemark.pipeline.keys.provider.KeyProviderContract;
import io.tidemark.pipeline.keys.provider.KeyReference;
import io.tidemark.pipeline.postgres.wire.EventLoops;
import java.nio.file.Path;
import java.util.Base64;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Fetches and creates keys in Vault, in the form in which pg_tde stores them. */
final class VaultKeyProviderTest extends KeyProviderContract {
    private static final EventLoops LOOPS = EventLoops.open(1);

    private VaultBench bench;

    @BeforeEach
    void open(@TempDir Path directory) {
        bench = new VaultBench(directory, LOOPS);
    }

    @AfterEach
    void close() {
        bench.close();
    }

    @AfterAll
    static void end() {
        LOOPS.close().block();
    }

    @Override
    protected byte[] keptKey() {
        return bench.key();
    }

    @Override
    protected KeyProvider provider() {
        return bench.provider();
    }

    @Override
    protected KeyReference reference() {
        return KEY;
    }

    @Override
    protected void replaceKey() {
        bench.replaceKey();
    }

    @Override
    protected void removeKey() {
        bench.vault.remove("tidemark-prod");
    }

    @Override
    protected void goAway() {
        bench.vault.close();
    }

    @Override
    protected void refuse() {
        bench.vault.letIn("s.other");
    }

    @ParameterizedTest
    @ValueSource(strings = {"tidemark-prod#2", "tidemark-prod?2", "tidemark%2Dprod"})
    void fetch_nameThatAnOlderPgTdeDidNotEscape_findsOnlyAKeyThatProvesRight(String name) {
        KeyReference named = KeyReference.named(name);
        try (FetchedKey found = one(bench.provider().fetch(named.withProof(key -> true)))) {
            assertThat(found.bytes().copy(KeyAccess.insecure())).isEqualTo(bench.key());
        }
        bench.failure(named.withProof(key -> false), Reason.ABSENT);
        bench.failure(named, Reason.ABSENT);
    }

    @Test
    void fetch_request_isWhatPgTdeSends() {
        one(bench.provider().fetch(KEY)).close();

        assertThat(bench.vault.requests())
                .singleElement()
                .asString()
                .startsWith("GET /v1/secret/data/tidemark-prod HTTP/1.1\r\n")
                .contains("\r\nHost: 127.0.0.1:" + bench.vault.port() + "\r\n")
                .contains("\r\nX-Vault-Namespace: team-a/\r\n")
                .contains("\r\nX-Vault-Token: s.first\r\n");
    }

    /** Vault distinguishes upper and lower case in names, and pg_tde sends names unchanged. */
    @Test
    void fetch_nameInAnotherCase_isAnotherKey() {
        assertThat(bench.failure(KeyReference.named("Tidemark-Prod"), Reason.ABSENT))
                .isNotNull();
    }

    @Test
    void fetch_nameWrittenAnewMeanwhile_isFoundByItsVersion() {
        FetchedKey first = one(bench.provider().fetch(KEY));
        replaceKey();

        FetchedKey again = one(bench.provider().fetch(new KeyReference("tidemark-prod", first.id(), first.check())));

        assertThat(first.id()).isEqualTo("1");
        assertThat(again.check()).isEqualTo(first.check());
        assertThat(one(bench.provider().fetch(KEY)).check()).isNotEqualTo(first.check());
    }

    @Test
    void fetch_versionDestroyedButTheSameKeyWrittenAgain_isFoundByItsCheckValue() {
        bench.vault.put("tidemark-prod", bench.key());
        bench.vault.destroy("tidemark-prod", 1);
        KeyReference first = new KeyReference("tidemark-prod", "1", CheckValue.of(bench.key()));

        assertThat(one(bench.provider().fetch(first)).id()).isEqualTo("2");
    }

    @Test
    void fetch_destroyedVersion_isReportedAsLost() {
        bench.vault.destroy("tidemark-prod", 1);

        assertThat(bench.failure(KEY, Reason.LOST)).hasMessageContaining("this version cannot be recovered");
        assertThat(bench.failure(new KeyReference("tidemark-prod", "1", CheckValue.of(bench.key())), Reason.LOST))
                .hasMessageContaining("was destroyed");
    }

    @Test
    void fetch_deletedVersion_saysHowToUndelete() {
        bench.vault.play(
                "404 Not Found",
                "{\"data\":{\"data\":null,\"metadata\":{\"deletion_time\":\"2026-11-27T02:00:00Z\",\"destroyed\":false,\"version\":7}}}");

        assertThat(bench.failure(KEY, Reason.STATE).hint())
                .hasValue("vault kv undelete -mount=secret -versions=7 tidemark-prod");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "403 Forbidden       | {\"errors\":[\"permission denied\"]}             | DENIED",
                "404 Not Found       | {\"errors\":[]}                                  | ABSENT",
                "404 Not Found       | {\"errors\":[\"no handler for route x/data\"]}   | UNUSABLE",
                "404 Not Found       | <html>not found</html>                           | UNUSABLE",
                "400 Bad Request     | {\"errors\":[\"bad\"]}                           | UNUSABLE",
                "412 Precondition    | {\"errors\":[\"required index state\"]}          | UNREACHABLE",
                "429 Too Many        | {\"errors\":[\"rate limit\"]}                    | UNREACHABLE",
                "500 Internal        | {\"errors\":[\"internal error\"]}                | UNREACHABLE",
                "502 Bad Gateway     | <html>nginx</html>                               | UNREACHABLE",
                "503 Unavailable     | {\"errors\":[\"Vault is sealed\"]}               | UNREACHABLE",
                "204 No Content      | ''                                               | UNUSABLE",
                "200 OK              | {\"data\":{\"data\":{}}}                         | WRONG",
                "200 OK              | {\"data\":{\"data\":{\"key\":\"no base64!\"}}}    | WRONG",
                "200 OK              | {\"data\":{\"data\":{\"key\":\"c2hvcnQ=\"}}}      | WRONG",
                "200 OK              | {\"data\":{\"data\":{\"key\":12}}}               | WRONG",
                "200 OK              | {\"data\":{\"key\":\"c2hvcnQ=\"}}                 | WRONG",
                "200 OK              | {\"data\":{\"data\":{\"key\":\"AA==\",\"key\":\"AA==\"}}} | UNUSABLE",
                "200 OK              | {\"data\":{\"data\":{\"key\":\"c2hv               | UNUSABLE",
            })
    void fetch_answersWithoutAKey_haveDifferentReasons(String status, String body, Reason reason) {
        bench.vault.play(status, body);

        assertThat(bench.failure(KEY, reason))
                .hasMessageContaining("under-test")
                .hasMessageContaining("127.0.0.1");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "400 Bad Request | path disabled in replication DR secondary mode | address of the primary",
                "472 Secondary   | disaster recovery                              | address of the primary",
                "429 Too Many    | request path: rate limit quota exceeded        | sys/quotas",
                "503 Unavailable | Vault is sealed                                | unseal it",
                "503 Unavailable | rejected by adaptive overload protection       | `vault status` tells which",
            })
    void fetch_fromTheWrongVaultServer_explainsIt_andSaysNothingAboutTheKey(String status, String error, String hint) {
        bench.vault.play(status, "{\"errors\":[\"" + error + "\"]}");

        assertThat(bench.failure(KEY, Reason.UNREACHABLE).hint())
                .hasValueSatisfying(said -> assertThat(said).contains(hint));
    }

    @Test
    void create_absentKey_makesOneThatPgTdeWouldReadToo() {
        VaultKeyProvider provider = bench.provider();

        assertThat(provider.create("tidemark-new")).isEqualTo(KeyCreator.Outcome.MADE);

        FetchedKey made = one(provider.fetch(KeyReference.named("tidemark-new")));
        assertThat(made.bytes().length()).isEqualTo(32);
        assertThat(bench.vault.fields("tidemark-new")).matches("\"key\":\"[A-Za-z0-9+/]{43}=\"");
    }

    @Test
    void store_principalKey_isWrittenAsPgTdeDoes_andNeverReplaced() {
        VaultKeyProvider provider = bench.provider();

        assertThat(provider.store("fresh", SecretBytes.copyOf(new byte[16]))).isEqualTo(KeyCreator.Outcome.MADE);
        assertThat(provider.store("fresh", SecretBytes.copyOf(new byte[32]))).isEqualTo(KeyCreator.Outcome.PRESENT);

        assertThat(bench.vault.fields("fresh")).isEqualTo("\"key\":\"AAAAAAAAAAAAAAAAAAAAAA==\"");
    }

    @Test
    void create_keyThatIsThere_isLeftAsItIs() {
        VaultKeyProvider provider = bench.provider();

        assertThat(provider.create("tidemark-prod")).isEqualTo(KeyCreator.Outcome.PRESENT);

        assertThat(one(provider.fetch(KEY)).check()).isEqualTo(CheckValue.of(bench.key()));
    }

    @Test
    void create_tokenThatMayNotChangeKeys_findsTheKeyOfItsFirstRun() {
        bench.vault.allow("create", "read");
        VaultKeyProvider provider = bench.provider();

        assertThat(provider.create("tidemark-new")).isEqualTo(KeyCreator.Outcome.MADE);
        String made = bench.vault.fields("tidemark-new");

        assertThat(provider.create("tidemark-new")).isEqualTo(KeyCreator.Outcome.PRESENT);
        assertThat(bench.vault.fields("tidemark-new")).isEqualTo(made);
    }

    @Test
    void create_tokenThatMayOnlyCreate_findsTheKeyOfItsFirstRun() {
        bench.vault.allow("create");
        VaultKeyProvider provider = bench.provider();

        assertThat(provider.create("tidemark-new")).isEqualTo(KeyCreator.Outcome.MADE);
        String made = bench.vault.fields("tidemark-new");

        assertThat(provider.create("tidemark-new")).isEqualTo(KeyCreator.Outcome.PRESENT);
        assertThat(bench.vault.fields("tidemark-new")).isEqualTo(made);
    }

    @Test
    void create_tokenThatMayOnlyRead_namesTheMissingRight() {
        bench.vault.allow("read");

        KeysFailed refused = refusedToCreate();

        assertThat(refused.reason()).isEqualTo(Reason.DENIED);
        assertThat(refused.hint()).get(InstanceOfAssertFactories.STRING).contains("create", "secret/data/tidemark-new");
    }

    /** Version 1 ignores the condition and replaces an existing key, at a path that nobody reads. */
    @Test
    void create_inAStoreOfVersionOne_isRefusedBeforeAnythingIsWritten() {
        bench.vault.become(ScriptedVault.Kind.VERSION_1);

        KeysFailed refused = refusedToCreate();

        assertThat(refused).hasMessageContainingAll("version 1", "tidemark-new", "nothing was written");
        assertThat(refused.hint()).get(InstanceOfAssertFactories.STRING).contains("-version=2", "vault kv put");
        assertThat(bench.vault.writtenInVersionOne()).isEmpty();
        assertThat(bench.vault.requests()).noneMatch(request -> request.startsWith("POST"));
    }

    @Test
    void create_inAStoreOfUnknownVersion_isRefusedBeforeAnythingIsWritten() {
        bench.vault.become(ScriptedVault.Kind.VERSION_2_THAT_IS_NOT_NAMED);

        assertThat(refusedToCreate()).hasMessageContainingAll("does not say", "nothing was written");
        assertThat(bench.vault.requests()).noneMatch(request -> request.startsWith("POST"));
    }

    @Test
    void fetch_fromAStoreOfVersionOne_findsTheKeyWhereItsOwnClientPutsIt() {
        bench.vault.become(ScriptedVault.Kind.VERSION_1);
        String base64 = Base64.getEncoder().encodeToString(bench.key());
        bench.vault.writtenInVersionOne().put("tidemark-prod", "{\"key\":\"" + base64 + "\"}");

        FetchedKey found = one(bench.provider().fetch(KEY));

        assertThat(found.check()).isEqualTo(CheckValue.of(bench.key()));
        assertThat(found.id()).isNull();
        assertThat(bench.provider().create("tidemark-prod")).isEqualTo(KeyCreator.Outcome.PRESENT);
    }

    /** Earlier versions of Tidemark created keys there, reported a failure, and yet read them later. */
    @Test
    void fetch_fromAStoreOfVersionOne_findsTheKeyThatWasWrittenAsIfItWereVersionTwo() {
        bench.vault.become(ScriptedVault.Kind.VERSION_1);
        String base64 = Base64.getEncoder().encodeToString(bench.key());
        bench.vault
                .writtenInVersionOne()
                .put("data/tidemark-prod", "{\"options\":{\"cas\":0},\"data\":{\"key\":\"" + base64 + "\"}}");

        assertThat(one(bench.provider().fetch(KEY)).check()).isEqualTo(CheckValue.of(bench.key()));
        assertThat(bench.provider().create("tidemark-prod")).isEqualTo(KeyCreator.Outcome.PRESENT);
    }

    private KeysFailed refusedToCreate() {
        KeysFailed refused =
                catchThrowableOfType(KeysFailed.class, () -> bench.provider().create("tidemark-new"));
        assertThat(refused).isNotNull();
        return refused;
    }
}
