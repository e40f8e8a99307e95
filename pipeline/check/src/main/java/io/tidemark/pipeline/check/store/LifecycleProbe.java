package io.tidemark.pipeline.check.store;

import static io.tidemark.pipeline.base.control.Await.awaitEach;

import io.tidemark.pipeline.base.config.RepositoryPlace;
import io.tidemark.pipeline.check.probe.Finding;
import io.tidemark.pipeline.check.probe.Probe;
import io.tidemark.pipeline.check.probe.ProbeReport;
import io.tidemark.pipeline.repository.catalog.Repository;
import io.tidemark.sinks.LifecycleRule;
import io.tidemark.sinks.StoreException;
import io.tidemark.sinks.cloud.CloudSettings;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether the bucket has lifecycle rules that delete or archive objects. Such rules do not know that newer backups still
 * need the objects of an old full backup. */
public record LifecycleProbe(CheckedRepository checked) implements Probe {
    /** Everything under this prefix can be made again, so rules for it do no harm. */
    private static final String INDEX = "index/";

    @Override
    public void examine(ProbeReport report) {
        if (checked.place() instanceof RepositoryPlace.Bucket || checked.place() instanceof RepositoryPlace.Cloud) {
            checked.examine(report, this::readRules);
        }
    }

    private void readRules(ProbeReport report, Repository repository) {
        try {
            awaitEach(
                    repository.store().lifecycle().filter(rule -> !rule.prefix().startsWith(INDEX)),
                    rule -> warn(report, rule));
            if (report.isEmpty()) {
                report.ok(checked + ": no lifecycle rule deletes or archives its objects");
            }
        } catch (StoreException unknown) {
            report.skip(
                    checked + ": its lifecycle rules are not known: " + Finding.text(unknown),
                    "make sure that none deletes or archives objects there" + howToRead());
        }
    }

    private String howToRead() {
        if (!(checked.place() instanceof RepositoryPlace.Cloud cloud)) {
            return ", or let check read them (s3:GetLifecycleConfiguration on the bucket)";
        }
        return cloud.settings().vendor() == CloudSettings.Vendor.AZURE
                ? ": az storage account management-policy show"
                : ", or let check read them (storage.buckets.get on the bucket)";
    }

    private void warn(ProbeReport report, LifecycleRule rule) {
        String which = (rule.name().isEmpty() ? "a lifecycle rule" : "the lifecycle rule \"" + rule.name() + "\"")
                + (rule.prefix().isEmpty() ? "" : " for " + rule.prefix());
        String when = after(rule.age());
        switch (rule.effect()) {
            case DELETED ->
                report.warn(
                        checked + ": " + which + " deletes objects " + when
                                + ", also those that a backup or a restore still needs",
                        "let Tidemark do the deleting: remove the rule, or restrict it to noncurrent versions and unfinished"
                                + " uploads");
            case ARCHIVED ->
                report.warn(
                        checked + ": " + which + " moves objects to an archive class " + when
                                + "; a restore would first have to wait for hours until they are thawed",
                        "remove the rule; classes that can be read immediately (STANDARD_IA, GLACIER_IR) are fine");
            case ARCHIVED_IF_UNREAD ->
                report.warn(
                        checked + ": the Intelligent-Tiering configuration \"" + rule.name() + "\" moves objects"
                                + (rule.prefix().isEmpty() ? "" : " below " + rule.prefix())
                                + " to an archive tier " + when
                                + " without being read, as backups are; a restore would first"
                                + " have to wait for hours until they are back",
                        "remove the archive tiers: aws s3api delete-bucket-intelligent-tiering-configuration --id '"
                                + rule.name() + "' --bucket ...; the storage class itself is fine without them");
        }
    }

    private static String after(@Nullable Duration age) {
        return age == null ? "at a date" : "after " + age.toDays() + (age.toDays() == 1 ? " day" : " days");
    }
}
