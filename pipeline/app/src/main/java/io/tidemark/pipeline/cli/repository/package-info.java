/**
 * The commands that create repositories and maintain them: {@code init}, {@code expire}, {@code copy} and {@code repair}.
 * Start with {@link io.tidemark.pipeline.cli.repository.InitCommand}.
 * Flow: options -> one of the packages below {@code maintenance} -> its report as text or JSON.
 * Source: docs/operate/expiry.md; docs/operate/repositories.md.
 */
@NullMarked
package io.tidemark.pipeline.cli.repository;

import org.jspecify.annotations.NullMarked;
