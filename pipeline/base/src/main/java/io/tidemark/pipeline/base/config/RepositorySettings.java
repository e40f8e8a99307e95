package io.tidemark.pipeline.base.config;

/**
 * One repository: {@code repository.<name>}.
 *
 * @param retention replaces the rules of each cluster in this repository, if it has a rule. Its grace period does not count
 */
public record RepositorySettings(
        String name, RepositoryPlace place, Requirement requirement, RetentionRules retention) {
    /** Makes a repository without rules of its own. */
    public RepositorySettings(String name, RepositoryPlace place, Requirement requirement) {
        this(name, place, requirement, RetentionRules.NONE);
    }

    /** Returns whether archiving succeeds only after this repository has the file. */
    public boolean required() {
        return requirement == Requirement.REQUIRED;
    }
}
