/** Runs the stores in Azure and Google Cloud on their emulators. */
@NullMarked
package io.tidemark.it.cloud;

import org.jspecify.annotations.NullMarked;
