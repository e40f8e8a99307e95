/** Tests how objects are cut into parts. */
@NullMarked
package io.tidemark.sinks.upload;

import org.jspecify.annotations.NullMarked;
