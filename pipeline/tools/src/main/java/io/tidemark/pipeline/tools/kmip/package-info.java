/**
 * The work behind the commands below {@code kmip}, with which administrators look after the keys of a KMIP server.
 * Start with {@link io.tidemark.pipeline.tools.kmip.KeyLifecycle}. {@link io.tidemark.pipeline.tools.kmip.DecodedMessage} needs no
 * server.
 * Flow: KeyLookup finds the key -> it is shown, activated, revoked or destroyed -> KeyLookup reads its new state.
 * Never prints a key. It writes one only into a new file that the user has named.
 * Source: KMIP 1.4 and 2.1 specifications; {@code docs/internals/kmip-servers.md}.
 */
@NullMarked
package io.tidemark.pipeline.tools.kmip;

import org.jspecify.annotations.NullMarked;
