package io.tidemark.pipeline.daemon.metrics;

import static io.tidemark.pipeline.daemon.metrics.Standings.NOW;
import static io.tidemark.pipeline.daemon.metrics.WatchedHost.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.failure.StoreFailed;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;

/** What a reader sees of the service's page in Chromium, on a desk, a tablet and a phone. */
@Tag("slow")
final class StatusPageBrowserTest {
    private static final int DESK = 1280;
    private static final int TABLET = 800;
    private static final int PHONE = 360;
    private static final List<String> TWENTY =
            List.of(("accounts analytics archive auth billing catalog crm events geo inventory ledger mail"
                            + " orders payments reports search sessions shop tickets warehouse-eu-central-1-reporting")
                    .split(" "));

    private static Browser browser;
    private final Disposable.Swap server = Disposables.swap();
    private WatchedHost host;
    private int port;

    @BeforeAll
    static void startBrowser(@TempDir Path directory) throws IOException {
        browser = new Browser(directory);
    }

    @AfterAll
    static void endBrowser() {
        if (browser != null) {
            browser.close();
        }
    }

    @BeforeEach
    void makeHost(@TempDir Path state) {
        host = new WatchedHost(state);
    }

    @AfterEach
    void close() {
        browser.leave();
        browser.prefer("light");
        server.dispose();
        host.close();
    }

    private void open(int width) {
        host.watch(IntStream.rangeClosed(1, 9)
                        .mapToObj(years -> Standing.Expiry.certificate(
                                "client certificate", "kms" + years, NOW.plus(Duration.ofDays(365L * years))))
                        .toArray(Standing.Expiry[]::new))
                .settle();
        await(() -> !host.metrics.page().contains("for the first time"));
        host.clock.pass(Duration.ofSeconds(20));
        serve();
        browser.open(port, width, 720);
    }

    private void serve() {
        CompletableFuture<String> address = new CompletableFuture<>();
        server.update(new MetricsServer(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                        host.metrics,
                        event -> address.complete(event.fields().get(0).value()),
                        host.files)
                .run()
                .subscribe());
        port = Integer.parseInt(address.join().substring(address.join().lastIndexOf(':') + 1));
    }

    private static void requireFit(String picture, int width) throws IOException {
        browser.picture(picture);
        assertThat(browser.run("return document.documentElement.scrollWidth").getAsInt())
                .isEqualTo(width);
        assertThat(browser.run("return Array.from(document.querySelectorAll('.cells dd, .row h2, .problems li'))"
                                + ".filter(one => one.scrollWidth > one.clientWidth).map(one => one.innerText)")
                        .getAsJsonArray())
                .as("text that leaves its place")
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {DESK, PHONE})
    void oneHealthyCluster_isOneRow_andTheRestIsFolded(int width) throws IOException {
        host.add("shop").healthy();
        open(width);

        requireFit("one-healthy", width);
        assertThat(browser.texts("h1")).containsExactly("Cluster shop is protected");
        assertThat(browser.texts(".row h2")).containsExactly("OK shop");
        assertThat(browser.texts(".cells dd"))
                .map(text -> text.replaceAll("\\d+ (seconds|minutes)", "moments"))
                .containsExactly(
                        "4 days from 20 Dec read moments ago",
                        "moments ago read moments ago",
                        "2 hours ago 5 kept read moments ago",
                        "in 21 hours 25 Dec 01:00",
                        "22 hours ago passed read moments ago");
        assertThat(browser.texts("main").get(0)).doesNotContain("kms1", "pg_wal", "Every moment", "out of date");

        browser.click("#cluster-shop summary");
        browser.click("#expiries summary");

        requireFit("one-unfolded", width);
        assertThat(browser.texts("main").get(0)).contains("kms1", "pg_wal", "Every moment");
    }

    @ParameterizedTest
    @ValueSource(ints = {DESK, PHONE})
    void oneBrokenCluster_showsItsCommandsOnTheFirstScreen(int width) throws IOException {
        host.add("shop").healthy().gap().rehearsal(Duration.ofHours(1), "amcheck has failed");
        open(width);

        requireFit("one-broken", width);
        assertThat(browser.texts("h1")).containsExactly("Cluster shop needs attention");
        assertThat(browser.texts(".problems code")).containsExactly("tidemark backup", "tidemark rehearse");
        assertThat(browser.run(
                                "return document.querySelector('.problems').getBoundingClientRect().bottom < innerHeight")
                        .getAsBoolean())
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {DESK, PHONE})
    void twentyHealthyClusters_getOneAnswer(int width) throws IOException {
        TWENTY.forEach(name -> host.add(name).healthy());
        open(width);

        requireFit("twenty-healthy", width);
        assertThat(browser.texts("h1")).containsExactly("All 20 clusters are protected");
        assertThat(browser.texts(".row h2"))
                .isEqualTo(TWENTY.stream().map(name -> "OK " + name).toList());
    }

