package io.tidemark.pipeline.cli.command;

import io.tidemark.pipeline.cli.console.GlobalOptions;

/** A command with its options, as the arguments ask for it. */
public record Invocation(Verb verb, GlobalOptions options) {}
