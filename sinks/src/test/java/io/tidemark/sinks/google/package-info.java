/** Tests the store in Google Cloud against the answers that Google documents. */
@NullMarked
package io.tidemark.sinks.google;

import org.jspecify.annotations.NullMarked;
