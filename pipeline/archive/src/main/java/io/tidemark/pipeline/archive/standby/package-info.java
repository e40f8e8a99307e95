/**
 * What archive-get and {@code promote} learn about a standby. {@code StandbyState} is the server's own answer, {@code StandbyConfiguration} has its
 * settings, and {@code Lack} says what a repository has and the standby lacks.
 */
@NullMarked
package io.tidemark.pipeline.archive.standby;

import org.jspecify.annotations.NullMarked;
