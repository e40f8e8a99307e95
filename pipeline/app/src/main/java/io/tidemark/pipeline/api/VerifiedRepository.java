package io.tidemark.pipeline.api;

import io.tidemark.pipeline.maintenance.verify.VerifyOperation;
import io.tidemark.pipeline.maintenance.verify.VerifyReport;
import java.util.List;

/**
 * What was read back from one repository.
 *
 * @param damage a sentence for each object that is corrupt or missing
 */
public record VerifiedRepository(String repository, long objects, long bytes, List<String> damage) {
    static VerifiedRepository of(VerifyOperation.Verified verified) {
        List<VerifyReport> systems = verified.systems();
        return new VerifiedRepository(
                verified.repository(),
                systems.stream().mapToLong(VerifyReport::objects).sum(),
                systems.stream().mapToLong(VerifyReport::bytes).sum(),
                systems.stream()
                        .flatMap(system -> system.damage().findings().stream())
                        .map(Object::toString)
                        .toList());
    }
}
