package io.tidemark.pipeline.archive.request;

import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.pipeline.keys.tde.TdeFiles;
import io.tidemark.pipeline.keys.tde.replay.ReplayRewrite;
import io.tidemark.pipeline.keys.tde.replay.RestoredKeyRules;
import io.tidemark.pipeline.keys.tde.replay.RestoredTablespaces;
import io.tidemark.pipeline.postgres.pgwal.RestoredTimeline;
import io.tidemark.pipeline.repository.catalog.segments.ChosenBranch;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Everything besides the archive that decides which bytes a recovering server gets for a segment. A restore writes the rules into the
 * {@code restore_command} and the data directory, and archive-get reads them there. A segment that was fetched ahead counts only while
 * this value and its {@link #files} are the same.
 *
 * @param through the last segment in the plan of the restore. If a file up to this one is missing, that is an error. Null if no
 *     restore has made a plan, or if it needs no WAL from a repository
 * @param streamed where the WAL of the plan ends, in the segment after {@code through}. If less is there, that is an error
 * @param branch says which content this server needs if a repository has several for one file
 * @param branchFile where {@code branch} comes from; it need not exist
 */
public record RecoveryRules(
        @Nullable WalSegmentName through, @Nullable Lsn streamed, ChosenBranch branch, Path branchFile) {
    /** The files in which a restore says how records are rewritten. All paths start in the data directory. */
    public static final List<Path> REWRITING = List.of(
            Path.of(TdeFiles.DIRECTORY, ReplayRewrite.FILE),
            Path.of(TdeFiles.DIRECTORY, RestoredKeyRules.FILE),
            Path.of(RestoredTablespaces.FILE));

    public RecoveryRules(@Nullable WalSegmentName through, @Nullable Lsn streamed, ChosenBranch branch) {
        this(through, streamed, branch, Path.of(ChosenBranch.FILE));
    }

    /**
     * Reads the rules of a data directory. A standby of a restored server may have a restore_command without {@code --branch}; then the
     * file in its data directory says which branch it follows. Blocks.
     *
     * @param branchFile that the command names, and that must exist; null if it names none
     */
    public static RecoveryRules read(
            Path dataDirectory, @Nullable WalSegmentName through, @Nullable Lsn streamed, @Nullable String branchFile) {
        return branchFile == null
                ? new RecoveryRules(through, streamed, ChosenBranch.in(dataDirectory))
                : new RecoveryRules(
                        through, streamed, ChosenBranch.at(dataDirectory.resolve(branchFile)), Path.of(branchFile));
    }

    /** Returns the options that give these rules to archive-get. */
    public List<String> options() {
        List<String> options = new ArrayList<>();
        if (through != null) {
            options.addAll(List.of("--through", through.toString()));
        }
        if (streamed != null) {
            options.addAll(List.of("--streamed", streamed.toString()));
        }
        if (!branch.isNone()) {
            options.addAll(List.of("--branch", branchFile.toString()));
        }
        return options;
    }

    /** Returns the files that say how WAL is chosen, cut, rewritten and encrypted. They need not exist. */
    public List<Path> files() {
        List<Path> files = new ArrayList<>(REWRITING);
        files.add(branchFile);
        files.add(Path.of(RestoredTimeline.FILE));
        files.add(Path.of(TdeFiles.DIRECTORY, TdeFiles.WAL_KEYS));
        return files;
    }
}
