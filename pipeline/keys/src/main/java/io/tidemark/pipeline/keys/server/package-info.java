/**
 * The interfaces that each kind of key server implements, and the threads and connections that all kinds share.
 * Start with {@link io.tidemark.pipeline.keys.server.ServerSettings}.
 * Flow: KeyServerKind -> ServerSettings -> the provider, its certificates and tokens, or pg_tde's options for it.
 * Never names a kind of server.
 * Source: {@code CONTRIBUTING.md}, which has the steps for a new kind.
 */
@NullMarked
package io.tidemark.pipeline.keys.server;

import org.jspecify.annotations.NullMarked;
