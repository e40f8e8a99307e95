package io.tidemark.pipeline.restore.plan;

import static io.tidemark.pipeline.base.control.Await.await;
import static io.tidemark.pipeline.base.control.Await.sequential;

import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.restore.config.ConfigurationPlan;
import io.tidemark.pipeline.restore.directory.TargetDirectory;
import io.tidemark.pipeline.restore.draft.DamageDetour;
import io.tidemark.pipeline.restore.draft.DamagedRecord;
import io.tidemark.pipeline.restore.draft.Draft;
import io.tidemark.pipeline.restore.draft.ReplayedSettings;
import io.tidemark.pipeline.restore.files.ManifestSurvey;
import io.tidemark.pipeline.restore.log.LastTransaction;
import io.tidemark.pipeline.restore.request.RestoreRequest;
import io.tidemark.pipeline.restore.tde.KeySources;
import java.io.IOException;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;

/** Reads what the backup and the WAL of a draft contain: the manifest, pg_tde's keys and the settings. Refuses what cannot be restored. Writes nothing. */
record ContentsReader(RestoreRequest request, KeySources keys, Clock clock, Scheduler cpu) {
    /**
     * What the plan has read from the repository.
     *
     * @param configuration the text of the configuration files, in which later ones override earlier ones; null if they cannot
     *     be read now
     * @param replayed the settings that the replay of the WAL needs
     * @param tablespaces the locations of the tablespaces that the replay creates, by OID
     * @param end the last transaction before the target's time, if no later one is in the archive. PostgreSQL sees only by a
     *     later transaction that a time was reached, so recovery gets this position as its target. Null if the target stays as
     *     it is
     */
    record Contents(
            ManifestSurvey survey,
            ConfigurationPlan config,
            KeyPlanning.Outcome tde,
            @Nullable List<String> configuration,
            DatabaseChoice databases,
            ReplayedSettings.Found replayed,
            Map<Long, String> tablespaces,
            LastTransaction.@Nullable End end) {
        /** Returns the configuration files, or none if they cannot be read now. */
        List<String> knownConfiguration() {
            return configuration == null ? List.of() : configuration;
        }

        /** Returns the {@code postgresql.auto.conf} that the restore adds to; empty if there is none, or that cannot be read now. */
        String autoConf() {
            return configuration != null && config.hasAutoConf(survey)
                    ? configuration.get(configuration.size() - 1)
                    : "";
        }
    }

    /** @param asked the drafts of the repositories that recovery will ask for WAL */
    Contents read(Draft draft, List<Draft> asked) throws IOException {
        new DamageDetour(request.goal(), draft).requireWholeCluster(request.command());
        ManifestSurvey survey = draft.verdict().missing().isEmpty()
                ? ManifestSurvey.of(draft.manifest())
                : ManifestSurvey.ofIncomplete(draft.manifest());
        if (!draft.backup().equals(survey.header())) {
            throw new IntegrityFailed("manifest of backup " + draft.backup().label() + " changed while it was read");
        }
        PackCheck.run(
                draft.source().objects(),
                draft.source().store().location(),
                draft.system().system(),
                survey.packs().values());
        Contents contents = contents(draft, survey);
        new DamageDetour(request.goal(), draft).requireSoundWal(asked);
        return contents;
    }

    private Contents contents(Draft draft, ManifestSurvey survey) throws IOException {
        SmallFiles small = new SmallFiles(draft, survey, cpu);
        ConfigurationPlan config = small.planConfiguration(
                request.destination(),
                TargetDirectory.resolved(request.destination().directory()));
        ReplayedSettings settings = new ReplayedSettings(draft);
        ReplayedSettings.Found replayed = settings.find(small.control());
        KeyPlanning.Outcome tde = new KeyPlanning(request, draft, survey, small, keys, clock).plan(settings);
        LastTransaction last = new LastTransaction(draft.log(), draft.backup(), draft.walEnd());
        // If the configuration cannot be read now, the restore reads all files from another repository, or fails
        // itself.
        var read = await(Mono.zip(
                small.configuration()
                        .onErrorComplete(Unreadable::isFromRepository)
                        .singleOptional(),
                sequential(() -> small.databases(request.goal().databases())),
                sequential(() -> last.replacementFor(request.goal()))));
        if (replayed.damage() != null) {
            new DamagedRecord(draft, replayed.damage()).requireTarget(request.goal());
        }
        return new Contents(
                survey,
                config,
                tde,
                read.getT1().orElse(null),
                read.getT2(),
                replayed,
                settings.createdTablespaces(),
                read.getT3().orElse(null));
    }
}
