/**
 * Calls the C library where Java has no method. Only directories without hard links need this.
 * No other package may name these classes: StoreLibraries loads them.
 */
@NullMarked
package io.tidemark.sinks.libc;

import org.jspecify.annotations.NullMarked;
