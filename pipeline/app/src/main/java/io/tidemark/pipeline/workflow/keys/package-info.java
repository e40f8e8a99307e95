/**
 * Changes and retires keys. {@code KeyNeeds} says what would be lost without one, from the repositories and from the running servers
 * ({@code ServerNeeds}). What cannot be read counts as needed.
 */
@NullMarked
package io.tidemark.pipeline.workflow.keys;

import org.jspecify.annotations.NullMarked;
