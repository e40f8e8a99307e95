package io.tidemark.pipeline.maintenance.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.pipeline.base.config.Requirement;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.keys.RepositoryAccess;
import io.tidemark.pipeline.maintenance.change.MarkWriter;
import io.tidemark.pipeline.maintenance.init.RepositoryFixture;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.Systems;
import io.tidemark.pipeline.repository.catalog.expiry.ExpiredWal;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.TimelineMark;
import io.tidemark.pipeline.repository.stage.Compress;
import io.tidemark.sinks.AccessRefused;
import io.tidemark.sinks.ObjectName;
import io.tidemark.sinks.ObjectStore;
import io.tidemark.sinks.StoreUnavailable;
import io.tidemark.sinks.testing.Fault;
import io.tidemark.sinks.testing.FaultyStore;
import io.tidemark.sinks.testing.MemoryStore;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Copies one repository to another, also when objects of either are damaged or missing. */
final class CopyTest {
    private static final String PACK = ObjectNames.pack(RepositoryFixture.SYSTEM, RepositoryFixture.LABEL, 1)
            .value();
    private static final String MANIFEST = ObjectNames.manifest(RepositoryFixture.SYSTEM, RepositoryFixture.LABEL)
            .value();
    private static final StoreUnavailable DOWN = new StoreUnavailable("down", null);

    private final RepositoryFixture fixture = new RepositoryFixture();
    /** A second repository with the marker and the keyset of the first, as {@code init} creates it. */
    private final MemoryStore target = fixture.copy("/b/prod");

    @BeforeEach
    void fillSource() {
        fixture.segments(1, 4);
        fixture.backup();
    }

    @Test
    void anEmptyRepository_isFilled_andAnotherRunFindsNothingToDo() {
        CopyReport report = copy(fixture.store, target);

        assertThat(report.problems()).isEmpty();
        assertThat(report.backups()).containsExactly(RepositoryFixture.LABEL.value());
        assertThat(report.objects()).isEqualTo(6);
        assertSameObjects();
        assertThat(copy(fixture.store, target).objects()).isZero();
    }

    @Test
    void markOfAnAbandonedTimeline_isCopied() {
        ObjectName mark = new TimelineMark(RepositoryFixture.SYSTEM, TimelineId.of(2), TimelineMark.Subject.TIMELINE, 1)
                .objectName();
        fixture.put(mark, "abandoned", new byte[] {1});

        assertThat(copy(fixture.store, target).problems()).isEmpty();
        assertThat(target.names()).contains(mark.value());
    }

    @Test
    void decisionWhichSystemIsProduction_isCopied_unlessItIsDamaged() {
        for (int day = 0; day < 2; day++) {
            Systems.admit(
                            open(fixture.store),
                            RepositoryFixture.SYSTEM,
                            RepositoryFixture.CLOCK.instant().plus(Duration.ofDays(day)),
                            "test",
                            Schedulers.immediate())
                    .block(Duration.ofSeconds(30));
        }
        List<String> decisions = fixture.store.names().stream()
                .filter(name -> name.startsWith(Systems.ADMISSIONS))
                .toList();
        fixture.store.plant(Systems.ADMISSIONS + "7", new byte[] {1});

        assertThat(copy(fixture.store, target).problems()).isEmpty();
        assertThat(target.names())
                .filteredOn(name -> name.startsWith(Systems.ADMISSIONS))
                .hasSize(2)
                .isEqualTo(decisions);
    }

    @Test
    void decisionThatTheTargetRefuses_isNamed() {
        Systems.admit(
                        open(fixture.store),
                        RepositoryFixture.SYSTEM,
                        RepositoryFixture.CLOCK.instant(),
                        "test",
                        Schedulers.immediate())
                .block(Duration.ofSeconds(30));
        Fault refusal = Fault.put().named(Systems.ADMISSIONS).nth(1).fails(new AccessRefused("403", null));

        CopyReport report = copy(fixture.store, FaultyStore.of(target, refusal));

        assertThat(report.problems()).isEmpty();
        assertThat(report.notCopied())
                .singleElement()
                .asString()
                .contains("which system is production", Systems.ADMISSIONS);
    }

