/** What a command gets from its caller: the options that all commands have, the streams that it prints to, and where Tidemark is installed. */
@NullMarked
package io.tidemark.pipeline.engine.console;

import org.jspecify.annotations.NullMarked;
