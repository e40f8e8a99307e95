package io.tidemark.pipeline.workflow.keys;

import io.tidemark.pipeline.base.config.ClusterSettings;
import io.tidemark.pipeline.base.hint.Message;

/** An objection to the end of a key. */
public record KeyNeed(Kind kind, @Message String text) {
    /** From the most certain to the least. */
    public enum Kind {
        /** A repository is encrypted under the key today. Nobody can accept that loss. */
        REPOSITORY("run `tidemark keys rotate` for each cluster, with the new key in keys.recipients"),
        /** A server asks for the key when it starts. */
        LIVE(
                "a server without its key does not start again: rotate to a new principal key first, and run CHECKPOINT on each node"),
        /** A restore or a standby may ask for it. */
        EARLIER("wait until those backups have expired; `tidemark keys audit NAME` lists them"),
        /** Something could not be examined. */
        UNKNOWN("run this on the primary's host, when its standbys have caught up and all repositories answer");

        private final String remedy;

        Kind(String remedy) {
            this.remedy = remedy;
        }

        public String remedy() {
            return remedy;
        }
    }

    static KeyNeed of(ClusterSettings cluster, Kind kind, String text) {
        return new KeyNeed(kind, "cluster " + cluster.name() + ": " + text);
    }
}
