/**
 * The client for key servers: connections, versions, and hosts that fail and return.
 * Start with {@link io.tidemark.kmip.client.KmipClient}, whose {@code ask} sends any operation. {@link
 * io.tidemark.kmip.client.KmipSettings} has the hosts and time limits.
 * Flow: RequestPayload -> Failover (which host) -> Host (which version) -> Pool (which connection) -> Connection -> FrameReader -> answer.
 * Never starts a thread, blocks an event loop, logs a message, or uses a connection after an answer that broke a rule.
 * Source: KMIP 1.4 specification, Transport and Discover Versions; {@code docs/internals/kmip-servers.md}.
 */
@NullMarked
package io.tidemark.kmip.client;

import org.jspecify.annotations.NullMarked;
