/**
 * What the daemon uses to answer callers under one configuration, and how a new configuration replaces it.
 * Start with {@link io.tidemark.pipeline.daemon.service.Service}.
 * Flow: a caller's request -> InForce gives the current Service -> archiving ahead, fetching ahead.
 * Must never answer a call with another configuration than the caller's own.
 */
@NullMarked
package io.tidemark.pipeline.daemon.service;

import org.jspecify.annotations.NullMarked;
