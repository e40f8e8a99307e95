package io.tidemark.pipeline.base.config.declaration;

import java.math.BigInteger;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A whole number, or a word that stands for a number found out when the program starts. */
public record WholeNumber(int least, int most, Choice.@Nullable Word<Integer> word) implements SettingType<Integer> {
    @Override
    public Optional<Integer> parse(String text) {
        if (word != null && word.text().equalsIgnoreCase(text)) {
            return Optional.of(word.value());
        }
        return SettingText.digits(text)
                .filter(n -> n.compareTo(BigInteger.valueOf(least)) >= 0 && n.compareTo(BigInteger.valueOf(most)) <= 0)
                .map(BigInteger::intValueExact);
    }

    @Override
    public String expected() {
        return (word == null ? "" : word.text() + ", or ") + "a whole number from " + least + " to " + most;
    }
}
