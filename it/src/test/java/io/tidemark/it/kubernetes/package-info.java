/** Renders the Helm chart, shows it to an API server, and runs its commands as a node would. */
@NullMarked
package io.tidemark.it.kubernetes;

import org.jspecify.annotations.NullMarked;
