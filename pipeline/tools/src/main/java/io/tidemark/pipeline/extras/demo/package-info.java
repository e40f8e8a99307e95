/**
 * The demo: archives, backs up, destroys and restores a scratch cluster, and prints what it does.
 * Start with {@link io.tidemark.pipeline.extras.demo.Demo}, whose method {@code perform} lists the steps.
 * Flow: Demo -> DemoCluster (directories, server, configuration) -> HarbourData -> Product (runs commands) -> DemoOutput.
 * Never does Tidemark's work itself: every step runs the installed launcher, as in production.
 */
@NullMarked
package io.tidemark.pipeline.extras.demo;

import org.jspecify.annotations.NullMarked;
