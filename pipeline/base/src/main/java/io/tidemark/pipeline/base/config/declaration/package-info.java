/**
 * What a group needs to declare and read its settings. It knows none of the groups.
 * Start with {@link io.tidemark.pipeline.base.config.declaration.Setting}, which has a name, a type, a default and a description.
 * Flow: Setting -> SettingValues (the checked values) -> a record of package config.
 */
@NullMarked
package io.tidemark.pipeline.base.config.declaration;

import org.jspecify.annotations.NullMarked;
