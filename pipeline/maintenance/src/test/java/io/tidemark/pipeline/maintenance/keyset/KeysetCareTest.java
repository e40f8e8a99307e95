package io.tidemark.pipeline.maintenance.keyset;

import static io.tidemark.pipeline.keys.Await.one;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.keyset.Recipient;
import io.tidemark.crypto.keyset.RecoveryPrivateKey;
import io.tidemark.crypto.keyset.RecoveryPublicKey;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.keys.FileIdentity;
import io.tidemark.pipeline.keys.GenerationMaker;
import io.tidemark.pipeline.keys.GenerationStore;
import io.tidemark.pipeline.keys.Identity;
import io.tidemark.pipeline.keys.KeysetAccess;
import io.tidemark.pipeline.keys.NoMemory;
import io.tidemark.pipeline.keys.OpenedKeyset;
import io.tidemark.pipeline.keys.RecipientChoice;
import io.tidemark.pipeline.keys.RepositoryAccess;
import io.tidemark.pipeline.keys.RootExpectation;
import io.tidemark.pipeline.keys.TestKey;
import io.tidemark.pipeline.keys.provider.KeyReference;
import io.tidemark.pipeline.maintenance.init.InitAdmission;
import io.tidemark.pipeline.maintenance.init.InitTarget;
import io.tidemark.pipeline.maintenance.init.Initialise;
import io.tidemark.pipeline.maintenance.init.Initialise.RecoveryKey;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.StoreException;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.testing.Fault;
import io.tidemark.sinks.testing.FaultyStore;
import io.tidemark.sinks.testing.MeddlingStore;
import io.tidemark.sinks.testing.MemoryStore;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

class KeysetCareTest {
    private static final Clock CLOCK = Clock.fixed(Instant.parse("2026-11-27T02:00:00Z"), ZoneOffset.UTC);
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final StoreException DOWN = new StoreUnavailable("timed out", null);

    private final RecoveryPublicKey recovery =
            RecoveryPrivateKey.generate(RANDOM).publicKey();
    private final TestKey key = new TestKey("box", 1);
    private final MemoryStore first = new MemoryStore("/a/prod");
    private final MemoryStore second = new MemoryStore("/b/prod");
    private KeysetAccess access = access(RootExpectation.notConfigured());

    @BeforeEach
    void initialise() {
        Initialise initialise = new Initialise(
                "prod",
                access,
                new RepositoryAccess(access, Schedulers.immediate()),
                maker(),
                new InitAdmission(null, InitAdmission.Mode.REFUSE, CLOCK, "test", Schedulers.immediate()),
                CLOCK,
                RANDOM);
        String root = initialise
                .run(
                        List.of(
                                new InitTarget("a", Requirement.REQUIRED, Mono.just(first)),
                                new InitTarget("b", Requirement.OPTIONAL, Mono.just(second))),
                        RecoveryKey.REQUIRED)
                .root();
        access = access(RootExpectation.exactly(root));
    }

    @Test
    void rotate_allReachable_putsIdenticalBytesEverywhereAndSealsWithTheNewKey() {
        long before = open(first).sealing().id();

        RotationReport report = rotate(first, second);

        assertThat(report.outcome()).isEqualTo(RotationReport.Outcome.ROTATED);
        assertThat(report.generation()).isEqualTo(2);
        assertThat(first.content("keys/00000002.json")).isEqualTo(second.content("keys/00000002.json"));
        assertThat(open(first).sealing().id()).isNotEqualTo(before);
        assertThat(open(first).keyset().newestFirst()).hasSize(2);
        assertThat(open(first).derivations().rootHex())
                .isEqualTo(open(second).derivations().rootHex());
    }

    @Test
    void rotate_optionalRepositoryDown_staysBehindThereAndSealsWithTheOldKey() {
        ObjectStore down = FaultyStore.of(second, Fault.put().fails(DOWN));

        RotationReport report = rotate(first, down);

        assertThat(report.behind())
                .extracting(RotationReport.Behind::repository)
                .containsExactly("b");
        assertThat(open(first).generation().number()).isEqualTo(2);
        assertThat(open(second).generation().number()).isEqualTo(1);
        assertThat(open(second).sealing()).isNotNull();
    }

