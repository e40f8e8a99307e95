package io.tidemark.pipeline.maintenance.retention;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.config.RetentionRules;
import io.tidemark.pipeline.maintenance.retention.DrawnCatalog.Segment;
import io.tidemark.pipeline.maintenance.retention.DrawnCatalog.Taken;
import io.tidemark.pipeline.repository.catalog.needs.DatedBackup;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Expires drawn catalogs, and asks their own simulation what was lost. */
@Tag("slow")
final class RetentionProofTest {
    private static final int CATALOGS = 10_000;

    private int removed;
    private int removedByLabel;
    private int lostByTheRulesAlone;

    @Test
    void expiry_losesNoMomentOfTheWindow_noKeptBackup_andNotTheLastSoundOne() {
        for (int seed = 1; seed <= CATALOGS; seed++) {
            expire(seed);
        }

        System.out.println(removed + " backups removed, and " + removedByLabel
                + " by label; the rules alone lose a moment in " + lostByTheRulesAlone + " catalogs");
        assertThat(removed).isGreaterThan(CATALOGS);
        assertThat(removedByLabel).isGreaterThan(CATALOGS / 4);
        assertThat(lostByTheRulesAlone).as("the judge sees losses").isPositive();
    }

    private void expire(int seed) {
        Random random = new Random(new SplittableRandom(seed).nextLong());
        DrawnCatalog catalog = new DrawnCatalog(random);
        Duration window = random.nextInt(4) == 0 ? null : Duration.ofHours(1L + random.nextInt(100));
        RetentionPolicy policy = new RetentionPolicy(
                        new RetentionRules(
                                window == null || random.nextBoolean() ? 1 + random.nextInt(2) : null,
                                random.nextBoolean() ? 1 + random.nextInt(3) : null,
                                random.nextInt(4) == 0 ? 2 : null,
                                null,
                                null,
                                null,
                                window,
                                Duration.ZERO),
                        ZoneOffset.UTC)
                .endingOn(catalog.latest());
        List<DatedBackup> all = catalog.backups.stream().map(Taken::dated).toList();
        Instant begin = all.get(all.size() - 1).stopped().minus(window == null ? Duration.ZERO : window);
        RetentionProof proof = catalog.proof(policy);
        RetentionDecision decision = proof.decide(all, catalog.now);
        RetentionDecision ruled = policy.decide(all, catalog.timelines(), catalog.now);
        List<DatedBackup> kept = decision.kept();
        List<Segment> before = moments(catalog, begin, all, any -> true);

        assertThat(moments(catalog, begin, kept, wal(decision)))
                .as("seed %d", seed)
                .isEqualTo(before);
        List<Taken> sound = catalog.backups.stream()
                .filter(one -> restores(catalog, one, any -> true))
                .toList();
        assertThat(sound)
                .as("seed %d", seed)
                .allMatch(one -> !kept.contains(one.dated()) || restores(catalog, one, wal(decision)));
        assertThat(sound.isEmpty()
                        || !moments(catalog, Instant.MIN, kept, wal(decision)).isEmpty())
                .as("seed %d has a sound backup", seed)
                .isTrue();
        if (catalog.isFaultless()) {
            assertThat(kept).as("seed %d keeps no more than the rules", seed).isEqualTo(ruled.kept());
        }
        removed += all.size() - kept.size();
        lostByTheRulesAlone += moments(catalog, begin, ruled.kept(), wal(ruled)).equals(before) ? 0 : 1;

        List<DatedBackup> others = new ArrayList<>(all);
        DatedBackup named = others.remove(random.nextInt(all.size()));
        if (proof.objection(named, others, catalog.latest(), catalog.now).isEmpty()) {
            removedByLabel++;
            Instant from = window == null ? catalog.now : begin;
            assertThat(moments(catalog, from, others, any -> true))
                    .as("seed %d by label", seed)
                    .isEqualTo(moments(catalog, from, all, any -> true));
            assertThat(moments(catalog, Instant.MIN, others, any -> true))
                    .as("seed %d by label", seed)
                    .isNotEmpty();
        }
    }

    private static boolean restores(DrawnCatalog catalog, Taken backup, Predicate<Segment> wal) {
        return catalog.restores(backup, new Segment(backup.line(), backup.last()), wal);
    }

    private static Predicate<Segment> wal(RetentionDecision decision) {
        return file -> decision.needsWal(
                file.line().system(),
                file.name().timeline(),
                DrawnCatalog.at(file.number(), 0),
                DrawnCatalog.at(file.number() + 1, 0));
    }

    private static List<Segment> moments(
            DrawnCatalog catalog, Instant since, List<DatedBackup> backups, Predicate<Segment> wal) {
        List<Taken> usable = catalog.backups.stream()
                .filter(one -> backups.contains(one.dated()))
                .toList();
        return catalog.commits.entrySet().stream()
                .filter(commit -> !commit.getValue().isBefore(since))
                .map(Map.Entry::getKey)
                .filter(target -> usable.stream().anyMatch(backup -> catalog.restores(backup, target, wal)))
                .toList();
    }
}
