package io.tidemark.pipeline.repository.catalog.segments;

import static io.tidemark.sinks.InTurn.inTurn;

import io.netty.buffer.ByteBuf;
import io.tidemark.crypto.postgres.Lsn;
import io.tidemark.crypto.postgres.TimelineId;
import io.tidemark.crypto.postgres.WalSegmentName;
import io.tidemark.crypto.postgres.WalSegmentSize;
import io.tidemark.pipeline.base.failure.IntegrityFailed;
import io.tidemark.pipeline.postgres.wal.LastBranchPoint;
import io.tidemark.pipeline.postgres.wal.SegmentCheck.Extent;
import io.tidemark.pipeline.postgres.wal.TimelineHistory;
import io.tidemark.pipeline.repository.catalog.layout.CatalogName;
import io.tidemark.pipeline.repository.catalog.layout.ObjectNames;
import io.tidemark.pipeline.repository.catalog.layout.SystemIdentifier;
import io.tidemark.pipeline.repository.catalog.sealed.SealedObjects;
import io.tidemark.pipeline.repository.catalog.sealed.SegmentForm;
import io.tidemark.pipeline.repository.catalog.sealed.Unreadable;
import io.tidemark.pipeline.repository.stage.Buffers;
import io.tidemark.sinks.ObjectMissing;
import io.tidemark.sinks.ObjectName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Reads a segment that is not archived from {@code .partial} files. A promoted server archives the old timeline's last segment in this form, and
 * may be lost before it archives the first segment of its own timeline. Up to the branch point, the file then stands for both segments. Without a history file
 * that names the branch point, it stands for none.
 */
public record PartialSegments(SealedObjects objects, SystemIdentifier system, WalSegmentSize size) {
    /**
     * The files that may stand for a segment, as their names tell.
     *
     * @param branch no WAL after this position is used
     * @param files at least one. Each server may have archived its own
     */
    public record Source(WalSegmentName segment, Lsn branch, List<CatalogName> files) {
        public Source {
            files = List.copyOf(files);
        }

        /** Whether the files belong to an earlier timeline, of whose WAL the segment begins with a copy. */
        public boolean isInherited() {
            return !segment.equals(files.get(0).walSegment());
        }

        /**
         * Whether recovery may get a file that was read. If it ends before the branch point, it stands only for the old timeline's segment.
         * PostgreSQL asks for that one next, and the server or the streamed pieces may have more of it.
         */
        public boolean isServedBy(Cut cut) {
            return isInherited() ? cut.end().equals(branch) : cut.end().isAfter(segment.start(cut.size()));
        }
    }

    /**
     * One file, which has been read and has the segment's WAL up to {@code end}.
     *
     * @param mayHaveATarget false if that WAL has neither the end of a transaction nor a restore point
     */
    public record Cut(
            SystemIdentifier system,
            WalSegmentName segment,
            WalSegmentSize size,
            CatalogName file,
            Lsn end,
            boolean mayHaveATarget)
            implements Beginning {
        @Override
        public ObjectName object() {
            return file.objectName();
        }

        @Override
        public Flux<ByteBuf> content(SealedObjects objects) {
            return Buffers.withZerosAfter(
                    end.distanceFrom(segment.start(size)), new PartialSegments(objects, system, size).content(file));
        }
    }

    private record Read(CatalogName file, PartialRecords records) {}

    /**
     * Emits the files for a segment; empty if there are none, or if a complete segment of the parent timeline has the same WAL. It needs no key of pg_tde.
     *
     * @param history of the segment's timeline, or of one that comes from it
     */
    public Mono<Source> find(WalSegmentName segment, Mono<TimelineHistory> history) {
        return find(segment, history, names(segment));
    }

    /** @param listed the objects whose names begin with that of the segment */
    public Mono<Source> find(WalSegmentName segment, Mono<TimelineHistory> history, Flux<ObjectName> listed) {
        return forms(listed)
                .filter(PartialSegments::mayBePartial)
                .flatMap(forms -> lastBranchPoint(segment.timeline())
                        .filter(branch -> isInside(branch, segment))
                        .map(branch -> source(segment, branch, forms)))
                .switchIfEmpty(
                        segment.timeline().equals(TimelineId.FIRST)
                                ? Mono.empty()
                                : history.onErrorResume(Unreadable::isAboutOneObject, why -> unlessNeeded(segment, why))
                                        .flatMap(known -> inherited(segment, known)));
    }