    @Test
    void rotate_killedBetweenRepositories_isCompletedByTheNextRunWithoutAFurtherKey() {
        ObjectStore down = FaultyStore.of(second, Fault.put().named("00000002").fails(DOWN));
        assertThatThrownBy(() -> rotateRequired(first, down))
                .isInstanceOf(StoreFailed.class)
                .hasMessageContaining("did not receive keyset generation 2");

        RotationReport report = rotateRequired(first, second);

        assertThat(report.outcome()).isEqualTo(RotationReport.Outcome.COMPLETED);
        assertThat(report.generation()).isEqualTo(2);
        assertThat(second.content("keys/00000002.json")).isEqualTo(first.content("keys/00000002.json"));
        assertThat(rotateRequired(first, second).generation()).isEqualTo(3);
    }

    @Test
    void rotate_answerOfTheDecidingPutLost_makesOneGeneration() {
        ObjectStore losing = FaultyStore.of(first, Fault.put().nth(1).losesItsAnswer(DOWN));

        RotationReport report = rotate(losing, second);

        assertThat(report.generation()).isEqualTo(2);
        assertThat(first.names()).contains("keys/00000002.json").doesNotContain("keys/00000003.json");
        assertThat(second.content("keys/00000002.json")).isEqualTo(first.content("keys/00000002.json"));
    }

    @Test
    void rotate_twoAtOnce_loserReadsAgainAndBuildsOnTheWinner() {
        // The other rotation wins exactly between this one's listing and its put.
        ObjectStore racing = new MeddlingStore(first, () -> rotate(first, second));

        RotationReport report = rotate(racing, second);

        assertThat(report.generation()).isEqualTo(3);
        assertThat(open(first).keyset().newestFirst()).hasSize(3);
        assertThat(second.content("keys/00000002.json")).isEqualTo(first.content("keys/00000002.json"));
        assertThat(second.content("keys/00000003.json")).isEqualTo(first.content("keys/00000003.json"));
    }

    @Test
    void rotate_numbersSquatted_takesTheNextFreeOne() {
        first.plant(ObjectNames.generation(2).value(), new byte[0]);
        second.plant(ObjectNames.generation(3).value(), new byte[0]);

        RotationReport report = rotate(first, second);

        assertThat(report.generation()).isEqualTo(4);
        assertThat(open(second).generation().number()).isEqualTo(4);
    }

    @Test
    void rotate_everyNumberInReachSquatted_isNamed() {
        for (int number = 2; number <= 1001; number++) {
            first.plant(ObjectNames.generation(number).value(), new byte[0]);
        }

        assertThatThrownBy(() -> rotate(first, second))
                .isInstanceOf(IntegrityFailed.class)
                .hasMessageContaining("no generation number from 2 to 1001 is free");
    }

    @Test
    void rotate_recoveryKeyGoneFromTheConfiguration_isRefusedUnlessAllowed() {
        GenerationMaker without =
                new GenerationMaker(List.of(new RecipientChoice.OfFile(key, KeyReference.ONLY, RANDOM)), CLOCK);
        KeysetRotation rotation = new KeysetRotation(access, without);

        assertThatThrownBy(() -> rotation.run(roots(first, second), RecoveryKey.REQUIRED))
                .isInstanceOf(UsageError.class);
        assertThat(rotation.run(roots(first, second), RecoveryKey.WAIVED).generation())
                .isEqualTo(2);
    }

    private KeysetAccess openedBy(TestKey... keys) {
        return new KeysetAccess(
                Stream.of(keys).<Identity>map(FileIdentity::new).toList(),
                access.root(),
                NoMemory.ofGenerations(),
                EventLog.silent());
    }

    private KeysetRotation addressing(RecipientChoice... recipients) {
        return new KeysetRotation(access, new GenerationMaker(List.of(recipients), CLOCK));
    }

