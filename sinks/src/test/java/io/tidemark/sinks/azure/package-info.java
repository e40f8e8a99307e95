/** Tests the store in Azure against the answers that Microsoft documents. The contract runs on Azurite, among the scenarios. */
@NullMarked
package io.tidemark.sinks.azure;

import org.jspecify.annotations.NullMarked;
