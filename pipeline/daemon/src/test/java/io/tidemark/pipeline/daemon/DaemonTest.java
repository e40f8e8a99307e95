package io.tidemark.pipeline.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.failure.Busy;
import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.daemon.DaemonSetup.Kind;
import io.tidemark.pipeline.daemon.protocol.Call;
import io.tidemark.pipeline.daemon.protocol.CallOutcome;
import io.tidemark.pipeline.daemon.protocol.CallerOutput;
import io.tidemark.pipeline.daemon.protocol.DaemonClient;
import io.tidemark.pipeline.daemon.protocol.SocketPlace;
import io.tidemark.sinks.testing.ManualTimer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** Runs real daemons inside the test's process, with work that the test can examine. */
@Timeout(60)
final class DaemonTest {
    private final Scheduler files = Schedulers.newBoundedElastic(16, 1000, "test-daemon", 60, true);
    private final ManualTimer timer = new ManualTimer();
    private final List<Event> events = new CopyOnWriteArrayList<>();
    private final List<Started> started = new ArrayList<>();

    @TempDir
    Path directory;

    private Path libraries;
    private Path yaml;
    private SocketPlace place;

    /** Accepts every configuration except one with a repository "bad", and answers each call with exit code 0. */
    private static final class Work implements DaemonWork {
        @Override
        public boolean holdsKeyOfServer() {
            return false;
        }

        private final List<EffectiveConfiguration> configured = new CopyOnWriteArrayList<>();
        private volatile boolean takesBackup;

        @Override
        public boolean finishBackups() {
            return !takesBackup;
        }

        @Override
        public void configure(EffectiveConfiguration configuration) {
            if (configuration.configuration().repositories().containsKey("bad")) {
                throw new UsageError("the repository bad cannot be used");
            }
            configured.add(configuration);
        }

        @Override
        public void configurationRefused() {}

        @Override
        public List<StatusReport> reports() {
            return List.of();
        }

        @Override
        public Mono<CallOutcome> handle(Call call, CallerOutput output) {
            return Mono.just(new CallOutcome.Ended(0));
        }

        @Override
        public Mono<Void> end() {
            return Mono.empty();
        }
    }

    private final class Started {
        private final Work work = new Work();
        private final CountDownLatch ended = new CountDownLatch(1);
        private final Daemon daemon;
        private volatile Throwable failure;

        Started(Kind kind, SocketPlace... places) {
            DaemonSetup setup = new DaemonSetup(
                    kind,
                    List.of(places),
                    libraries,
                    yaml,
                    () -> ConfigurationReader.read(yaml.toString(), List.of(), Map.of(), directory),
                    Map.of());
            daemon = new Daemon(setup, work, files, timer, new VirtualClock(timer), events::add);
            var unused = daemon.run()
                    .subscribe(
                            nothing -> {},
                            error -> {
                                failure = error;
                                ended.countDown();
                            },
                            ended::countDown);
            started.add(this);
        }
    }

    @BeforeEach
    void install() throws IOException {
        libraries = Files.createDirectory(directory.resolve("lib")).toRealPath();
        Files.writeString(libraries.resolve("pipeline.jar"), "one");
        yaml = directory.resolve("tidemark.yaml");
        configure("cluster: { prod: {} }");
        place = new SocketPlace(directory.resolve("state"));
    }

    @AfterEach
    void end() throws InterruptedException {
        for (Started one : started) {
            one.daemon.end("the test is over");
            passUntil(() -> one.ended.getCount() == 0);
        }
        files.disposeGracefully()
                .timeout(Duration.ofSeconds(10))
                .onErrorComplete()
                .block();
    }

    /** Replaces the configuration file by a new one, as editors do. */
    private void configure(String text) throws IOException {
        Path next = Files.writeString(directory.resolve("next"), text);
        Files.move(next, yaml, StandardCopyOption.REPLACE_EXISTING);
    }

    private void passUntil(BooleanSupplier done) throws InterruptedException {
        CountDownLatch never = new CountDownLatch(1);
        while (!done.getAsBoolean()) {
            timer.advanceTimeBy(Duration.ofMillis(500));
            assertThat(never.await(2, TimeUnit.MILLISECONDS)).isFalse();
        }
    }

