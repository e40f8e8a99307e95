/**
 * Other people's servers on the loopback address, for the demo and for tests: MinIO and PyKMIP.
 * Start with {@link io.tidemark.pipeline.demo.servers.MinioProcess} or {@link io.tidemark.pipeline.demo.servers.PyKmipProcess}.
 * Flow: SearchPath finds a program, or PackageInstaller fetches it -> MinioProcess, PyKmipProcess -> a ChildServer that the caller starts.
 * Never implements a server itself, and never decides whether something may be fetched.
 */
@NullMarked
package io.tidemark.pipeline.demo.servers;

import org.jspecify.annotations.NullMarked;
