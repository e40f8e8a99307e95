/** The command {@code backup} and its reports, as text and JSON. See docs/operate/backup.md for its options. */
@NullMarked
package io.tidemark.pipeline.cli.backup;

import org.jspecify.annotations.NullMarked;