    @Test
    void recipients_oneRemoved_getANewKey_whichTheRemovedOneLacks() {
        TestKey other = new TestKey("other", 2);
        long before = open(first).sealing().id();
        access = openedBy(key, other);
        KeysetRotation change = addressing(new RecipientChoice.OfFile(other, KeyReference.ONLY, RANDOM));

        RotationReport report = change.changeRecipients(roots(first, second), RecoveryKey.WAIVED);

        assertThat(report.outcome()).isEqualTo(RotationReport.Outcome.ROTATED);
        assertThat(report.generation()).isEqualTo(2);
        assertThat(first.content("keys/00000002.json")).isEqualTo(second.content("keys/00000002.json"));
        access = openedBy(key);
        assertThat(open(first).generation().number()).isEqualTo(1);
        access = openedBy(other);
        assertThat(open(second).generation().number()).isEqualTo(2);
        assertThat(open(second).sealing().id()).isNotEqualTo(before);
        assertThat(open(second).keyset().newestFirst()).hasSize(2);
    }

    @Test
    void rotation_thatCompletesAnEarlierOne_stillRemovesARecipient() {
        TestKey other = new TestKey("other", 2);
        access = openedBy(key, other);
        addressing(new RecipientChoice.OfFile(key, KeyReference.ONLY, RANDOM))
                .run(roots(first, FaultyStore.of(second, Fault.put().fails(DOWN))), RecoveryKey.WAIVED);

        RotationReport report = addressing(new RecipientChoice.OfFile(other, KeyReference.ONLY, RANDOM))
                .run(roots(first, second), RecoveryKey.WAIVED);

        assertThat(report.outcome()).isEqualTo(RotationReport.Outcome.ROTATED);
        assertThat(report.recipients()).extracting(Recipient::name).containsExactly("other");
    }

    @Test
    void recipients_unchanged_makeNoGeneration_butCompleteOneThatWasInterrupted() {
        RecipientChoice box = new RecipientChoice.OfFile(key, KeyReference.ONLY, RANDOM);
        KeysetRotation change = addressing(box);
        change.changeRecipients(roots(first, FaultyStore.of(second, Fault.put().fails(DOWN))), RecoveryKey.WAIVED);

        RotationReport completed = change.changeRecipients(roots(first, second), RecoveryKey.REQUIRED);
        RotationReport unchanged = change.changeRecipients(roots(first, second), RecoveryKey.REQUIRED);

        assertThat(completed.outcome()).isEqualTo(RotationReport.Outcome.COMPLETED);
        assertThat(unchanged.outcome()).isEqualTo(RotationReport.Outcome.UNCHANGED);
        assertThat(second.names()).contains("keys/00000002.json").doesNotContain("keys/00000003.json");
    }

    @Test
    void recipients_withoutTheEarlierRecoveryKey_areRefusedUnlessAllowed() {
        KeysetRotation change = addressing(new RecipientChoice.OfFile(key, KeyReference.ONLY, RANDOM));

        assertThatThrownBy(() -> change.changeRecipients(roots(first, second), RecoveryKey.REQUIRED))
                .isInstanceOf(UsageError.class);
        assertThat(first.names()).doesNotContain("keys/00000002.json");
    }

    @Test
    void prune_planned_deletesNothing() {
        rotate(first, second);

        KeysetPruning.Pruned plan = new KeysetPruning(access).plan(roots(first, second));

        assertThat(plan.kept()).isEqualTo(2);
        assertThat(plan.deletions())
                .containsExactly(new KeysetPruning.Deletion("a", 1), new KeysetPruning.Deletion("b", 1));
        assertThat(first.names()).contains("keys/00000001.json");
    }

    @Test
    void prune_allHaveTheNewest_deletesTheOlderOnesAndTheKeysetStaysWhole() {
        rotate(first, second);

        new KeysetPruning(access).run(roots(first, second), (root, kept) -> {});

        assertThat(first.names()).doesNotContain("keys/00000001.json").contains("keys/00000002.json");
        assertThat(second.names()).doesNotContain("keys/00000001.json");
        assertThat(open(first).keyset().newestFirst()).hasSize(2);
    }