    private void awaitAnswer(SocketPlace where) throws InterruptedException {
        passUntil(() -> ask(where, "daemon", "ping").isPresent());
    }

    private final List<String> printed = new CopyOnWriteArrayList<>();

    private Optional<CallOutcome> ask(SocketPlace where, String... question) {
        printed.clear();
        return DaemonClient.ask(where, List.of(question), new CallerOutput() {
            @Override
            public void say(String line) {
                printed.add("error: " + line);
            }

            @Override
            public void print(String line) {
                printed.add(line);
            }
        });
    }

    private JsonObject status() {
        assertThat(ask(place, "daemon", "status", "--json")).contains(new CallOutcome.Ended(0));
        return JsonParser.parseString(printed.get(0)).getAsJsonObject();
    }

    @Test
    void daemon_reportsItsStatus_andStopsOnRequest() throws Exception {
        Started service = new Started(Kind.SERVICE, place);
        awaitAnswer(place);

        assertThat(ask(place, "daemon", "status")).contains(new CallOutcome.Ended(0));
        assertThat(printed)
                .anyMatch(line ->
                        line.contains("process " + ProcessHandle.current().pid()))
                .anyMatch(line -> line.startsWith("configuration    " + yaml))
                .anyMatch(line -> line.equals("calls            0 done, 0 failed, 0 left to the command"));
        assertThat(status().get("started").getAsString()).isEqualTo("service");

        assertThat(ask(place, "daemon", "stop")).contains(new CallOutcome.Ended(0));
        passUntil(() -> service.ended.getCount() == 0);
        assertThat(service.failure).isNull();
        assertThat(ask(place, "daemon", "ping")).as("nobody listens any more").isEmpty();
    }

    @Test
    void secondService_failsWithAMessageAboutTheFirst() throws Exception {
        new Started(Kind.SERVICE, place);
        awaitAnswer(place);
        Started second = new Started(Kind.SERVICE, place);
        second.ended.await();
        assertThat(second.failure)
                .isInstanceOf(Busy.class)
                .hasMessageContaining(
                        "service, process " + ProcessHandle.current().pid());
        assertThat(ask(place, "daemon", "ping")).as("the first one goes on").isPresent();
    }

    @Test
    void service_replacesABackgroundDaemon_alsoOneWithItsSocketElsewhere() throws Exception {
        SocketPlace other = new SocketPlace(directory.resolve("run"));
        Started background = new Started(Kind.BACKGROUND, place);
        awaitAnswer(place);
        Started service = new Started(Kind.SERVICE, other, place);
        awaitAnswer(other);
        assertThat(background.ended.getCount()).isZero();
        assertThat(service.ended.getCount()).isOne();

        Started late = new Started(Kind.BACKGROUND, place, other);
        late.ended.await();
        assertThat(late.failure).as("nobody takes over from the service").isInstanceOf(Busy.class);
    }

    @Test
    void invalidConfiguration_isRefused_andTheOldOneStaysInForce() throws Exception {
        Started service = new Started(Kind.SERVICE, place);
        awaitAnswer(place);
        configure("limits: { memroy: 1 }");
        service.daemon.readAgain();
        assertThat(service.work.configured).hasSize(1);
        assertThat(status().getAsJsonObject("configuration")
                        .getAsJsonObject("refused")
                        .get("error")
                        .getAsString())
                .contains("nearest: limits.memory");

        configure("repository: { bad: { directory: /nowhere } }");
        passUntil(() -> events.stream()
                        .filter(event -> event.kind() == DaemonEvent.CONFIGURATION_REFUSED)
                        .count()
                == 2);
        configure("cluster: { other: {} }");
        passUntil(() -> service.work.configured.size() == 2);
        assertThat(service.work.configured.get(1).configuration().clusters()).containsOnlyKeys("other");
        assertThat(status().getAsJsonObject("configuration").has("refused")).isFalse();
    }

    @Test
    void replacedCertificate_isReadAgain() throws Exception {
        Path key = Files.writeString(directory.resolve("box.key"), "5a".repeat(32));
        configure("keys: { provider: { box: { file: " + key + " } } }");
        Started service = new Started(Kind.SERVICE, place);
        awaitAnswer(place);
        assertThat(service.work.configured).hasSize(1);
        Files.writeString(key, "5b".repeat(32));
        passUntil(() -> service.work.configured.size() == 2);
    }

