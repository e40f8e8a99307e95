package io.tidemark.pipeline.cli.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pipeline.base.config.EffectiveConfiguration;
import io.tidemark.pipeline.base.config.RepositorySettings;
import io.tidemark.pipeline.base.config.reading.ConfigurationReader;
import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.event.Severity;
import io.tidemark.pipeline.base.hint.ClusterHints;
import io.tidemark.pipeline.cli.TestCommands;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.daemon.protocol.Call;
import io.tidemark.pipeline.daemon.protocol.CallOutcome;
import io.tidemark.pipeline.daemon.protocol.CallerOutput;
import io.tidemark.pipeline.daemon.service.InForce;
import io.tidemark.pipeline.daemon.service.OtherServices;
import io.tidemark.pipeline.daemon.service.Service;
import io.tidemark.pipeline.runtime.Engine;
import io.tidemark.pipeline.runtime.Occasion;
import io.tidemark.pipeline.runtime.Site;
import io.tidemark.sinks.testing.cloud.ScriptedHttp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which calls the daemon answers, and which it leaves to the command. Scenarios on real servers show the work itself. */
final class ServedCallsTest {
    private static final Duration LONG = Duration.ofSeconds(60);

    private final Engine engine = new Engine(Clock.systemUTC(), Map.of(), () -> "tidemark of a test");
    private final List<String> said = new ArrayList<>();
    private final CallerOutput output = new CallerOutput() {
        @Override
        public void say(String line) {
            said.add(line);
        }

        @Override
        public void print(String line) {
            said.add("out: " + line);
        }
    };

    @TempDir
    Path directory;

    private Path file;
    private InForce<Service> service;
    private OtherServices others;
    private ServedCalls calls;
    private final List<EffectiveConfiguration> opened = new ArrayList<>();

    @BeforeEach
    void open() throws IOException {
        file = directory.resolve("tidemark.yaml");
        write(directory.resolve("repo"));
        service = new InForce<>(new Service(site()));
        others = new OtherServices(
                other -> {
                    opened.add(other);
                    return site().with(other, Occasion.SERVICE, EventLog.silent());
                },
                engine.files());
        calls = new ServedCalls(service, others, new FileNotes(EventLog.silent()), engine.files());
    }

    @AfterEach
    void close() {
        service.dispose();
        others.dispose();
        engine.files().dispose();
    }

    private void write(Path repository) throws IOException {
        Files.writeString(file, """
                cluster: { prod: { data-directory: %1$s/data } }
                repository: { local: { directory: %2$s } }
                keys: { provider: { box: { file: %1$s/box.key } }, recipients: [ { provider: box } ] }
                """.formatted(directory, repository));
    }

    private Site site() {
        return new TestCommands(directory)
                .site(engine, EventLog.silent())
                .with(
                        ConfigurationReader.read(file.toString(), List.of(), Map.of(), directory),
                        Occasion.SERVICE,
                        EventLog.silent());
    }

    private CallOutcome answer(Map<String, String> environment, String... words) {
        CallOutcome verdict = calls.handle(
                        new Call(directory, directory, new Call.Place(1, 2), 1, List.of(words), environment), output)
                .block(LONG);
        assertThat(verdict).isNotNull();
        return verdict;
    }

    private CallOutcome push(String... options) {
        List<String> words = new ArrayList<>(List.of(options));
        words.addAll(List.of("archive-push", "pg_wal/000000010000000000000001"));
        return answer(Map.of("TIDEMARK_CONFIG", file.toString()), words.toArray(String[]::new));
    }

    @Test
    void push_ofAFileThatCannotBeArchived_endsAsTheCommandWould() {
        assertThat(push()).isEqualTo(new CallOutcome.Ended(ExitCode.USAGE.number()));

        assertThat(said).hasSize(1).first().asString().contains("global/pg_control");
    }

