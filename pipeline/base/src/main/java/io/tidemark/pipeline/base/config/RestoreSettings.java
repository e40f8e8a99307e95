package io.tidemark.pipeline.base.config;

import io.tidemark.pipeline.base.config.declaration.Setting;
import io.tidemark.pipeline.base.config.declaration.Setting.Disclosure;
import io.tidemark.pipeline.base.config.declaration.SettingType;
import io.tidemark.pipeline.base.config.declaration.SettingValues;
import io.tidemark.pipeline.base.config.declaration.WholeNumber;
import java.util.List;

/**
 * The settings {@code restore.*}.
 *
 * @param rangeBytes the most bytes that one request reads from a pack
 * @param parallel how many requests run at the same time
 * @param instantAboveBytes an instant recovery leaves the relation files above this size for later
 */
public record RestoreSettings(long rangeBytes, int parallel, long instantAboveBytes) {
    static final Setting<Long> RANGE_SIZE = new Setting<>(
            "restore.range-size",
            new SettingType.Size("256KiB", "64MiB"),
            "8MiB",
            Disclosure.OPEN,
            "The most that a restore reads from a pack in one request. A pack is an object with the data of many files;"
                    + " data that is adjacent there is fetched together. Small files are read 256KiB at a time.",
            "16MiB");

    static final Setting<Integer> PARALLEL = new Setting<>(
            "restore.parallel",
            new WholeNumber(1, 256, null),
            "8",
            Disclosure.OPEN,
            "How many such requests a restore sends at the same time, so that it does not wait for the store's delay each time. It sends"
                    + " fewer and smaller ones if limits.memory is not enough.",
            "16");

    static final Setting<Long> INSTANT_ABOVE = new Setting<>(
            "restore.instant-above",
            new SettingType.Size("8KiB", "1GiB"),
            "1MiB",
            Disclosure.OPEN,
            "An instant recovery starts the server without the relation files above this size. Lower it if the cluster has very many"
                    + " smaller ones.",
            "128KiB");

    static final List<Setting<?>> ALL = List.of(RANGE_SIZE, PARALLEL, INSTANT_ABOVE);

    static RestoreSettings read(SettingValues values) {
        return new RestoreSettings(
                values.required(RANGE_SIZE), values.required(PARALLEL), values.required(INSTANT_ABOVE));
    }
}