    /** Emits whether a segment is archived only as a {@code .partial} file. */
    public Mono<Boolean> hasOnlyPartial(WalSegmentName segment) {
        return forms(names(segment))
                .map(forms -> mayBePartial(forms) && forms.stream().anyMatch(form -> form.extent() == Extent.PARTIAL));
    }

    private static boolean mayBePartial(List<Form> forms) {
        return !forms.isEmpty() && forms.stream().noneMatch(form -> form.extent() == Extent.WHOLE);
    }

    /** Returns the error for a file whose timeline no history file leaves. */
    public static IntegrityFailed withoutBranchPoint(WalSegmentName segment) {
        return new IntegrityFailed(segment + ".partial is archived, but no history file says where timeline "
                + segment.timeline().number() + " was left. docs/recover/timeline.md says how to get its rows");
    }

    /** Emits the last position at which a stored history file leaves a timeline; empty if none does. */
    public Mono<Lsn> lastBranchPoint(TimelineId timeline) {
        return StoredHistory.allAfter(objects, system, timeline)
                .collectList()
                .flatMap(later -> Mono.justOrEmpty(LastBranchPoint.of(timeline, later)))
                .map(LastBranchPoint::position);
    }

    /** A history file that cannot be read matters only if an earlier timeline has a file that the segment might come from. */
    private Mono<TimelineHistory> unlessNeeded(WalSegmentName segment, Throwable why) {
        return StoredHistory.timelinesAfter(objects, system, null)
                .takeWhile(timeline -> timeline.compareTo(segment.timeline()) < 0)
                .transform(inTurn(timeline -> hasOnlyPartial(segment.withTimeline(timeline)), 1))
                .any(has -> has)
                .flatMap(isNeeded -> isNeeded ? Mono.error(why) : Mono.empty());
    }

    /** After promotions in a row, several ancestors end at the same position. The file of any of them has the WAL. */
    private Mono<Source> inherited(WalSegmentName segment, TimelineHistory history) {
        List<TimelineHistory.Ancestor> ancestors = history.ancestors().stream()
                .filter(one -> one.timeline().compareTo(segment.timeline()) < 0)
                .toList();
        Lsn branch = ancestors.isEmpty()
                ? Lsn.INVALID
                : ancestors.get(ancestors.size() - 1).end();
        return !isInside(branch, segment)
                ? Mono.empty()
                : forms(Flux.fromIterable(ancestors)
                                .filter(one -> one.end().equals(branch))
                                .transform(inTurn(one -> names(segment.withTimeline(one.timeline())), 1)))
                        .filter(PartialSegments::mayBePartial)
                        .map(forms -> source(segment, branch, forms));
    }

    private boolean isInside(Lsn position, WalSegmentName segment) {
        return position.isAfter(segment.start(size)) && position.isBefore(segment.end(size));
    }

    /** The decrypted files come first, because they need no key of pg_tde. */
    private static Source source(WalSegmentName segment, Lsn branch, List<Form> forms) {
        return new Source(
                segment,
                branch,
                forms.stream()
                        .map(Form::name)
                        .sorted(Comparator.comparing(PartialSegments::isEncrypted))
                        .toList());
    }

    private static boolean isEncrypted(CatalogName file) {
        return file instanceof CatalogName.AsFound;
    }

    private Flux<ObjectName> names(WalSegmentName segment) {
        return objects.names(ObjectNames.segment(system, segment).value());
    }

    /** @param extent null if it is not known */
    private record Form(CatalogName name, @Nullable Extent extent) {}

