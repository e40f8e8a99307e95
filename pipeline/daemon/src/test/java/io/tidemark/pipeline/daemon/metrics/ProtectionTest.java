package io.tidemark.pipeline.daemon.metrics;

import static io.tidemark.pipeline.daemon.metrics.WatchedHost.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.hint.ClusterHints;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.heads.LeavingNotice;
import io.tidemark.pipeline.search.timeline.RepositoryMap;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** The page and the status say "protected" only on recent evidence, and learn at once what a command of this host has stored. */
final class ProtectionTest {
    private static final String PROTECTED = "Cluster shop is protected";
    private static final String UNKNOWN = "It is not known whether cluster shop is protected";

    private WatchedHost host;
    private WatchedHost.Bucket shop;

    @BeforeEach
    void makeHost(@TempDir Path state) {
        host = new WatchedHost(state);
        shop = host.add("shop").healthy();
    }

    @AfterEach
    void close() {
        host.close();
    }

    private Standing.Repository repository() {
        return host.metrics.now().clusters().get(0).repositories().get(0);
    }

    private String page() {
        return new StatusPage(new MapWatch.Page(host.metrics.now(), List.of(), List.of())).html();
    }

    private void requireAnswer(String headline, String reason) {
        assertThat(host.text()).startsWith(headline).contains(reason);
        assertThat(page()).contains("<h1>" + headline + "</h1>", reason);
    }

