/** The streams of a command, and the options that every command has. Start with {@code Console}. */
@NullMarked
package io.tidemark.pipeline.cli.console;

import org.jspecify.annotations.NullMarked;
