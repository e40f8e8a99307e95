package io.tidemark.pipeline.base.config.declaration;

import java.util.Optional;

/**
 * The name of a bucket, without the address or the path that consoles and other tools write around it. The ARN of an access
 * point is accepted too.
 */
public record BucketName() implements SettingType<String> {
    @Override
    public Optional<String> parse(String text) {
        boolean plain = text.indexOf('/') < 0 || text.startsWith("arn:");
        return plain && Token.isPrintable(text) ? Optional.of(text) : Optional.empty();
    }

    @Override
    public String expected() {
        return "the name of a bucket";
    }

    @Override
    public String advice(String text) {
        if (text.startsWith("http:") || text.startsWith("https:")) {
            return "; the address of the store belongs to endpoint";
        }
        int scheme = text.indexOf("://");
        String place = scheme < 0 ? text : text.substring(scheme + 3);
        int slash = place.indexOf('/');
        String name = slash < 0 ? place : place.substring(0, slash);
        return "; it has no slash, and what follows one belongs to prefix: write bucket: " + name;
    }
}
