/**
 * Probes of this host: configuration, keys, certificates, data directory, free space.
 * Start with any class whose name ends with Probe: they do not depend on each other.
 * Flow: files and settings -> findings.
 * Never changes anything, and never shows the content of a key.
 */
@NullMarked
package io.tidemark.pipeline.check.host;

import org.jspecify.annotations.NullMarked;
