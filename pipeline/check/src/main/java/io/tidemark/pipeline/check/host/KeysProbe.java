package io.tidemark.pipeline.check.host;

import static io.tidemark.pipeline.base.control.Await.await;

import io.tidemark.crypto.keyset.KeyFile;
import io.tidemark.pipeline.base.config.KeySettings;
import io.tidemark.pipeline.base.config.RecipientSettings;
import io.tidemark.pipeline.base.failure.FailureKind;
import io.tidemark.pipeline.base.failure.KeysFailed;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.keys.ConfiguredKeys;
import io.tidemark.pipeline.keys.RecoveryKeyPlace;
import io.tidemark.pipeline.keys.provider.FetchedKey;
import io.tidemark.pipeline.keys.provider.KeyState;
import java.time.Clock;

/**
 * Checks whether each configured key can be fetched, whether key files have a safe mode, and whether the public half of the
 * recovery key is readable. */
public record KeysProbe(KeySettings settings, ConfiguredKeys keys, Clock clock) implements Probe {

    @Override
    public void examine(ProbeReport report) {
        if (settings.providers().isEmpty() && settings.recoveryKey() == null) {
            report.fail(FailureKind.USAGE, "no key is configured", "keys.provider.box.file: /etc/tidemark/box.key");
            return;
        }
        keys.wanted().forEach(wanted -> tryKey(report, wanted));
        KeyEnd.ofRepository(keys).stream()
                .filter(end -> end.isNear(clock.instant()))
                .forEach(end -> report.warn(end.warning(), end.hint()));
        for (RecipientSettings recipient : settings.recipients()) {
            if (recipient instanceof RecipientSettings.Recovery recovery) {
                RecoveryKeyPlace.stillHere(recovery.publicKey())
                        .ifPresent(file -> report.warn(
                                "the private recovery key is still on this host, and would be lost with it: " + file,
                                "copy it to a safe place, with the recovery sheet, and then delete it here"));
            }
        }
        report.attempt(() -> {
            int count = keys.recipients().size();
            if (count == 0 && settings.recoveryKey() != null) {
                report.warn(
                        "this is the configuration of a recovery: it has the private recovery key, and no keys.recipients",
                        "`tidemark setup --adopt` gives this host a repository key, and brings back the schedule and the retention rules");
            } else if (count == 0) {
                report.warn(
                        "keys.recipients is empty: `tidemark keys rotate` does not know which keys may open the"
                                + " keyset",
                        "list the providers and the public recovery key under keys.recipients");
            } else {
                report.ok(count + (count == 1 ? " recipient is" : " recipients are") + " configured");
            }
        });
    }

    private void tryKey(ProbeReport report, ConfiguredKeys.WantedKey wanted) {
        try {
            if (wanted.wrapper() != null) {
                wanted.tryAtServer();
                report.ok("provider \"" + wanted.provider().name() + "\": "
                        + wanted.key().described() + " encrypts and decrypts at its server");
                return;
            }
            try (FetchedKey key = await(wanted.provider().fetch(wanted.key()))) {
                report.add(found(report.probe(), wanted, key));
            }
        } catch (RuntimeException failure) {
            if (isOthers(wanted, failure)) {
                report.ok("provider \"" + wanted.provider().name() + "\": a key ring with several keys, none of them"
                        + " named in keys.recipients: it serves pg_tde's keys");
            } else {
                report.fail(failure);
            }
        }
    }

    /**
     * Returns whether the provider is a key ring with several keys, and no recipient uses it. Such a ring is there for pg_tde's
     * keys: {@code restore --principal-key} and {@code tde.providers} name the key that they need.
     */
    private boolean isOthers(ConfiguredKeys.WantedKey wanted, Throwable failure) {
        return failure instanceof KeysFailed keysFailed
                && keysFailed.reason() == KeysFailed.Reason.AMBIGUOUS
                && settings.recipients().stream()
                        .noneMatch(recipient -> recipient instanceof RecipientSettings.OfProvider of
                                && of.provider().equals(wanted.provider().name()));
    }

    private static Finding found(String probe, ConfiguredKeys.WantedKey wanted, FetchedKey key) {
        String named = wanted.key().key() == null ? "a key" : wanted.key().described();
        String text = "provider \"" + wanted.provider().name() + "\": " + named + " of "
                + key.bytes().length() + " bytes";
        if (key.state() == KeyState.NOT_KEPT && KeyFile.isOfDigits(key.bytes())) {
            return Finding.warning(
                    probe,
                    "provider \"" + wanted.provider().name() + "\": its key file " + KeyFile.OF_DIGITS,
                    "make another key, name it in keys.recipients, then `tidemark keys rotate`");
        }
        return switch (key.state()) {
            case NOT_KEPT, PRE_ACTIVE, ACTIVE -> Finding.ok(probe, text);
            case DEACTIVATED, COMPROMISED ->
                Finding.warning(
                        probe,
                        text + " is " + key.state().word() + ": nothing new is encrypted under it",
                        "name another key in keys.recipients, then `tidemark keys rotate`");
        };
    }
}
