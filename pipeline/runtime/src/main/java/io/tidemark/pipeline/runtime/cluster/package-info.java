/** What several features need of one configured cluster: its open repositories, the system in its data directory, and the settings that are saved with it. */
@NullMarked
package io.tidemark.pipeline.runtime.cluster;

import org.jspecify.annotations.NullMarked;
