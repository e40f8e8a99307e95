package io.tidemark.sinks.s3;

import io.tidemark.sinks.s3.S3Failure.Request;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.model.InvalidObjectStateException;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.StorageClass;

/** Hints for errors that come from the configuration of the bucket or of the repository. */
final class S3Hints {
    private final S3Settings settings;

    S3Hints(S3Settings settings) {
        this.settings = settings;
    }

    /** @param there the region that the store has named; null if it has named none */
    String otherRegion(@Nullable String there, String ours) {
        return there == null
                ? "the store may expect another region than " + ours
                        + "; name it with the repository's s3.region, or with --region of setup"
                : "the bucket is in region " + there + ", but the configured region is " + ours
                        + "; correct the repository's s3.region, or --region of setup";
    }

    /** Returns how to make an archived object readable again. */
    String thawing(Request asked, S3Exception answer) {
        boolean tiered = answer instanceof InvalidObjectStateException state
                && state.storageClass() == StorageClass.INTELLIGENT_TIERING;
        String start = "s3://" + settings.bucket() + "/";
        String key = asked.where().startsWith(start) ? asked.where().substring(start.length()) : "KEY";
        return (tiered
                        ? "Intelligent-Tiering has moved the object to an archive tier, since nobody read it"
                        : "the object is in an archive class (Glacier)")
                + "; it can be read a few hours after this command: aws s3api restore-object --bucket "
                + settings.bucket()
                + " --key '" + key + "' --restore-request '" + (tiered ? "{}" : "{\"Days\": 7}")
                + "'. A restore needs many objects: S3 Batch Operations do it for all below a prefix. Then "
                + (tiered
                        ? "take the archive tiers out of the bucket's Intelligent-Tiering configuration"
                        : "keep archive classes out of the bucket's lifecycle");
    }

    /**
     * Returns which setting the store does not accept.
     *
     * @param said the store's message; for an "invalid request", only the message tells what is wrong
     */
    String rejected(String code, String said) {
        String words = said.toLowerCase(Locale.ROOT).replace(" ", "");
        if (code.startsWith("KMS.")) {
            return "check whether the key that encrypts there (s3.kms-key, or the bucket's own) exists in this region and is enabled";
        }
        if (code.equals("InvalidStorageClass")) {
            return "the store does not have s3.storage-class: "
                    + settings.write().storageClass();
        }
        if (words.contains("content-md5") || code.equals("MissingContentMD5")) {
            return "the bucket locks its objects, which need a checksum: s3.checksum: crc32c sends one";
        }
        if (words.contains("wormprotected")) {
            return "the object is locked. If the bucket's default lock is COMPLIANCE, set object-lock.mode to compliance";
        }
        if (words.contains("objectlock")) {
            return "does the bucket have Object Lock? object-lock.retention needs it; if it does not, remove that setting";
        }
        return "the store does not support this request or one of its headers";
    }

    /** Garage has the code of a missing right also for a wrong secret and for an unknown access key. */
    static boolean isWrongKeyAtGarage(String code, String said) {
        return code.equals("AccessDenied")
                && (said.contains("Forbidden: Invalid signature") || said.contains("Forbidden: No such key"));
    }
}
