/**
 * Small readers for facts about the host: mounts, file owners, the shell's quoting, the directory for temporary files. The classes do not
 * depend on each other, and none of them writes anything.
 */
@NullMarked
package io.tidemark.pipeline.base.host;

import org.jspecify.annotations.NullMarked;
