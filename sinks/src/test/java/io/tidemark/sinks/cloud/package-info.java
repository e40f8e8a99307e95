/** Tests of what the stores of Azure and Google Cloud share. */
@NullMarked
package io.tidemark.sinks.cloud;

import org.jspecify.annotations.NullMarked;
