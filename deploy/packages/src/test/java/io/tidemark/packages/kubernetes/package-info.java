/** Tests on a Kubernetes node with real pods: our chart, and the plugin under the real operator of CloudNativePG. */
@NullMarked
package io.tidemark.packages.kubernetes;

import org.jspecify.annotations.NullMarked;
