package io.tidemark.pipeline.maintenance.repair;

import com.google.gson.annotations.SerializedName;
import io.tidemark.pipeline.repository.json.Json;
import java.util.List;

/**
 * What an extension of locks did in one repository.
 *
 * @param extended how many objects were locked again
 * @param refused objects that could not be locked, with the reason: the first thousand
 * @param refusedCount how many such objects there are
 */
public record LockReport(
        @Json.Hidden String repository,
        @SerializedName("locksExtended") long extended,
        @SerializedName("locksRefused") List<String> refused,
        @SerializedName("locksRefusedCount") long refusedCount) {}
