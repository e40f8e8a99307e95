package io.tidemark.pipeline.plugin.cluster;

import com.google.gson.JsonObject;
import io.tidemark.pipeline.base.failure.UsageError;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The processors and the memory that a Cluster gives to Tidemark's containers. Each is both request and limit, so a pod can stay Guaranteed. */
public record SidecarSize(Parameters parameters) {
    static final String CPU = "sidecarCPU";
    static final String MEMORY = "sidecarMemory";

    /** With less than 100m or 512Mi, the sidecar might never start, and the server waits for it. */
    private static final Pattern USABLE_CPU =
            Pattern.compile("[1-9][0-9]{2,4}m|[1-9][0-9]?(\\.[0-9]{1,3})?|0\\.[1-9][0-9]{0,2}");

    private static final Pattern USABLE_MEMORY =
            Pattern.compile("(51[2-9]|5[2-9][0-9]|[6-9][0-9]{2}|[1-9][0-9]{3,4})Mi|[1-9][0-9]?(\\.[0-9]{1,3})?Gi");

    /** Returns the chart's resources with these in their place. A value that cannot be used is left out. */
    public JsonPath over(JsonPath ofChart) {
        JsonObject resources = ofChart.element().getAsJsonObject().deepCopy();
        for (String kind : List.of("requests", "limits")) {
            JsonObject amounts = resources.has(kind) ? resources.getAsJsonObject(kind) : new JsonObject();
            usable(CPU).ifPresent(amount -> amounts.addProperty("cpu", amount));
            usable(MEMORY).ifPresent(amount -> amounts.addProperty("memory", amount));
            if (!amounts.isEmpty()) {
                resources.add(kind, amounts);
            }
        }
        return new JsonPath(resources);
    }

    void requireUsable() {
        for (String name : List.of(CPU, MEMORY)) {
            if (!parameters.get(name).equals(usable(name))) {
                throw new UsageError(
                        parameters.where() + " has " + name + ": "
                                + parameters.get(name).orElseThrow() + ", which has no effect",
                        "write at least 100m for " + CPU + ", and at least 512Mi, in Mi or Gi, for " + MEMORY);
            }
        }
    }

    private Optional<String> usable(String name) {
        return parameters.get(name).filter((name.equals(CPU) ? USABLE_CPU : USABLE_MEMORY).asMatchPredicate());
    }
}