    /** Only its metadata tells whether an object that pg_tde still encrypts is complete. If that is corrupt, the object may be a partial one. */
    private Mono<List<Form>> forms(Flux<ObjectName> names) {
        return names.mapNotNull(name ->
                        ObjectNames.parse(name).map(CatalogName::original).orElse(null))
                .filter(name -> name.isArchivedSegment() || name instanceof CatalogName.Partial)
                .distinct()
                .transform(inTurn(
                        name -> isEncrypted(name)
                                ? form(name)
                                        .map(form -> new Form(name, form.extent()))
                                        .onErrorReturn(Unreadable::isAboutOneObject, new Form(name, null))
                                : Mono.just(new Form(name, name.isArchivedSegment() ? Extent.WHOLE : Extent.PARTIAL)),
                        1))
                .collectList();
    }

    private Mono<SegmentForm> form(CatalogName file) {
        return objects.facts(file.objectName()).map(facts -> new SegmentForm(file, facts));
    }

    /** Emits the first file whose metadata can be read, without what that says about its records. It needs no key of pg_tde. */
    Mono<SegmentForm> form(Source source) {
        List<Throwable> failures = new ArrayList<>();
        return Flux.fromIterable(source.files())
                .transform(inTurn(
                        file -> form(file).doOnError(failures::add).onErrorComplete(Unreadable::isAboutOneObject), 1))
                .next()
                .map(SegmentForm::withoutRecords)
                .switchIfEmpty(Mono.error(() -> notAbsent(failures.get(0))));
    }

    /**
     * Reads the files, and emits the longest one. A file that cannot be read is passed over only if another one reaches the branch point. Fails too if
     * two servers have other records before that point. It never fails with {@link ObjectMissing}.
     */
    public Mono<Cut> read(Source source) {
        return Mono.defer(() -> {
            List<Read> read = new ArrayList<>();
            List<Throwable> failures = new ArrayList<>();
            return Flux.fromIterable(source.files())
                    .transform(inTurn(
                            file -> Mono.defer(() -> isEncrypted(file) && reaches(source, read)
                                            ? Mono.empty()
                                            : records(source, file))
                                    .doOnNext(records -> read.add(new Read(file, records)))
                                    .doOnError(failures::add)
                                    .onErrorComplete(Unreadable::isDamagedOrWithoutKey),
                            1))
                    .then(Mono.defer(() -> failures.isEmpty() || reaches(source, read)
                            ? Mono.just(longest(source, read))
                            : Mono.error(notAbsent(failures.get(0)))));
        });
    }

    private Mono<PartialRecords> records(Source source, CatalogName file) {
        return PartialRecords.of(Objects.requireNonNull(file.walSegment()), size, source.branch(), content(file));
    }

    private Flux<ByteBuf> content(CatalogName file) {
        return new StoredSegments(objects, system).partial(file, Objects.requireNonNull(file.walSegment()), size);
    }

    private static Stream<Read> fitting(List<Read> read) {
        return read.stream().filter(one -> !one.records().isOfOtherHistory());
    }

    private static boolean reaches(Source source, List<Read> read) {
        return fitting(read).anyMatch(one -> one.records().end().equals(source.branch()));
    }

    private Cut longest(Source source, List<Read> read) {
        Read best = fitting(read)
                .max(Comparator.comparing(one -> one.records().end()))
                .orElseThrow(() -> new IntegrityFailed(read.get(0).file().objectName()
                        + " has a record across the branch point " + source.branch()
                        + ", so it was written by another server than the one that was promoted"));
        Lsn end = best.records().end();
        fitting(read)
                .filter(one -> one.records().end().equals(end) && !one.records().agreesWith(best.records()))
                .findFirst()
                .ifPresent(other -> {
                    throw new IntegrityFailed(best.file().objectName() + " and "
                            + other.file().objectName() + " have different WAL before the branch point "
                            + source.branch() + ": two servers wrote the same timeline");
                });
        return new Cut(
                system, source.segment(), size, best.file(), end, best.records().mayHaveATarget());
    }

    /** The file was listed, so a missing object must not pass for the end of the WAL. */
    private static Throwable notAbsent(Throwable why) {
        return why instanceof ObjectMissing
                ? new IntegrityFailed("a .partial file was listed, but cannot be read: " + why.getMessage(), why)
                : why;
    }
}