    @Test
    void callers_withAnotherConfiguration_areServedByIt_untilAFileThatItNamesChanges() throws IOException {
        assertThat(push("--set", "compression.level=5")).isInstanceOf(CallOutcome.Ended.class);
        assertThat(push("--set", "compression.level=5")).isInstanceOf(CallOutcome.Ended.class);
        assertThat(opened)
                .singleElement()
                .satisfies(other ->
                        assertThat(other.configuration().compression().level()).isEqualTo(5));

        Files.writeString(directory.resolve("box.key"), "a new key");
        assertThat(push("--set", "compression.level=5")).isInstanceOf(CallOutcome.Ended.class);
        assertThat(opened).hasSize(2);
    }

    @Test
    void warningAboutAFile_offersCommandsWithTheCallersConfiguration() throws IOException {
        FileNotes notes = new FileNotes(EventLog.silent());
        calls = new ServedCalls(service, others, notes, engine.files());
        notes.report(Event.of(new EventKind("TM-TST-001", Severity.WARN, "run `tidemark verify`"))
                .with("file", "000000010000000000000001")
                .with(ClusterHints.of(file, "prod", 1)));
        Path other = Files.copy(file, directory.resolve("other.yaml"));

        push("--config", other.toString());

        assertThat(String.join("\n", said))
                .contains("`tidemark verify --config " + other + "`")
                .doesNotContain(file.toString());
    }

    @Test
    void callers_withMoreConfigurationsThanAreKept_areAllServed() {
        for (int level = 2; level < 14; level++) {
            assertThat(push("--set", "compression.level=" + level)).isInstanceOf(CallOutcome.Ended.class);
        }
        assertThat(opened).hasSize(12);
    }

    @Test
    void callers_whoseConfigurationIsMissingOrNeedsTheirEnvironment_areDeclined() {
        assertThat(push("--config", "/nowhere.yaml")).isInstanceOf(CallOutcome.Declined.class);
        assertThat(push("--set", "repository.far.s3.bucket=far-away"))
                .isInstanceOfSatisfying(
                        CallOutcome.Declined.class,
                        declined -> assertThat(declined.why()).contains("\"far\" takes credentials"));
        assertThat(push(
                        "--set",
                        "repository.far.s3.bucket=far-away",
                        "--set",
                        "repository.far.s3.region=eu-west-3",
                        "--set",
                        "repository.far.s3.access-key=env:ID",
                        "--set",
                        "repository.far.s3.secret-key=env:SECRET"))
                .isInstanceOfSatisfying(
                        CallOutcome.Declined.class,
                        declined -> assertThat(declined.why()).contains("-key from its environment"));
        assertThat(said).isEmpty();
        assertThat(opened).isEmpty();
    }

    @Test
    void callers_withAnEndpointAndNoRegion_areServed() throws IOException {
        Path secret = Files.writeString(Files.createTempFile(directory, "secret", ""), "of-a-test");
        try (ScriptedHttp store = new ScriptedHttp(call -> ScriptedHttp.Reply.of(404, ""))) {
            assertThat(push(
                            "--set", "repository.far.s3.bucket=far-away",
                            "--set", "repository.far.s3.endpoint=" + store.endpoint(),
                            "--set", "repository.far.s3.access-key=file:" + secret,
                            "--set", "repository.far.s3.secret-key=file:" + secret))
                    .isInstanceOf(CallOutcome.Ended.class);
        }
    }

    /** A service may use more memory than a command, and show its metrics at another address than the file says. */
    @Test
    void callers_whoseOtherSettingsChangeNothingOfTheArchive_areAnswered() {
        assertThat(push("--set", "limits.workers=1", "--set", "daemon.metrics=off", "--set", "daemon.start=never"))
                .isInstanceOf(CallOutcome.Ended.class);
    }

    /** The answer holds only for the repositories that the caller means, from the moment on when the file names them. */
    @Test
    void callers_afterTheFileHasChanged_areServedByTheNewOneAtOnce() throws IOException {
        assertThat(push()).isInstanceOf(CallOutcome.Ended.class);
        assertThat(opened).isEmpty();
        write(directory.resolve("another"));

        assertThat(push()).isInstanceOf(CallOutcome.Ended.class);
        assertThat(opened)
                .singleElement()
                .satisfies(other ->
                        assertThat(other.lines()).anyMatch(line -> line.value().endsWith("/another")));
    }

