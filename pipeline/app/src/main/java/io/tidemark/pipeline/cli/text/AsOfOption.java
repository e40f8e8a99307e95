package io.tidemark.pipeline.cli.text;

import io.tidemark.pipeline.base.event.HostTime;
import io.tidemark.pipeline.base.failure.UsageError;
import io.tidemark.pipeline.cli.command.CommandContext;
import io.tidemark.pipeline.restore.time.TimeReader;
import io.tidemark.pipeline.runtime.EarlierRepository;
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
                    "--repository-as-of " + time + " is in the future: " + HostTime.exact(moment),
                    "give a time before the objects were deleted");
        }
        List<String> buckets = EarlierRepository.buckets(context.configuration(), chosen);
        context.site().readAsOf(moment);
        return buckets;
    }

    public boolean isGiven() {
        return time != null;
    }
}
