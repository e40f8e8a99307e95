package io.tidemark.pipeline.repository.catalog.layout;

import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.sinks.ObjectName;

/** The name of a decision about a timeline. Of each subject, the highest number is valid. */
public record TimelineMark(SystemIdentifier system, TimelineId timeline, Subject subject, int number)
        implements CatalogName.Decision {

    static final String OF_BRANCH = "branch.";

    public enum Subject {
        /** An odd number abandons the timeline, an even one takes that back. */
        TIMELINE,
        /** The object says which branch of conflicting WAL is kept. */
        BRANCH
    }

    public TimelineMark {
        Forms.requireNumber("mark of a timeline", number, 1);
    }

    static TimelineMark parse(SystemIdentifier system, TimelineId timeline, String file) {
        return file.startsWith(OF_BRANCH)
                ? new TimelineMark(
                        system, timeline, Subject.BRANCH, Integer.parseInt(file.substring(OF_BRANCH.length())))
                : new TimelineMark(system, timeline, Subject.TIMELINE, Integer.parseInt(file));
    }

    @Override
    public CatalogName.Kind kind() {
        return CatalogName.Kind.TIMELINE_MARK;
    }

    @Override
    public ObjectName objectName() {
        return ObjectName.of(ObjectNames.abandonedPrefix(system) + timeline + "/"
                + (subject == Subject.BRANCH ? OF_BRANCH : "") + Forms.eightDigits(number));
    }
}