    @Test
    void expiredWal_isNotCopied_unlessABackupNeedsIt() {
        ExpiredWal expired = new ExpiredWal(
                1,
                RepositoryFixture.CLOCK.instant(),
                List.of(new ExpiredWal.Range(RepositoryFixture.segment(1), RepositoryFixture.segment(2), null)));
        String list = ObjectNames.expiredWal(RepositoryFixture.SYSTEM, 1).value();
        fixture.put(ObjectNames.expiredWal(RepositoryFixture.SYSTEM, 1), "expired", expired.write());
        target.plant(list, fixture.store.content(list));
        fixture.store.uproot(list);

        assertThat(copy(fixture.store, target).problems()).isEmpty();

        assertThat(target.names())
                .contains(
                        MANIFEST,
                        ObjectNames.segment(RepositoryFixture.SYSTEM, RepositoryFixture.segment(2))
                                .value())
                .doesNotContain(ObjectNames.segment(RepositoryFixture.SYSTEM, RepositoryFixture.segment(1))
                        .value());
    }

    @Test
    void plan_reportsTheSameAsTheCopy_andWritesNothing() {
        List<String> before = target.names();

        CopyReport plan = copying().plan(open(fixture.store), open(target), Share.WHOLE);

        assertThat(plan.objects()).isEqualTo(6);
        assertThat(plan.backups()).containsExactly(RepositoryFixture.LABEL.value());
        assertThat(target.names()).isEqualTo(before);
    }

    @Test
    void interruptedCopy_leavesNoManifestWithoutItsPacks_andCanBeContinued() {
        for (int put = 1; put <= 7; put++) {
            MemoryStore filled = fixture.copy("/c/prod");
            List.copyOf(filled.names()).stream()
                    .filter(name -> name.startsWith(RepositoryFixture.SYSTEM.toString()))
                    .forEach(filled::uproot);
            ObjectStore failing = FaultyStore.of(filled, Fault.put().from(put).fails(DOWN));

            assertThatThrownBy(() -> copy(fixture.store, failing)).isSameAs(DOWN);
            assertThat(filled.names().contains(MANIFEST))
                    .as("manifest after put %s", put)
                    .isFalse();

            assertThat(copy(fixture.store, filled).problems()).isEmpty();
            assertThat(filled.names()).contains(MANIFEST, PACK);
        }
    }

    @Test
    void damagedObject_isReported_andTheOthersAreCopied() {
        String segment = ObjectNames.segment(RepositoryFixture.SYSTEM, RepositoryFixture.segment(4))
                .value();
        byte[] damaged = fixture.store.content(segment);
        damaged[damaged.length - 1] ^= 1;
        fixture.store.plant(segment, damaged);

        CopyReport report = copy(fixture.store, target);

        assertThat(report.problems()).singleElement().asString().startsWith(segment);
        assertThat(target.names()).doesNotContain(segment).contains(MANIFEST);
    }

    @Test
    void aBackupWhosePackIsDamaged_isNotPublished() {
        byte[] damaged = fixture.store.content(PACK);
        damaged[45] ^= 1;
        fixture.store.plant(PACK, damaged);

        CopyReport report = copy(fixture.store, target);

        assertThat(report.problems()).hasSize(2).anyMatch(problem -> problem.contains("lacks what the backup needs"));
        assertThat(target.names()).doesNotContain(PACK, MANIFEST);
    }

    @Test
    void aBackupWhoseWalIsMissing_isNotPublished() {
        fixture.store.uproot(ObjectNames.segment(RepositoryFixture.SYSTEM, RepositoryFixture.segment(3))
                .value());

        CopyReport report = copy(fixture.store, target);

        assertThat(report.problems()).singleElement().asString().contains("000000010000000000000003");
        assertThat(target.names()).contains(PACK).doesNotContain(MANIFEST);
    }

    @Test
    void otherContentUnderTheSameName_isAConflict_andIsNotOverwritten() {
        String segment = ObjectNames.segment(RepositoryFixture.SYSTEM, RepositoryFixture.segment(4))
                .value();
        byte[] rival = {1, 2, 3};
        target.plant(segment, rival);

        CopyReport report = copy(fixture.store, target);

        assertThat(report.problems()).singleElement().asString().startsWith(segment);
        assertThat(target.content(segment)).isEqualTo(rival);
        assertThat(target.names()).contains(MANIFEST);
    }

