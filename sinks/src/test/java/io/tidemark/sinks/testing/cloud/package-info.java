/** Servers on loopback that give the documented answers of Azure and Google Cloud, and the contract of their stores. */
@NullMarked
package io.tidemark.sinks.testing.cloud;

import org.jspecify.annotations.NullMarked;
