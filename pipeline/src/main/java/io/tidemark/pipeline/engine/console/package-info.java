/** What a command gets from its caller: the options that all commands have, and the streams that it prints to. */
@NullMarked
package io.tidemark.pipeline.engine.console;

import org.jspecify.annotations.NullMarked;