    /** Packages install each version in its own directory, with a link to the current one. */
    @Test
    void daemon_ends_whenTheLinkLeadsToAnotherVersion() throws Exception {
        Path old = Files.createDirectories(directory.resolve("0.1/lib"));
        Path next = Files.createDirectories(directory.resolve("0.2/lib"));
        Path link = Files.createSymbolicLink(directory.resolve("current"), Path.of("0.1"));
        libraries = old;
        Started service = new Started(Kind.SERVICE, place);
        awaitAnswer(place);
        timer.advanceTimeBy(Duration.ofMinutes(1));
        assertThat(service.ended.getCount()).isOne();

        Files.delete(link);
        Files.createSymbolicLink(link, next.getParent().getFileName());

        passUntil(() -> service.ended.getCount() == 0);
        assertThat(service.failure)
                .as("so that the service manager starts the new one")
                .isInstanceOf(RefusedForSafety.class)
                .hasMessageContaining("its program was changed");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void update_waitsForARunningBackup_butNotForEver(boolean hangs) throws Exception {
        libraries = Files.createDirectories(directory.resolve("0.1/lib"));
        Files.createDirectories(directory.resolve("0.2/lib"));
        Path jar = Files.writeString(libraries.resolve("pipeline.jar"), "one");
        Path ofPackageManager = Files.createLink(directory.resolve("packaged.jar"), jar);
        Path link = Files.createSymbolicLink(directory.resolve("current"), Path.of("0.1"));
        Started service = new Started(Kind.SERVICE, place);
        service.work.takesBackup = true;
        awaitAnswer(place);

        Files.delete(ofPackageManager);
        Files.delete(link);
        Files.createSymbolicLink(link, Path.of("0.2"));

        passUntil(() -> events.stream().anyMatch(event -> event.kind().equals(DaemonEvent.UPDATE_WAITS)));
        assertThat(ask(place, "daemon", "ping")).isPresent();
        service.work.takesBackup = hangs;
        timer.advanceTimeBy(Duration.ofHours(hangs ? 12 : 0));
        passUntil(() -> service.ended.getCount() == 0);
        assertThat(service.failure).isInstanceOf(RefusedForSafety.class);
    }

    /** A command of the old version may start a daemon after the link has changed. */
    @Test
    void daemonOfAnOldVersion_ends_whenTheCurrentVersionCallsIt() throws Exception {
        Path old = Files.createDirectories(directory.resolve("0.1/lib"));
        Path next = Files.createDirectories(directory.resolve("0.2/lib"));
        Files.createSymbolicLink(directory.resolve("current"), Path.of("0.2"));
        OwnInstallation installation = OwnInstallation.in(old);

        assertThat(installation.isReplacedBy(next.toRealPath())).isTrue();
        assertThat(installation.isReplacedBy(old.toRealPath())).isFalse();
        assertThat(installation.isReplacedBy(libraries)).as("somebody else's").isFalse();
        assertThat(installation.isReplaced()).as("it was started so").isFalse();
    }

    @Test
    void backgroundDaemon_endsWhenItIsNoLongerCalled() throws Exception {
        configure("daemon: { idle: 10s }");
        Started background = new Started(Kind.BACKGROUND, place);
        passUntil(() -> background.ended.getCount() == 0);
        assertThat(background.failure).isNull();
        assertThat(events).anyMatch(event -> event.toString().contains("nothing was asked of it for 10 s"));
    }

    @Test
    void daemonThatEndsNormally_letsTheNextOneStartAtOnce() throws Exception {
        startedByACommandAndEnded("daemon: { idle: 10s }");

        assertThat(place.lastStart()).doesNotExist();
    }

    @Test
    void daemonThatCannotStart_isNotStartedAgainAtOnce() throws Exception {
        Started background = startedByACommandAndEnded("repository: { bad: { directory: /nowhere } }");

        assertThat(background.failure).isNotNull();
        assertThat(place.lastStart()).exists();
    }

    private Started startedByACommandAndEnded(String configuration) throws Exception {
        place.make();
        Files.createFile(place.lastStart());
        configure(configuration);
        Started background = new Started(Kind.BACKGROUND, place);
        passUntil(() -> background.ended.getCount() == 0);
        return background;
    }
}
