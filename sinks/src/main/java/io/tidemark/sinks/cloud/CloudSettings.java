package io.tidemark.sinks.cloud;

import java.net.URI;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Where a container of Azure or a bucket of Google Cloud is, and how requests reach it.
 *
 * @param account Azure's storage account; empty for Google
 * @param bucket the bucket or container
 * @param prefix of every key, ends with {@code /} or is empty
 * @param endpoint null for the vendor's public cloud
 * @param trust a file with certificates in PEM, which must have signed the store's certificate; null for those that Java trusts
 * @param clientId chooses among several identities of Azure; null for the one that the platform names
 * @param storageClass Azure's access tier or Google's storage class; null for the default of the account or bucket
 * @param partBytes as in {@link PartPlan}
 */
public record CloudSettings(
        Vendor vendor,
        String account,
        String bucket,
        String prefix,
        @Nullable URI endpoint,
        @Nullable Path trust,
        Login login,
        @Nullable String clientId,
        @Nullable String storageClass,
        int partBytes) {
    /** Whose cloud it is. */
    public enum Vendor {
        AZURE("azure", "Azure Blob Storage"),
        GOOGLE("gcs", "Google Cloud Storage");
        private final String word;
        private final String service;

        Vendor(String word, String service) {
            this.word = word;
            this.service = service;
        }
        /** Returns the name of the group of settings. */
        public String word() {
            return word;
        }

        public String service() {
            return service;
        }
    }

    /** How requests prove who sends them. */
    public enum Login {
        /** The key of Azure's storage account. */
        ACCOUNT_KEY,
        /** A shared access signature of Azure. */
        SAS,
        /** Azure exchanges a token that Kubernetes puts into a file. */
        WORKLOAD,
        /** Azure's variables name an application, and its secret or certificate. */
        SERVICE_PRINCIPAL,
        /** One of Google's credentials files in JSON. */
        CREDENTIALS_FILE,
        /** The metadata service of the machine or pod gives tokens. */
        METADATA,
        /** Not at all, for an emulator. */
        NONE
    }

    /** Returns the scheme, host and port of all requests, without a slash at the end. */
    public String address() {
        if (endpoint != null) {
            return endpoint.getScheme() + "://" + endpoint.getRawAuthority();
        }
        return vendor == Vendor.AZURE
                ? "https://" + account + ".blob.core.windows.net"
                : "https://storage.googleapis.com";
    }

    /** Returns the place of a key, for messages. */
    public String where(String key) {
        return (vendor == Vendor.AZURE ? "azure://" + account + "/" : "gs://") + bucket + "/" + key;
    }
}
