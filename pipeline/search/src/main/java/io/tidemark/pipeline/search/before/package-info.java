/**
 * Finds the last position before something was dropped or truncated, or lost rows or a column, for {@code restore --before}.
 * Start with {@link io.tidemark.pipeline.search.before.TurningPointSearch}. {@link io.tidemark.pipeline.search.before.UndoneStatement} is
 * what the user types.
 * Flow: statement -> transactions that removed an object of that name -> the only one, or the one that a person chooses -> what was
 * committed after it. Only reads. The restore to the position is planned and run as any other restore.
 */
@NullMarked
package io.tidemark.pipeline.search.before;

import org.jspecify.annotations.NullMarked;
