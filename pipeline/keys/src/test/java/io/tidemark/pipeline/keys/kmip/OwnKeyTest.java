package io.tidemark.pipeline.keys.kmip;

import static io.tidemark.pipeline.base.control.Await.sequential;
import static io.tidemark.pipeline.keys.Await.one;
import static io.tidemark.pipeline.keys.kmip.Kms.ALICE;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.tidemark.crypto.KeyAccess;
import io.tidemark.crypto.SecretBytes;
import io.tidemark.crypto.keyset.CheckValue;
import io.tidemark.crypto.keyset.ProviderKey;
import io.tidemark.kmip.message.Operation;
import io.tidemark.kmip.message.attribute.State;
import io.tidemark.kmip.message.attribute.UsageMask;
import io.tidemark.kmip.testing.Dialect;
import io.tidemark.kmip.testing.Reply;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.base.failure.KeysFailed.Reason;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.provider.KeyCreator.Outcome;
import io.tidemark.pipeline.keys.provider.KeyReference;
import io.tidemark.pipeline.keys.provider.KeyWrapper.Wrapped;
import io.tidemark.pipeline.postgres.wire.EventLoops;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import reactor.core.publisher.Mono;

/** Creates keys for Tidemark, exactly one even after interruptions, and encrypts with them at the server. */
@Tag("slow")
final class OwnKeyTest {
    private static final EventLoops LOOPS = EventLoops.open(1);
    private static final String NAME = "tidemark-own";
    private static final KeyReference OWN = KeyReference.named(NAME);
    private static final byte[] BOUND = "tidemark:1:uuid:keys:00000001".getBytes(US_ASCII);
    private static final byte[] SECRET = "no key, but kept like one".getBytes(US_ASCII);

    @TempDir
    private Path directory;

    private Kms kms;

    private Kms kms(Dialect dialect) {
        kms = new Kms(directory, dialect, LOOPS);
        return kms;
    }

    @AfterEach
    void close() {
        kms.close();
    }

    @AfterAll
    static void end() {
        LOOPS.close().block();
    }

    @ParameterizedTest
    @EnumSource(Dialect.class)
    void create_absentKey_makesAnActiveOneOf256BitsThatIsFound(Dialect dialect) {
        KmipKeyProvider provider = kms(dialect).provider();

        assertThat(provider.create(NAME)).isEqualTo(Outcome.MADE);

        String id = kms.keys.named(NAME).get(0);
        assertThat(kms.keys.state(id)).isEqualTo(State.ACTIVE);
        assertThat(kms.keys.usage(id)).isEqualTo(UsageMask.ENCRYPT.and(UsageMask.DECRYPT));
        FetchedKey fetched = one(provider.fetch(OWN));
        assertThat(fetched.bytes().copy(KeyAccess.insecure())).hasSize(32).isEqualTo(kms.keys.bytes(id));
        fetched.close();
    }

    @Test
    void create_secondTime_leavesTheKeyAsItIs() {
        KmipKeyProvider provider = kms(Dialect.COSMIAN).provider();
        provider.create(NAME);

        assertThat(provider.create(NAME)).isEqualTo(Outcome.PRESENT);

        assertThat(kms.keys.named(NAME)).hasSize(1);
    }