    @ParameterizedTest
    @ValueSource(ints = {DESK, TABLET, PHONE})
    void twentyClusters_beginWithTheBrokenOnes(int width) throws IOException {
        TWENTY.forEach(host::add);
        host.add("tickets").commit(Duration.ofSeconds(5));
        host.add("mail").backup(Duration.ofDays(9)).commit(Duration.ofSeconds(5));
        host.add("geo").backup(Duration.ofHours(5)).commit(Duration.ofHours(3));
        TWENTY.stream()
                .filter(name -> !List.of("tickets", "mail", "geo").contains(name))
                .forEach(name -> host.add(name).healthy());
        host.add("payments").gap();
        host.add("search").away();
        host.add("warehouse-eu-central-1-reporting").keys = Mono.error(new StoreFailed("kms.internal.example is away"));
        open(width);

        requireFit("twenty-broken", width);
        assertThat(browser.texts("h1")).containsExactly("5 of 20 clusters need attention");
        assertThat(browser.texts(".row h2"))
                .hasSize(20)
                .startsWith(
                        "FAIL search",
                        "FAIL tickets",
                        "FAIL payments",
                        "FAIL warehouse-eu-central-1-reporting",
                        "WARN mail",
                        "UNKNOWN geo",
                        "OK accounts");
        assertThat(browser.texts("#cluster-payments .problems code"))
                .containsExactly("tidemark backup --cluster payments");
        assertThat(host.metrics.page()).doesNotContain("internal.example");
        browser.prefer("dark");
        browser.picture("twenty-broken-dark");
    }

    @Test
    void figuresOfARepositoryThatIsAway_lookStale() throws IOException {
        host.add("shop").healthy();
        open(DESK);
        String fresh = look();

        host.add("shop").away();
        host.clock.pass(Duration.ofHours(3));
        browser.pass(Duration.ofSeconds(15));
        await(() -> browser.texts(".row h2").contains("FAIL shop"));

        requireFit("stale", DESK);
        assertThat(look()).isNotEqualTo(fresh);
        assertThat(browser.texts(".stale small")).hasSize(4).containsOnly("old: read 3 hours ago");
        browser.click("#cluster-shop summary");
        assertThat(browser.texts(".facts div")).anyMatch(text -> text.startsWith("Last commit 3 hours ago"));
    }

    private static String look() {
        return browser.run(
                        "const style = getComputedStyle(document.querySelector('.cells strong')); return style.color + style.fontStyle")
                .getAsString();
    }

    @Test
    void pageOfAServiceThatHasEnded_promisesNothing_andAges() throws IOException {
        host.add("shop").healthy();
        open(DESK);

        server.update(Disposables.disposed());
        await(() -> {
            browser.pass(Duration.ofSeconds(1));
            return !browser.texts(".out-of-date").isEmpty();
        });
        browser.pass(Duration.ofHours(5));
        await(() -> browser.texts(".cells small").contains("read 5 hours ago"));

        requireFit("away", DESK);
        assertThat(browser.texts("main").get(0))
                .startsWith("This page is out of date The service last answered 5 hours ago")
                .doesNotContain("protected");
        assertThat(browser.run("return document.title").getAsString()).startsWith("Out of date");

        serve();
        await(() -> browser.texts("h1").contains("Cluster shop is protected"));
        assertThat(browser.texts(".out-of-date")).isEmpty();
    }

    @Test
    void newBackup_appearsByItself_andWhatIsUnfoldedStays() {
        host.add("auth").healthy();
        WatchedHost.Bucket shop = host.add("shop").healthy();
        open(DESK);
        browser.click("#cluster-shop summary");

        shop.backup(Duration.ZERO).mark.set(host.clock.instant());
        browser.pass(Duration.ofSeconds(15));

        await(() -> browser.texts("#cluster-shop .cells span").contains("6 kept")
                && browser.texts("tr.backup").size() == 6);
        assertThat(browser.texts(".repository h2")).contains("Recovery of shop").doesNotContain("Recovery of auth");
    }

    @Test
    void namesOfUsers_stayText() {
        String name = "<img src=x>\"'&amp;</h2>";
        host.add(name).healthy().segment(Duration.ofSeconds(5), name).gap();
        host.add("shop").healthy();
        open(DESK);
        browser.click(".cluster summary");

        assertThat(browser.texts(".row bdi")).containsExactly(name, "shop");
        assertThat(browser.texts("td bdi")).anyMatch(text -> text.contains(name));
        assertThat(browser.run("return document.querySelectorAll('img').length").getAsInt())
                .isZero();
    }
}
