package io.tidemark.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.event.Severity;
import io.tidemark.pipeline.base.failure.StoreFailed;
import io.tidemark.pipeline.runtime.Occasion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A command that is printed about one cluster must not act on the default cluster when it is pasted. */
@Tag("slow")
final class SecondClusterTest {
    @TempDir
    Path directory;

    private RecordedCluster cluster;

    @BeforeEach
    void archiveWithoutABackup() throws IOException {
        cluster = new RecordedCluster(directory);
        cluster.at("keys").archive("89");
    }

    private void addTheDefault() {
        cluster.set("cluster.first.data-directory=" + directory.resolve("first"));
        cluster.set("default-cluster=first");
    }

    private String said(String words) {
        return cluster.run((words + " --cluster prod").split(" ")).said();
    }

    @Test
    void reports_nameTheCluster() {
        addTheDefault();

        assertThat(said("info"))
                .contains("HINT: run `tidemark backup --cluster prod`\n", "`tidemark rehearse --cluster prod`");
        assertThat(said("timeline")).contains("run `tidemark backup --cluster prod`");
        assertThat(said("timeline --html -")).contains("Run <code>tidemark backup --cluster prod</code>.");
        assertThat(said("check --dry-run")).contains("HINT: run `tidemark backup --cluster prod`\n");
        assertThat(said("check --dry-run --json")).contains("\"hint\":\"run `tidemark backup --cluster prod`\"");
    }

    @Test
    void failures_nameTheCluster_alsoThoseOfOptions() {
        addTheDefault();

        assertThat(said("restore --to " + directory.resolve("new"))).contains("tidemark backup --cluster prod");
        assertThat(said("timeline --undo"))
                .contains("HINT: for example `tidemark timeline --cluster prod --abandon 2 --undo`");
        for (String words : List.of("info x", "verify --backup x", "expire --hold x", "wal inspect x")) {
            assertThat(said(words)).contains("HINT: `tidemark info --cluster prod` lists them");
        }
        assertThat(said("info x --config /dev/null")).contains("`tidemark info --config /dev/null --cluster prod`");
    }

    @Test
    void eventsOfAService_nameTheirOwnCluster() {
        addTheDefault();
        List<Event> events = new ArrayList<>();
        Event event = Event.of(new EventKind("TM-TST-001", Severity.WARN, "run `tidemark verify`"))
                .with("file", "tidemark backup")
                .because(new StoreFailed("it is away; `tidemark check` says more"));

        cluster.with(context -> {
            context.site()
                    .with(context.effective(), Occasion.SERVICE, events::add)
                    .events(context.configuration().cluster("prod"))
                    .report(event);
            return events;
        });

        assertThat(events.get(0).kind().message()).isEqualTo("run `tidemark verify --cluster prod`");
        assertThat(events.get(0).fields())
                .extracting(Event.Field::value)
                .containsExactly("tidemark backup", "it is away; `tidemark check --cluster prod` says more");
    }

    @Test
    void newRepository_forOneCluster_namesTheOtherThatLacksIt() throws IOException {
        addTheDefault();
        cluster.set("repository.second.directory=" + Files.createDirectory(directory.resolve("second")));

        assertThat(said("init --without-recovery-key"))
                .contains("cluster first cannot archive", "repository \"second\"", "`tidemark init --cluster first`");
        cluster.must("init", "--without-recovery-key", "--cluster", "first");
        assertThat(said("init --without-recovery-key")).doesNotContain("cannot archive");
    }

    @Test
    void withOneCluster_hintsStayShort() {
        assertThat(said("info") + said("info x --config /dev/null") + said("timeline --undo"))
                .contains("HINT: run `tidemark backup`\n", "`tidemark info`")
                .doesNotContain("--cluster");
    }
}
