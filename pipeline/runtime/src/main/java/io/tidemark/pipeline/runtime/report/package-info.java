/** What commands, the daemon and the Java API need to report: the kind of a failure, and the escaping of names for logs and terminals. */
@NullMarked
package io.tidemark.pipeline.runtime.report;

import org.jspecify.annotations.NullMarked;
