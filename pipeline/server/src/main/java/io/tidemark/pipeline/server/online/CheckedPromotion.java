package io.tidemark.pipeline.server.online;

import io.tidemark.pipeline.archive.Origin;
import io.tidemark.pipeline.archive.promotion.Promotion;
import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.event.Progress;
import io.tidemark.pipeline.base.hint.Message;
import io.tidemark.pipeline.repository.json.Json;
import io.tidemark.pipeline.runtime.Site;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Promotes the standby on this host, and corrects it if this host sorts text in another way than the old primary's did. The methods block.
 *
 * @param progress gets sentences for people
 */
public record CheckedPromotion(Site site, ClusterSettings cluster, Consumer<String> progress) {
    /** @param notes name the rebuilt indexes and the moved rows, or say why the user must still run {@code promote --finish} */
    public record Result(
            @Json.Inline Promotion.Result promotion,
            @Message List<String> notes) {}

    /** With {@code --prepare-only}, the daemon corrects the server after another program has promoted it. */
    public Result promote(Promotion.Order order) {
        try (OnlineCorrections corrections = corrections()) {
            List<String> notes = new ArrayList<>();
            Promotion.Result promotion = new Promotion(site, cluster, order, progress)
                    .run(() -> notes.addAll(corrections.beforePromotion(!order.isForced())));
            if (order.onlyPrepares() || !corrections.isClosed()) {
                return new Result(promotion, notes);
            }
            progress.accept("the standby is promoted, but " + String.join("; ", notes)
                    + ". If this command is interrupted, run " + PendingCorrections.FINISH);
            return new Result(promotion, corrections.finish(Progress.silent()));
        }
    }

    /** Corrects a server that is promoted already, and returns what the user should know. */
    public List<String> finish(Progress ofIndexes) {
        try (OnlineCorrections corrections = corrections()) {
            return corrections.finish(ofIndexes);
        }
    }

    /** Lets writers into a promoted server without its corrections, and returns what the user should know. */
    public List<String> openUnchecked() {
        try (OnlineCorrections corrections = corrections()) {
            return corrections.openUnchecked();
        }
    }

    private OnlineCorrections corrections() {
        return new OnlineCorrections(site, cluster, Origin.of(cluster).directory());
    }
}
