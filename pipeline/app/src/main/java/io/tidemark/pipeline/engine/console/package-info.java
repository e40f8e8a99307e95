/** What a command gets from its caller: the options that all commands have, the streams that it prints to, where Tidemark is installed, and which build it is. */
@NullMarked
package io.tidemark.pipeline.engine.console;

import org.jspecify.annotations.NullMarked;
