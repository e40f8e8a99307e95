package io.tidemark.pipeline.base.hint;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Marks a component of a result that holds one or more messages for people. In JSON, their commands get {@link ClusterHints}. All other text is data. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.FIELD)
public @interface Message {}
