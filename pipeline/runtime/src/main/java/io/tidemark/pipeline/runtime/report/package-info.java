/** Text that commands and the daemon share: the version of this build, and the escaping of names for logs and terminals. */
@NullMarked
package io.tidemark.pipeline.runtime.report;

import org.jspecify.annotations.NullMarked;
