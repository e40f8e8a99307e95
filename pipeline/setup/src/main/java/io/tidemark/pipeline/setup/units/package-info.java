/**
 * What systemd knows of the server, the service and the repositories' mounts. {@code Systemctl} asks it. {@code ServerService} finds the
 * server's unit, and {@code UnitOrder} the drop-ins that a site lacks. Nothing here changes a unit: only root can.
 */
@NullMarked
package io.tidemark.pipeline.setup.units;

import org.jspecify.annotations.NullMarked;
