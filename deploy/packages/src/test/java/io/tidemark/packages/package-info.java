/** Installs each package on a host that boots with systemd, and uses it as a new user would. */
@NullMarked
package io.tidemark.packages;

import org.jspecify.annotations.NullMarked;
