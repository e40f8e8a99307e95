/**
 * Keys as messages contain them: raw, as a transparent structure, or wrapped with another key of the server.
 * Start with {@link KeyBlock}. {@link KeyWrapping} says how a key is wrapped, and {@link ManagedObject} contains a key.
 * Flow: Structure (lent) -> ManagedObject.read -> KeyBlock -> KeyMaterial, which overwrites the key in the message.
 * Never returns a key whose length differs from what the message says about it.
 * Source: KMIP 1.4 and 2.1 specifications, Key Block, Key Value, Key Wrapping Data; {@code docs/internals/kmip-servers.md}.
 */
@NullMarked
package io.tidemark.kmip.message.key;

import org.jspecify.annotations.NullMarked;
