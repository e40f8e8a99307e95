package io.tidemark.pipeline.cli.text;

import io.tidemark.pipeline.catalog.UtcTime;
import io.tidemark.pipeline.config.RepositoryPlace;
import io.tidemark.pipeline.config.RepositorySettings;
import io.tidemark.pipeline.engine.CommandContext;
import io.tidemark.pipeline.failure.UsageError;
import io.tidemark.pipeline.restore.time.TimeReader;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option {@code --repository-as-of}, for commands that only need to read. */
public final class AsOfOption {

    @Option(
            names = "--repository-as-of",
            paramLabel = "TIME",
            description =
                    "Read a bucket with versions as it was at this time, for example before somebody deleted its objects."
                            + " Nothing is written to it. Write the time as for restore --time.")
    @Nullable
    String time;

    /**
     * Makes the stores of the context a read-only view of that time, if the option was given. Call it before any store is used.
     *
     * @param chosen the names that the user gave with {@code --repository}; empty for all
     * @return the names to use instead: with the option, "all" means all buckets
     */
    public List<String> apply(CommandContext context, List<String> chosen) {
        if (time == null) {
            return chosen;
        }
        Instant moment = new TimeReader(context.clock().withZone(ZoneId.systemDefault())).read(time);
        if (moment.isAfter(context.clock().instant())) {
            throw new UsageError(
                    "--repository-as-of " + time + " is in the future: " + UtcTime.format(moment),
                    "give a time before the objects were deleted");
        }
        List<RepositorySettings> all = context.configuration().repositories(chosen);
        List<String> buckets = all.stream()
                .filter(repository -> repository.place() instanceof RepositoryPlace.Bucket)
                .map(RepositorySettings::name)
                .toList();
        if (buckets.isEmpty() || (!chosen.isEmpty() && buckets.size() < all.size())) {
            String directory = all.stream()
                    .map(RepositorySettings::name)
                    .filter(name -> !buckets.contains(name))
                    .findFirst()
                    .orElseThrow();
            if (context.configuration().repositories(List.of(directory)).get(0).place()
                    instanceof RepositoryPlace.Cloud cloud) {
                throw new UsageError(
                        "--repository-as-of: repository \"" + directory + "\" is in "
                                + cloud.settings().vendor().service() + ", whose earlier versions Tidemark cannot read",
                        "bring the objects back with the service's soft delete or versioning, and leave out the option");
            }
            throw new UsageError(
                    "--repository-as-of: repository \"" + directory + "\" is a directory, which keeps no versions",
                    "the option is for buckets; for a directory, use a snapshot of its file system");
        }
        context.readAsOf(moment);
        return buckets;
    }
}