    @Test
    void create_longName_isFoundByItsCutName() {
        KmipKeyProvider provider = kms(Dialect.COSMIAN).provider();
        String typed = "é".repeat(127);

        assertThat(provider.create(typed)).isEqualTo(Outcome.MADE);
        assertThat(provider.create(typed)).isEqualTo(Outcome.PRESENT);
        assertThat(kms.keys.ids()).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource(
            value = Operation.class,
            names = {"ACTIVATE", "CREATE"})
    void create_connectionLostWhileItWasDone_isFinishedByTheNextRun(Operation lost) {
        KmipKeyProvider provider = kms(Dialect.PYKMIP).provider();
        kms.keys.distort(lost, reply -> Reply.resetting());
        assertThat(failure(sequential(() -> provider.create(NAME))).isTransient())
                .isTrue();
        kms.keys.calm();
        if (lost == Operation.ACTIVATE) {
            kms.keys.put(kms.keys.named(NAME).get(0), State.PRE_ACTIVE);
        }

        assertThat(provider.create(NAME)).isEqualTo(Outcome.PRESENT);

        assertThat(kms.keys.named(NAME))
                .singleElement()
                .satisfies(id -> assertThat(kms.keys.state(id)).isEqualTo(State.ACTIVE));
    }

    @Test
    void create_searchWithoutAnswer_makesNoKey() {
        KmipKeyProvider provider = kms(Dialect.COSMIAN).provider();
        kms.keys.distort(Operation.LOCATE, reply -> Reply.resetting());

        assertThat(failure(sequential(() -> provider.create(NAME))).reason()).isEqualTo(Reason.UNREACHABLE);

        assertThat(kms.keys.asked()).doesNotContain(Operation.CREATE);
    }

    @Test
    void create_anotherMakesOneInBetween_leavesThatOneAlone() {
        KmipKeyProvider provider = kms(Dialect.COSMIAN).provider();
        String[] theirs = new String[1];
        kms.keys.before(Operation.CREATE, () -> theirs[0] = kms.keys.keep(ALICE, NAME, new byte[32]));

        assertThat(provider.create(NAME)).isEqualTo(Outcome.PRESENT);

        FetchedKey fetched = one(provider.fetch(OWN));
        assertThat(fetched.id()).isEqualTo(theirs[0]);
        assertThat(kms.keys.state(theirs[0])).isEqualTo(State.ACTIVE);
        fetched.close();
    }

    @ParameterizedTest
    @EnumSource(Dialect.class)
    void create_keyThatIsLeftOver_isNotDestroyed_andIsReported(Dialect dialect) {
        KmipKeyProvider provider = kms(dialect).provider();
        kms.keys.before(Operation.CREATE, () -> kms.keys.keep(ALICE, NAME, new byte[32]));

        provider.create(NAME);

        String ours = kms.keys.ids().get(1);
        assertThat(kms.keys.state(ours)).isEqualTo(State.PRE_ACTIVE);
        assertThat(kms.keys.asked()).doesNotContain(Operation.DESTROY);
        assertThat(kms.events).singleElement().satisfies(event -> {
            assertThat(event.kind().code()).isEqualTo("TM-KEY-009");
            assertThat(event.toString()).contains(ours);
        });
        FetchedKey fetched = one(provider.fetch(new KeyReference(NAME, ours, CheckValue.of(kms.keys.bytes(ours)))));
        assertThat(fetched.id()).isEqualTo(ours);
        fetched.close();
    }

    @Test
    void create_serverThatCannotRename_leavesBothKeys_andReportsThem() {
        KmipKeyProvider provider = kms(Dialect.COSMIAN).provider();
        kms.keys.refuse(Operation.MODIFY_ATTRIBUTE, 0x04, "no such operation");
        kms.keys.before(Operation.CREATE, () -> kms.keys.keep(ALICE, NAME, new byte[32]));

        KeysFailed failure = failure(sequential(() -> provider.create(NAME)));

        assertThat(failure.reason()).isEqualTo(Reason.AMBIGUOUS);
        assertThat(kms.keys.ids()).hasSize(2).allSatisfy(id -> {
            assertThat(failure).hasMessageContaining(id);
            assertThat(kms.keys.state(id)).isEqualTo(State.PRE_ACTIVE);
        });
        assertThat(kms.events).hasSize(1);
    }

    @Test
    void create_serverThatRefusesASecondKeyOfAName_isAskedAgainAndGivesTheFirst() {
        KmipKeyProvider provider = kms(Dialect.PYKMIP).provider();
        kms.keys.followTheSpecification();
        kms.keys.before(Operation.CREATE, () -> kms.keys.keep(ALICE, NAME, new byte[32]));

        assertThat(provider.create(NAME)).isEqualTo(Outcome.PRESENT);

        assertThat(kms.keys.ids())
                .singleElement()
                .satisfies(id -> assertThat(kms.keys.state(id)).isEqualTo(State.ACTIVE));
    }

    @Test
    void create_nameOfAKeyThatIsNotShown_saysThatNothingWasMade() {
        KmipKeyProvider provider = kms(Dialect.PYKMIP).provider();
        kms.keys.followTheSpecification();
        String theirs = kms.keys.keep("bob", NAME, new byte[32]);

        assertThat(failure(sequential(() -> provider.create(NAME))))
                .hasMessageContaining("refuses a second key \"" + NAME + "\"")
                .satisfies(failure -> assertThat(failure.hint())
                        .hasValueSatisfying(hint -> assertThat(hint).contains("another owner", "Nothing was made")));
        assertThat(kms.keys.ids()).containsExactly(theirs);
    }

    @Test
    void create_nameOfAnArchivedKey_makesNoSecondOne() {
        KmipKeyProvider provider = kms(Dialect.PYKMIP).provider();
        kms.keys.followTheSpecification();
        String archived = kms.keys.keep(ALICE, NAME, new byte[32]);
        kms.keys.archive(archived);

        assertThat(failure(sequential(() -> provider.create(NAME))).reason()).isEqualTo(Reason.STATE);

        assertThat(kms.keys.asked()).doesNotContain(Operation.CREATE);
    }

    @Test
    void create_thatMayNotActivate_namesTheKeyWithWhichTheNextRunGoesOn() {
        KmipKeyProvider provider = kms(Dialect.COSMIAN).provider();
        kms.keys.refuse(Operation.ACTIVATE, 0x0C, "not today");

        assertThat(failure(sequential(() -> provider.create(NAME))))
                .hasMessageContaining(kms.keys.ids().get(0))
                .hasMessageContaining("cannot be activated");
        kms.keys.calm();

        assertThat(provider.create(NAME)).isEqualTo(Outcome.PRESENT);
        assertThat(kms.keys.ids()).hasSize(1);
    }

    @Test
    void create_serverThatIgnoresTheName_doesNotUseSomebodyElsesKey() {
        KmipKeyProvider provider = kms(Dialect.COSMIAN).provider();
        String theirs = theirsIsFoundForOurs();

        KeysFailed failure = failure(sequential(() -> provider.create(NAME)));

        assertThat(failure.reason()).isEqualTo(Reason.WRONG);
        assertThat(failure).hasMessageContaining("theirs");
        assertThat(kms.keys.state(theirs)).isEqualTo(State.PRE_ACTIVE);
    }

    @Test
    void wrap_serverThatIgnoresTheName_doesNotEncryptWithSomebodyElsesKey() {
        KmipKeyProvider provider = kms(Dialect.COSMIAN).provider();
        kms.keys.put(theirsIsFoundForOurs(), State.ACTIVE);

        KeysFailed failure = failure(Mono.defer(() -> provider.wrap(OWN, SecretBytes.copyOf(SECRET), BOUND)));

        assertThat(failure.reason()).isEqualTo(Reason.WRONG);
        assertThat(kms.keys.asked()).doesNotContain(Operation.ENCRYPT);
    }

    @Test
    void create_serverThatDoesNotTellNames_isNotTrusted() {
        KmipKeyProvider provider = kms(Dialect.PYKMIP).provider();
        String found = kms.keys.keep(ALICE, NAME, new byte[32]);
        kms.keys.refuse(Operation.GET_ATTRIBUTES, 0x0C, "no");

        KeysFailed failure = failure(sequential(() -> provider.create(NAME)));

        assertThat(failure.reason()).isEqualTo(Reason.UNNAMED);
        assertThat(failure.hint()).hasValueSatisfying(hint -> assertThat(hint).contains("Get Attributes"));
        assertThat(kms.keys.state(found)).isEqualTo(State.PRE_ACTIVE);
    }

    /** Makes the search return another key, as Cosmian before 5.22 did. Returns that key's identifier. */
    private String theirsIsFoundForOurs() {
        String ours = kms.keys.keep(ALICE, NAME, new byte[32]);
        String theirs = kms.keys.keep(ALICE, "theirs", new byte[32]);
        kms.keys.distort(
                Operation.LOCATE, reply -> reply.exchanging(ours.getBytes(US_ASCII), theirs.getBytes(US_ASCII)));
        return theirs;
    }

    @Test
    void create_severalAtOnce_leaveOneKeyOrFail() {
        Kms server = kms(Dialect.COSMIAN);
        for (int round = 0; round < 10; round++) {
            String name = NAME + round;
            Mono.whenDelayError(
                            sequential(() -> server.provider().create(name))
                                    .onErrorResume(KeysFailed.class, busy -> Mono.empty()),
                            sequential(() -> server.provider().create(name))
                                    .onErrorResume(KeysFailed.class, busy -> Mono.empty()),
                            sequential(() -> server.provider().create(name))
                                    .onErrorResume(KeysFailed.class, busy -> Mono.empty()))
                    .block();

            server.provider().create(name);

            FetchedKey fetched = one(server.provider().fetch(KeyReference.named(name)));
            assertThat(kms.keys.state(String.valueOf(fetched.id()))).isEqualTo(State.ACTIVE);
            fetched.close();
        }
    }

    @Test
    void create_deactivatedKeyWithThatName_makesNoSecondOne() {
        KmipKeyProvider provider = kms(Dialect.COSMIAN).provider();
        kms.keys.put(kms.keys.keep(ALICE, NAME, new byte[32]), State.DEACTIVATED);

        KeysFailed failure = failure(sequential(() -> provider.create(NAME)));

        assertThat(failure.reason()).isEqualTo(Reason.STATE);
        assertThat(failure).hasMessageContaining("deactivated");
        assertThat(kms.keys.named(NAME)).hasSize(1);
    }

    @Test
    void create_twoKeysWithThatName_areReportedWithTheirStatesAndNotChanged() {
        KmipKeyProvider provider = kms(Dialect.COSMIAN).provider();
        String first = kms.keys.keep(ALICE, NAME, new byte[32]);
        kms.keys.put(first, State.ACTIVE);
        String second = kms.keys.keep(ALICE, NAME, new byte[32]);

        KeysFailed failure = failure(sequential(() -> provider.create(NAME)));

        assertThat(failure.reason()).isEqualTo(Reason.AMBIGUOUS);
        assertThat(failure).hasMessageContaining(first + " (active)").hasMessageContaining(second + " (pre-active)");
        assertThat(kms.keys.state(second)).isEqualTo(State.PRE_ACTIVE);
    }

    @ParameterizedTest
    @EnumSource(Dialect.class)
    void wrap_activeKey_isUnwrappedOnlyByTheSameKey(Dialect dialect) {
        KmipKeyProvider provider = kms(dialect).provider();
        provider.create(NAME);
        String id = kms.keys.named(NAME).get(0);

        Wrapped wrapped = wrapped(provider);
        Wrapped again = wrapped(provider);

        assertThat(wrapped.key()).isEqualTo(new ProviderKey("under-test", NAME, id, null));
        assertThat(wrapped.bytes()).hasSize(12 + SECRET.length + 16);
        assertThat(again.bytes()).isNotEqualTo(wrapped.bytes());
        assertThat(opened(provider, KeyReference.of(wrapped.key()), wrapped.bytes()))
                .isEqualTo(SECRET);
        byte[] changed = wrapped.bytes();
        changed[20] ^= 1;
        assertThat(failure(provider.unwrap(KeyReference.of(wrapped.key()), changed, BOUND))
                        .reason())
                .isEqualTo(Reason.WRONG);
        assertThat(failure(provider.unwrap(KeyReference.of(wrapped.key()), wrapped.bytes(), SECRET))
                        .reason())
                .isEqualTo(Reason.WRONG);
        assertThat(failure(provider.unwrap(OWN, new byte[27], BOUND)).reason()).isEqualTo(Reason.WRONG);
    }

    @Test
    void wrap_preActiveKey_isRefused() {
        KmipKeyProvider provider = kms(Dialect.PYKMIP).provider();
        kms.keys.keep(ALICE, NAME, new byte[32]);

        KeysFailed failure = failure(Mono.defer(() -> provider.wrap(OWN, SecretBytes.copyOf(SECRET), BOUND)));

        assertThat(failure.reason()).isEqualTo(Reason.STATE);
        assertThat(failure).hasMessageContaining("not active yet");
    }

    @Test
    void wrap_keyThatMayNotEncrypt_isExplained() {
        KmipKeyProvider provider = kms(Dialect.COSMIAN).provider();
        provider.create(NAME);
        kms.keys.permit(kms.keys.named(NAME).get(0), UsageMask.WRAP_KEY);

        KeysFailed failure = failure(Mono.defer(() -> provider.wrap(OWN, SecretBytes.copyOf(SECRET), BOUND)));

        assertThat(failure.reason()).isEqualTo(Reason.DENIED);
        assertThat(failure.hint()).hasValueSatisfying(hint -> assertThat(hint).contains("Usage Mask"));
    }

    @Test
    void wrap_keyThatMayNotLeaveItsServer_worksWhereAFetchIsDenied() {
        KmipKeyProvider provider = kms(Dialect.COSMIAN).provider();
        provider.create(NAME);
        kms.keys.keepInside(kms.keys.named(NAME).get(0));

        Wrapped wrapped = wrapped(provider);

        assertThat(opened(provider, KeyReference.of(wrapped.key()), wrapped.bytes()))
                .isEqualTo(SECRET);
        assertThat(failure(provider.fetch(OWN)).reason()).isEqualTo(Reason.DENIED);
    }

    @Test
    void unwrap_deactivatedKey_opensIfTheServerAllowsIt_andExplainsTheStateOtherwise() {
        KmipKeyProvider provider = kms(Dialect.PYKMIP).provider();
        provider.create(NAME);
        Wrapped wrapped = wrapped(provider);
        kms.keys.put(kms.keys.named(NAME).get(0), State.DEACTIVATED);

        KeysFailed failure = failure(provider.unwrap(KeyReference.of(wrapped.key()), wrapped.bytes(), BOUND));

        assertThat(failure.reason()).isEqualTo(Reason.STATE);
        assertThat(failure).hasMessageContaining("deactivated").hasMessageContaining("0x0C");
        assertThat(failure(Mono.defer(() -> provider.wrap(OWN, SecretBytes.copyOf(SECRET), BOUND)))
                        .reason())
                .isEqualTo(Reason.STATE);
    }

    @Test
    void unwrap_missingIdentifier_triesAllKeysWithTheName() {
        KmipKeyProvider provider = kms(Dialect.COSMIAN).provider();
        provider.create(NAME);
        Wrapped wrapped = wrapped(provider);
        for (int i = 0; i < 3; i++) {
            kms.keys.put(kms.keys.keep(ALICE, NAME, new byte[32]), State.ACTIVE);
        }

        assertThat(opened(provider, new KeyReference(NAME, "00000000-gone", null), wrapped.bytes()))
                .isEqualTo(SECRET);
    }

    @Test
    void unwrap_destroyedKey_isLost() {
        KmipKeyProvider provider = kms(Dialect.COSMIAN).provider();
        provider.create(NAME);
        Wrapped wrapped = wrapped(provider);
        kms.keys.put(kms.keys.named(NAME).get(0), State.DESTROYED);

        assertThat(failure(provider.unwrap(KeyReference.of(wrapped.key()), wrapped.bytes(), BOUND))
                        .reason())
                .isEqualTo(Reason.LOST);
    }

    private static Wrapped wrapped(KmipKeyProvider provider) {
        try (SecretBytes secret = SecretBytes.copyOf(SECRET)) {
            return one(provider.wrap(OWN, secret, BOUND));
        }
    }

    private static byte[] opened(KmipKeyProvider provider, KeyReference reference, byte[] wrapped) {
        try (SecretBytes opened = one(provider.unwrap(reference, wrapped, BOUND))) {
            return opened.copy(KeyAccess.insecure());
        }
    }

    private static KeysFailed failure(Mono<?> work) {
        KeysFailed failure = catchThrowableOfType(KeysFailed.class, work::block);
        assertThat(failure).isNotNull().hasMessageContaining("under-test");
        return failure;
    }
}
