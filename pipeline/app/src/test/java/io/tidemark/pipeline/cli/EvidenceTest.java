package io.tidemark.pipeline.cli;

import static io.tidemark.pipeline.base.control.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.pipeline.cli.command.ExitCode;
import io.tidemark.pipeline.cli.command.Invocation;
import io.tidemark.pipeline.cli.command.Verb;
import io.tidemark.pipeline.cli.console.GlobalOptions;
import io.tidemark.pipeline.postgres.wal.log.LogFacts;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.RehearsalName;
import io.tidemark.pipeline.repository.catalog.log.LogFactsField;
import io.tidemark.pipeline.repository.catalog.manifest.BackupOrigin;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLineWriter;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestWriter;
import io.tidemark.pipeline.repository.catalog.rehearsal.Rehearsal;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.sealed.SealedBody;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.testing.Backups;
import io.tidemark.pipeline.repository.catalog.testing.TestRepository;
import io.tidemark.pipeline.repository.catalog.testing.Wal;
import io.tidemark.sinks.ObjectName;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plays more than 400 days under a retention that keeps three backups. Each day has one segment and one backup, which hold no real data. */
@Tag("slow")
final class EvidenceTest {

    private static final Instant FIRST = Instant.parse("2025-06-01T02:00:00Z");
    private static final int DAYS = 430;
    private static final int DAY_OF_THE_GAP = 100;
    private static final String RETENTION =
            " --set cluster.shop.retention.keep-last=3 --set cluster.shop.retention.grace=0s";

    @TempDir
    private Path directory;

    private final List<String> backups = new ArrayList<>();
    private BackupOrigin origin = BackupOrigin.STOPPED;

    private static Instant night(int day) {
        return FIRST.plus(Duration.ofDays(day));
    }

    private TestCommands at(int day) {
        return new TestCommands(directory, Clock.fixed(night(day).plusSeconds(7200), ZoneOffset.UTC));
    }

    private String run(int day, int code, String command) {
        TestCommands.Ended ended = at(day).run((command + " --config tidemark.yaml").split(" ", -1));
        assertThat(ended.code().number())
                .as("%s%n%s%s", command, ended.out(), ended.err())
                .isEqualTo(code);
        return ended.out();
    }

    private void store(int firstDay, int days) {
        TestCommands commands = at(firstDay);
        Verb storing = context -> {
            try (Repository repository = await(context.site()
                    .open(
                            context.cluster(),
                            context.configuration().repositories(List.of()).get(0)))) {
                IntStream.range(firstDay, firstDay + days).forEach(day -> storeDay(repository.objects(), day));
            }
            return ExitCode.DONE;
        };
        commands.run(new Invocation(
                storing, new GlobalOptions("tidemark.yaml", List.of(), null, GlobalOptions.Verbosity.NORMAL)));
    }

    /** The first of a day's two segments has the backup. */
    private void storeDay(SealedObjects objects, int day) {
        for (int half = 0; half < (day == DAY_OF_THE_GAP ? 1 : 2); half++) {
            put(
                    objects,
                    ObjectNames.segment(Backups.SYSTEM, Wal.segment(1, 1 + 2L * day + half)),
                    "wal",
                    new byte[] {1},
                    night(day),
                    facts -> LogFactsField.into(
                            facts.with("segmentSize", Wal.SIZE.bytes()).with("state", "plain"), LogFacts.NONE));
        }
        Lsn start = Wal.segment(1, 1 + 2L * day).start(Wal.SIZE);
        BackupLabel label = BackupLabel.of(night(day), day);
        ManifestWriter writer = new ManifestWriter();
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        text.writeBytes(writer.line(Backups.header(
                label.value(),
                1,
                start.plus(40).toString(),
                start.plus(400).toString(),
                night(day).toString(),
                origin,
                origin == BackupOrigin.STOPPED ? null : "label",
                null)));
        text.writeBytes(ManifestLineWriter.write(writer.footer()));
        put(
                objects,
                ObjectNames.manifest(Backups.SYSTEM, label),
                "manifest",
                text.toByteArray(),
                night(day),
                facts -> facts);
        backups.add(label.value());
        if (day % 7 == 0) {
            boolean passes = day % 70 != 0;
            Rehearsal rehearsal = new Rehearsal(
                    night(day),
                    night(day).plusSeconds(60),
                    passes,
                    "db1",
                    "the end",
                    List.of(),
                    label,
                    passes ? new Rehearsal.Measured(60_000, 5000L, 1, 1, 1, 1) : null,
                    1,
                    passes ? null : "<b>amcheck</b> has failed",
                    Backups.SYSTEM);
            put(
                    objects,
                    RehearsalName.of(rehearsal.finished(), 0).objectName(),
                    Rehearsal.KIND,
                    rehearsal.content(),
                    night(day),
                    facts -> facts);
        }
    }

    private static void put(
            SealedObjects objects,
            ObjectName name,
            String kind,
            byte[] content,
            Instant written,
            UnaryOperator<Facts> more) {
        await(objects.put(
                name,
                SealedBody.ofBytes(
                        ByteBuffer.wrap(content),
                        digest -> more.apply(TestRepository.facts(kind, digest, written)),
                        objects.compress(1))));
    }