    /** Of a repository with more than a thousand objects, the service usually lists only the end of the WAL. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1000})
    void backupsOfThisHost_areShownWithoutAnyTimePassing(int segments) {
        for (int i = 0; i < segments; i++) {
            shop.commit(Duration.ofSeconds(30));
        }
        host.watch().settle();
        assertThat(page()).contains("5 kept");

        shop.backup(Duration.ofSeconds(20)).mark.set(host.clock.instant());
        shop.backup(Duration.ofSeconds(10)).mark.set(host.clock.instant());
        host.metrics.refreshed().block(Duration.ofMinutes(1));

        assertThat(page()).containsAnyOf("7 kept", "is being read again");
        host.settle();
        assertThat(repository().span().backups()).isEqualTo(7);
        assertThat(page()).contains("7 kept", PROTECTED);
    }

    @Test
    void change_isNoticedWhileNobodyLooks() {
        host.watch().settle();

        shop.backup(Duration.ZERO).mark.set(host.clock.instant());

        await(() -> {
            host.metrics.look();
            return repository().span().backups() == 6;
        });
    }

    @Test
    void questions_costNoReading_ifNothingHasChanged() {
        host.watch().settle();

        for (int i = 0; i < 20; i++) {
            host.metrics.refreshed().block(Duration.ofMinutes(1));
            host.metrics.look();
        }

        assertThat(shop.opened).hasValue(1);
    }

    @Test
    void whileAChangedRepositoryIsRead_theOldFiguresLookOld() {
        host.watch().settle();
        Mono<Repository> open = shop.opening;
        Sinks.Empty<Void> answer = Sinks.empty();
        shop.opening = answer.asMono().then(open);

        shop.backup(Duration.ofSeconds(1)).mark.set(host.clock.instant());
        host.metrics.refreshed().block(Duration.ofMinutes(1));

        requireAnswer(UNKNOWN, "has changed, and is being read again");
        assertThat(host.text()).contains("OUT OF DATE");
        assertThat(page()).contains("5 kept", "plain stale");

        answer.emitEmpty(Sinks.EmitFailureHandler.FAIL_FAST);
        host.settle();
        assertThat(page()).contains("6 kept", PROTECTED).doesNotContain("plain stale");
    }

    @Test
    void backupIntoARepositoryThatWasAway_endsThatProblem() {
        Mono<Repository> open = shop.opening;
        shop.away();
        host.watch().settle();
        requireAnswer("Cluster shop needs attention", "cannot be read");

        shop.opening = open;
        shop.backup(Duration.ZERO).mark.set(host.clock.instant());
        host.metrics.refreshed().block(Duration.ofMinutes(1));

        await(() -> host.text().startsWith(PROTECTED));
    }

    @Test
    void command_leavesNoFile_whereNoServiceWatches() {
        shop.mark.set(host.clock.instant());

        assertThat(shop.mark.file()).doesNotExist();
    }

    @Test
    void largeRepository_showsTheAgeOfItsListOfBackups_notThatOfTheLastLook() {
        for (int i = 0; i < 1000; i++) {
            shop.commit(Duration.ofSeconds(30));
        }
        RepositoryWatch watch = new RepositoryWatch(Optional::empty, () -> 0, () -> 0, host.clock);
        assertThat(watch.look(shop.opening).block(Duration.ofMinutes(1)).records())
                .isEqualTo(Standings.NOW);

        host.clock.pass(Duration.ofMinutes(1));
        assertThat(watch.look(shop.opening).block(Duration.ofMinutes(1)).wal()).isEqualTo(Standings.NOW);

        host.clock.pass(Duration.ofMinutes(2));
        RepositoryWatch.Reading later = watch.look(shop.opening).block(Duration.ofMinutes(1));
        assertThat(later.wal()).isEqualTo(host.clock.instant());
        assertThat(later.records()).isEqualTo(Standings.NOW);
    }

    @Test
    void repositoryThatWasNeverRead_isNotOk() {
        shop.opening = Mono.never();
        host.watch().metrics.look();

        requireAnswer(UNKNOWN, "is being read for the first time");
    }

    @Test
    void keyServerThatHasNotAnswered_isNotOk() {
        shop.keys = Mono.never();
        host.watch().metrics.look();
        await(() -> repository().listed() != null);

        requireAnswer(UNKNOWN, "the keys are being fetched");
    }

    @ParameterizedTest
    @ValueSource(ints = {16, -16})
    void oldReading_isNotOk_untilThePageHasItRenewed(int minutes) {
        host.watch().settle();
        requireAnswer(PROTECTED, "OK");

        host.clock.pass(Duration.ofMinutes(minutes));

        requireAnswer(UNKNOWN, "was last read 16 min ago");
        assertThat(page()).contains("old: read ");
        host.metrics.page();
        await(() -> host.text().startsWith(PROTECTED));
    }

    @Test
    void hourWithoutWal_isNotOk_ifNoPrimaryCanBeSeen() {
        host.clock.pass(Duration.ofMinutes(61));
        host.watch().settle();

        requireAnswer(UNKNOWN, "has received no WAL for 61 min");
    }

    @Test
    void daemonInTheBackground_promisesNothing() {
        Standing seen = host.watch().settle().metrics.now();

        assertThat(new Standing(seen.at(), seen.at(), 0, seen.clusters(), List.of(), HostMetrics.Range.THIS_HOST, null)
                        .text())
                .startsWith(UNKNOWN + ".")
                .anyMatch(line -> line.endsWith("run `tidemark info`"));
    }

    @Test
    void damageThatOnlyTheTimelineHasFound_isNotOk() {
        Standing seen = host.watch().settle().metrics.now();
        List<RepositoryMap> damaged = List.of(new RepositoryMap("shop", "paris", ClusterHints.NONE, null, null));

        assertThat(new StatusPage(new MapWatch.Page(seen, List.of(), damaged)).html())
                .contains(UNKNOWN, "<code>tidemark timeline</code>");
    }

    @Test
    void repositoryThatTheClusterHasLeft_staysAProblem_whenThePageReadsItAgain() {
        new LeavingNotice(Standings.NOW, List.of("/srv/new"), "").store(shop.repository.objects());
        host.watch().settle();
        host.clock.pass(Duration.ofSeconds(30));

        await(() -> host.metrics.page().contains(", read on "));

        assertThat(host.metrics.page()).contains("Cluster shop needs attention", "[repository-left]");
    }

    @Test
    void status_hasTheOrderOfThePage() {
        host.add("crm").backup(Duration.ofDays(9)).commit(Duration.ZERO);
        host.add("mail").commit(Duration.ZERO);
        host.add("pay").healthy().gap();
        host.watch().settle();

        assertThat(host.text())
                .startsWith("3 of 4 clusters need attention.\nFAIL     mail: ")
                .containsSubsequence(
                        "FAIL     pay: ",
                        "WARN     crm: ",
                        "\nCLUSTER",
                        "\nmail ",
                        "\npay ",
                        "\ncrm ",
                        "\nshop ",
                        "\ncluster pay\n");
        assertThat(page()).containsSubsequence("<bdi>mail", "<bdi>pay", "<bdi>crm", "<bdi>shop");
    }
}
