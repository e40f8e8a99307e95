package io.tidemark.pipeline.restore.plan;

import io.tidemark.pipeline.restore.tde.KeyPlan;
import io.tidemark.pipeline.restore.tde.KeyPreparation;
import java.util.List;

/**
 * The part of a plan that is about pg_tde.
 *
 * @param preparation gets the keys again when the plan is carried out
 * @param found what was found when the keys were tried
 * @param notes what the user should know about the restored server
 */
public record PlannedKeys(KeyPreparation preparation, KeyPlan found, List<String> notes) {}
