/**
 * Answers questions about repositories, and writes nothing but caches. Start with {@link WalQueryOperation}.
 * Flow: settings -> open a repository -> a question in a package below this one -> an Answer, which holds the result or the failure.
 */
@NullMarked
package io.tidemark.pipeline.search;

import org.jspecify.annotations.NullMarked;
