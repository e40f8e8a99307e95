/** Scenarios of streamed WAL: {@code tidemark receive}, and restores that end in its pieces. */
package io.tidemark.it.stream;
