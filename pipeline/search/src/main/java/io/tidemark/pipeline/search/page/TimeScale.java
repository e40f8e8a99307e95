package io.tidemark.pipeline.search.page;

import io.tidemark.pipeline.base.event.HostTime;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.Period;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;

/** Converts moments to horizontal positions in a picture. Labels are in the zone of this host. */
record TimeScale(Instant from, Instant until, double left, double right) {
    private static final Duration SHORTEST = Duration.ofMinutes(1);
    private static final List<Duration> STEPS = List.of(
            Duration.ofSeconds(5),
            Duration.ofSeconds(15),
            Duration.ofMinutes(1),
            Duration.ofMinutes(5),
            Duration.ofMinutes(15),
            Duration.ofHours(1),
            Duration.ofHours(3),
            Duration.ofHours(6),
            Duration.ofDays(1),
            Duration.ofDays(2),
            Duration.ofDays(7));
    private static final int[] MONTHS = {1, 3, 6, 12, 24, 60, 120, 600};

    TimeScale {
        if (Duration.between(from, until).compareTo(SHORTEST) < 0) {
            from = until.minus(SHORTEST);
        }
    }

    /** A vertical line in the background, with its label. */
    record Tick(double x, String label) {}

    double x(Instant moment) {
        double part = seconds(from, moment) / seconds(from, until);
        return left + Math.max(0, Math.min(1, part)) * (right - left);
    }

    private static double seconds(Instant from, Instant until) {
        Duration between = Duration.between(from, until);
        return between.getSeconds() + between.getNano() / 1e9;
    }

    /** @param room width that each label needs */
    List<Tick> ticks(double room) {
        double least = room * seconds(from, until) / (right - left);
        for (Duration step : STEPS) {
            if (step.toSeconds() >= least) {
                return clockTicks(step);
            }
        }
        for (int months : MONTHS) {
            if (months * 30.4 * 86_400 >= least) {
                return monthTicks(months);
            }
        }
        return List.of();
    }

    private List<Tick> clockTicks(Duration step) {
        long seconds = step.toSeconds();
        String pattern = seconds >= 86_400 ? "d MMM" : seconds >= 60 ? "HH:mm" : "HH:mm:ss";
        List<Tick> ticks = new ArrayList<>();
        // The steps are those of the host's clock, so that a day begins at its midnight.
        long begin = from.getEpochSecond() + HostTime.offset(from).getTotalSeconds();
        for (long at = Math.floorDiv(begin, seconds) * seconds + seconds; ; at += seconds) {
            Instant moment = LocalDateTime.ofEpochSecond(at, 0, ZoneOffset.UTC)
                    .atZone(ZoneId.systemDefault())
                    .toInstant();
            if (!moment.isBefore(until)) {
                return ticks;
            }
            if (moment.isAfter(from)) {
                ticks.add(tick(moment, at % 86_400 == 0 ? "d MMM" : pattern));
            }
        }
    }

    private List<Tick> monthTicks(int months) {
        LocalDate begin = LocalDate.ofInstant(from, ZoneId.systemDefault());
        int month = months < 12 ? (begin.getMonthValue() - 1) / months * months + 1 : 1;
        int year = months < 12 ? begin.getYear() : begin.getYear() / (months / 12) * (months / 12);
        List<Tick> ticks = new ArrayList<>();
        for (LocalDate at = LocalDate.of(year, month, 1); ; at = at.plus(Period.ofMonths(months))) {
            Instant moment = at.atStartOfDay(ZoneId.systemDefault()).toInstant();
            if (!moment.isBefore(until)) {
                return ticks;
            }
            if (moment.isAfter(from)) {
                ticks.add(tick(moment, at.getMonthValue() == 1 ? "yyyy" : "MMM"));
            }
        }
    }

    private Tick tick(Instant moment, String pattern) {
        return new Tick(x(moment), PageTime.form(pattern).format(moment));
    }
}
