package io.tidemark.pipeline.cli.info;

import io.tidemark.pipeline.base.hint.Message;
import io.tidemark.pipeline.repository.catalog.damage.Damage;
import io.tidemark.pipeline.repository.catalog.damage.KnownDamage;
import io.tidemark.pipeline.repository.catalog.layout.BackupLabel;
import io.tidemark.pipeline.repository.catalog.spans.LogSpan;
import java.time.Instant;
import java.util.List;

/**
 * One damaged object, as {@code info} and {@code verify} write it in JSON.
 *
 * @param backups those that cannot be restored because of it
 * @param segments the WAL that it concerns
 */
public record ShownDamage(
        String object,
        Damage.Kind state,
        @Message String why,
        Instant found,
        List<BackupLabel> backups,
        List<LogSpan> segments) {
    public static List<ShownDamage> of(KnownDamage known) {
        return known.findings().stream()
                .map(finding -> {
                    Damage damage = finding.damage();
                    return new ShownDamage(
                            damage.name().value(),
                            damage.kind(),
                            damage.why(),
                            damage.found(),
                            finding.backups(),
                            damage.wal());
                })
                .toList();
    }
}
