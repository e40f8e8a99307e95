package io.tidemark.pipeline.tools.migration;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Collects what the old tools keep of each cluster in each repository, and writes rules that never keep less. The tools can have
 * a rule for each pair of the two. Tidemark has one for a cluster, or one for a repository.
 */
final class KeptHistory {
    private final List<Kept> all = new ArrayList<>();

    /**
     * What a tool keeps.
     *
     * @param window how far back every moment can be restored; null for no such rule
     * @param last how many backups stay, however old they are; null for no such rule
     */
    record Rule(@Nullable Amount window, @Nullable Amount last) {
        static final Rule EVERYTHING = new Rule(null, null);

        /** Returns a rule that keeps what either of the two keeps. */
        Rule or(Rule other) {
            return equals(EVERYTHING) || other.equals(EVERYTHING)
                    ? EVERYTHING
                    : new Rule(larger(window, other.window), larger(last, other.last));
        }

        private boolean keepsLike(Rule other) {
            return number(window) == number(other.window) && number(last) == number(other.last);
        }

        private static long number(@Nullable Amount amount) {
            return amount == null ? 0 : amount.number();
        }

        private static @Nullable Amount larger(@Nullable Amount one, @Nullable Amount other) {
            return number(other) > number(one) ? other : one;
        }
    }

    /**
     * @param number days or backups
     * @param text as Tidemark's configuration has it
     */
    record Amount(long number, String text, ToolSetting from) {}

    private record Kept(String cluster, String repository, Rule rule) {}

    void add(String cluster, String repository, Rule rule) {
        all.add(new Kept(cluster, repository, rule));
    }

    /** Called once, after all translations. */
    void write(TranslationTarget target) {
        Map<String, Rule> ofClusters = longest(Kept::cluster);
        if (all.stream()
                .allMatch(kept -> kept.rule().keepsLike(ofClusters.getOrDefault(kept.cluster(), kept.rule())))) {
            ofClusters.forEach((cluster, rule) -> write("cluster." + cluster, rule, target));
            return;
        }
        Map<String, Rule> ofRepositories = longest(Kept::repository);
        ofRepositories.keySet().retainAll(target.draft().names("repository"));
        ofRepositories.forEach((repository, rule) -> write("repository." + repository, rule, target));
        for (Kept kept : all) {
            Amount said = kept.rule().window() == null
                    ? kept.rule().last()
                    : kept.rule().window();
            if (said != null
                    && !kept.rule().keepsLike(ofRepositories.getOrDefault(kept.repository(), Rule.EVERYTHING))) {
                target.remark(
                        said.from(),
                        "is a rule for one cluster in one repository, but repository." + kept.repository()
                                + ".retention is for all clusters there, so Tidemark keeps more of " + kept.cluster()
                                + ": for the old rule, import that cluster alone, with --cluster");
            }
        }
    }

    private Map<String, Rule> longest(Function<Kept, String> group) {
        Map<String, Rule> rules = new LinkedHashMap<>();
        all.forEach(kept -> rules.merge(group.apply(kept), kept.rule(), Rule::or));
        return rules;
    }

    /** Half a rule would keep less than the whole. So the number of backups is only written if the time was accepted. */
    private static void write(String owner, Rule rule, TranslationTarget target) {
        String rules = owner + ".retention.";
        Amount window = rule.window();
        Amount last = rule.last();
        if (window != null && !target.set(rules + "window", window.from(), window.text())) {
            return;
        }
        if (last != null && target.set(rules + "keep-last", last.from(), last.text()) && window != null) {
            // Beside a keep-… rule, the window alone no longer keeps all of its backups.
            target.set(rules + "keep-within", window.from(), window.text());
        }
    }
}
