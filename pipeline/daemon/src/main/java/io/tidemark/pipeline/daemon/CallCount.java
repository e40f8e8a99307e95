package io.tidemark.pipeline.daemon;

import io.tidemark.pipeline.daemon.protocol.CallOutcome;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Counts how calls ended since the daemon started. May be called from any thread. */
final class CallCount implements StatusReport.Status {
    /** Reasons contain paths and messages, so there is no limit to their number. Only the latest ones are kept. */
    private static final int REASONS = 5;

    private long answered;
    private long failed;
    private long declined;
    private final Map<String, Long> reasons = new LinkedHashMap<>();

    /**
     * Exit code 1 of archive-get means that the file is absent, which is a correct answer. archive-push does not use this code.
     */
    synchronized void add(CallOutcome verdict) {
        if (verdict instanceof CallOutcome.Declined refusal) {
            declined++;
            Long before = reasons.remove(refusal.why());
            reasons.put(refusal.why(), before == null ? 1 : before + 1);
            if (reasons.size() > REASONS) {
                reasons.remove(reasons.keySet().iterator().next());
            }
        } else if (((CallOutcome.Ended) verdict).code() > 1) {
            failed++;
        } else {
            answered++;
        }
    }

    @Override
    public synchronized List<String> text() {
        List<String> lines = new ArrayList<>();
        lines.add(
                "calls            " + answered + " done, " + failed + " failed, " + declined + " left to the command");
        reasons.forEach((why, count) -> lines.add("  " + (count == 1 ? "once" : count + " times") + ": " + why));
        return lines;
    }

    @Override
    public synchronized Record json() {
        return new Shown(new Calls(answered, failed, declined, new LinkedHashMap<>(reasons)));
    }

    private record Shown(Calls calls) {}

    private record Calls(long done, long failed, long declined, Map<String, ? extends Number> declinedBecause) {}
}