    @Test
    void prune_oldSpareThatCannotBeDeleted_failsAndKeepsItsGeneration() {
        first.plant("spare/00000001.20261127T020000Z", first.content("keys/00000001.json"));
        rotate(first, second);
        ObjectStore denying =
                FaultyStore.of(first, Fault.delete().named("spare/").fails(new AccessRefused("denied", null)));

        assertThatThrownBy(() -> new KeysetPruning(access).run(roots(denying, second), (root, kept) -> {}))
                .hasMessageContaining("an old key still decrypts spare/00000001.");
        assertThat(first.names()).contains("keys/00000001.json");
    }

    @Test
    void prune_oneRepositoryBehind_isRefused() {
        rotate(first, FaultyStore.of(second, Fault.put().fails(DOWN)));

        assertThatThrownBy(() -> new KeysetPruning(access).run(roots(first, second), (root, kept) -> {}))
                .isInstanceOf(RefusedForSafety.class);
        assertThat(first.names()).contains("keys/00000001.json");
    }

    @Test
    void prune_aForgedGenerationAbove_isNotWhatIsKept() {
        rotate(first, second);
        first.plant(ObjectNames.generation(3).value(), new byte[0]);

        KeysetPruning.Pruned pruned = new KeysetPruning(access).run(roots(first, second), (root, kept) -> {});

        assertThat(pruned.kept()).isEqualTo(2);
        assertThat(first.names()).contains("keys/00000002.json", "keys/00000003.json");
    }

    @Test
    void status_ofEachRepository_saysWhatCountsAndWhatFails() {
        rotate(first, second);
        ObjectStore gone = FaultyStore.of(second, Fault.any().fails(DOWN));

        List<KeysetStatus> status = roots(first, gone).stream()
                .map(root -> KeysetStatus.of(access, root))
                .toList();

        assertThat(status).extracting(KeysetStatus::used).containsExactly(2, 0);
        assertThat(status.get(0).generations()).hasSize(2);
        assertThat(status.get(1).failure()).isSameAs(DOWN);
    }

    @Test
    void put_aGenerationThatIsThere_isPresentOrTakenByItsBytes() {
        byte[] bytes = first.content("keys/00000001.json");

        assertThat(one(GenerationStore.put(first, 1, bytes))).isEqualTo(GenerationStore.Outcome.PRESENT);
        assertThat(one(GenerationStore.put(first, 1, new byte[2]))).isEqualTo(GenerationStore.Outcome.TAKEN);
        assertThat(first.content("keys/00000001.json")).isEqualTo(bytes);
    }

    private RotationReport rotate(ObjectStore one, ObjectStore other) {
        return new KeysetRotation(access, maker()).run(roots(one, other), RecoveryKey.REQUIRED);
    }

    private RotationReport rotateRequired(ObjectStore one, ObjectStore other) {
        return new KeysetRotation(access, maker())
                .run(
                        List.of(
                                new KeyRoot("a", Requirement.REQUIRED, one),
                                new KeyRoot("b", Requirement.REQUIRED, other)),
                        RecoveryKey.REQUIRED);
    }

    private static List<KeyRoot> roots(ObjectStore one, ObjectStore other) {
        return List.of(new KeyRoot("a", Requirement.REQUIRED, one), new KeyRoot("b", Requirement.OPTIONAL, other));
    }

    private OpenedKeyset open(ObjectStore store) {
        return one(RepositoryAccess.marker(store).flatMap(marker -> access.open(store, marker)));
    }

    private GenerationMaker maker() {
        return new GenerationMaker(
                List.of(
                        new RecipientChoice.OfFile(key, KeyReference.ONLY, RANDOM),
                        new RecipientChoice.OfRecovery("recovery", recovery)),
                CLOCK);
    }

    private KeysetAccess access(RootExpectation root) {
        return new KeysetAccess(List.of(new FileIdentity(key)), root, NoMemory.ofGenerations(), EventLog.silent());
    }
}
