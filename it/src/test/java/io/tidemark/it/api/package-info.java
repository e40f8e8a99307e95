/** Scenarios of the Java API. */
package io.tidemark.it.api;
