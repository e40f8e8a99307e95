package io.tidemark.pipeline.backup.run;

import com.google.gson.JsonNull;
import com.google.gson.JsonPrimitive;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestFrames;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Footer;
import io.tidemark.pipeline.repository.catalog.manifest.ManifestLine.Header;
import io.tidemark.pipeline.repository.catalog.sealed.Facts;
import io.tidemark.pipeline.repository.catalog.text.UtcTime;

/** The metadata of a manifest, from which a reader learns about a backup without reading its list of files. */
final class ManifestFacts {
    private ManifestFacts() {}

    static Facts of(Facts common, Header header, Footer footer, long storedBytes, ManifestFrames frames) {
        return common.with("label", header.label().value())
                .with("backup", header.backup().toString())
                .with(
                        "parent",
                        header.parent() == null
                                ? JsonNull.INSTANCE
                                : new JsonPrimitive(header.parent().value()))
                .with("node", header.node().toString())
                .with("origin", header.origin().toString())
                .with("timeline", header.timeline().toString())
                .with("redo", header.redo().toString())
                .with("start", header.start().lsn().toString())
                .with("stop", header.stop().lsn().toString())
                .with("startTime", UtcTime.format(header.start().time()))
                .with("stopTime", UtcTime.format(header.stop().time()))
                .with("files", footer.files())
                .with("bytes", footer.bytes())
                .with("storedBytes", storedBytes)
                .with("badBlocks", footer.badBlocks())
                .with("frames", frames.json());
    }
}
