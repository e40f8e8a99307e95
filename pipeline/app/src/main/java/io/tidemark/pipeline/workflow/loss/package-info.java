/**
 * What would be lost without a key, a repository, a setting or the service. {@code KeyNeeds} answers for keys, from the repositories and from the running
 * servers ({@code ServerNeeds}). {@code LeaveOperation} asks {@code maintenance.retention.RepositoryLoss}. What cannot be read counts as needed.
 */
@NullMarked
package io.tidemark.pipeline.workflow.loss;

import org.jspecify.annotations.NullMarked;
