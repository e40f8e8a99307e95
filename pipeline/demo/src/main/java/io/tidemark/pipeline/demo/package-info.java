/**
 * The demos: they archive, back up, destroy and restore a scratch cluster, and print what they do.
 * Start with {@link io.tidemark.pipeline.demo.Demo}. UndoDemo, EncryptedDemo and StackDemo each list their steps in {@code perform}.
 * Flow: a story -> DemoCluster (directories, server, DemoConfiguration) -> HarbourData -> Product (runs commands) -> DemoOutput.
 * StackDemo adds StackPrograms -> StackServers (with DemoCertificates and DemoBuckets), and an EncryptedServer: PgTdeServer, or
 * SimulatedServer, whose files EncryptedDemoFiles and SimulatedPgTde encrypt.
 * Never does Tidemark's work itself: every step runs the installed launcher, as in production.
 */
@NullMarked
package io.tidemark.pipeline.demo;

import org.jspecify.annotations.NullMarked;
