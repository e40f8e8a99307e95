/**
 * Rehearsals, and the rescue of rows, tables, schemas and databases: an accident, {@code extract}, and the commands that it prints.
 * Start with {@link io.tidemark.it.rescue.DrawnLoadTest}; {@code UndoBench} is the server that most of these tests share.
 */
@NullMarked
package io.tidemark.it.rescue;

import org.jspecify.annotations.NullMarked;
