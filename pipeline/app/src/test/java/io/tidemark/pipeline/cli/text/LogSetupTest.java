package io.tidemark.pipeline.cli.text;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class LogSetupTest {
    private final Logger library = new LoggerContext().getLogger("io.netty");

    @Test
    void warningWithAnException_namesItAndItsCauses_inOneLine() {
        Throwable failure = new IllegalStateException("first\nsecond", new IOException());

        assertThat(line(failure))
                .endsWith(" WARN  A task raised an exception. (java.lang.IllegalStateException: first\\u000asecond;"
                        + " caused by java.io.IOException) \n")
                .hasLineCount(1);
    }

    @Test
    void warningWithoutAnException_isItsMessage() {
        assertThat(line(null)).endsWith(" WARN  A task raised an exception. \n");
    }

    private String line(Throwable failure) {
        return new LogSetup.Line()
                .doLayout(new LoggingEvent("", library, Level.WARN, "A task raised an exception.", failure, null));
    }
}