    @Test
    void putThatStoredNothing_isNoticed() {
        ObjectStore lying =
                FaultyStore.of(target, Fault.put().named("/wal/").nth(2).pretends());

        assertThatThrownBy(() -> copy(fixture.store, lying))
                .isInstanceOf(StoreFailed.class)
                .hasMessageContaining("does not have it");
    }

    @Test
    void sharedRuns_copyWalAndPacks_andALastRunTheManifests() {
        for (int number = 1; number <= 3; number++) {
            copying().run(open(fixture.store), open(target), new Share(number, 3), Progress.silent());
        }
        assertThat(target.names()).contains(PACK).doesNotContain(MANIFEST);

        assertThat(copy(fixture.store, target).objects()).isEqualTo(1);
        assertSameObjects();
    }

    @Test
    void intentsOfRunningBackups_areNotCopied() {
        String running = RepositoryFixture.SYSTEM + "/backup/20261127T030000Z-0a0b0c/";
        fixture.store.plant(running + "intent/00000001", new byte[100]);
        fixture.store.plant(running + "pack/01/00000001", new byte[100]);

        CopyReport report = copy(fixture.store, target);

        assertThat(report.problems()).isEmpty();
        assertThat(report.notCopied()).singleElement().asString().contains("running or was interrupted");
        assertThat(target.names()).noneMatch(name -> name.startsWith(running));
    }

    @Test
    void aRepositoryOfAnotherCluster_isRefused() {
        RepositoryFixture other = new RepositoryFixture();

        Repository theirs = now(new RepositoryAccess(other.access(), Schedulers.immediate())
                .open("b", Requirement.REQUIRED, other.store));
        assertThatThrownBy(() -> copying().run(open(fixture.store), theirs, Share.WHOLE, Progress.silent()))
                .isInstanceOf(IntegrityFailed.class);
    }

    /**
     * A gap before the newest segment would end every recovery there. So there must be none, whenever the copy is interrupted.
     */
    @Test
    void interruptedCopyOfWal_leavesNoGap() {
        List<String> prefixes = List.of(ObjectNames.walPrefix(RepositoryFixture.SYSTEM));
        List<String> wal = fixture.store.names().stream()
                .filter(name -> name.contains("/wal/"))
                .toList();
        assertThat(wal).hasSizeGreaterThan(2);
        for (int put = 1; put <= wal.size(); put++) {
            MemoryStore filled = fixture.copy("/c/prod");
            List.copyOf(filled.names()).stream()
                    .filter(name -> name.startsWith(RepositoryFixture.SYSTEM.toString()))
                    .forEach(filled::uproot);
            ObjectStore failing =
                    FaultyStore.of(filled, Fault.put().named("/wal/").nth(put).fails(DOWN));

            assertThatThrownBy(() -> now(
                            copying().runWal(open(fixture.store), open(failing), RepositoryFixture.SYSTEM, prefixes)))
                    .isSameAs(DOWN);
            assertThat(filled.names().stream().filter(name -> name.contains("/wal/")))
                    .containsExactlyElementsOf(wal.subList(0, put - 1));

            now(copying().runWal(open(fixture.store), open(filled), RepositoryFixture.SYSTEM, prefixes));
            assertThat(filled.names()).containsAll(wal).doesNotContain(MANIFEST, PACK);
        }
    }

    private void assertSameObjects() {
        for (String name : fixture.store.names()) {
            assertThat(target.content(name)).as(name).isEqualTo(fixture.store.content(name));
        }
    }

    private CopyReport copy(ObjectStore from, ObjectStore to) {
        return copying().run(open(from), open(to), Share.WHOLE, Progress.silent());
    }

    private Copy copying() {
        return new Copy(
                fixture.access(),
                new MarkWriter(new Compress(1, Schedulers.immediate()), "test", RepositoryFixture.CLOCK));
    }

    private Repository open(ObjectStore store) {
        return now(
                new RepositoryAccess(fixture.access(), Schedulers.immediate()).open("a", Requirement.REQUIRED, store));
    }

    private static <T> T now(Mono<T> mono) {
        return Objects.requireNonNull(mono.block(Duration.ofSeconds(30)));
    }
}
