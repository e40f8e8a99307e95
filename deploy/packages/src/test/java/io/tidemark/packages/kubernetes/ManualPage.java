package io.tidemark.packages.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.packages.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;

/** The blocks of code on a page of the manual, so that a test types what a reader types. */
record ManualPage(String text) {
    private static final Pattern BLOCK = Pattern.compile("(?ms)^( *)```\\w+\\n(.*?)^\\1```");

    static ManualPage of(String name) throws IOException {
        return new ManualPage(
                Files.readString(Release.ROOT.resolve("docs/platforms").resolve(name)));
    }

    /** Returns the only block that has these words, with the node's store and key server in place of the examples. */
    String block(String words) {
        List<String> found = BLOCK.matcher(text)
                .results()
                .map(block -> block.group(2).replaceAll("(?m)^" + block.group(1), ""))
                .filter(block -> block.contains(words))
                .toList();
        assertThat(found).as("blocks with " + words).hasSize(1);
        return found.get(0)
                .replace("https://s3.example.com", "http://minio:9000")
                .replace("kms.example.com", "kms");
    }
}