    @Test
    void otherCommands_andWhatIsNoCommand_areDeclined() {
        Map<String, String> environment = Map.of("TIDEMARK_CONFIG", file.toString());

        assertThat(answer(environment, "backup")).isInstanceOf(CallOutcome.Declined.class);
        assertThat(answer(environment)).isInstanceOf(CallOutcome.Declined.class);
        assertThat(answer(environment, "archive-push", "--help")).isInstanceOf(CallOutcome.Declined.class);
        assertThat(answer(environment, "archive-push")).isInstanceOf(CallOutcome.Declined.class);
        assertThat(answer(environment, "archive-push", "--wrong", "x")).isInstanceOf(CallOutcome.Declined.class);
    }

    /** The status shows the reason. For a missing file, the exception's own message is only the name of the file. */
    @Test
    void push_thatCannotReadAFile_isDeclinedWithWhatWentWrong() throws IOException {
        Files.createDirectories(directory.resolve("data/postmaster.pid"));

        assertThat(push())
                .isInstanceOfSatisfying(
                        CallOutcome.Declined.class,
                        declined -> assertThat(declined.why()).isEqualTo("is a directory"));
    }

    @Test
    void get_whereNothingIsKnown_isInDoubt() throws IOException {
        Files.createDirectories(directory.resolve("data"));

        assertThat(answer(
                        Map.of("TIDEMARK_CONFIG", file.toString()),
                        "archive-get",
                        "000000010000000000000001",
                        "pg_wal/RECOVERYXLOG"))
                .isEqualTo(new CallOutcome.Ended(ExitCode.DOUBT.number()));
    }

    @Test
    void callers_withAnAccountKeyOfAzure_areServed_butNotWithAnIdentityOfTheirEnvironment() {
        try (ScriptedHttp azure = new ScriptedHttp(call -> ScriptedHttp.Reply.of(403, ""))) {
            Function<String, String[]> with = login -> Stream.of(
                            "required=false",
                            "azure.account=shop",
                            "azure.container=backups",
                            "azure.endpoint=" + azure.endpoint(),
                            login)
                    .flatMap(setting -> Stream.of("--set", "repository.far." + setting))
                    .toArray(String[]::new);

            assertThat(push(with.apply("azure.identity=workload"))).isInstanceOf(CallOutcome.Declined.class);
            assertThat(push(with.apply("azure.key=file:" + directory.resolve("azure.key"))))
                    .isInstanceOf(CallOutcome.Ended.class);
        }
    }

    @Test
    void signatureOfAzure_thatIsReplacedInItsFile_isUsedWithoutARestart() throws IOException {
        // A repository is opened with two requests at once, so only the answer tells which signature has counted.
        Map<String, Integer> answers = Map.of("expired", 403, "renewed", 400);
        try (ScriptedHttp azure =
                new ScriptedHttp(call -> ScriptedHttp.Reply.of(answers.getOrDefault(call.parameter("sig"), 500), ""))) {
            Path secret = Files.createFile(
                    directory.resolve("azure.sas"),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            Files.writeString(
                    file,
                    Files.readString(file)
                            .replace(
                                    "directory: " + directory.resolve("repo"),
                                    "azure: { account: shop, container: backups, endpoint: \"" + azure.endpoint()
                                            + "\", sas: \"file:" + secret + "\" }"));
            Site daemons = site();
            RepositorySettings repository =
                    daemons.configuration().repositories(List.of()).get(0);
            for (String signature : List.of("expired", "renewed")) {
                Files.writeString(secret, "sv=1&sig=" + signature);
                assertThatThrownBy(() -> daemons.open(daemons.configuration().cluster(null), repository)
                                .block(LONG))
                        .hasMessageContaining(" " + answers.get(signature));
                assertThat(azure.calls()).anyMatch(call -> call.endsWith("sv=1&sig=" + signature));
            }
        }
    }
}
