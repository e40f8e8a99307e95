package io.tidemark.sinks.cloud;

import io.tidemark.sinks.StoreLibraries;

/** Makes the service of a vendor. Only {@link StoreLibraries} can load the classes that use Microsoft's and Google's libraries. */
final class CloudLibraries {

    private CloudLibraries() {}

    static CloudService service(CloudSettings settings, CloudTools tools) {
        boolean azure = settings.vendor() == CloudSettings.Vendor.AZURE;
        return StoreLibraries.create(
                CloudService.class,
                azure ? "io.tidemark.sinks.azure.AzureBlobs" : "io.tidemark.sinks.google.GoogleBucket",
                "Azure and Google Cloud",
                azure
                        ? "com/azure/storage/blob/BlobAsyncClient.class"
                        : "com/google/api/services/storage/Storage.class",
                settings,
                tools);
    }
}
