/**
 * What archive-get and {@code promote} learn about a standby. {@code StandbyState} is the server's own answer, {@code StandbyConfiguration} has its
 * settings, and {@code MissingCommits} says what it lacks of a repository.
 */
@NullMarked
package io.tidemark.pipeline.archive.standby;

import org.jspecify.annotations.NullMarked;
