package io.tidemark.pipeline.cli.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.pipeline.base.event.Event;
import io.tidemark.pipeline.base.event.EventKind;
import io.tidemark.pipeline.base.event.EventLog;
import io.tidemark.pipeline.base.event.Severity;
import org.junit.jupiter.api.Test;

final class FileNotesTest {
    private static final String SEGMENT = "000000010000000000000003";

    @Test
    void twoClustersWithTheSameSegmentName_eachGetOnlyTheirOwnEvents() {
        FileNotes notes = new FileNotes(EventLog.silent());
        Event failed = Event.of(new EventKind("TM-TST-001", Severity.ERROR, "a file was not archived"))
                .with("file", SEGMENT);

        notes.ofCluster("sales").report(failed);

        assertThat(notes.take("shop", SEGMENT)).isEmpty();
        assertThat(notes.take("sales", SEGMENT)).containsExactly(failed);
        assertThat(notes.take("sales", SEGMENT)).isEmpty();
    }
}
