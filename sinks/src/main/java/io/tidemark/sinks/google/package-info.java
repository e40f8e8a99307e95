/**
 * Speaks to Google Cloud Storage through its JSON API. Start with {@link io.tidemark.sinks.google.GoogleBucket}.
 * Flow: GoogleBucket, GoogleUpload -> Google's library writes the request -> GoogleRequests, with a token of GoogleLogin -> Http.
 * No other package may name these classes: StoreLibraries loads them.
 */
@NullMarked
package io.tidemark.sinks.google;

import org.jspecify.annotations.NullMarked;
