/**
 * Speaks to Azure Blob Storage through Microsoft's asynchronous SDK. Start with {@link io.tidemark.sinks.azure.AzureBlobs}.
 * Flow: AzureBlobs, AzureUpload -> the SDK -> AzureTransport, which lets AzureLogin sign, perhaps with an AzureToken -> Http; errors -> AzureFailure.
 * No other package may name these classes: StoreLibraries loads them.
 */
@NullMarked
package io.tidemark.sinks.azure;

import org.jspecify.annotations.NullMarked;
