/** What callers tell the two paths of WAL: which file PostgreSQL wants, and how a file is to be stored. */
@NullMarked
package io.tidemark.pipeline.archive.request;

import org.jspecify.annotations.NullMarked;
