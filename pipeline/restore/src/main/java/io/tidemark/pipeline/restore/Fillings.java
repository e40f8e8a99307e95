package io.tidemark.pipeline.restore;

import io.tidemark.pipeline.restore.plan.RestorePlan;
import java.util.List;
import java.util.Optional;

/** What a restore does about fillings: it ends the one that it replaces, and begins its own if it is instant. The methods block. */
public interface Fillings {
    /** Claims the backup of an instant recovery. Returns the reason if that fails. */
    Optional<String> claim(RestorePlan plan);

    /** Releases the claim of a plan that is not carried out to its end. If that fails too, the next restore into the directory tries it again. */
    void release(RestorePlan plan);

    /** Ends the filling in the directory that the plan replaces or continues. Returns what the user should know. */
    List<String> endEarlier(RestorePlan plan);

    /** Mounts the files of an instant recovery, so that its server can start. This process delivers the pages until the caller runs the returned action. */
    Optional<Runnable> mount(RestorePlan plan);
}
