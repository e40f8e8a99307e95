package io.tidemark.pipeline.setup.adoption;

import io.tidemark.pipeline.base.failure.RefusedForSafety;
import io.tidemark.pipeline.base.host.ShellWord;
import io.tidemark.pipeline.maintenance.init.InitAdmission;
import io.tidemark.pipeline.maintenance.init.InitOperation;
import io.tidemark.pipeline.maintenance.init.Initialise;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Refuses an adoption that would silently go on without a repository, a key provider or a recipient of the lost host. */
public final class LostParts {
    public static final String UNDONE = "nothing was adopted";

    private LostParts() {}

    /**
     * @param reasons why each part cannot be kept, by the name of its settings
     * @param agrees gets a sentence about each part
     */
    public static void requireGivenUp(Map<String, String> reasons, Predicate<String> agrees) {
        List<String> sentences = reasons.entrySet().stream()
                .map(part -> part.getKey() + " cannot be kept: " + part.getValue())
                .toList();
        if (!sentences.stream().allMatch(agrees)) {
            throw new RefusedForSafety(
                    UNDONE + ", and this server has no backups yet: " + String.join("; ", sentences),
                    "bring back what is missing, and run the command again; an empty directory or bucket becomes a new repository."
                            + " If it is lost for good, add "
                            + reasons.keySet().stream()
                                    .map(part -> "--leave-out " + ShellWord.of(part))
                                    .collect(Collectors.joining(" ")));
        }
    }

    /** Makes the repositories that are empty, unless a file system is only not mounted. Blocks. */
    public static void replaceRepositories(InitOperation init) {
        if (init.isDone()) {
            return;
        }
        try {
            init.requirePlaces();
        } catch (RefusedForSafety notMounted) {
            throw new RefusedForSafety(
                    UNDONE + ": " + notMounted.getMessage(),
                    "mount its file system, and run the command again. If it is lost for good, add --leave-out repository.NAME",
                    notMounted);
        }
        init.run(InitAdmission.Mode.REFUSE, Initialise.RecoveryKey.WAIVED, () -> {});
    }
}