    private void init() throws IOException {
        Files.setPosixFilePermissions(
                Files.copy(ReleasedRepository.RELEASED.resolve("box.key"), directory.resolve("box.key")),
                PosixFilePermissions.fromString("rw-------"));
        Files.createDirectory(directory.resolve("main"));
        Files.writeString(directory.resolve("tidemark.yaml"), """
                cluster: { shop: { node: db1 } }
                repository: { main: { directory: %1$s/main } }
                keys: { memory: %1$s/memory, provider: { box: { file: %1$s/box.key } }, recipients: [{ provider: box }] }
                """.formatted(directory));
        run(0, 0, "init --without-recovery-key");
    }

    private void play() throws IOException {
        init();
        for (int day = 9; day < DAYS; day += 10) {
            store(day - 9, 10);
            run(day, 0, "expire" + RETENTION);
            if (day % 50 == 49) {
                run(day, 0, "verify --quick");
            }
            if (day % 100 == 59) {
                run(day, 0, "keys rotate --without-recovery-key");
            }
        }
    }

    private List<JsonObject> events(String kind, int firstDay, int lastDay) {
        return JsonParser.parseString(run(
                        DAYS - 1,
                        0,
                        "timeline --json --from " + night(firstDay) + " --to "
                                + night(lastDay + 1).minusSeconds(1)))
                .getAsJsonObject()
                .getAsJsonArray("events")
                .asList()
                .stream()
                .map(JsonElement::getAsJsonObject)
                .filter(event -> event.get("kind").getAsString().equals(kind))
                .toList();
    }

    @Test
    void everyEventOf400Days_isInTheReport_andOlderOnesAreGone() throws IOException {
        play();
        int first = DAYS - 400;

        assertThat(events("backup", first, DAYS))
                .extracting(event -> event.get("subject").getAsString())
                .isEqualTo(backups.subList(first, DAYS));
        assertThat(events("backup", 0, 10)).isEmpty();
        assertThat(events("rehearsal", first, DAYS))
                .extracting(event -> event.has("rtoMillis") && event.get("good").getAsBoolean())
                .isEqualTo(IntStream.range(first, DAYS)
                        .filter(day -> day % 7 == 0)
                        .mapToObj(day -> day % 70 != 0)
                        .toList());
        assertThat(events("verification", first, DAYS)).hasSize(8);
        assertThat(events("repository-key", first, DAYS)).hasSize(4);
        assertThat(events("unrestorable", first, DAYS)).singleElement().satisfies(gap -> {
            assertThat(Instant.parse(gap.get("at").getAsString())).isEqualTo(night(DAY_OF_THE_GAP));
            assertThat(Instant.parse(gap.get("until").getAsString())).isEqualTo(night(DAY_OF_THE_GAP + 1));
        });
        assertThat(events("backup", 200, 290)).hasSize(91);

        String quarter = "timeline --from " + night(50) + " --to " + night(141);
        assertThat(run(DAYS - 1, 0, quarter))
                .contains("Rehearsals: 13, of which 2 failed", "removed since", "key file \"box\"");
        String page = run(DAYS - 1, 0, quarter + " --html");
        assertThat(page).contains("&lt;b&gt;amcheck").doesNotContain("<b>");
        Files.writeString(Path.of("target/evidence.html"), page);

        assertThat(journalWithOneDamagedEntry()).contains("Records that are corrupt or cannot be read: 1.");
    }

    @Test
    void backupThatIsFoundDamagedAfterItsFirstRecord_isReportedAsDamagedWhenItIsGone() throws IOException {
        // Only the backup of a running server needs archived WAL.
        origin = BackupOrigin.PRIMARY;
        init();
        // Only an expiry that removes a backup adds to the journal.
        store(0, 4);
        run(3, 0, "expire" + RETENTION);
        try (Stream<Path> files = Files.walk(directory.resolve("main"))) {
            damage(files.filter(file -> file.endsWith(Wal.segment(1, 3).toString()))
                    .findFirst()
                    .orElseThrow());
        }
        run(3, 4, "verify");
        store(4, 5);
        run(8, 0, "expire" + RETENTION);

        assertThat(events("backup", 1, 1))
                .singleElement()
                .satisfies(
                        backup -> assertThat(backup.get("detail").getAsString()).contains("damaged", "removed since"));
    }

    private static void damage(Path object) throws IOException {
        byte[] bytes = Files.readAllBytes(object);
        bytes[bytes.length / 2] ^= 1;
        Files.delete(object);
        Files.write(object, bytes);
    }

    private String journalWithOneDamagedEntry() throws IOException {
        try (Stream<Path> entries = Files.list(directory.resolve("main/shop/rehearsal/journal"))) {
            damage(entries.filter(Files::isRegularFile).findFirst().orElseThrow());
        }
        return run(DAYS - 1, 0, "timeline --from " + FIRST);
    }
}
