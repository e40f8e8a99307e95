package io.tidemark.pipeline.cli.command;

import java.util.List;

/** A command with so many options that its help shows the examples first, and the options in groups. */
public interface GroupedOptions {
    /** @param names separated by blanks, without their dashes */
    record Group(String title, String names) {}

    List<Group> groups();
}
