package io.tidemark.pipeline.demo;

import io.tidemark.pipeline.base.failure.StoreFailed;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;

/** Works with the demo's buckets as their owner would, with Amazon's client and without Tidemark's code. */
final class DemoBuckets implements AutoCloseable {
    static final String REGION = "us-east-1";

    /** MinIO listens before it is ready, so the first request may have to be repeated. */
    private static final int ATTEMPTS = 10;

    private final S3Client client;

    /**
     * The result of a search.
     *
     * @param objects how many objects were read
     * @param bytes their size
     * @param matches the keys of those that contain the text
     */
    record Search(int objects, long bytes, List<String> matches) {}

    DemoBuckets(URI endpoint, String accessKey, String secretKey) {
        client = S3Client.builder()
                .endpointOverride(endpoint)
                .forcePathStyle(true)
                .region(Region.of(REGION))
                .defaultsMode(DefaultsMode.STANDARD)
                .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create(accessKey, secretKey)))
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .httpClientBuilder(UrlConnectionHttpClient.builder()
                        .proxyConfiguration(proxy ->
                                proxy.useEnvironmentVariablesValues(false).useSystemPropertyValues(false)))
                .overrideConfiguration(all -> all.retryStrategy(retry -> retry.maxAttempts(ATTEMPTS)))
                .build();
    }

    void create(String bucket) {
        try {
            client.createBucket(request -> request.bucket(bucket));
        } catch (SdkException e) {
            throw new StoreFailed("cannot create the demo's bucket " + bucket + ": " + e.getMessage(), e);
        }
    }

    void put(String bucket, String key, String content) {
        try {
            client.putObject(request -> request.bucket(bucket).key(key), RequestBody.fromString(content));
        } catch (SdkException e) {
            throw new StoreFailed("cannot write to the demo's bucket " + bucket + ": " + e.getMessage(), e);
        }
    }

    /** Reads every object of a bucket, and looks for an ASCII text in it. */
    Search search(String bucket, String text) {
        List<String> matches = new ArrayList<>();
        int objects = 0;
        long bytes = 0;
        try {
            for (S3Object object : client.listObjectsV2Paginator(request -> request.bucket(bucket))
                    .contents()) {
                byte[] content = client.getObjectAsBytes(
                                request -> request.bucket(bucket).key(object.key()))
                        .asByteArrayUnsafe();
                if (new String(content, StandardCharsets.ISO_8859_1).contains(text)) {
                    matches.add(object.key());
                }
                objects++;
                bytes += content.length;
            }
        } catch (SdkException e) {
            throw new StoreFailed("cannot read the demo's bucket " + bucket + ": " + e.getMessage(), e);
        }
        return new Search(objects, bytes, matches);
    }

    @Override
    public void close() {
        client.close();
    }
}
