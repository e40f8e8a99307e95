/**
 * The plugin for CloudNativePG. Start with {@link Plugin}, which has its three servers.
 * Flow: the operator asks {@code operator} for each pod -> the pod gets a sidecar -> the instance manager calls {@code sidecar}, or
 * {@code recovery} in the Job of a recovery -> the operations that the commands use too.
 * Source: docs/platforms/cloudnativepg.md; CloudNativePG 1.30, and its protocol CNPG-I 0.5.
 */
@NullMarked
package io.tidemark.pipeline.plugin;

import org.jspecify.annotations.NullMarked;
