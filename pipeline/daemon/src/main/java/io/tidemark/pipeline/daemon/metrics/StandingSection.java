package io.tidemark.pipeline.daemon.metrics;

import io.tidemark.pipeline.daemon.metrics.StandingText.Fact;
import io.tidemark.pipeline.daemon.metrics.StandingText.Of;
import io.tidemark.pipeline.daemon.metrics.StandingText.Tone;
import io.tidemark.pipeline.search.page.Markup;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/** Writes a {@link Standing} into the page: first whether there are problems, then the lines of {@code daemon status}. */
final class StandingSection {
    private final List<Fact> facts;
    private final Instant at;

    StandingSection(Standing standing) {
        this.at = standing.at();
        this.facts = new StandingText(standing, StandingText.Reader.ANYBODY).facts();
    }

    void write(Markup out) {
        long problems =
                facts.stream().filter(fact -> fact.tone() == Tone.PROBLEM).count();
        String calm = facts.stream().anyMatch(fact -> fact.tone() == Tone.DOUBT)
                ? "Not everything is known yet"
                : "No problem is known";
        out.open("section", "class", "standing")
                .element(
                        "p",
                        problems == 0 ? calm : problems == 1 ? "1 problem" : problems + " problems",
                        "class",
                        problems == 0 ? "state" : "state bad");
        out.element("p", "As of " + at.truncatedTo(ChronoUnit.SECONDS));
        boolean open = false;
        for (Fact fact : facts) {
            boolean alone = fact.isTitle() || fact.of() == Of.HOST;
            if (alone && open) {
                out.close();
                open = false;
            }
            if (alone) {
                String element = fact.of() == Of.CLUSTER ? "h2" : fact.of() == Of.REPOSITORY ? "h3" : "p";
                out.element(element, fact.text());
                continue;
            }
            if (!open) {
                out.open("dl", "class", "lines");
                open = true;
            }
            out.open("div", "class", fact.tone() == Tone.PROBLEM ? "bad" : "plain")
                    .element("dt", fact.what())
                    .element("dd", fact.text())
                    .close();
        }
        if (open) {
            out.close();
        }
        out.close();
    }
}
