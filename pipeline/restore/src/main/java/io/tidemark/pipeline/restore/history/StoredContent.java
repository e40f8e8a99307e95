package io.tidemark.pipeline.restore.history;

import io.tidemark.pipeline.repository.catalog.layout.BranchName;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;
import io.tidemark.sinks.ObjectName;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * One of several contents that a repository has of a WAL file.
 *
 * @param file the file's name as PostgreSQL gives it
 * @param object the object that holds the content
 * @param rivalDigest the digest in the object's name if it is a rival; empty for the content that was stored first
 * @param sha256 in hexadecimal; empty if the object is damaged
 * @param node the node that archived it
 * @param written when it was archived; null if the object does not say it
 */
public record StoredContent(
        String file,
        ObjectName object,
        String rivalDigest,
        String sha256,
        String node,
        @Nullable Instant written) {

    public static StoredContent of(String file, CatalogName name, Facts facts) {
        return new StoredContent(
                file,
                name.objectName(),
                name.original() instanceof CatalogName.Rival rival ? rival.digest() : "",
                facts.sha256(),
                facts.text("node").orElse("unknown"),
                facts.text("written").map(UtcTime::parse).orElse(null));
    }

    /** Returns the entry for an object that exists but cannot be opened. */
    public static StoredContent damaged(String file, CatalogName name) {
        String digest = name.original() instanceof CatalogName.Rival rival ? rival.digest() : "";
        return new StoredContent(file, name.objectName(), digest, "", "unknown", null);
    }

    public boolean isRival() {
        return !rivalDigest.isEmpty();
    }

    public boolean isNamed(BranchName name) {
        return name.file().equals(file)
                && (sha256.startsWith(name.digest()) || name.digest().equals(rivalDigest));
    }

    public BranchName name() {
        return sha256.isEmpty() ? new BranchName(file, rivalDigest) : BranchName.of(file, sha256);
    }
}
